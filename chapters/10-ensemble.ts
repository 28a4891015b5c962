/**
 * The demo of chapter 10: two shops use different servers of one ensemble, and a write passes
 * through every layer.
 */
import type { ZooKeeper } from '../src/client/index.ts'
import { formatId, fromUtf8 } from '../src/kernel/index.ts'
import { createPeer } from '../src/peer/index.ts'
import { type CreateServer, MUSEUM, type Observed, withBug } from '../src/simulator/index.ts'
import { broken } from './10-ensemble/broken.ts'
import { packetsOfAWrite } from './10-ensemble/packets.ts'
import { ask } from './10-ensemble/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { columns } from './support/columns.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

/** The packets to show. Pings are left out. */
const SHOWN = new Set([
  'CONNECT',
  'CONNECTED',
  'create2',
  'setData',
  'exists',
  'getData',
  'reply',
  'REQUEST',
  'REVALIDATE',
  'PROPOSAL',
  'ACK',
  'COMMIT',
  'INFORM',
])

/** Each variant skips a rule to be faster. All of them are exhibits of the museum. */
const VARIANTS = {
  overtaking: 'read-overtakes-write',
  forgetful: 'outstanding-changes-ignored',
} as const

/** Voters and observers of the ensembles whose packets are counted. */
const SIZES = [
  [3, 0],
  [5, 0],
  [7, 0],
  [3, 2],
  [3, 4],
] as const

async function play({ seed, variants }: ChapterOptions): Promise<readonly string[]> {
  return new Evening(seed, variants).play()
}

function renderOptions(): RenderOptions {
  return {
    hosts: ['app', 'web', 's1', 's2', 's3', 's4'],
    shows: ({ name }) => SHOWN.has(name),
    notes: new Set(),
    omits: new Set(['opening']),
  }
}

function drawing(): RenderOptions {
  return { ...renderOptions(), omits: new Set(['opening', 'read', 'race', 'move', 'cost']) }
}

class Evening {
  private readonly demo: AsyncDemo
  private readonly seed: bigint
  private readonly variants: ReadonlySet<string>
  /** Whether to show the servers' notes about transactions. */
  private aloud = false

  constructor(seed: bigint, variants: ReadonlySet<string>) {
    this.seed = seed
    this.variants = variants
    this.demo = new AsyncDemo(seed, { chapter: '10-ensemble', variants: [...variants] })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    const { demo } = this
    demo.say(
      'aside',
      'introduction',
      'An app and a web shop sell the seats of one theatre. The servers s1, ' +
        's2 and s3 have a vote. s4 is an observer: it has all the data, but no vote.',
    )
    await demo.open({ observers: 1 }, this.servers())
    demo.ensemble.onObserved = (observed) => this.observe(observed)
    const followers = demo.followers.filter((name) => name !== 's4')
    const app = await this.clientAt('app', followers)
    const web = await this.clientAt('web', ['s4'])
    await this.walk(app)
    await this.readBehindWrite(app)
    await this.race(app, web)
    await this.move(app)
    this.cost()
    return demo.lines
  }

  /** The real server, or one with the bugs that the options ask for. */
  private servers(): CreateServer {
    const bugs = Object.entries(VARIANTS).filter(([option]) => this.variants.has(option))
    const exhibits = MUSEUM.filter(({ name }) => bugs.some(([, bug]) => bug === name))
    return exhibits.reduce<CreateServer>(
      (before, exhibit) => (exhibit ? withBug(exhibit) : before),
      createPeer,
    )
  }

  private async clientAt(name: string, servers: readonly string[]): Promise<ZooKeeper> {
    const zk = await this.demo.client(name, servers, { timeout: 6000 })
    await this.settled()
    return zk
  }

  private async walk(app: ZooKeeper): Promise<void> {
    const { demo } = this
    demo.say('heading', 'walk', `ONE SALE, from ${demo.serverOf(app)} to all servers and back`)
    this.aloud = true
    await demo.answer(app.create('/seat-1', { data: 'Ada' }))
    await this.settled()
    this.aloud = false
  }

  private async readBehindWrite(app: ZooKeeper): Promise<void> {
    const { demo } = this
    demo.say('heading', 'read', 'A READ RIGHT AFTER A WRITE')
    demo.say(
      'aside',
      'read',
      'The app sells seat 2. Without waiting for the answer, it asks whether /seat-2 exists.',
    )
    const sold = app.create('/seat-2', { data: 'Ben' })
    const seen = app.exists('/seat-2')
    const outcomes = [await demo.outcome(sold), await demo.outcome(seen)]
    await this.settled()
    demo.say(
      'aside',
      'verdict',
      outcomes.every((outcome) => outcome === 'ok')
        ? `The app ${(await seen).stat === null ? 'does not see' : 'sees'} what it has sold.`
        : 'The answers came in the wrong order, and the first one said that seat 2 is free. ' +
            `The app hangs up (${outcomes[0]}), and does not know whether it has sold the seat.`,
    )
  }

