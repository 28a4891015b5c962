/** Trials of lock, read-write lock, semaphore and election. */
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { isKeeperError, retryOnConnectionLoss, type ZooKeeper } from '../../src/client/index.ts'
import {
  Election,
  Fence,
  FencedOffError,
  LeaderLatch,
  type Lease,
  Lock,
  ReadWriteLock,
  Semaphore,
} from '../../src/recipes/index.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { CROWD, programs, type Trial } from './trial.ts'

type Acquire = (zk: ZooKeeper, name: string) => Promise<Lease>

const locking: Acquire = (zk) => new Lock(zk, '/lock').acquire()

function expectOrder(tokens: readonly bigint[], what: string): void {
  const isInOrder = tokens.every((token, i) => token >= (tokens[i - 1] ?? 0n))
  assert.ok(isInOrder, `a former holder has ${what} after a later one`)
}

/** A write that succeeds only while the lease exists. `tokens` gets the token of each version. */
async function guardedWrite(zk: ZooKeeper, lease: Lease, tokens: bigint[] = []): Promise<void> {
  try {
    const { results } = await zk.multi([lease.guard(), { op: 'setData', path: '/', data: '' }])
    if (results[1]?.op === 'setData') tokens[results[1].stat.version] = lease.token
  } catch (error) {
    // The lease is gone, or the outcome is unknown.
    if (!isKeeperError(error, 'NONODE', 'CONNECTIONLOSS')) throw error
  }
}

/** Each holder writes to the ensemble, and to a printer that may check tokens. */
async function printing(sim: Simulator, acquire: Acquire, fence: Fence | null): Promise<void> {
  const written: bigint[] = []
  const printed: bigint[] = []
  await programs(sim, CROWD, async (zk, name) => {
    await using lease = await acquire(zk, name)
    await zk.sleep(randomInt(150))
    await guardedWrite(zk, lease, written)
    try {
      fence?.admit(lease.token)
      printed.push(lease.token)
    } catch (error) {
      if (!(error instanceof FencedOffError)) throw error
    }
  })

  expectOrder(Object.values(written), 'written')
  expectOrder(printed, 'printed')
}

export const lock: Trial = {
  name: 'lock',
  guarantee:
    'Only one client at a time writes, in the ensemble and at a printer that checks tokens.',
  script: (sim) => printing(sim, locking, new Fence()),
}

/** This guarantee does not hold. */
export const unfencedLock: Trial = {
  ...lock,
  name: 'unfenced lock',
  faults: ['pause'],
  script: (sim) => printing(sim, locking, null),
}

/** The work checks only its signal, so the signal must stop it in time. */
async function followingSignal(sim: Simulator, signal: 'whileHeld' | 'lost'): Promise<void> {
  const printed: bigint[] = []
  await programs(sim, CROWD.slice(0, 2), async (zk) => {
    await using lease = await new Lock(zk, '/lock').acquire()
    const stop = lease[signal]
    const end = sim.now + 4000
    for (; !stop.aborted && sim.now < end; await sim.sleep(20)) printed.push(lease.token)
  })
  expectOrder(printed, 'printed')
}

export const signalledLock: Trial = {
  name: 'signalled lock',
  guarantee:
    'Unless a program is paused, work that follows its signal stops before the next holder works.',
  faults: [
    'lost-reply',
    'crash',
    'delay',
    'lag',
    'idle-disconnect',
    'idle-expiry',
    'leader-crash',
    'outage',
    'disconnect-in-flight',
    'crash-in-flight',
  ],
  script: (sim) => followingSignal(sim, 'whileHeld'),
}

/** This guarantee does not hold: `lost` waits for certainty. */
export const lateLock: Trial = {
  ...signalledLock,
  name: 'late lock',
  faults: ['idle-expiry'],
  script: (sim) => followingSignal(sim, 'lost'),
}

