/**
 * The demo of chapter 14: histories of reads and writes, and the consistency models that allow
 * them. Five histories are made up, and the others are recorded from real clients and servers.
 */
import type { ZooKeeper } from '../src/client/index.ts'
import { fromUtf8 } from '../src/kernel/index.ts'
import { EXAMPLES } from './14-guarantees/examples.ts'
import { type Call, FREE, MODELS, timeline, verdicts } from './14-guarantees/history.ts'
import { ask } from './14-guarantees/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { columns } from './support/columns.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

/** The packets of clients. Those between servers are hidden. */
const SHOWN = new Set(['setData', 'getData', 'sync', 'reply'])

/** ZooKeeper's usual tick, with which a server takes ten seconds to notice a partition. */
const SETTINGS = { tickTime: 2000, syncLimit: 5 }
const CLIENT_OPTIONS = { timeout: 40_000 }

/** A client that adds each of its completed calls to a history. */
class RecordedClient {
  readonly zk: ZooKeeper
  private readonly name: string
  private readonly demo: AsyncDemo
  private readonly history: Call[]

  constructor(name: string, zk: ZooKeeper, demo: AsyncDemo, history: Call[]) {
    this.name = name
    this.zk = zk
    this.demo = demo
    this.history = history
  }

  async write(seat: string, value: string): Promise<void> {
    const sent = this.demo.now
    await this.zk.setData(`/${seat}`, value)
    this.record({ kind: 'write', seat, value, sent })
  }

  /** With `sync`, the sync and the read count as one call. */
  async read(seat: string, { sync = false } = {}): Promise<void> {
    const sent = this.demo.now
    if (sync) await this.zk.sync(`/${seat}`)
    const { data } = await this.zk.getData(`/${seat}`)
    this.record({ kind: 'read', seat, value: fromUtf8(data ?? new Uint8Array()), sent })
  }

  private record(call: Omit<Call, 'client' | 'replied'>): void {
    this.history.push({ ...call, client: this.name, replied: this.demo.now })
  }
}

class Scenes {
  private readonly demo: AsyncDemo
  private readonly history: Call[] = []

  constructor(seed: bigint) {
    this.demo = new AsyncDemo(seed, { chapter: '14-guarantees' })
  }

  async play(): Promise<readonly string[]> {
    this.aside(
      'A history lists what clients asked and what they were told. Each bar runs from a request ' +
        'to its reply. Every seat is free at first.',
    )
    await this.lagging('stale', 'A STALE READ: the board does not see a confirmed sale', false)
    this.examples()
    await this.pipelined()
    await this.lagging('sync', 'SYNC: the board waits until its server has caught up', true)
    await this.deposed()
    return this.demo.lines
  }

  private async lagging(name: string, heading: string, sync: boolean): Promise<void> {
    const { demo } = this
    const { app, board } = await this.open()
    const [leader, follower] = [demo.leader, demo.serverOf(board.zk)]
    const { network } = demo.ensemble.world
    demo.say('heading', name, heading)
    network.block(leader, follower)
    demo.say('fault', 'fault', `Messages from the leader, ${leader}, to ${follower} are delayed.`)
    await demo.answer(app.write('seat-1', 'Ada'))
    await demo.wait(100)
    const reading = board.read('seat-1', { sync })
    await demo.wait(1000)
    network.unblock(leader, follower)
    demo.say('fault', 'fault', `A second later, the delayed messages reach ${follower}.`)
    await demo.answer(reading)
    this.judge()
  }

  private examples(): void {
    const { demo } = this
    const examples = Object.entries(EXAMPLES)
    demo.say('heading', 'examples', 'FIVE HISTORIES: which of them are allowed?')
    for (const [name, calls] of examples) demo.show([`History ${name}`, ...timeline(calls)])
    demo.say('heading', 'verdicts', 'THE VERDICTS, each with an order that explains the history')
    const rows = examples.map(([name, calls]) => [name, ...verdicts(calls)])
    demo.show(columns([['', ...Object.keys(MODELS)], ...rows]))
  }

  private async pipelined(): Promise<void> {
    const { demo } = this
    const { board } = await this.open()
    demo.say('heading', 'fifo', 'FIFO CLIENT ORDER: three requests, sent without waiting')
    const calls = [board.read('seat-1'), board.write('seat-1', 'Ada'), board.read('seat-1')]
    await demo.answer(Promise.all(calls))
    this.judge()
  }

  private async deposed(): Promise<void> {
    const { demo } = this
    const { app, board } = await this.open()
    const { leader, followers } = demo
    demo.say('heading', 'deposed', 'A DEPOSED LEADER: even a sync does not help')
    const links = followers.flatMap((name) => [[leader, name] as const, [name, leader] as const])
    demo.cut(links, 'fault', `The leader, ${leader}, is cut off from the other servers.`)
    await demo.until('there is a new leader', () => followers.includes(demo.leader))
    await demo.until('the board is back', () => board.zk.state().session === 'CONNECTED')
    this.aside(`${demo.leader} is the new leader, but ${leader} has not noticed yet.`)
    await demo.answer(board.write('seat-1', 'Ben'))
    await demo.wait(1)
    await demo.answer(app.read('seat-1', { sync: true }))
    this.judge()
    demo.say('heading', 'barrier', 'A WRITE needs a quorum, so it reveals the deposed leader')
    const outcome = await demo.outcome(app.write('seat-2', 'Cleo'))
    this.aside(`The app's write on ${leader} ends with ${outcome}.`)
  }

  /** Opens an ensemble with two free seats. The app uses the leader, and the board a follower. */
  private async open(): Promise<{ app: RecordedClient; board: RecordedClient }> {
    const { demo, history } = this
    await demo.open({ settings: SETTINGS })
    const connect = async (name: string, server: string) =>
      new RecordedClient(name, await demo.client(name, [server], CLIENT_OPTIONS), demo, history)
    const app = await connect('app', demo.leader)
    const board = await connect('board', demo.followers[0] as string)
    for (const path of ['/seat-1', '/seat-2'])
      await demo.answer(app.zk.create(path, { data: FREE }))
    await demo.wait(100)
    return { app, board }
  }

  /** Prints the history since the last verdict, and what each model says about it. */
  private judge(): void {
    const calls = this.history.splice(0)
    this.demo.show(timeline(calls))
    this.demo.show(columns([Object.keys(MODELS), verdicts(calls)]))
  }

  private aside(text: string): void {
    this.demo.say('aside', 'aside', text)
  }
}

function renderOptions(): RenderOptions {
  return {
    hosts: ['app', 'board', 's1', 's2', 's3'],
    shows: ({ name }) => SHOWN.has(name),
    notes: new Set(),
    omits: new Set(['opening']),
  }
}

runDemo(
  { play: ({ seed }: ChapterOptions) => new Scenes(seed).play(), renderOptions, ask },
  chapterOptions('14-guarantees', 'Guarantees: what a client may rely on.', {}, []),
)
