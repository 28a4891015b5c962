/** Name look-ups while the name server does not respond. */
import dns from 'node:dns'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Resolver } from '../../src/node/net/dns.ts'

type Respond = (error: Error | null, address?: string, family?: number) => void

/** The look-ups that have reached the name server and have no response yet. */
let pending: Respond[] = []

beforeEach(() => {
  pending = []
  vi.useFakeTimers()
  const lookup = (_host: string, _options: object, respond: Respond) => pending.push(respond)
  vi.spyOn(dns, 'lookup').mockImplementation(lookup as never)
})

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

/** A resolver that has found `zk2` at 10.0.0.2 before. `results` collects the later results. */
function warmResolver() {
  const resolver = new Resolver()
  const results: unknown[] = []
  const lookUp = (host = 'zk2') =>
    resolver.lookup(host, {}, (error, address) => results.push(error?.message ?? address))
  lookUp()
  pending.pop()?.(null, '10.0.0.2', 4)
  results.length = 0
  return { lookUp, results }
}

it('prefers a fresh address that arrives in time', () => {
  const { lookUp, results } = warmResolver()
  lookUp()
  pending.pop()?.(null, '10.0.0.9', 4)
  vi.runAllTimers()
  expect(results).toEqual(['10.0.0.9'])
})

it('uses the last address if the name server is silent, and keeps a late response', () => {
  const { lookUp, results } = warmResolver()
  lookUp()
  vi.advanceTimersByTime(500)
  expect(results).toEqual(['10.0.0.2'])
  pending.pop()?.(null, '10.0.0.9', 4)
  lookUp()
  vi.advanceTimersByTime(500)
  expect(results).toEqual(['10.0.0.2', '10.0.0.9'])
})

it('has one look-up in flight for each name, because each one blocks a thread', () => {
  const { lookUp, results } = warmResolver()
  for (let i = 0; i < 10; i++) lookUp()
  expect(pending).toHaveLength(1)
  vi.advanceTimersByTime(500)
  expect(results).toHaveLength(10)
})

it('waits for the name server if the name is new, and reports its failure', () => {
  const { lookUp, results } = warmResolver()
  lookUp('zk3')
  vi.advanceTimersByTime(10_000)
  expect(results).toEqual([])
  pending.pop()?.(new Error('EAI_AGAIN'))
  expect(results).toEqual(['EAI_AGAIN'])
})
