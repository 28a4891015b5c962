/**
 * The demo of chapter 07: a board in the foyer shows who sits where, and must never contradict
 * itself. `npx tsx chapters/07-watches.ts --help`
 */
import type { ZooKeeper } from '../src/client/index.ts'
import { fromUtf8, type Millis } from '../src/kernel/index.ts'
import type { CreateServer, Message } from '../src/simulator/index.ts'
import { Perms } from '../src/wire/index.ts'
import { broken } from './07-watches/broken.ts'
import { eventsAfterAnswers } from './07-watches/first-versions.ts'
import { ask } from './07-watches/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

/** The packets to show. All of them pass between clients and their servers. */
const SHOWN = new Set([
  'CONNECT',
  'CONNECTED',
  'create2',
  'setData',
  'delete',
  'getData',
  'exists',
  'addWatch',
  'setWatches',
  'setWatches2',
  'removeWatches',
  'auth',
  'reply',
  'notification',
])
/** Long enough for a commit to reach all servers. */
const A_MOMENT: Millis = 30
const TIMEOUT: Millis = 6000

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new Foyer(seed).play()
}

function renderOptions(): RenderOptions {
  return {
    hosts: ['app', 'board', 's1', 's2', 's3'],
    shows: ({ name }: Message) => SHOWN.has(name),
    notes: new Set(),
    omits: new Set(['opening']),
  }
}

function drawing(): RenderOptions {
  return {
    ...renderOptions(),
    omits: new Set(['opening', 'polling', 'late', 'gap', 'recursive', 'acl']),
  }
}

interface Cast {
  readonly app: ZooKeeper
  readonly board: ZooKeeper
}

class Foyer {
  private readonly demo: AsyncDemo

  constructor(seed: bigint) {
    this.demo = new AsyncDemo(seed, { chapter: '07-watches' })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    this.aside(
      'A board in the foyer shows who has seat 1, and how many seats are free. ' +
        'To sell a seat, the app first writes a name into /seat-1, ' +
        'and then lowers the number in /free. The board shows what it last read.',
    )
    await this.polling()
    await this.late()
    const cast = await this.rule()
    await this.once(cast)
    await this.gap(cast)
    await this.away(cast)
    await this.recursive(cast)
    await this.acl(cast)
    return this.demo.lines
  }

  private async polling(): Promise<void> {
    const { demo } = this
    const { app, board } = await this.open(
      'polling',
      'A FIRST VERSION: the board asks again and again',
    )
    let [reads, news] = [0, 0]
    let shown = ''
    for (let i = 0; i < 6; i++) {
      await demo.wait(500)
      if (i === 1) await this.write(app, '/seat-1', 'Ada')
      if (i === 3) for (const owner of ['nobody', 'Ben']) await this.write(app, '/seat-1', owner)
      const { data } = await demo.answer(board.getData('/seat-1'))
      reads++
      if (fromUtf8(data as Uint8Array) !== shown) news++
      shown = fromUtf8(data as Uint8Array)
    }
    this.aside(
      `The board asked ${reads} times. ` +
        `Only ${news} of the answers were new, and they were up to half a second late. ` +
        'The board never saw that Ada gave her seat back.',
    )
  }

  private async late(): Promise<void> {
    const cast = await this.open(
      'late',
      'A SECOND VERSION: the server sends events only when it has time',
      eventsAfterAnswers,
    )
    const board = await this.sellWhileWatched(cast)
    await this.demo.outcome(cast.board.exists('/free'))
    this.aside(
      `After reading /free, the board showed "${board}". ` +
        'That was never true: the app sells a seat first and lowers /free afterwards.',
    )
  }

  private async rule(): Promise<Cast> {
    const cast = await this.open(
      'rule',
      'THE RULE: first the event, then anything that shows the change',
    )
    const board = await this.sellWhileWatched(cast)
    this.aside(
      `After reading /free, the board showed "${board}". ` +
        'The board knew that its copy of seat 1 was out of date.',
    )
    return cast
  }

  /**
   * The board watches seat 1 and then reads /free. Returns what it displays when the reply arrives.
   */
  private async sellWhileWatched({ app, board }: Cast): Promise<string> {
    const { demo } = this
    const seat = await demo.answer(board.getData('/seat-1', { watch: true }))
    let shown = `seat 1: ${fromUtf8(seat.data as Uint8Array)}`
    void seat.watch.then(() => {
      shown = 'seat 1: (changed, reading again)'
    })
    await this.write(app, '/seat-1', 'Ada')
    await this.write(app, '/free', '38')
    await demo.wait(A_MOMENT)
    const free = await demo.answer(
      board.getData('/free').then(({ data }) => `${shown}, free: ${fromUtf8(data as Uint8Array)}`),
    )
    await demo.wait(A_MOMENT)
    return free
  }

