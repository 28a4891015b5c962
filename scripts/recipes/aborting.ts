/**
 * Aborts every call of a recipe at a random moment. Meanwhile connections break, sessions end,
 * programs are paused, and the recipe's path is deleted. Four things must hold:
 *
 * - A call fails only because of its signal or the end of its session.
 * - An aborted call leaves no ephemeral znode and no watch behind.
 * - A client whose session has timed out is not advised to proceed.
 * - Afterwards, a call without a signal completes.
 */
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import {
  deleteSubTree,
  isKeeperError,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../../src/client/index.ts'
import * as r from '../../src/recipes/index.ts'
import { unless } from '../../src/recipes/paths.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { CROWD, programs, type Trial } from './trial.ts'

/** A call with a signal. If its result is disposable, it is released a moment later. */
type Call = (
  zk: ZooKeeper,
  options: { readonly signal: AbortSignal },
  name: string,
) => Promise<unknown>

interface AbortTrial {
  readonly calls: readonly Call[]
  /** A call without a signal, which must complete after the others have been aborted. */
  readonly patient: (zk: ZooKeeper) => Promise<unknown>
  /** True if a call returns a watch to its caller. */
  readonly returnsWatch?: boolean
}

const release = async (lease: Promise<{ release(): Promise<void> }>) => (await lease).release()

/** Runs a loop until it is aborted or the session ends. */
const follow =
  (
    loop: (zk: ZooKeeper, options: { readonly signal: AbortSignal }) => AsyncIterable<unknown>,
  ): Call =>
  async (zk, options) => {
    for await (const _ of loop(zk, options));
  }

const lock = (zk: ZooKeeper) => new r.Lock(zk, '/r')
const readWrite = (zk: ZooKeeper) => new r.ReadWriteLock(zk, '/r')
const semaphore = (zk: ZooKeeper) => new r.Semaphore(zk, '/r', 2)
const kazoos = (zk: ZooKeeper) => new r.Semaphore(zk, '/r', 2, { layout: 'kazoo' })
const election = (zk: ZooKeeper) => new r.Election(zk, '/r')
const barrier = (zk: ZooKeeper) => new r.Barrier(zk, '/r')
const queue = (zk: ZooKeeper) => new r.Queue(zk, '/r')
const group = (zk: ZooKeeper) => new r.Group(zk, '/r')
const services = (zk: ZooKeeper) => new r.ServiceRegistry(zk, '/r')
const counter = (zk: ZooKeeper) => new r.Counter(zk, '/r')
const settings = (zk: ZooKeeper) => new r.Configuration(zk, '/r', 0)
const commit = (zk: ZooKeeper) => new r.TwoPhaseCommit(zk, '/r', ['a', 'b'])

const CALLS: Readonly<Record<string, AbortTrial>> = {
  lock: {
    calls: [
      (zk, o) => lock(zk).acquire(o),
      (zk, o) => lock(zk).tryAcquire(o),
      (zk, o) => lock(zk).do(() => zk.sleep(20), o),
      (zk, o) => lock(zk).contenders(o),
      (zk, o) => new r.Lock(zk, '/r', { container: true }).acquire(o),
      (zk, o) => new r.MultiLock(zk, ['/s', '/r']).acquire(o),
    ],
    patient: (zk) => release(new r.MultiLock(zk, ['/r', '/s']).acquire()),
  },
  'read-write lock': {
    calls: [
      (zk, o) => readWrite(zk).read(o),
      (zk, o) => readWrite(zk).write(o),
      (zk, o) => readWrite(zk).tryRead(o),
      (zk, o) => readWrite(zk).tryWrite(o),
      async (zk, o) => {
        const holding = await readWrite(zk).write(o)
        return readWrite(zk)
          .read({ ...o, holding })
          .finally(() => holding.release())
      },
    ],
    patient: (zk) => release(readWrite(zk).write()),
  },
  semaphore: {
    calls: [(zk, o) => semaphore(zk).acquire(o), (zk, o) => semaphore(zk).tryAcquire(o)],
    patient: async (zk) => {
      const both = [await semaphore(zk).acquire(), await semaphore(zk).acquire()]
      await Promise.all(both.map((lease) => lease.release()))
    },
  },
  'semaphore of kazoo': {
    calls: [(zk, o) => kazoos(zk).acquire(o), (zk, o) => kazoos(zk).tryAcquire(o)],
    patient: (zk) => release(kazoos(zk).acquire()),
  },
  election: {
    calls: [
      (zk, o) => election(zk).lead(o),
      (zk, o) => election(zk).tryLead(o),
      (zk, o) => election(zk).leader(o),
      (zk, o) => election(zk).candidates(o),
      async (zk, o) => {
        const latch = new r.LeaderLatch(zk, '/r')
        await zk.sleep(1000, o).catch(() => undefined)
        await latch.close()
      },
      // An operator deletes the leader's znode.
      async (zk, o) => {
        const { leader } = await election(zk).leader(o)
        if (leader === null) return
        await retryOnConnectionLoss(zk, () => unless('NONODE', zk.delete(leader.path, o)), o)
      },
    ],
    patient: (zk) => release(election(zk).lead()),
    returnsWatch: true,
  },
  barrier: {
    calls: [
      (zk, o) => barrier(zk).set(o),
      (zk, o) => barrier(zk).remove(o),
      (zk, o) => barrier(zk).wait(o),
    ],
    patient: async (zk) => {
      await barrier(zk).remove()
      await barrier(zk).wait()
    },
  },
  'double barrier': {
    calls: [
      (zk, o, name) => new r.DoubleBarrier(zk, '/r', 9, name).enter(o),
      async (zk, o, name) => {
        const barrier = new r.DoubleBarrier(zk, '/ids', 2, name)
        await barrier.enter(o)
        await barrier.leave(o)
      },
    ],
    patient: async (zk) => {
      const both = ['x', 'y'].map((name) => new r.DoubleBarrier(zk, '/s', 2, name))
      await Promise.all(both.map((one) => one.enter()))
      await Promise.all(both.map((one) => one.leave()))
    },
  },
  queue: {
    calls: [
      (zk, o) => queue(zk).put('x', o),
      (zk, o) => queue(zk).take(o),
      async (zk, o) => {
        await using item = await queue(zk).take(o)
        // The item may have been deleted with the whole queue.
        await unless('NONODE', item.ack())
      },
    ],
    patient: async (zk) => {
      await queue(zk).put('last')
      await (await queue(zk).take()).ack()
    },
  },
  group: {
    calls: [
      (zk, o, name) => group(zk).join(name, null, o),
      follow((zk, o) => group(zk).members(o)),
    ],
    patient: (zk) => release(group(zk).join('p1')),
  },
  discovery: {
    calls: [
      (zk, o, name) => services(zk).register('web', name, 'there', o),
      async (zk, o, name) => {
        await using lease = await services(zk).register('web', name, 'there', o)
        // The registration may have been deleted with the whole service.
        await unless('NONODE', lease.setData('elsewhere', o))
      },
      follow((zk, o) => services(zk).instances('web', o)),
    ],
    patient: (zk) => release(services(zk).register('web', 'p1', 'here')),
  },
  naming: {
    calls: [
      (zk, o) => r.uniqueName(zk, '/r', 'row', o),
      (zk, o) => new r.IdGenerator(zk, '/ids', 1).next(o),
    ],
    patient: (zk) => new r.IdGenerator(zk, '/ids', 1).next(),
  },
  counter: {
    calls: [
      (zk, o) => counter(zk).add(1n, o),
      (zk, o) => counter(zk).get(o),
      (zk, o) => counter(zk).compareAndSet(1n, 0n, o),
    ],
    patient: (zk) => counter(zk).add(1n),
  },
  configuration: {
    calls: [
      (zk, o) => settings(zk).update((value) => value + 1, o),
      (zk, o) => settings(zk).read(o),
      follow((zk, o) => settings(zk).revisions(o)),
    ],
    patient: (zk) => settings(zk).update((value) => value + 1),
  },
  'two-phase commit': {
    calls: [
      (zk, o) => commit(zk).vote('a', 'yes', o),
      (zk, o) => commit(zk).decide(false, o),
      (zk, o) => commit(zk).decision(o),
    ],
    patient: (zk) => commit(zk).decide(true),
  },
  caches: {
    calls: [
      (zk, o) => r.ensurePath(zk, '/r/child', o),
      follow((zk, o) => r.nodeChanges(zk, '/r', o)),
      follow((zk, o) => r.watchedNode(zk, '/r', o)),
      follow((zk, o) => new r.TreeCache(zk, '/', new Map()).changes(o)),
    ],
    patient: async (zk) => {
      for await (const _ of new r.TreeCache(zk, '/').changes()) return
    },
  },
}

export const IMPATIENT: readonly Trial[] = Object.entries(CALLS).map(([name, calls]) => ({
  name: `impatient ${name}`,
  guarantee: 'An aborted call leaves nothing behind, and blocks no other client.',
  servers: 1,
  script: (sim) => aborting(sim, calls),
}))

const ROUNDS = 4
/** The paths that are deleted. Most recipes use `/r`. */
const PATHS = ['/r', '/r', '/r', '/r-__lock__', '/ids']

const pick = <T>(items: readonly T[]) => items[randomInt(items.length)]!

async function aborting(
  sim: Simulator,
  { calls, patient, returnsWatch }: AbortTrial,
): Promise<void> {
  const server = sim.server(1)
  const operator = await sim.client('operator')

  const aborted = programs(sim, CROWD, async (zk, name) => {
    // Two at a time: one call's clean-up must not delete the other call's znodes.
    for (let i = 0; i < ROUNDS; i++) {
      await Promise.all([
        attempt(zk, pick(calls), `${name}a`),
        attempt(zk, pick(calls), `${name}b`),
        checkAdvice(sim, zk),
      ])
    }

    // The session is still alive, so a leaked ephemeral znode would stay.
    for (let tries = 0; ; tries++) {
      const { ephemerals } = await retryOnConnectionLoss(zk, () => zk.getEphemerals())
      if (ephemerals.length === 0) return
      assert.ok(tries < 20, `${name} has left behind ${ephemerals}`)
      await zk.sleep(100)
    }
  })

  for (let i = 0; i < 2; i++) {
    await sim.sleep(randomInt(100))
    // In one transaction, or one znode at a time as a script would.
    await deleteSubTree(operator, pick(PATHS), { batch: pick([1, 1000]) }).catch((error) => {
      if (!isKeeperError(error, 'NONODE', 'NOTEMPTY')) throw error
    })
  }

  await aborted
  if (!returnsWatch) {
    await sim.until(
      () => server.isRunning && server.peer.watches.watchCount === 0,
      'until no watch is left',
    )
  }
  await patient(operator)
}

/** Makes one call and aborts it after a moment. A result is kept until then. */
async function attempt(zk: ZooKeeper, call: Call, name: string): Promise<void> {
  const giveUp = new AbortController()
  const given = zk.sleep(Math.random() * 60).then(() => giveUp.abort(new Error('time is up')))
  try {
    const got = await call(zk, { signal: giveUp.signal }, name)
    await given
    await (got as Partial<AsyncDisposable> | null)?.[Symbol.asyncDispose]?.()
  } catch (error) {
    if (error !== giveUp.signal.reason && zk.state().session !== 'LOST') throw error
    await given
  }
}

/** A reply may have waited in the socket during a pause, while the session timed out. */
async function checkAdvice(sim: Simulator, zk: ZooKeeper): Promise<void> {
  await zk.sync().catch(() => undefined)
  const { advice, sessionId } = zk.state()
  const server = sim.server(1)
  if (advice === 'proceed' && server.mode !== null)
    assert.ok(server.peer.database.sessions.has(sessionId), 'advised to proceed without a session')
}
