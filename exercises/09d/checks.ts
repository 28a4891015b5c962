import type { ZooKeeper } from '../../src/client/index.ts'
import type { Simulator } from '../../src/simulator/script/simulator.ts'
import type { Connect, SimulatedClientOptions } from '../../src/testing.ts'
import { show } from '../support/check.ts'
import {
  allFinish,
  checkUnderFaults,
  LONG_BACKOFF,
  lossesInARow,
  numbersFrom,
  ONE_RUN,
  observe,
  type Searches,
  Violation,
} from '../support/check-programs.ts'
import type { Checks } from '../support/exercise.ts'
import { lock } from './lock.ts'

const PARENT = '/lock'

const TURN = {
  expected: 'each client gets the lock in its turn, and can unlock',
  because:
    'A znode blocks the line for as long as its session lives, even if its client does not know ' +
    'of it or has tried to delete it. A client also hangs if it misses that the znode ahead has gone.',
}
const ONE_HOLDER = {
  expected: 'at most one client with a live session holds the lock',
  because:
    'A client holds the lock only if it has seen its own znode first in line, by number. ' +
    'The znode ahead can also disappear because its client has died while it waited.',
}
const TOKENS = {
  expected: 'each holder has a higher token than all earlier holders',
  because:
    'The protected resource compares tokens, so they must follow the order of the line. ' +
    'That also goes for a client that never saw the reply to its create.',
}
const ORDER = {
  expected: 'a client that waits gets the lock before those that arrive later',
  because:
    'The sequence numbers give the order of arrival. A znode outlives a broken connection: its ' +
    'client need not give up its place, and an unlock that has failed leaves it at the front.',
}
const NO_HERD = {
  expected: 'a release wakes only the next client',
  because: 'Each client should watch a different znode: the one directly ahead of its own.',
}
const NO_POLLING = {
  expected: 'a client that waits sends no requests',
  because: 'Wait for a watch instead of asking again and again.',
}

/** In simulated ms. A short hold outlasts the next two arrivals, and a long one a session. */
const HOLD = { short: 150, long: 4000 }
/** In simulated ms: the time between two arrivals. */
const GAP = 60
/** A commit then takes about a second, far longer than a client needs to reconnect. */
const SLOW_DISK = 600

const THREE = ['p1, p2 and p3 ask for the lock one after the other, and p1 asks a second time']

export const checks: Checks = {
  'without faults, the clients take turns, and a release wakes only the next': check(
    longLine,
    ONE_RUN,
    ['twelve clients ask for the lock one after the other, and the first holds it for 20 s'],
  ),
  'a request may be lost or late': check(
    threeClients,
    { faults: ['lost-request', 'delay'], runs: 60 },
    THREE,
  ),
  'a reply may be lost': check(threeClients, { faults: ['lost-reply'], runs: 45 }, THREE),
  'a client may die in line, and the others keep their places': check(deadWaiter, ONE_RUN, [
    'p1 holds the lock for 4 s, while p2, p3 and p4 wait',
    'p2 crashes; when its session has expired, p3 loses the next request that it sends',
  ]),
  'the lock may be released while the next client is disconnected': check(
    absentWaiter,
    { faults: ['lost-reply'], runs: 20 },
    ['p1 holds the lock, and releases it while p2 cannot reach the server for 500 ms'],
  ),
  'a client may crash or lose its session': check(
    (run) => twoClients(run, HOLD.long),
    { faults: ['crash', 'pause', 'outage'], runs: 50 },
    ['p1 and p2 ask for the lock one after the other, and p1 holds it for 4 s'],
  ),
  'a client may be back before its write is committed': check(
    slowCommit,
    { servers: 3, ...ONE_RUN },
    [
      'the disks are slow, so the first write of p1 takes long to commit',
      'meanwhile, its connection breaks, and it moves from one follower to the other',
    ],
  ),
  'the leader may crash': check(
    twoClients,
    { servers: 3, faults: ['leader-crash', 'disconnect-in-flight'], runs: 26 },
    ['p1 and p2 ask for the lock one after the other'],
  ),
  'a lock may have a long history, and many clients may die in line': check(
    manyDeadWaiters,
    ONE_RUN,
    [
      'the lock has had 995 holders; now p1 holds it, while p2 to p14 wait',
      'p13 crashes, then p12, and so on down to p2; p14 loses a request on the way',
    ],
  ),
  'many requests or replies in a row may be lost': check(
    (run) => threeClients(run, LONG_BACKOFF),
    lossesInARow('p2', 10),
    THREE,
  ),
}

async function longLine(run: Run): Promise<void> {
  const { sim } = run
  const names = Array.from({ length: 12 }, (_, i) => `p${i + 1}`)
  await run.startLine(names.map((name, i) => [name, [i === 0 ? 20_000 : HOLD.short]]))

  await sim.sleep(2000)
  const before = run.requests
  await sim.sleep(15_000)
  const sent = run.requests - before
  if (sent > 0) throw new Violation(NO_POLLING, `they sent ${sent} in 15 s while p1 held the lock`)

  await run.verify()
  // A client may also watch its own znode.
  const { nodeDeletedWatches, nodeChildrenWatches } = sim.server(1).peer.metrics
  const events = nodeDeletedWatches.total + nodeChildrenWatches.total
  if (events > 2 * names.length)
    throw new Violation(NO_HERD, `the server sent ${events} events to ${names.length} clients`)
}

