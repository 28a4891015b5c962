/**
 * Every call of a recipe that takes a signal is given up at a random moment, while connections break and the ensemble ends sessions.
 * Two things must hold: whoever has given up has left nothing behind in its session, and nobody who is patient waits for ever.
 */
import {
  createClient,
  isKeeperError,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../../src/client/index.ts'
import { type Millis, Prng } from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import * as r from '../../src/recipes/index.ts'
import { Ensemble, ensembleOptions, Programs } from '../../src/simulator/index.ts'
import type { Outcome } from './stage.ts'

/** What is called with a signal. What it resolves with is given back after a while, if that can be done. */
type Call = (
  zk: ZooKeeper,
  options: { readonly signal: AbortSignal },
  name: string,
) => Promise<unknown>

interface Impatience {
  readonly calls: readonly Call[]
  /** What must come to an end although others have given up. */
  readonly patient: (zk: ZooKeeper) => Promise<unknown>
}

const leave = async (place: Promise<{ leave(): Promise<void> }>) => (await place).leave()

/** Follows a loop until it is given up or the session ends. */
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

export const IMPATIENT: Readonly<Record<string, Impatience>> = {
  lock: {
    calls: [
      (zk, o) => lock(zk).acquire(o),
      (zk, o) => lock(zk).tryAcquire(o),
      (zk, o) => lock(zk).do(({ lost }) => zk.sleep(20, { signal: lost }), o),
      (zk, o) => lock(zk).contenders(o),
      (zk, o) => new r.MultiLock(zk, ['/s', '/r']).acquire(o),
    ],
    patient: (zk) => leave(new r.MultiLock(zk, ['/r', '/s']).acquire()),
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
          .finally(() => holding.leave())
      },
    ],
    patient: (zk) => leave(readWrite(zk).write()),
  },
  semaphore: {
    calls: [(zk, o) => semaphore(zk).acquire(o), (zk, o) => semaphore(zk).tryAcquire(o)],
    patient: async (zk) => {
      const both = [await semaphore(zk).acquire(), await semaphore(zk).acquire()]
      await Promise.all(both.map((lease) => lease.leave()))
    },
  },
  'semaphore of kazoo': {
    calls: [(zk, o) => kazoos(zk).acquire(o), (zk, o) => kazoos(zk).tryAcquire(o)],
    patient: (zk) => leave(kazoos(zk).acquire()),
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
      // Somebody tidies up, and deletes the leader's node.
      async (zk, o) => {
        const { leader } = await election(zk).leader(o)
        if (leader !== null) await retryOnConnectionLoss(zk, () => zk.delete(leader.path, o), o)
      },
    ],
    patient: (zk) => leave(election(zk).lead()),
  },
  barrier: {
    calls: [
      (zk, o) => barrier(zk).close(o),
      (zk, o) => barrier(zk).open(o),
      (zk, o) => barrier(zk).wait(o),
    ],
    patient: async (zk) => {
      await barrier(zk).open()
      await barrier(zk).wait()
    },
  },
  'double barrier': {
    calls: [(zk, o, name) => new r.DoubleBarrier(zk, '/r', 9, name).enter(o)],
    patient: async (zk) => {
      const both = ['x', 'y'].map((name) => new r.DoubleBarrier(zk, '/s', 2, name))
      await Promise.all(both.map((one) => one.enter()))
      await Promise.all(both.map((one) => one.leave()))
    },
  },
  queue: {
    calls: [(zk, o) => queue(zk).put('x', o), (zk, o) => queue(zk).take(o)],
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
    patient: (zk) => leave(group(zk).join('p1')),
  },
  discovery: {
    calls: [
      (zk, o, name) => services(zk).register('web', name, 'there', o),
      follow((zk, o) => services(zk).instances('web', o)),
    ],
    patient: (zk) => leave(services(zk).register('web', 'p1', 'here')),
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
      follow((zk, o) => r.nodeChanges(zk, '/r', o)),
      follow((zk, o) => r.watchedNode(zk, '/r', o)),
      follow((zk, o) => new r.TreeCache(zk, '/', new Map()).changes(o)),
    ],
    patient: async (zk) => {
      for await (const _ of new r.TreeCache(zk, '/').changes()) return
    },
  },
}

const TROUBLE: Millis = 700
const PATIENCE: Millis = 20_000
const NAMES = ['p1', 'p2', 'p3']

