/**
 * The demo of chapter 09: two printers and one lock, a herd, a barrier, a queue and an election,
 * first wrong and then right. `npx tsx chapters/09-recipes.ts --help`
 */
import { isKeeperError, type ZooKeeper } from '../src/client/index.ts'
import { formatId, fromUtf8 } from '../src/kernel/index.ts'
import {
  DoubleBarrier,
  Election,
  ensurePath,
  Fence,
  Lock,
  lineOf,
  Queue,
} from '../src/recipes/index.ts'
import { broken } from './09-recipes/broken.ts'
import { crowdAt } from './09-recipes/counting.ts'
import {
  CountingBarrier,
  createStubbornly,
  electAsTold,
  lockByCreating,
  type ToldElection,
  takeFirst,
} from './09-recipes/first-versions.ts'
import { OTHERS } from './09-recipes/others.ts'
import { ask } from './09-recipes/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { columns } from './support/columns.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const SERVERS = ['s1', 's2', 's3']
const TIMEOUT = 2000
/** The number of clients that wait for one lock. */
const CROWD = 100

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new Evening(seed).play()
}

/** This chapter mostly prints tables. Packets appear only in the scenes with two printers. */
function renderOptions(): RenderOptions {
  const shows = ({ name, from, to }: { name: string; from: string; to: string }) =>
    ['create2', 'createContainer', 'multi', 'delete', 'notification', 'EXPIRED'].includes(name) &&
    [from, to].some((host) => /^p\d$/.test(host))
  return { hosts: ['p1', 'p2', ...SERVERS], shows, notes: new Set(), omits: new Set(['opening']) }
}

function drawing(): RenderOptions {
  return {
    ...renderOptions(),
    omits: new Set(['opening', 'first', 'lost', 'herd', 'barrier', 'queue', 'told', 'others']),
  }
}

class Evening {
  private readonly demo: AsyncDemo

  constructor(seed: bigint) {
    this.demo = new AsyncDemo(seed, { chapter: '09-recipes' })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    this.aside(
      'The theatre prints its tickets. It has two printers, p1 and p2, ' +
        'in case one of them breaks. Only the printer that has the lock may print. ' +
        `The session timeout is ${TIMEOUT / 1000} seconds.`,
    )
    await this.unfenced()
    await this.fenced()
    await this.lostAnswer()
    await this.herd()
    await this.barrier()
    await this.queue()
    await this.told()
    await this.others()
    return this.demo.lines
  }

  private async unfenced(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say(
      'heading',
      'first',
      'A FIRST VERSION: the client that can create the znode has the lock',
    )
    const printed: string[][] = []
    await this.twoPrinters(
      async (zk) => {
        await lockByCreating(zk, '/lock')
        return 0n
      },
      (printer, ticket) => printed.push([`${seconds(demo.now)}`, printer, ticket]),
    )
    demo.show(columns([['time', 'printer', 'ticket'], ...printed]))
    this.aside(
      'Both have printed ticket 2. p1 did have the lock, and its program is correct. ' +
        'It just froze at the wrong moment.',
    )
  }

