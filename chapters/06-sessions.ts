/**
 * The demo of chapter 06: a customer holds a seat, loses the connection, comes back in time, and
 * then too late. `npx tsx chapters/06-sessions.ts --help`
 */
import type { ZooKeeper } from '../src/client/index.ts'
import { formatId, type Millis, type SessionId } from '../src/kernel/index.ts'
import { initialSessionId, type SessionTracker } from '../src/sessions/index.ts'
import type { CreateServer, Message } from '../src/simulator/index.ts'
import { broken } from './06-sessions/broken.ts'
import { everyServerExpires, sessionIsConnection } from './06-sessions/first-versions.ts'
import { ask } from './06-sessions/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { columns } from './support/columns.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const HOLD = '/hold-7'
const TIMEOUT: Millis = 4000

/** The packets about sessions. Those of the broadcast (chapter 04) are hidden. */
const SHOWN = new Set([
  'CONNECT',
  'CONNECTED',
  'EXPIRED',
  'create2',
  'exists',
  'getData',
  'closeSession',
  'reply',
  'REQUEST',
  'REVALIDATE',
  'PROPOSAL',
  'UPTODATE',
])

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new Evening(seed).play()
}

function renderOptions(): RenderOptions {
  return {
    hosts: ['app', 'bob', 's1', 's2', 's3'],
    shows: ({ name }: Message) => SHOWN.has(name),
    notes: new Set(),
    omits: new Set(['opening']),
  }
}

function drawing(): RenderOptions {
  return {
    ...renderOptions(),
    omits: new Set([
      'opening',
      'first',
      'second',
      'alive',
      'gives-up',
      'isolated',
      'forged',
      'ids',
      'local',
    ]),
  }
}

class Evening {
  private readonly demo: AsyncDemo

  constructor(seed: bigint) {
    this.demo = new AsyncDemo(seed, { chapter: '06-sessions' })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    this.aside(
      'The theatre holds a seat while a customer pays. ' +
        `The customer's app creates an ephemeral znode, ${HOLD}, in its session. ` +
        `The session timeout is ${TIMEOUT / 1000} seconds, and a tick is half a second. ` +
        'Another customer, bob, wants seat 7 too.',
    )
    await this.firstVersion()
    await this.secondVersion()
    const app = await this.begin('open', 'THE RULE: a session is a transaction', undefined)
    await this.moves(app)
    await this.alive(app)
    await this.silence(app)
    await this.givesUp()
    await this.isolatedServer()
    await this.forged()
    this.ids()
    await this.local()
    return this.demo.lines
  }

  private async firstVersion(): Promise<void> {
    const { demo } = this
    const app = await this.begin(
      'first',
      'A FIRST VERSION: the connection is the session',
      sessionIsConnection,
    )
    this.breakConnection(app, 'The phone moves to another cell, and the connection breaks.')
    await demo.until('the app knows', () => app.state().session === 'LOST')
    this.aside(
      `A moment later, the app reconnects, but its session is gone: ${this.whoHolds()}, ` +
        'and bob can take it.',
    )
  }

  private async secondVersion(): Promise<void> {
    const { demo } = this
    const app = await this.begin(
      'second',
      'A SECOND VERSION: each server ends the sessions of its own silent clients',
      everyServerExpires,
    )
    const before = demo.serverOf(app)
    this.breakConnection(
      app,
      'The connection breaks. The app moves to another server within its timeout.',
    )
    await this.back(app, before)
    this.aside(
      `All is well: ${this.whoHolds()}. The app stays in touch with ${demo.serverOf(app)}. ` +
        `But ${before} has not heard from it since.`,
    )
    await demo.until('the session has ended', () => !this.isHeld())
    this.aside(
      `So ${before} has ended the session, even though the app never left: ${this.whoHolds()}.`,
    )
  }

  private async moves(app: ZooKeeper): Promise<void> {
    const { demo } = this
    demo.say('heading', 'moves', 'THE CONNECTION BREAKS, and the client moves to another server')
    const before = demo.serverOf(app)
    this.breakConnection(app, 'The connection breaks again.')
    await this.back(app, before)
    this.aside(`It is still session ${formatId(app.state().sessionId)}, and ${this.whoHolds()}.`)
  }

  /** Shows how a client's ping reaches the leader and moves the session's deadline. */
  private async alive(app: ZooKeeper): Promise<void> {
    const { demo } = this
    demo.say('heading', 'alive', 'ALIVE: the leader has a deadline for each session')
    this.aside(
      'The app has no requests to send. When it has been silent for a third of the timeout, ' +
        `its library pings ${demo.serverOf(app)}. ` +
        `Here is the session's deadline on the leader, ${demo.leader}, sampled every 400 ms:`,
    )
    const rows: string[][] = []
    for (let i = 0; i < 10; i++) {
      await demo.wait(400)
      const deadline = this.deadlineOf(app.state().sessionId)
      rows.push([demo.now, deadline, deadline - demo.now].map(seconds))
    }
    demo.show(columns([['now', 'deadline', 'time left'], ...rows]))
  }

