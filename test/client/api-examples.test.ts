/** People copy the examples of the API, and put their own work into them. */
import { describe, expect, it } from 'vitest'
import type { ZooKeeper } from '../../src/index.ts'
import { ascending } from '../../src/kernel/index.ts'
import {
  Barrier,
  DoubleBarrier,
  Group,
  Lock,
  Queue,
  TwoPhaseCommit,
} from '../../src/recipes/index.ts'
import { type Simulation, simulate } from '../../src/testing.ts'
import { ephemeralsOf } from '../recipes/fixtures.ts'
import { EXAMPLES, JOB_TIME, type Job, startExample } from './api-examples.ts'

interface Case {
  /** What another client does before the example starts. */
  readonly before?: (other: ZooKeeper) => Promise<unknown>
  /** What the example waits for. */
  readonly later?: (other: ZooKeeper) => Promise<unknown>
  readonly prints?: string
  readonly leaves?: readonly [path: string, data: string | null]
  /** The default is `returns`. */
  readonly outcome?: string
  /** For an example that waits or holds a lease: its outcome after an expiry or `close()`. */
  readonly atSessionEnd?: string
}

const creating = (path: string) => (zk: ZooKeeper) => zk.create(path, { data: 'x', parents: true })

const TEA = '/shop/prices/tea'
const LOOP = { outcome: 'runs', atSessionEnd: 'SESSIONEXPIRED' }
/** These loops end without an error, and their examples say so. */
const QUIET_LOOP = { outcome: 'runs', atSessionEnd: 'returns' }
const ONE_JOB = { prints: 'job done', atSessionEnd: 'ABORT_ERR' }

function playRound(zk: ZooKeeper) {
  const members = ['ben', 'cleo'].map(async (name) => {
    const round = new DoubleBarrier(zk, '/round-1', 3, name)
    await round.enter()
    await round.leave()
  })
  return Promise.all(members)
}

async function commitSale(zk: ZooKeeper) {
  const sale = new TwoPhaseCommit(zk, '/sale-1', ['seat', 'payment'])
  await sale.vote('payment', 'yes')
  await sale.decide(false)
}

const CASES: Record<string, Case> = {
  createClient: { leaves: ['/hello', 'world'] },
  create: { leaves: [TEA, '3.50'] },
  delete: { before: creating(TEA), leaves: [TEA, null] },
  getData: { before: creating(TEA), prints: 'x 0' },
  setData: { before: creating(TEA), leaves: [TEA, '3.80'] },
  multi: { before: creating('/seats'), leaves: ['/seats', '0 free'] },
  transaction: { before: creating('/seats'), leaves: ['/seats', '0 free'] },
  close: {},
  Counter: {},
  IdGenerator: { prints: '0n 1n' },
  NodeCache: { before: creating('/app/limits'), prints: 'x' },

  exists: { later: creating('/ready'), atSessionEnd: 'SESSIONEXPIRED' },
  Barrier: { later: (zk) => new Barrier(zk, '/doors').remove(), atSessionEnd: 'SESSIONEXPIRED' },
  DoubleBarrier: { later: playRound, prints: 'job done', atSessionEnd: 'SESSIONEXPIRED' },
  TwoPhaseCommit: { later: commitSale, prints: 'booked', atSessionEnd: 'SESSIONEXPIRED' },
  Queue: {
    // The other client waits first, so it gets the example's own item.
    before: async (zk) => void new Queue(zk, '/jobs').take(),
    later: (zk) => new Queue(zk, '/jobs').put('sweep'),
    prints: 'sweep',
    atSessionEnd: 'SESSIONEXPIRED',
  },
  Lease: {
    before: (zk) => Promise.all([zk.create('/balance'), new Lock(zk, '/balance-lock').acquire()]),
    later: (zk) => zk.close(),
    leaves: ['/balance', '5'],
    atSessionEnd: 'SESSIONEXPIRED',
  },

  getChildren: {
    ...LOOP,
    before: creating('/workers'),
    later: creating('/workers/ben'),
    prints: "[ 'ben' ]",
  },
  Group: { ...LOOP, later: (zk) => new Group(zk, '/team').join('ben'), prints: "[ 'ada', 'ben' ]" },
  ServiceRegistry: { ...LOOP, later: (zk) => zk.delete('/services/web/w1'), prints: '[]' },
  inEverySession: {
    ...LOOP,
    later: (zk) => zk.delete('/services/web/w1'),
    leaves: ['/services/web/w1', '10.0.0.5:80'],
  },
  addWatch: {
    ...QUIET_LOOP,
    before: creating('/stock/tea'),
    later: (zk) => zk.delete('/stock/tea'),
    prints: 'NodeDeleted /stock/tea',
  },
  JsonNode: {
    ...QUIET_LOOP,
    later: (zk) => zk.setData('/app/config', '{"limit":5}'),
    prints: '2 5',
  },
  watchedNode: { ...QUIET_LOOP, later: creating('/app/limits'), prints: '0 x' },
  TreeCache: { ...QUIET_LOOP, later: creating('/menu/tea'), prints: 'added /menu/tea' },

  Election: { ...LOOP, prints: 'job done' },
  LeaderLatch: { ...QUIET_LOOP, prints: 'removed' },
  Lock: ONE_JOB,
  MultiLock: ONE_JOB,
  ReadWriteLock: ONE_JOB,
  Semaphore: ONE_JOB,
}

