/** What compare-and-swap costs the servers. They log a refused write like any other transaction. */
import { expect, it } from 'vitest'
import type { ZooKeeper } from '../../src/client/index.ts'
import { Counter, IdGenerator, JsonNode, once } from '../../src/recipes/index.ts'
import { simulate } from '../../src/testing.ts'

const CALLERS = 40

/** Each call returns the number that it has got or written. */
const CALLS = {
  'Counter.add': (zk: ZooKeeper) => new Counter(zk, '/shared').add(1n),

  'IdGenerator.next': (zk: ZooKeeper) => new IdGenerator(zk, '/shared').next(),

  async 'JsonNode.update'(zk: ZooKeeper) {
    let written = 0
    await new JsonNode(zk, '/shared', 0).update((value) => {
      written = value + 1
      return written
    })
    return written
  },
}

function play(program: (connect: () => ZooKeeper) => Promise<void>) {
  return simulate((sim) => sim.run('p1', program), { servers: 1 })
}

/** How many transactions the servers log for this task. */
async function transactionsOf(zk: ZooKeeper, task: () => Promise<unknown>) {
  await zk.sync()
  const before = zk.state().lastZxidSeen

  await task()
  await zk.sync()
  return Number(zk.state().lastZxidSeen - before)
}

it.each(Object.entries(CALLS))('concurrent callers of %s log a few writes each', (_, call) =>
  play(async (connect) => {
    const clients = Array.from({ length: CALLERS }, () => connect())
    await Promise.all(clients.map((zk) => zk.connected()))
    await call(clients[0]!)

    const results = new Set()
    const transactions = await transactionsOf(clients[0]!, () =>
      Promise.all(clients.map(async (zk) => results.add(await call(zk)))),
    )

    expect(results.size).toBe(CALLERS)
    // Without pauses, each caller would log about 20.
    expect(transactions).toBeLessThan(12 * CALLERS)
  }),
)

// A pause would never end under a test runner's fake timers.
it.each(Object.entries(CALLS))('five callers of %s never pause', (_, call) =>
  play(async (connect) => {
    const clients = Array.from({ length: 5 }, () => connect())
    for (const zk of clients) zk.sleep = () => expect.unreachable('the call has paused')

    // These first calls also create the paths.
    const results = await Promise.all(clients.map(async (zk) => call(zk)))

    expect(new Set(results).size).toBe(5)
  }),
)

it('a caller that keeps losing still tries ten times a second', () =>
  play(async (connect) => {
    const zk = connect()
    await zk.create('/shared', { data: '0' })
    const began = Date.now()

    // Another write gets between the read and the write of the first 30 attempts.
    let attempts = 0
    await new JsonNode(zk, '/shared', 0).update((value) => {
      if (++attempts <= 30) void zk.setData('/shared', '0')
      return value + 1
    })

    expect(attempts).toBeGreaterThan(30)
    expect(Date.now() - began).toBeLessThan(3000)
  }))

it('once deletes no mark after a refused transaction', () =>
  play(async (connect) => {
    const zk = connect()
    await zk.create('/marks')

    const refused = () => once(zk, '/marks', [{ op: 'delete', path: '/missing' }])
    const transactions = await transactionsOf(zk, () => expect(refused()).rejects.toThrow())

    expect(transactions).toBe(1)
  }))