  private async silence(app: ZooKeeper): Promise<void> {
    const { demo } = this
    const { sessionId } = app.state()
    demo.say('heading', 'silence', 'SILENCE: the session expires')
    await demo.outcome(app.exists(HOLD))
    const lastWord = demo.now
    this.enterTunnel()
    const gone = await this.whenGone()
    const expiredAt = Math.min(...gone.map(({ at }) => at))
    demo.show(
      columns([
        ['', 'deleted /hold-7 at', 'in transaction'],
        ...gone.map(({ server, at, zxid }) => [server, (at / 1000).toFixed(4), formatId(zxid)]),
      ]),
    )
    this.aside(
      `${seconds(expiredAt - lastWord)} s after the last message from the app, ` +
        'a single transaction has deleted /hold-7 on all servers. ' +
        'Now bob can take the seat.',
    )
    const bob = await demo.client('bob', [demo.leader], { timeout: TIMEOUT })
    await demo.outcome(bob.create(HOLD, { mode: 'EPHEMERAL', data: 'bob' }))
    demo.heal('mend', 'The phone comes out of the tunnel.')
    demo.say('heading', 'late', 'TOO LATE: the client comes back after its session has expired')
    await demo.until('the app knows', () => app.state().session === 'LOST')
    this.aside(
      `Only now does the app learn that its session ${formatId(sessionId)} is ` +
        `${app.state().session}. Meanwhile, ${this.whoHolds()}.`,
    )
    demo.say('heading', 'closed', 'A PROPER GOODBYE: no waiting for a timeout')
    await demo.outcome(bob.close())
    this.aside(`At once, ${this.whoHolds()}.`)
  }

  /** The client cannot reach any server, and declares its session lost by its own clock. */
  private async givesUp(): Promise<void> {
    const { demo } = this
    await demo.open()
    const app = await this.hold()
    await demo.outcome(app.exists(HOLD))
    demo.say('heading', 'gives-up', 'NO WAY BACK: the client gives up by itself')
    const lastReply = demo.now
    this.enterTunnel()
    const rows: string[][] = []
    for (const state of ['SUSPENDED', 'LOST']) {
      await demo.until(`the app is ${state}`, () => app.state().session === state)
      rows.push([`${seconds(demo.now - lastReply)} s`, state, this.whoHolds()])
    }
    demo.show(columns([['after the last reply', 'the app says', 'on the leader'], ...rows]))
    demo.heal('mend', 'The phone comes out of the tunnel.')
  }

  /** The app's server loses the leader, but keeps answering until `syncLimit` ticks have passed. */
  private async isolatedServer(): Promise<void> {
    const { demo } = this
    await demo.open({ settings: { tickTime: 2000, syncLimit: 5 } })
    const app = await this.hold()
    const [home, leader] = [demo.serverOf(app), demo.leader]
    const bob = await demo.client('bob', [leader], { timeout: TIMEOUT })
    demo.say('heading', 'isolated', 'A CONNECTED CLIENT loses its session')
    const links = [[home, leader] as const, [leader, home] as const]
    demo.cut(links, 'fault', `The app's server, ${home}, loses contact with the leader, ${leader}.`)
    const cutAt = demo.now
    await demo.until('the session has expired', () => !this.hasHold(leader))
    await demo.answer(bob.create(HOLD, { mode: 'EPHEMERAL', data: 'bob' }))
    const rows: string[][] = []
    for (const [name, zk] of Object.entries({ app, bob })) {
      const { data, stat } = await demo.answer(zk.getData(HOLD))
      const holder = new TextDecoder().decode(data ?? undefined)
      rows.push([name, demo.serverOf(zk), zk.state().session, holder, formatId(stat.czxid)])
    }
    this.aside(`${seconds(demo.now - cutAt)} s after the cut, both clients read ${HOLD}:`)
    demo.show(columns([['client', 'server', 'session', 'held for', 'czxid'], ...rows]))
    await demo.until('the app knows', () => app.state().session !== 'CONNECTED')
    this.aside(
      `Only ${seconds(demo.now - cutAt)} s after the cut does ${home} give up on the leader ` +
        'and disconnect the app.',
    )
    demo.heal('mend', 'The servers can reach each other again.')
  }

  private enterTunnel(): void {
    const links = this.demo.ensemble.members.flatMap(({ name }) => [
      ['app', name] as const,
      [name, 'app'] as const,
    ])
    this.demo.cut(links, 'fault', 'The phone is in a tunnel. No message gets in or out.')
  }