export const cutOffLock: Trial = {
  name: 'cut-off lock',
  guarantee: "No two clients have `isHeld` true, even if the holder's server is cut off.",
  faults: ['lost-reply', 'lost-request', 'delay', 'lag', 'idle-disconnect', 'disconnect-in-flight'],
  // A server that is cut off goes on serving for 4000 ms, and the sessions have only 1000 ms.
  settings: { syncLimit: 8 },
  servers: 3,
  script(sim) {
    const holders: { readonly lease: Lease; readonly work: AbortSignal }[] = []
    const check = () => {
      const acting = holders.filter(({ lease, work }) => lease.isHeld || !work.aborted)
      assert.ok(acting.length <= 1, `${acting.length} clients act as the holder`)
    }
    const act = async (zk: ZooKeeper) => {
      await using lease = await new Lock(zk, '/lock').acquire()
      const isFirst = holders.push({ lease, work: lease.whileHeld }) === 1
      assert.ok(lease.isHeld, 'a new lease is not held')
      check()
      await zk.sleep(randomInt(1500))
      if (!isFirst) return

      cutOffServerOf(sim, zk)
      // The holder keeps its lease for as long as it can, and sometimes keeps its server busy.
      const isBusy = randomInt(2) === 0
      for (const end = sim.now + 5000; sim.now < end && !lease.lost.aborted; check()) {
        if (isBusy) zk.exists('/').catch(() => undefined)
        await sim.sleep(20)
      }
      sim.heal()
    }
    return programs(sim, CROWD, act, 1000)
  },
}

/** Sometimes the others restart, and elect a leader before the old one knows that it is alone. */
function cutOffServerOf(sim: Simulator, zk: ZooKeeper): void {
  const { host, port } = zk.state().server ?? {}
  const own = sim.servers.find(({ address }) => address === `${host}:${port}`)
  own?.partition()
  if (randomInt(2) === 0) return
  for (const other of sim.servers.filter((server) => server !== own)) {
    other.kill()
    other.start()
  }
}

export const election: Trial = {
  name: 'election',
  guarantee: 'There is one leader at a time, and its epoch is higher than all earlier ones.',
  async script(sim) {
    const lead: Acquire = async (zk, name) => {
      if (name !== 'ben') return new Election(zk, '/election').lead({ data: name })
      const latch = new LeaderLatch(zk, '/election')
      const lease = await latch.leadership()
      assert.equal(latch.hasLeadership, lease.isHeld, 'elected, and not the leader')
      return lease
    }
    await printing(sim, lead, new Fence())
    // The lease of a killed program ends when the ensemble expires its session.
    const polls = new Election(await sim.client('admin'), '/election')
    for (let found = await polls.leader(); found.leader !== null; found = await polls.leader())
      await found.changed
  },
}

export const readWriteLock: Trial = {
  name: 'read-write lock',
  guarantee: 'No client writes while another one reads or writes.',
  async script(sim) {
    const written: bigint[] = []
    await programs(sim, [...CROWD, 'dan'], async (zk, name) => {
      const lock = new ReadWriteLock(zk, '/lock')
      const statOf = async (path: string) =>
        (await retryOnConnectionLoss(zk, () => zk.exists(path))).stat
      const holding = name === 'ben' || name === 'dan' ? await lock.write() : undefined
      if (holding) await guardedWrite(zk, holding, written)
      await using lease = await lock.read({ holding })
      await holding?.release()
      const before = await statOf('/')
      await zk.sleep(randomInt(150))
      const after = await statOf('/')
      // Checked after the reads: if the lease still exists, it existed all the time.
      if (await statOf(lease.path))
        assert.equal(before?.version, after?.version, `a client wrote while ${name} was reading`)
    })
    expectOrder(Object.values(written), 'written')
  },
}

export const semaphore: Trial = {
  name: 'semaphore',
  guarantee: 'Never more than 2 leases of 2.',
  script: (sim) =>
    programs(sim, [...CROWD, 'dan'], async (zk) => {
      await using _lease = await new Semaphore(zk, '/semaphore', 2).acquire()
      const { children } = await retryOnConnectionLoss(zk, () =>
        zk.getChildren('/semaphore/leases'),
      )
      assert.ok(children.length <= 2, `there are ${children.length} leases`)
      await zk.sleep(randomInt(300))
    }),
}