const NAMES = Object.keys(CASES)
const WAITING = NAMES.filter((name) => CASES[name]!.atSessionEnd !== undefined)
const LOCKS = NAMES.filter((name) => CASES[name] === ONE_JOB)

/** Runs an example until it has ended, waits for another client, or is in the middle of its job. */
async function begin(sim: Simulation, name: string, job?: Job) {
  const other = await sim.client('other')
  await CASES[name]!.before?.(other)
  await sim.sleep(500)

  const app = (await startExample(sim, name, job))!
  await sim.sleep(1500)
  return { sim, name, other, app }
}

type Scene = Awaited<ReturnType<typeof begin>>

function play(name: string, body: (scene: Scene) => Promise<void>, job?: Job) {
  return simulate(async (sim) => body(await begin(sim, name, job)), { servers: 1 })
}

async function expectSuccess({ sim, name, other, app }: Scene) {
  const { later, prints, leaves, outcome = 'returns' } = CASES[name]!
  if (later !== undefined) expect(app.outcome).toBe('runs')

  await later?.(other)
  await sim.sleep(2 * JOB_TIME)

  expect(app.outcome).toBe(outcome)
  if (prints !== undefined) expect(app.lines).toContain(prints)
  if (leaves !== undefined) expect(sim.server(1).dataOf(leaves[0])).toBe(leaves[1])
}

async function breakConnection({ sim, app }: Scene) {
  sim.process('app').disconnect()
  await sim.sleep(3000)
  app.lines.length = 0
}

async function expireSession({ sim }: Scene) {
  sim.process('app').partition()
  await sim.sleep(6000)
  sim.process('app').heal()
  await sim.sleep(6000)
}

it('has a case for each @example', () => {
  expect(EXAMPLES.map(({ name }) => name).sort(ascending)).toEqual(NAMES.toSorted(ascending))
})

it.each(NAMES)('the example of %s does what it says', (name) => play(name, expectSuccess))

describe('after a broken connection', () => {
  it.each(WAITING.filter((name) => !LOCKS.includes(name)))('the example of %s goes on', (name) =>
    play(name, async (scene) => {
      await breakConnection(scene)
      await expectSuccess(scene)
    }),
  )

  it.each(LOCKS)('the example of %s rejects, and releases its lease', (name) =>
    play(name, async (scene) => {
      await breakConnection(scene)

      expect(scene.app.outcome).toBe('ABORT_ERR')
      expect(await ephemeralsOf(scene.app.zk)).toEqual([])
    }),
  )

  it("the example of Election goes on if its job was waiting for the client's reply", () => {
    const job: Job = async (options, zk) => {
      for (;;) await zk.sync('/', options)
    }
    const body = async (scene: Scene) => {
      await breakConnection(scene)
      expect(scene.app.outcome).toBe('runs')
    }
    return play('Election', body, job)
  })
})

describe('after an expiry', () => {
  it.each(WAITING.filter((name) => name !== 'inEverySession'))('the example of %s ends', (name) =>
    play(name, async (scene) => {
      await expireSession(scene)
      expect(scene.app.outcome).toBe(CASES[name]!.atSessionEnd)
    }),
  )

  it('the example of inEverySession goes on', () =>
    play('inEverySession', async (scene) => {
      await expireSession(scene)
      await expectSuccess(scene)
    }))
})

it.each(WAITING)('after close(), the example of %s ends', (name) =>
  play(name, async ({ sim, app }) => {
    await app.zk.close()
    await sim.sleep(2000)

    expect(app.outcome).toBe(CASES[name]!.atSessionEnd)
  }),
)

it.each([...LOCKS, 'Election', 'DoubleBarrier'])(
  'the example of %s passes on a bug of its job, and blocks no other client',
  (name) => {
    const body = async ({ sim, other, app }: Scene) => {
      await CASES[name]!.later?.(other)
      await sim.until(() => app.outcome !== 'runs')

      expect(app.outcome).toBe('TypeError')
      expect(await ephemeralsOf(app.zk)).toEqual([])
    }
    return play(name, body, () => Promise.reject(new TypeError('a bug')))
  },
)