  private async forged(): Promise<void> {
    const { demo } = this
    await demo.open()
    const app = await this.hold()
    demo.say('heading', 'forged', 'ID AND PASSWORD: the id alone is not enough')
    const { sessionId } = app.session()
    this.aside(
      'Any administrator can read session ids. ' +
        "bob tries to use the app's session id with a made-up password.",
    )
    const bob = await demo.newClient('bob', demo.followers, {
      session: { sessionId, passwd: new Uint8Array(16).fill(7) },
    })
    await demo.until('bob knows', () => bob.state().session === 'LOST')
    this.aside(
      `The app has not noticed anything. It is ${app.state().session}, and ${this.whoHolds()}.`,
    )
  }

  private ids(): void {
    const { demo } = this
    demo.say('heading', 'ids', 'IDS: each server makes its own')
    const elapsed = 0x1_2345_6789
    const rows = [1n, 2n, 3n, 257n].map((sid) => [
      `${sid}`,
      formatId(initialSessionId(sid, elapsed)),
    ])
    this.aside('Four servers start at the same clock time. Here is the first id from each one:')
    demo.show(columns([['myid', 'session'], ...rows]))
  }

  private async local(): Promise<void> {
    const { demo } = this
    await demo.open({
      settings: { localSessionsEnabled: true, localSessionsUpgradingEnabled: true },
    })
    demo.say('heading', 'local', 'LOCAL SESSIONS: no transaction until one is needed')
    const [home = ''] = demo.followers
    const app = await demo.client('app', [home], { timeout: TIMEOUT })
    await demo.outcome(app.exists(HOLD))
    this.aside(
      'No REQUEST or PROPOSAL was sent, so only one server knows about this session. ' +
        'Now the app creates an ephemeral znode:',
    )
    await demo.outcome(app.create(HOLD, { mode: 'EPHEMERAL' }))
  }

  /**
   * Opens a new ensemble, in which the app holds a seat. The app may connect to either follower.
   */
  private async begin(
    name: string,
    heading: string,
    createServer: CreateServer | undefined,
  ): Promise<ZooKeeper> {
    await this.demo.open({}, createServer)
    this.demo.say('heading', name, heading)
    return this.hold()
  }

  private async hold(): Promise<ZooKeeper> {
    const { demo } = this
    const app = await demo.client('app', demo.followers, { timeout: TIMEOUT })
    await demo.outcome(app.create(HOLD, { mode: 'EPHEMERAL', data: 'app' }))
    await demo.until('all servers have it', () =>
      demo.ensemble.members.every(({ name }) => this.hasHold(name)),
    )
    return app
  }

  /** Waits until the app has resumed its session on another server. */
  private async back(app: ZooKeeper, before: string): Promise<void> {
    const { demo } = this
    await demo.until(
      'the app is back',
      () => app.state().session === 'CONNECTED' && demo.serverOf(app) !== before,
    )
  }

  private breakConnection(app: ZooKeeper, text: string): void {
    const { demo } = this
    demo.say('fault', 'fault', text)
    demo.ensemble.world.network.breakConnections('app', demo.serverOf(app))
  }

  /** Records when each server deleted the hold, and in which transaction. */
  private async whenGone() {
    const { demo } = this
    const gone = new Map<string, { server: string; at: Millis; zxid: bigint }>()
    await demo.until('the hold is gone everywhere', () => {
      for (const { name: server } of demo.ensemble.members) {
        if (gone.has(server) || this.hasHold(server)) continue
        gone.set(server, {
          server,
          at: demo.now,
          zxid: demo.peer(server).database.lastProcessedZxid,
        })
      }
      return gone.size === demo.ensemble.members.length
    })
    return [...gone.values()].sort((a, b) => a.server.localeCompare(b.server))
  }

  /** The session's deadline on the leader, on the demo's clock. */
  private deadlineOf(session: SessionId): Millis {
    const { demo } = this
    const { leader } = demo
    const { tracker } = demo.peer(leader).role as unknown as { readonly tracker: SessionTracker }
    const [deadline = 0] =
      tracker.listing().find(([, sessions]) => sessions.includes(session)) ?? []
    const { world } = demo.ensemble
    return demo.now + deadline - world.clockOf(leader).now(world.now).elapsed
  }

  private isHeld(): boolean {
    return this.demo.ensemble.members.every(({ name }) => this.hasHold(name))
  }

  private hasHold(server: string): boolean {
    return this.demo.peer(server).database.tree.getNode(HOLD) !== undefined
  }

  private whoHolds(): string {
    const { data = null } = this.demo.peer(this.demo.leader).database.tree.getNode(HOLD) ?? {}
    return data === null ? 'seat 7 is free' : `seat 7 is held for ${new TextDecoder().decode(data)}`
  }

  private aside(text: string): void {
    this.demo.say('aside', 'aside', text)
  }
}

function seconds(time: Millis): string {
  return (time / 1000).toFixed(1)
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '06-sessions',
    'Sessions: which clients are still there, and which server decides.',
    {},
    [],
    null,
    broken,
  ),
)
