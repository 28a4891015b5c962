/** The remaining recipes, each shown with one small task. */
import type { ZooKeeper } from '../../src/client/index.ts'
import {
  Barrier,
  Configuration,
  Counter,
  ensurePath,
  Group,
  IdGenerator,
  NodeCache,
  Queue,
  ReadWriteLock,
  Semaphore,
  ServiceRegistry,
  TreeCache,
  TwoPhaseCommit,
  uniqueName,
} from '../../src/recipes/index.ts'
import { story } from '../support/story.ts'

/** A recipe's name, its task, and a function that runs the task and describes the result. */
type Job = readonly [name: string, job: string, run: (zk: ZooKeeper) => Promise<string>]

export const OTHERS: readonly Job[] = [
  ['read-write lock', 'two readers, then a writer', readersAndWriter],
  ['semaphore', 'three clients, two desks', desks],
  ['barrier', 'the doors open', doors],
  ['priority queue', 'put 900, 100, 500', priorities],
  ['group', 'ben goes off duty', duty],
  ['discovery', 'where does "tickets" run?', discover],
  ['names', 'two unique names', names],
  ['numbers', 'three IDs, in blocks of two', numbers],
  ['counter', 'ten callers add 1 at once', count],
  ['configuration', 'the price changes', price],
  ['two-phase commit', 'votes: seat yes, payment no', agree],
  ['node cache', 'track one znode', follow],
  ['tree cache', 'track all the seats', followAll],
]

export const others = story('THE OTHER RECIPES', { hosts: [] }, async (sim, { table }) => {
  const zk = await sim.client('app')
  const rows: string[][] = []
  for (const [name, job, run] of OTHERS) rows.push([name, job, await run(zk)])
  table(rows)
})

async function readersAndWriter(zk: ZooKeeper): Promise<string> {
  const lock = new ReadWriteLock(zk, '/plan')
  const readers = [await lock.read(), await lock.read()]
  let order = 'two reads'
  const writing = lock.write().then((held) => {
    order += ', one write'
    return held.release()
  })
  order += ', unlock'
  for (const reader of readers) await reader.release()
  await writing
  return order
}

async function desks(zk: ZooKeeper): Promise<string> {
  const two = new Semaphore(zk, '/desks', 2)
  const first = await two.acquire()
  await two.acquire()
  let third = 'waits'
  const waiting = two.acquire().then(() => (third = 'gets one'))
  await zk.sleep(100)
  const before = third
  await first?.release()
  await waiting
  return `the third ${before}, then ${third}`
}

async function doors(zk: ZooKeeper): Promise<string> {
  const doorsShut = new Barrier(zk, '/doors')
  await doorsShut.set()
  let passed = 0
  const audience = [1, 2, 3].map(() => doorsShut.wait().then(() => passed++))
  await zk.sleep(100)
  const before = passed
  await doorsShut.remove()
  await Promise.all(audience)
  return `${before} inside, then ${passed}`
}

async function priorities(zk: ZooKeeper): Promise<string> {
  const queue = new Queue(zk, '/calls')
  for (const priority of [900, 100, 500]) await queue.put(`${priority}`, { priority })
  const taken: string[] = []
  for (let i = 0; i < 3; i++) {
    const item = await queue.take()
    taken.push(String(item.data))
    await item.ack()
  }
  return `take ${taken.join(', ')}`
}

async function duty(zk: ZooKeeper): Promise<string> {
  const group = new Group(zk, '/duty')
  await group.join('ada')
  const ben = await group.join('ben')
  const seen: string[] = []
  for await (const members of group.members()) {
    seen.push(members.join(' and '))
    if (seen.length === 2) break
    await ben.release()
  }
  return seen.join(', then ')
}

async function discover(zk: ZooKeeper): Promise<string> {
  const registry = new ServiceRegistry(zk, '/services')
  await registry.register('tickets', 'one', '10.1.0.1:80')
  await registry.register('tickets', 'two', '10.1.0.2:80')
  for await (const instances of registry.instances('tickets'))
    return instances.map(({ data }) => String(data)).join(', ')
  return ''
}

async function names(zk: ZooKeeper): Promise<string> {
  return [await uniqueName(zk, '/names', 'row'), await uniqueName(zk, '/names', 'row')]
    .map((path) => path.replace(/.*-(?=row)/, ''))
    .join(', ')
}

async function numbers(zk: ZooKeeper): Promise<string> {
  const ids = new IdGenerator(zk, '/ids', 2)
  return (await Promise.all([ids.next(), ids.next(), ids.next()])).join(', ')
}

async function count(zk: ZooKeeper): Promise<string> {
  const counters = Array.from({ length: 10 }, () => new Counter(zk, '/sold'))
  await Promise.all(counters.map((counter) => counter.add(1n)))
  const retries = counters.reduce((sum, counter) => sum + counter.retries, 0)
  return `${await new Counter(zk, '/sold').get()}, after ${retries} retries`
}

async function price(zk: ZooKeeper): Promise<string> {
  const settings = new Configuration(zk, '/settings', { price: 20 })
  const seen: number[] = []
  for await (const { value } of settings.revisions()) {
    seen.push(value.price)
    if (seen.length === 2) break
    await settings.update((before) => ({ price: before.price + 5 }))
  }
  return `price: ${seen.join(', then ')}`
}

async function agree(zk: ZooKeeper): Promise<string> {
  const sale = new TwoPhaseCommit(zk, '/sale-1', ['seat', 'payment'])
  await sale.vote('seat', 'yes')
  await sale.vote('payment', 'no')
  return `${await sale.decide(false)}; the seat sees ${await sale.decision()}`
}

async function follow(zk: ZooKeeper): Promise<string> {
  await ensurePath(zk, '/title')
  const cache = new NodeCache(zk, '/title')
  await zk.setData('/title', 'Hamlet')
  await zk.sleep(100)
  await cache.close()
  return String(cache.content?.data)
}

async function followAll(zk: ZooKeeper): Promise<string> {
  await ensurePath(zk, '/seats/1')
  const seen: string[] = []
  for await (const { kind, path } of new TreeCache(zk, '/seats').changes()) {
    seen.push(`${kind} ${path}`)
    if (seen.length === 2) await zk.create('/seats/2')
    if (seen.length === 3) break
  }
  return seen.slice(1).join(', ')
}