/** Lets three programs be impatient with one recipe. Returns what was wrong, and how often what has happened. */
export async function beImpatient({ calls, patient }: Impatience, seed: bigint): Promise<Outcome> {
  const random = new Prng(seed ^ 0xab047n)
  const ensemble = new Ensemble(ensembleOptions(seed, { servers: 1, clients: 0 }), createPeer)
  const programs = new Programs(ensemble)
  const { world } = ensemble
  const server = ensemble.members[0]?.name as string
  const complaints: string[] = []
  const counts = new Map<string, number>()
  const count = (what: string) => counts.set(what, (counts.get(what) ?? 0) + 1)
  const clients = new Map<string, ZooKeeper>()
  const busy = new Set(NAMES)
  let end = Number.POSITIVE_INFINITY

  /** One call, given up after a moment. What it has got by then is kept for another moment. */
  const attempt = async (zk: ZooKeeper, call: Call, name: string, own: Prng) => {
    const giveUp = new AbortController()
    const given = zk.sleep(own.float() * 60).then(() => giveUp.abort(new Error('time is up')))
    try {
      const got = await call(zk, { signal: giveUp.signal }, name)
      count('calls that came to an end')
      await given
      if (got !== null && typeof got === 'object' && Symbol.asyncDispose in got)
        await (got as AsyncDisposable)[Symbol.asyncDispose]()
    } catch (error) {
      if (giveUp.signal.aborted && error === giveUp.signal.reason) count('calls given up')
      else if (zk.state().session !== 'LOST' && !isKeeperError(error, 'NONODE')) throw error
      await given
    }
  }

  const act = async (zk: ZooKeeper, name: string, own: Prng) => {
    while (world.now < end && zk.state().session !== 'LOST') {
      // Two at a time: what one gives up must not take away what the other has.
      await Promise.all([
        attempt(zk, own.pick(calls), `${name}a`, own),
        attempt(zk, own.pick(calls), `${name}b`, own),
      ])
    }
    if (zk.state().session !== 'LOST') await nothingIsLeft(zk, name)
  }

  /** The session lives: what it has left behind would stand there. */
  const nothingIsLeft = async (zk: ZooKeeper, name: string) => {
    for (let tries = 0; ; tries++) {
      const { ephemerals } = await retryOnConnectionLoss(zk, () => zk.getEphemerals())
      if (ephemerals.length === 0) return
      if (tries === 20)
        return void complaints.push(`${name} has left behind ${ephemerals.join(', ')}`)
      await zk.sleep(100)
    }
  }

  for (const name of NAMES) {
    const own = random.split()
    programs.add(name, async (host) => {
      while (busy.has(name)) {
        const zk = createClient(host, { servers: ensemble.connectString, timeout: 1000 })
        clients.set(name, zk)
        await act(zk, name, own).catch((error: unknown) => {
          if (zk.state().session !== 'LOST')
            complaints.push(`${name}: ${error instanceof Error ? error.stack : error}`)
        })
        if (world.now >= end) busy.delete(name)
        else await zk.close()
      }
    })
  }
  ensemble.start()
  await programs.runWhile(() => !ensemble.isWhole(), PATIENCE)
  end = world.now + TROUBLE
  for (let at = world.now + random.below(150); at < end; at += random.below(300)) {
    const name = random.pick(NAMES)
    world.plan(at, () => {
      const session = clients.get(name)?.state().sessionId ?? 0n
      if (random.below(3) > 0) world.network.breakConnections(server, name)
      else if (session !== 0n)
        world.tell(server, {
          kind: 'administer',
          action: { kind: 'terminateSession', sessionId: session },
        })
      count(session === 0n ? 'connections broken' : 'faults')
    })
  }
  // The clients of the impatient stay open: the patient one must not owe its turn to the end of their sessions.
  if (!(await programs.runWhile(() => busy.size > 0, PATIENCE)))
    complaints.push(`${[...busy].join()} did not come to an end`)
  let isBlocked = true
  programs.add('patient', async (host) => {
    await using zk = createClient(host, { servers: ensemble.connectString, timeout: 6000 })
    await patient(zk)
    isBlocked = false
  })
  if (!(await programs.runWhile(() => isBlocked, PATIENCE)))
    complaints.push('one who is patient waits for ever')
  for (const { host, thrown, code, message } of world.endings)
    if (thrown || code !== 0) complaints.push(`${host} ended: ${message}`)
  return { complaints, counts }
}
