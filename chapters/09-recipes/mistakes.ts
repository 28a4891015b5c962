/** Each story gives a first version its bad luck. Most then do the same to the real recipe. */
import type { ZooKeeper } from '../../src/client/index.ts'
import { DoubleBarrier, Lock, lineOf, Queue } from '../../src/recipes/index.ts'
import type { LogEntry, Simulation } from '../../src/simulator/index.ts'
import { story } from '../support/story.ts'
import { crowdAt } from './counting.ts'
import { countingBarrier, createStubbornly, lockByCreating, takeFirst } from './first-versions.ts'

const QUIET = { hosts: [] }
const ALONE = { ...QUIET, servers: 1 }

export const unfenced = story('A FIRST VERSION: no gate', QUIET, async (sim, { table }) => {
  const printed = [['time', 'printer', 'ticket']]
  const printer = (name: string, tickets: string[]) =>
    sim.run(name, async (connect) => {
      const zk = connect()
      await lockByCreating(zk, '/lock')
      for (const ticket of tickets) {
        printed.push([(sim.now / 1000).toFixed(4), name, ticket])
        await zk.sleep(500)
      }
    })

  const p1 = printer('p1', ['1', '2'])
  await sim.sleep(100)
  sim.process('p1').pause()
  await printer('p2', ['2'])
  sim.process('p1').resume()
  await p1

  table(printed)
})

export const lostAnswer = story('THE ANSWER IS LOST', QUIET, async (sim, { table }) => {
  const leader = await sim.leader()
  const app = await sim.client('app', { servers: [leader] })
  const rows = [['the client', 'its znodes', '']]

  const loseAnswer = async (way: string, parent: string, create: () => Promise<string>) => {
    await app.create(parent)
    const creating = create()
    const isOurs = ({ paths }: LogEntry) => paths[0]?.startsWith(`${parent}/`)
    await sim.until(() => sim.logOf(leader.name, 'written').some(isOurs))
    sim.cut(leader, sim.process('app'))
    await sim.until(() => app.state().session === 'SUSPENDED')
    sim.heal()

    const mine = await creating
    for (const { name } of lineOf((await app.getChildren(parent)).children))
      rows.push([
        way,
        name,
        mine.endsWith(name) ? 'it knows this one' : 'it does NOT know this one',
      ])
  }

  await loseAnswer('tries again', '/stubborn', () => createStubbornly(app, '/stubborn/n-'))
  await loseAnswer(
    'looks first',
    '/lock',
    async () => (await new Lock(app, '/lock').acquire()).path,
  )
  table(rows)
})

export const herd = story('THE HERD: 100 clients', ALONE, async (sim, { table }) => {
  const app = await sim.client('app')
  // The lists of children would add about 28 MB to the trace.
  sim.ensemble.world.onStep = null
  const rows: unknown[][] = []
  for (const way of ['all watch the list', 'each watches one'] as const) {
    const { wakeUps, reads, inOrder } = await crowdAt(app, `/${way}`, 100, way)
    rows.push([way, wakeUps, reads, inOrder ? 'in order' : 'out of order'])
  }
  table([['', 'woken up', 'lists read', 'served'], ...rows])
})

export const barrier = story('A BARRIER for two stagehands', QUIET, async (sim, { table }) => {
  const clients = { ada: await sim.client('ada'), ben: await sim.client('ben') }
  const liftCurtain = async (path: string, barrierOf: typeof countingBarrier) => {
    await clients.ada.create(path)
    const progress = { ada: 'waits to enter', ben: 'waits to enter' }
    const pull = async (name: 'ada' | 'ben') => {
      const curtain = barrierOf(clients[name], path, 2, name)
      await curtain.enter()
      progress[name] = 'waits to leave'
      await curtain.leave()
      progress[name] = 'has left'
    }

    void pull('ben')
    await sim.sleep(200)
    sim.process('ben').pause()
    void pull('ada')
    await sim.sleep(1000)
    sim.process('ben').resume()
    await sim.sleep(3000)
    return [progress.ada, progress.ben]
  }
  table([
    ['', 'in the end, ada', 'and ben'],
    ['count the members', ...(await liftCurtain('/counting', countingBarrier))],
    [
      'use an extra znode',
      ...(await liftCurtain('/double', (...all) => new DoubleBarrier(...all))),
    ],
  ])
})

export const queue = story('A QUEUE with two sellers', QUIET, async (sim, { table }) => {
  const { naive, careful } = await sellReturnedSeats(sim)
  table([
    ['', 'c1 sells', 'c2 sells'],
    ['delete without checking', ...naive.map((seats) => seats.join(', '))],
    ['claim, then delete', ...careful.map((seats) => seats.join(', '))],
  ])
})

/** Two sellers take two of four seats each: from a naive queue, and then from the recipe. */
export async function sellReturnedSeats(sim: Simulation) {
  const c1 = await sim.client('c1')
  const c2 = await sim.client('c2')
  await c1.create('/returned')
  for (const seat of ['seat 1', 'seat 2', 'seat 3', 'seat 4']) {
    await c1.create('/returned/n-', { data: seat, mode: 'PERSISTENT_SEQUENTIAL' })
    await new Queue(c1, '/queue').put(seat)
  }
  await sim.sleep(100)

  const sell = (take: (zk: ZooKeeper) => Promise<string>) =>
    Promise.all([c1, c2].map(async (zk) => [await take(zk), await take(zk)]))
  const naive = await sell((zk) => takeFirst(zk, '/returned'))
  const careful = await sell(async (zk) => {
    const item = await new Queue(zk, '/queue').take()
    await item.ack()
    return `${item.data}`
  })
  return { naive, careful }
}