  /** Both have read version 0 and want to write version 1. */
  private async race(app: ZooKeeper, web: ZooKeeper): Promise<void> {
    const { demo } = this
    await this.unseen(() => demo.answer(app.create('/sold', { data: '2' })))
    demo.say('heading', 'race', 'TWO SHOPS AT ONCE')
    demo.say(
      'aside',
      'race',
      'The znode /sold counts the seats that have been sold. ' +
        'Both shops have read the number 2 from it, at version 0. ' +
        'Now each shop writes 3, on condition that the version is still 0.',
    )
    const writes = [app, web].map((zk) => zk.setData('/sold', '3', { version: 0 }))
    const outcomes: string[] = []
    for (const write of writes) outcomes.push(await demo.outcome(write))
    await this.settled()
    const { data, stat } = await demo.answer(web.getData('/sold'))
    const sold = fromUtf8(data ?? new Uint8Array(0))
    const summary =
      `The app gets the answer ${outcomes[0]}, and the web shop gets ${outcomes[1]}. ` +
      `Now /sold is ${sold}, at version ${stat.version}.`
    const wins = outcomes.filter((outcome) => outcome === 'ok').length
    demo.say(
      'aside',
      'verdict',
      wins === 1
        ? `${summary} ${outcomes[0] === 'ok' ? 'The web shop' : 'The app'} has to read /sold again.`
        : `${summary} BOTH SALES WERE COUNTED AS ONE: a sale is lost.`,
    )
  }

  private async move(app: ZooKeeper): Promise<void> {
    const { demo } = this
    await this.unseen(() => demo.answer(app.create('/desk', { mode: 'EPHEMERAL' })))
    demo.say('heading', 'move', 'A SERVER FAILS while a client is connected to it')
    const before = demo.serverOf(app)
    const { sessionId } = app.state()
    demo.ensemble.world.crash(before, 'kill')
    demo.say(
      'fault',
      'fault',
      `The app is connected to ${before} and owns /desk, an ephemeral znode. ` +
        `Now ${before} is killed (kill -9).`,
    )
    await demo.until(
      'the app has a new server',
      () => demo.serverOf(app) !== before && app.state().connection === 'CONNECTED',
    )
    const { stat } = await demo.answer(app.exists('/desk'))
    const same = stat?.ephemeralOwner === sessionId && app.state().sessionId === sessionId
    demo.say(
      'aside',
      'verdict',
      `The app is now connected to ${demo.serverOf(app)}. ` +
        `${same ? 'It has the same session' : 'IT HAS A DIFFERENT SESSION'}, ` +
        `and /desk ${stat ? 'is still there' : 'IS GONE'}.`,
    )
  }

  private cost(): void {
    const { demo } = this
    demo.say('heading', 'cost', 'WHAT A WRITE COSTS in packets between the servers')
    const rows = SIZES.map(([voters, observers]) => {
      const { leader, follower } = packetsOfAWrite({ seed: this.seed, voters, observers })
      return [
        voters,
        observers,
        leader.total,
        follower.total,
        Math.floor((voters - 1) / 2),
        voters + observers,
      ].map(String)
    })
    demo.show(
      columns([
        ['voters', 'observers', 'via the leader', 'via a follower', 'may fail', 'serve reads'],
        ...rows,
      ]),
    )
  }

  /** Runs `act` without showing its steps. */
  private async unseen(act: () => Promise<unknown>): Promise<void> {
    this.demo.say('heading', 'opening', 'MEANWHILE')
    await act()
    await this.settled()
  }

  private observe({ host, fact }: Observed): void {
    if (!this.aloud) return
    if (fact.kind === 'appended') this.demo.think(host, 'appended', `logs ${formatId(fact.zxid)}`)
    if (fact.kind === 'flushed')
      this.demo.think(host, 'flushed', `${formatId(fact.zxid)} is on its disk`)
    if (fact.kind === 'applied')
      this.demo.think(host, 'applied', `applies ${formatId(fact.zxid)} to its tree`)
  }

  /** Waits until all servers have applied the same transactions and no disk write is in flight. */
  private async settled(): Promise<void> {
    const { demo } = this
    const last = () =>
      demo.ensemble.members
        .filter(({ serving }) => serving !== null)
        .map(({ lastZxid }) => lastZxid)
    await demo.until('all servers have caught up', () => new Set(last()).size === 1)
    await demo.wait(50)
  }
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '10-ensemble',
    'The ensemble: follow one write through all layers of all servers.',
    {
      overtaking: 'a read does not wait for earlier writes from its session',
      forgetful: 'the leader checks a write against its tree, but not against unfinished writes',
    },
    [],
    null,
    broken,
  ),
)