  private async fenced(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'fenced', 'THE RULE: the gate checks the token')
    const printed: string[][] = []
    const fence = new Fence()
    await this.twoPrinters(
      async (zk) => (await new Lock(zk, '/lock').acquire()).token,
      (printer, ticket, token) => {
        const row = [seconds(demo.now), printer, ticket, formatId(token)]
        try {
          fence.admit(token)
          printed.push([...row, 'printed'])
        } catch (error) {
          printed.push([
            ...row,
            `refused: ${(error as Error).message.replace(/^.* is (older.*?):.*$/, '$1')}`,
          ])
        }
      },
    )
    demo.show(columns([['time', 'printer', 'ticket', 'token', ''], ...printed]))
  }

  /**
   * p1 gets the lock, prints one ticket, and pauses until p2 has had the lock. Then p1 continues.
   */
  private async twoPrinters(
    getLock: (zk: ZooKeeper) => Promise<bigint>,
    print: (printer: string, ticket: string, token: bigint) => void,
  ): Promise<void> {
    const { demo } = this
    const { world } = demo.ensemble
    const [p1, p2] = [
      await demo.client('p1', SERVERS, { timeout: TIMEOUT }),
      await demo.client('p2', SERVERS, { timeout: TIMEOUT }),
    ]
    const first = await demo.answer(getLock(p1))
    print('p1', '1', first)
    let second: bigint | undefined
    let done = false
    const printing = async () => {
      await p1.sleep(100)
      print('p1', '2', first)
      done = true
    }
    void printing()
    void getLock(p2).then((token) => {
      second = token
      print('p2', '2', token)
    })
    await demo.wait(50)
    world.pause('p1')
    demo.say('fault', 'pause', 'p1 freezes, because its computer has run out of memory.')
    await demo.until('p2 has the lock', () => second !== undefined)
    this.aside(
      'The ensemble has ended the session of p1, so its znode is gone. ' +
        'Now p2 has the lock and prints.',
    )
    await demo.wait(500)
    world.resume('p1')
    demo.say('fault', 'resume', 'p1 wakes up and continues.')
    await demo.until('p1 has tried to print', () => done)
  }

  private async lostAnswer(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'lost', 'THE ANSWER IS LOST: was the znode created?')
    const app = await demo.client('app', SERVERS, { timeout: 8000 })
    await demo.answer(Promise.all([ensurePath(app, '/stubborn'), ensurePath(app, '/lock')]))
    const stubborn = await this.withoutAnswer(app, () => createStubbornly(app, '/stubborn/n-'))
    const held = await this.withoutAnswer(app, () => new Lock(app, '/lock').acquire())
    const rows: string[][] = []
    for (const [path, mine] of [
      ['/stubborn', stubborn],
      ['/lock', held.path],
    ] as const) {
      const { children } = await demo.answer(app.getChildren(path))
      for (const { name } of lineOf(children))
        rows.push([
          path,
          name,
          `${path}/${name}` === mine ? 'known to its client' : 'unknown to its client',
        ])
    }
    demo.show(columns([['parent', 'znode', ''], ...rows]))
    this.aside(
      'The stubborn client is stuck behind its own znode until its session ends. ' +
        'The lock recipe puts a unique ID in the name, so the client can recognize its znode.',
    )
  }

  /** Lets the first create of a call succeed, but drops its reply until the client reconnects. */
  private async withoutAnswer<T>(zk: ZooKeeper, begin: () => Promise<T>): Promise<T> {
    const { demo } = this
    await demo.wait(1000)
    const { network } = demo.ensemble.world
    const server = demo.serverOf(zk)
    let logged = false
    demo.ensemble.onObserved = ({ fact }) => {
      if (fact.kind === 'appended' && !logged) network.block(server, 'app')
      logged ||= fact.kind === 'appended'
    }
    const call = begin()
    await demo.until('the create is in a log', () => logged)
    demo.ensemble.onObserved = null
    await demo.until('the connection is known to be lost', () => zk.state().session !== 'CONNECTED')
    network.unblock(server, 'app')
    return demo.answer(call)
  }

  private async herd(): Promise<void> {
    const { demo } = this
    await demo.open({ servers: 1 })
    demo.say('heading', 'herd', `THE HERD: ${CROWD} clients wait for one lock`)
    const app = await demo.client('app', ['s1'], { timeout: 20_000 })
    // Keep the child lists (about 28 MB) out of the trace: this scene only counts.
    demo.ensemble.world.onStep = null
    const rows: string[][] = []
    for (const [way, path] of [
      ['all watch the list', '/herd'],
      ['each watches one', '/line'],
    ] as const) {
      const { wakeUps, reads, inOrder } = await demo.answer(crowdAt(app, path, CROWD, way))
      rows.push([way, String(wakeUps), String(reads), inOrder ? 'in order' : 'out of order'])
    }
    demo.show(columns([['', 'woken up', 'lists read', 'served'], ...rows]))
  }

  private async barrier(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'barrier', 'A BARRIER: everyone starts together')
    this.aside(
      'Two stagehands, ada and ben, lift the curtain together: both enter, both pull, both leave.',
    )
    const [ada, ben] = [
      await demo.client('ada', SERVERS, { timeout: 8000 }),
      await demo.client('ben', SERVERS, { timeout: 8000 }),
    ]
    const rows: string[][] = []
    const pairs = [
      [
        'count the members',
        (zk: ZooKeeper, name: string) => new CountingBarrier(zk, '/counting', 2, name),
      ],
      [
        'use an extra znode',
        (zk: ZooKeeper, name: string) => new DoubleBarrier(zk, '/double', 2, name),
      ],
    ] as const
    await demo.answer(ensurePath(ada, '/counting'))
    for (const [what, barrierFor] of pairs) {
      const progress = { ada: 'waits to enter', ben: 'waits to enter' }
      const pull = async (zk: ZooKeeper, name: 'ada' | 'ben') => {
        const barrier = barrierFor(zk, name)
        await barrier.enter()
        progress[name] = 'waits to leave'
        await barrier.leave()
        progress[name] = 'has left'
      }
      void pull(ben, 'ben')
      await demo.wait(200)
      demo.ensemble.world.pause('ben')
      void pull(ada, 'ada')
      await demo.wait(1000)
      demo.ensemble.world.resume('ben')
      await demo.wait(3000)
      rows.push([what, `ada ${progress.ada}`, `ben ${progress.ben}`])
    }
    this.aside(
      'ben enters first, and then freezes for a second while ada arrives. ' +
        'Three seconds after he wakes up:',
    )
    demo.show(columns(rows))
  }

  private async queue(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'queue', 'A QUEUE: returned tickets, and two sellers')
    const zk = await demo.client('app', SERVERS, { timeout: 8000 })
    const sellers = [
      await demo.client('c1', SERVERS, { timeout: 8000 }),
      await demo.client('c2', SERVERS, { timeout: 8000 }),
    ]
    const seats = ['seat 1', 'seat 2', 'seat 3', 'seat 4']
    await demo.answer(ensurePath(zk, '/returned'))
    for (const seat of seats)
      await demo.answer(zk.create('/returned/n-', { data: seat, mode: 'PERSISTENT_SEQUENTIAL' }))
    const naive = await demo.answer(
      Promise.all(
        sellers.map(async (seller) => [
          await takeFirst(seller, '/returned'),
          await takeFirst(seller, '/returned'),
        ]),
      ),
    )
    for (const seat of seats) await demo.answer(new Queue(zk, '/queue').put(seat))
    const sellTwo = async (seller: ZooKeeper) => [await takeOne(seller), await takeOne(seller)]
    const right = await demo.answer(Promise.all(sellers.map(sellTwo)))
    demo.show(
      columns([
        ['', 'c1 sells', 'c2 sells'],
        ['delete without checking', ...naive.map((sold) => sold.join(', '))],
        ['claim, then delete', ...right.map((sold) => sold.join(', '))],
      ]),
    )
  }

  private async told(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'told', 'AN ELECTION from an article')
    const zk = await demo.client('app', SERVERS, { timeout: 8000 })
    await demo.answer(Promise.all([ensurePath(zk, '/leader-election'), ensurePath(zk, '/lead')]))
    const names = ['p1', 'p2', 'p3']
    const told = new Map<string, ToldElection>()
    const clients: ZooKeeper[] = []
    for (const name of names) {
      const client = await demo.client(name, SERVERS, { timeout: TIMEOUT })
      const election = { rounds: 0, leader: false, failures: [] }
      clients.push(client)
      told.set(name, election)
      void electAsTold(client, '/leader-election', name, election).catch((error: unknown) =>
        ignoreEnd(error),
      )
      await demo.wait(200)
    }
    await this.afterTold('Each of the three candidates has created its first znode:', zk, told)
    await demo.answer((clients[0] as ZooKeeper).close())
    await demo.wait(1000)
    told.delete('p1')
    await this.afterTold(
      'p1 closes its session. The others were watching its znode, so they start again:',
      zk,
      told,
    )
    const leads: string[] = []
    for (const [i, name] of names.slice(1).entries())
      void new Election(clients[i + 1] as ZooKeeper, '/lead')
        .lead({ data: name })
        .then(() => leads.push(name), ignoreEnd)
    await demo.wait(500)
    const [before = ''] = leads
    await demo.answer((clients[names.indexOf(before)] as ZooKeeper).close())
    await demo.wait(500)
    this.aside(
      `Now p2 and p3 use the right recipe. ${before} becomes the leader. ` +
        `When ${before} closes its session, ${leads.at(-1)} takes over.`,
    )
  }

  private async afterTold(
    what: string,
    zk: ZooKeeper,
    told: ReadonlyMap<string, ToldElection>,
  ): Promise<void> {
    const { children } = await this.demo.answer(zk.getChildren('/leader-election'))
    this.aside(what)
    this.demo.show(
      columns([
        ['', 'rounds', 'znodes', 'thinks it is the leader'],
        ...[...told].map(([name, { rounds, leader }]) => [
          name,
          String(rounds),
          String(children.filter((child) => child.startsWith(name)).length),
          leader ? 'yes' : 'no',
        ]),
      ]),
    )
  }

  private async others(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'others', 'THE OTHER RECIPES: one small example of each')
    const zk = await demo.client('app', SERVERS, { timeout: 8000 })
    const rows: string[][] = []
    for (const [name, job, run] of OTHERS) rows.push([name, job, await demo.answer(run(zk))])
    demo.show(columns(rows))
  }

  private aside(text: string): void {
    this.demo.say('aside', 'aside', text)
  }
}

async function takeOne(zk: ZooKeeper): Promise<string> {
  const item = await new Queue(zk, '/queue').take()
  await item.ack()
  return fromUtf8(item.data ?? new Uint8Array(0))
}

function ignoreEnd(error: unknown): void {
  if (!isKeeperError(error, 'SESSIONEXPIRED', 'CONNECTIONLOSS')) throw error
}

function seconds(time: number): string {
  return (time / 1000).toFixed(4)
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '09-recipes',
    'Recipes: locks, barriers, queues and elections, first wrong and then right.',
    {},
    [],
    null,
    broken,
  ),
)