async function twoClients(run: Run, firstHold = HOLD.short): Promise<void> {
  await run.startLine([
    ['p1', [firstHold]],
    ['p2', [HOLD.short]],
  ])
  await run.verify()
}

/** p1 asks again in the same session, so what its first call has left must not mislead it. */
async function threeClients(run: Run, backoff = 0): Promise<void> {
  await run.startLine([
    ['p1', [HOLD.short, HOLD.short]],
    ['p2', [HOLD.short]],
    ['p3', [HOLD.short]],
  ])
  await run.verify(backoff)
}

/** p3 is woken up while p1 still holds the lock, and has p4 behind it. */
async function deadWaiter(run: Run): Promise<void> {
  const { sim } = run
  await run.startLine([
    ['p1', [HOLD.long]],
    ['p2', [HOLD.short]],
    ['p3', [HOLD.short]],
    ['p4', [HOLD.short]],
  ])
  await sim.sleep(GAP)
  run.kill('p2')
  run.loseNextRequest('p3')
  await run.verify()
}

/** The numbers in line gain a digit, and p14 is woken up twelve times before its turn. */
async function manyDeadWaiters(run: Run): Promise<void> {
  const { sim } = run
  const names = numbersFrom(1, 14).map((number) => `p${number}`)
  await run.useUpNumbers(995)
  await run.startLine(names.map((name, i) => [name, [i === 0 ? 20_000 : HOLD.short]]))
  await sim.sleep(GAP)

  run.loseNextRequest('p14')
  for (const name of names.slice(1, -1).reverse()) {
    run.kill(name)
    await sim.sleep(1400)
  }
  await run.verify()
}

async function absentWaiter(run: Run): Promise<void> {
  const { sim } = run
  await run.startLine([
    ['p1', [2 * HOLD.short]],
    ['p2', [HOLD.short]],
  ])

  const waiter = sim.process('p2')
  waiter.partition()
  waiter.disconnect()
  await sim.sleep(500)
  waiter.heal()
  await run.verify()
}

/** The leader would hold a read back behind its session's write, so p1 uses only followers. */
async function slowCommit(run: Run): Promise<void> {
  const { sim } = run
  run.start('p1', [HOLD.short], sim.now + GAP, { servers: sim.followers })

  // The script goes on even if the program never writes.
  void sim
    .until(() => run.writes > 0)
    .then(async () => {
      for (const server of sim.servers) server.slowDisk(SLOW_DISK)
      await sim.sleep(10)
      sim.process('p1').disconnect()
      await sim.sleep(300)
      for (const server of sim.servers) server.slowDisk(1)
    })
  await run.verify()
}

function check(
  script: (run: Run) => Promise<void>,
  searches: Searches,
  story: readonly string[],
): Checks[string] {
  const play = async (sim: Simulator) => {
    const admin = await sim.client('admin')
    await admin.create(PARENT)
    await script(new Run(sim, admin))
  }
  return checkUnderFaults(play, searches, { expected: TURN.expected, story })
}

/** ZooKeeper promises no order of children, but our server happens to list the oldest first. */
function reverseChildren(zk: ZooKeeper): void {
  const getChildren = zk.getChildren.bind(zk)
  Reflect.set(zk, 'getChildren', async (...args: Parameters<typeof getChildren>) => {
    const reply = await getChildren(...args)
    return { ...reply, children: reply.children.toReversed() }
  })
}

/** One call of `lock`, until its client begins to unlock. */
interface Call {
  readonly name: string
  readonly zk: ZooKeeper
  /** The calls that were waiting when this one began. */
  readonly ahead: readonly Call[]
  /** A call counts as waiting once it sets a watch. By then, it knows its place. */
  state: 'joining' | 'waiting' | 'holding'
}

/** The clients of one simulated run. Their sessions stay open, so an orphan stays too. */
class Run {
  readonly sim: Simulator
  requests = 0
  writes = 0
  private readonly admin: ZooKeeper
  private readonly programs = new Map<string, Promise<unknown>>()
  private readonly calls = new Set<Call>()
  /** The last request of each program that has not finished. */
  private readonly lastRequests = new Map<string, string>()
  private readonly owners = new Map<ZooKeeper, string>()
  private lastHolder: { readonly name: string; readonly token: bigint } | null = null

  constructor(sim: Simulator, admin: ZooKeeper) {
    this.sim = sim
    this.admin = admin
  }