  private async once({ app, board }: Cast): Promise<void> {
    const { demo } = this
    demo.say('heading', 'once', 'ONE EVENT for two changes')
    await demo.answer(board.getData('/seat-1', { watch: true }))
    await this.write(app, '/seat-1', 'Ben')
    await this.write(app, '/seat-1', 'Cleo')
    await demo.wait(A_MOMENT)
    await demo.answer(board.getData('/seat-1', { watch: true }))
    this.aside(
      'The event only says that something has changed. The next read returns the new value. ' +
        'Ben never appears on the board, and that is fine: the board shows the current state.',
    )
  }

  private async gap({ app, board }: Cast): Promise<void> {
    const { demo } = this
    demo.say('heading', 'gap', 'A GAP: first a read, and then a watch')
    const { data } = await demo.answer(board.getData('/free'))
    await this.write(app, '/free', '37')
    await demo.answer(board.exists('/free', { watch: true }))
    await demo.wait(1000)
    this.aside(
      `A second later the board still shows ${fromUtf8(data as Uint8Array)} free seats, ` +
        'and its watch will not fire until the next sale. ' +
        'If the read itself sets the watch, there is no gap.',
    )
  }

  private async away({ app, board }: Cast): Promise<void> {
    const { demo } = this
    demo.say('heading', 'away', 'A BROKEN CONNECTION: what has the board missed?')
    const before = demo.serverOf(board)
    demo.say(
      'fault',
      'fault',
      'The board’s connection breaks. Before the board is back, seat 1 is sold again.',
    )
    demo.ensemble.world.network.breakConnections('board', before)
    await this.write(app, '/seat-1', 'Dan')
    await demo.until(
      'the board is back',
      () => board.state().session === 'CONNECTED' && demo.serverOf(board) !== before,
    )
    await demo.wait(A_MOMENT)
    await demo.answer(board.getData('/seat-1', { watch: true }))
  }

  private async recursive({ app, board }: Cast): Promise<void> {
    const { demo } = this
    demo.say('heading', 'recursive', 'A PERSISTENT WATCH on /hall and everything below it')
    const watch = await demo.answer(board.addWatch('/hall', { mode: 'PERSISTENT_RECURSIVE' }))
    for (const path of ['/hall', '/hall/1', '/hall/2']) await demo.answer(app.create(path))
    await this.write(app, '/hall/1', 'Ada')
    await demo.answer(app.delete('/hall/2'))
    await demo.wait(A_MOMENT)
    await demo.answer(watch.close())
    await demo.wait(A_MOMENT)
  }

  private async acl({ app, board }: Cast): Promise<void> {
    const { demo } = this
    demo.say('heading', 'acl', 'A SECRET ZNODE: a client without read permission gets no event')
    await demo.answer(app.addAuth('digest', 'office:secret'))
    await demo.answer(board.exists('/party', { watch: true }))
    await demo.answer(
      app.create('/party', { acl: [{ perms: Perms.ALL, id: { scheme: 'auth', id: '' } }] }),
    )
    await demo.wait(A_MOMENT)
    this.aside(
      'The watch has fired, but the server did not send the event, ' +
        'because the board is not allowed to read this znode.',
    )
  }

  /**
   * Opens a new ensemble with seats. The app connects to the leader, and the board to a follower.
   */
  private async open(name: string, heading: string, createServer?: CreateServer): Promise<Cast> {
    const { demo } = this
    await demo.open({}, createServer)
    const app = await demo.client('app', [demo.leader], { timeout: TIMEOUT })
    const board = await demo.client('board', demo.followers, { timeout: TIMEOUT })
    await demo.answer(app.create('/seat-1', { data: 'nobody' }))
    await demo.answer(app.create('/free', { data: '39' }))
    await demo.wait(A_MOMENT)
    demo.say('heading', name, heading)
    return { app, board }
  }

  private async write(zk: ZooKeeper, path: string, data: string): Promise<void> {
    await this.demo.answer(zk.setData(path, data))
  }

  private aside(text: string): void {
    this.demo.say('aside', 'aside', text)
  }
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '07-watches',
    'Watches: how clients hear of changes, and in which order.',
    {},
    [],
    null,
    broken,
  ),
)
