/**
 * The demo of chapter 07: a board in the foyer shows who sits where, and must never contradict itself.
 * `npx tsx chapters/07-watches.ts --help`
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

/** All of it is said between clients and their servers. */
const TOLD = new Set([
  ...[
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
  ],
  ...['reply', 'notification'],
])
/** How long a commit needs to reach everybody. */
const A_MOMENT: Millis = 30
const TIMEOUT: Millis = 6000

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new Foyer(seed).play()
}

function telling(): RenderOptions {
  return {
    hosts: ['app', 'board', 's1', 's2', 's3'],
    tells: ({ name }: Message) => TOLD.has(name),
    notes: new Set(),
    omits: new Set(['opening']),
  }
}

function drawing(): RenderOptions {
  return { ...telling(), omits: new Set(['opening', 'polling', 'late', 'gap', 'recursive', 'acl']) }
}

interface Cast {
  readonly app: ZooKeeper
  readonly board: ZooKeeper
}

class Foyer {
  private readonly theatre: AsyncDemo

  constructor(seed: bigint) {
    this.theatre = new AsyncDemo(seed, { chapter: '07-watches' })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    this.aside(
      'A board in the foyer shows who has seat 1, and how many seats are free. To sell a seat, the app first writes a name into /seat-1, ' +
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
    return this.theatre.lines
  }

  private async polling(): Promise<void> {
    const { theatre } = this
    const { app, board } = await this.open(
      'polling',
      'A FIRST VERSION: the board asks again and again',
    )
    let [reads, news] = [0, 0]
    let shown = ''
    for (let i = 0; i < 6; i++) {
      await theatre.wait(500)
      if (i === 1) await this.write(app, '/seat-1', 'Ada')
      if (i === 3) for (const owner of ['nobody', 'Ben']) await this.write(app, '/seat-1', owner)
      const { data } = await theatre.answer(board.getData('/seat-1'))
      reads++
      if (fromUtf8(data as Uint8Array) !== shown) news++
      shown = fromUtf8(data as Uint8Array)
    }
    this.aside(
      `The board asked ${reads} times. Only ${news} of the answers were new, and they were up to half a second late. ` +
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
    await this.theatre.outcome(cast.board.exists('/free'))
    this.aside(
      `After reading /free, the board showed "${board}". That was never true: the app sells a seat first and lowers /free afterwards.`,
    )
  }

  private async rule(): Promise<Cast> {
    const cast = await this.open(
      'rule',
      'THE RULE: first the event, then anything that shows the change',
    )
    const board = await this.sellWhileWatched(cast)
    this.aside(
      `After reading /free, the board showed "${board}". The board knew that its copy of seat 1 was out of date.`,
    )
    return cast
  }

  /** The board watches seat 1 and then asks for /free. Returns what it shows in the moment of the answer. */
  private async sellWhileWatched({ app, board }: Cast): Promise<string> {
    const { theatre } = this
    const seat = await theatre.answer(board.getData('/seat-1', { watch: true }))
    let shown = `seat 1: ${fromUtf8(seat.data as Uint8Array)}`
    void seat.watch.then(() => {
      shown = 'seat 1: (changed, reading again)'
    })
    await this.write(app, '/seat-1', 'Ada')
    await this.write(app, '/free', '38')
    await theatre.wait(A_MOMENT)
    const free = await theatre.answer(
      board.getData('/free').then(({ data }) => `${shown}, free: ${fromUtf8(data as Uint8Array)}`),
    )
    await theatre.wait(A_MOMENT)
    return free
  }

  private async once({ app, board }: Cast): Promise<void> {
    const { theatre } = this
    theatre.say('heading', 'once', 'ONE EVENT for two changes')
    await theatre.answer(board.getData('/seat-1', { watch: true }))
    await this.write(app, '/seat-1', 'Ben')
    await this.write(app, '/seat-1', 'Cleo')
    await theatre.wait(A_MOMENT)
    await theatre.answer(board.getData('/seat-1', { watch: true }))
    this.aside(
      'The event only says that something has changed. The next read returns the new value. ' +
        'Ben never appears on the board, and that is fine: the board shows the current state.',
    )
  }

  private async gap({ app, board }: Cast): Promise<void> {
    const { theatre } = this
    theatre.say('heading', 'gap', 'A GAP: first a read, and then a watch')
    const { data } = await theatre.answer(board.getData('/free'))
    await this.write(app, '/free', '37')
    await theatre.answer(board.exists('/free', { watch: true }))
    await theatre.wait(1000)
    this.aside(
      `A second later the board still shows ${fromUtf8(data as Uint8Array)} free seats, and its watch will not fire until the next sale. ` +
        'If the read itself sets the watch, there is no gap.',
    )
  }

  private async away({ app, board }: Cast): Promise<void> {
    const { theatre } = this
    theatre.say('heading', 'away', 'A BROKEN CONNECTION: what has the board missed?')
    const before = theatre.serverOf(board)
    theatre.say(
      'fault',
      'fault',
      'The board’s connection breaks. Before the board is back, seat 1 is sold again.',
    )
    theatre.ensemble.world.network.breakConnections('board', before)
    await this.write(app, '/seat-1', 'Dan')
    await theatre.until(
      'the board is back',
      () => board.state().session === 'CONNECTED' && theatre.serverOf(board) !== before,
    )
    await theatre.wait(A_MOMENT)
    await theatre.answer(board.getData('/seat-1', { watch: true }))
  }

  private async recursive({ app, board }: Cast): Promise<void> {
    const { theatre } = this
    theatre.say('heading', 'recursive', 'A PERSISTENT WATCH on /hall and everything below it')
    const watch = await theatre.answer(board.addWatch('/hall', { mode: 'PERSISTENT_RECURSIVE' }))
    for (const path of ['/hall', '/hall/1', '/hall/2']) await theatre.answer(app.create(path))
    await this.write(app, '/hall/1', 'Ada')
    await theatre.answer(app.delete('/hall/2'))
    await theatre.wait(A_MOMENT)
    await theatre.answer(watch.close())
    await theatre.wait(A_MOMENT)
  }

  private async acl({ app, board }: Cast): Promise<void> {
    const { theatre } = this
    theatre.say('heading', 'acl', 'A SECRET ZNODE: a client without read permission gets no event')
    await theatre.answer(app.addAuth('digest', 'office:secret'))
    await theatre.answer(board.exists('/party', { watch: true }))
    await theatre.answer(
      app.create('/party', { acl: [{ perms: Perms.ALL, id: { scheme: 'auth', id: '' } }] }),
    )
    await theatre.wait(A_MOMENT)
    this.aside(
      'The watch has fired, but the server did not send the event, because the board is not allowed to read this znode.',
    )
  }

  /** A new ensemble with seats: the app at its leader, the board at one of the others. */
  private async open(name: string, heading: string, createServer?: CreateServer): Promise<Cast> {
    const { theatre } = this
    await theatre.open({}, createServer)
    const app = await theatre.client('app', [theatre.leader], { timeout: TIMEOUT })
    const board = await theatre.client('board', theatre.followers, { timeout: TIMEOUT })
    await theatre.answer(app.create('/seat-1', { data: 'nobody' }))
    await theatre.answer(app.create('/free', { data: '39' }))
    await theatre.wait(A_MOMENT)
    theatre.say('heading', name, heading)
    return { app, board }
  }

  private async write(zk: ZooKeeper, path: string, data: string): Promise<void> {
    await this.theatre.answer(zk.setData(path, data))
  }

  private aside(text: string): void {
    this.theatre.say('aside', 'aside', text)
  }
}

runDemo(
  { play, telling, drawing, ask },
  chapterOptions(
    '07-watches',
    'Watches: how clients hear of changes, and in which order.',
    {},
    [],
    null,
    broken,
  ),
)