  /**
   * Lets clients arrive one after the other, each with the times for which it holds the lock. Their
   * sessions begin in the opposite order, so that session ids say nothing about the line.
   */
  async startLine(clients: readonly (readonly [name: string, holds: number[]])[]): Promise<void> {
    const { sim } = this
    const firstArrival = sim.now + GAP * (clients.length + 1)

    for (const [i, [name, holds]] of [...clients.entries()].reverse()) {
      this.start(name, holds, firstArrival + i * GAP)
      await sim.sleep(GAP)
    }
    await sim.sleep(GAP * (clients.length + 1))
  }

  /** Advances the parent's sequence number, as that many earlier holders would. */
  async useUpNumbers(count: number): Promise<void> {
    const history = this.admin.transaction()
    for (let i = 0; i < count; i++) history.create(`${PARENT}/earlier`).delete(`${PARENT}/earlier`)
    await history.commit()
  }

  /** Breaks a client's connection at the next request. The other clients must be waiting. */
  loseNextRequest(name: string): void {
    const { sim, requests } = this
    void sim.until(() => this.requests > requests).then(() => sim.process(name).disconnect())
  }

  /** Kills a client for good. */
  kill(name: string): void {
    this.sim.process(name).kill()
    this.programs.delete(name)
    this.lastRequests.delete(name)
  }

  /** Waits for all clients, and then for one more, which a forgotten znode would block. */
  async verify(backoff = 0): Promise<void> {
    await this.expectAllToFinish(backoff)

    const zk = this.observed('latecomer', this.admin)
    this.programs.set('latecomer', this.hold('latecomer', zk, 1))
    await this.expectAllToFinish()
  }

  /** Starts a client that asks for the lock at the time `arrival`. */
  start(name: string, holds: number[], arrival: number, options?: SimulatedClientOptions): void {
    const { sim } = this
    const main = async (connect: Connect) => {
      const zk = this.observed(name, connect(options))
      await sim.sleep(Math.max(0, arrival - sim.now))

      // After a restart, the program goes on with the hold that was interrupted.
      for (; holds.length > 0; holds.shift()) await this.hold(name, zk, holds[0]!)
      this.lastRequests.delete(name)
    }
    this.programs.set(name, sim.run(name, main, { restart: true }))
  }

  private observed(name: string, zk: ZooKeeper): ZooKeeper {
    this.owners.set(zk, name)
    reverseChildren(zk)
    return observe(this.sim, zk, ({ method, text, setsWatch }) => {
      this.requests++
      if (method === 'create' || method === 'multi') this.writes++
      this.lastRequests.set(name, text)

      const call = [...this.calls].find((one) => one.zk === zk)
      if (setsWatch && call?.state === 'joining') call.state = 'waiting'
    })
  }

  private async hold(name: string, zk: ZooKeeper, ms: number): Promise<void> {
    const ahead = [...this.calls].filter(({ state }) => state === 'waiting')
    const call: Call = { name, zk, ahead, state: 'joining' }
    this.calls.add(call)

    const held = await lock(zk, PARENT)
    // A client that has paused may read an old reply. Only its token stops it then.
    if (this.isLive(call)) this.judgeHolder(call, held.token)
    call.state = 'holding'
    await this.sim.sleep(ms)

    this.calls.delete(call)
    await held.unlock()
  }

  private judgeHolder({ name, ahead }: Call, token: bigint): void {
    const live = [...this.calls].filter((call) => this.isLive(call))

    const holder = live.find(({ state }) => state === 'holding')
    if (holder !== undefined)
      throw new Violation(ONE_HOLDER, `${name} got the lock while ${holder.name} held it`)

    const skipped = ahead.find((call) => live.includes(call))
    if (skipped !== undefined)
      throw new Violation(ORDER, `${name} arrived while ${skipped.name} waited, and overtook it`)

    const last = this.lastHolder
    if (typeof token !== 'bigint') throw new Violation(TOKENS, `${name} got the token ${token}`)
    if (last !== null && token <= last.token) {
      const seen = `${name} got ${show(token)}, after ${last.name} had got ${show(last.token)}`
      throw new Violation(TOKENS, seen)
    }
    this.lastHolder = { name, token }
  }

  /** Only the leader knows. While there is none, no call is judged. */
  private isLive({ zk }: Call): boolean {
    return this.sim.currentLeader?.peer.database.sessions.has(zk.state().sessionId) ?? false
  }

  private async expectAllToFinish(backoff = 0): Promise<void> {
    if (await allFinish(this.sim, [...this.programs.values()], backoff)) return

    const seen = [...this.lastRequests].map(([name, text]) => `${name} hangs after ${text}`)
    const { children } = await this.admin.getChildren(PARENT)
    const byNumber = children.toSorted((a, b) => a.slice(-10).localeCompare(b.slice(-10)))
    for (const child of byNumber) seen.push(await this.describe(`${PARENT}/${child}`))
    throw new Violation(TURN, seen.join('\n'))
  }

  private async describe(path: string): Promise<string> {
    const { stat } = await this.admin.exists(path)
    const owner = [...this.owners].find(([zk]) => zk.state().sessionId === stat?.ephemeralOwner)
    return `${path} belongs to ${owner?.[1] ?? 'no session'}`
  }
}
