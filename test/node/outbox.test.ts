/** Which connections are flushed at the end of a turn. */
import { describe, expect, it } from 'vitest'
import { Outbox } from '../../src/node/net/outbox.ts'

const numbers = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, at) => from + at)

/**
 * An outbox in which this many clients wait. `turn` returns the names of the connections that were
 * flushed.
 */
function outboxOf(clients: number) {
  const outbox = new Outbox()
  const flushed: unknown[] = []
  const add = (name: unknown, isClient = true) =>
    outbox.add({ isClient, flush: () => flushed.push(name) })
  for (const name of numbers(0, clients)) add(name)
  const turn = (isLogBusy: boolean) => {
    outbox.flush(isLogBusy)
    return flushed.splice(0)
  }
  return { outbox, add, turn }
}

describe('the outbox', () => {
  it('flushes every client while the log is idle', () => {
    const { outbox, turn } = outboxOf(1000)
    expect(turn(false)).toEqual(numbers(0, 1000))
    expect(outbox.isEmpty).toBe(true)
  })

  it('flushes up to 100 clients at once while the log is busy', () => {
    const { outbox, turn } = outboxOf(100)
    expect(turn(true)).toEqual(numbers(0, 100))
    expect(outbox.isEmpty).toBe(true)
  })

  it('flushes the clients that were left over before newer ones', () => {
    const { outbox, add, turn } = outboxOf(101)
    expect(turn(true)).toEqual(numbers(0, 64))
    expect(outbox.isEmpty).toBe(false)
    add('newer')
    expect(turn(true)).toEqual([...numbers(64, 101), 'newer'])
  })

  it('never makes another server wait', () => {
    const { add, turn } = outboxOf(100)
    add('follower', false)
    expect(turn(true)).toEqual([...numbers(0, 64), 'follower'])
  })

  it('reaches the last of 10,000 clients within 15 turns', () => {
    const { turn } = outboxOf(10_000)
    expect(numbers(0, 15).flatMap(() => turn(true))).toEqual(numbers(0, 10_000))
  })

  it('keeps a connection that is added during a flush, behind those that were left over', () => {
    const { outbox, add, turn } = outboxOf(101)
    outbox.add({ isClient: false, flush: () => add('added') })
    expect(turn(true)).toEqual(numbers(0, 64))
    expect(turn(true)).toEqual([...numbers(64, 101), 'added'])
  })
})
