/**
 * The demo of chapter 11: the night shift. Even numbers, a network that breaks in two, restarts in the right order, a server
 * that is left alone, and a new server that replaces another one. `npx tsx chapters/11-operations.ts --help`; with `--live` real servers are asked how they are.
 */
import type { ZooKeeper } from '../src/client/index.ts'
import type { Millis } from '../src/kernel/index.ts'
import { majority } from '../src/quorum/index.ts'
import type { LeaderState } from '../src/zab/index.ts'
import { broken } from './11-operations/broken.ts'
import { ask } from './11-operations/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { columns } from './support/columns.ts'
import type { Link } from './support/demo.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const TOLD = new Set([
  'create2',
  'getData',
  'reply',
  'PROPOSAL',
  'ACK',
  'COMMIT',
  'COMMITANDACTIVATE',
  'DIFF',
  'TRUNC',
  'SNAP',
  'CONNECT',
  'CONNECTED',
])
const NOTES = new Set(['looking', 'elected', 'leader-serves', 'configuration-changed'])

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new NightShift(seed).play()
}

function telling(): RenderOptions {
  const hosts = ['app', 'web', 's1', 's2', 's3', 's4', 's5']
  return {
    hosts,
    tells: ({ name }) => TOLD.has(name),
    notes: NOTES,
    omits: new Set(['opening', 'quiet']),
  }
}

function drawing(): RenderOptions {
  return {
    ...telling(),
    omits: new Set(['opening', 'quiet', 'even', 'heals', 'restart', 'read-only', 'members']),
  }
}

class NightShift {
  private readonly theatre: AsyncDemo
  private broken = false

  constructor(seed: bigint) {
    this.theatre = new AsyncDemo(seed, { chapter: '11-operations' })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    const { theatre } = this
    theatre.say(
      'aside',
      'introduction',
      'Night at the theatre. The shows are over, but the theatre sells tickets around the clock, and one operator looks after the servers.',
    )
    await this.evenNumbers()
    await this.splitBrain()
    await this.restarts()
    await this.leftAlone()
    await this.leaderReplaced()
    await this.halfChanged()
    return theatre.lines
  }

  /** Four servers, and a network that breaks between two and two. */
  private async evenNumbers(): Promise<void> {
    const { theatre } = this
    theatre.say('heading', 'even', 'EVEN NUMBERS: are four servers better than three?')
    const rows = [1, 2, 3, 4, 5, 6, 7].map((size) =>
      [size, quorumOf(size), size - quorumOf(size)].map(String),
    )
    theatre.show(columns([['servers', 'quorum', 'may fail'], ...rows]))
    await this.open({ servers: 4 })
    theatre.say('heading', 'even', 'FOUR SERVERS, split into two and two')
    await this.split(['s1', 's2'], ['s3', 's4'])
    await theatre.until('all servers stop serving', () => this.serving().length === 0)
    theatre.show(this.roles())
    theatre.say(
      'aside',
      'verdict',
      'All servers and disks work, but no client is served: two out of four is not a majority. With three servers, one side would have had a majority.',
    )
  }

  private async splitBrain(): Promise<void> {
    const { theatre } = this
    await this.open({ servers: 5 })
    const old = theatre.leader
    const [mate = '', ...rest] = theatre.followers
    const app = await theatre.client('app', [old], { timeout: 20_000 })
    await theatre.wait(500)
    theatre.say('heading', 'split', 'SPLIT BRAIN: two leaders, one history')
    await this.split(['app', old, mate], ['web', ...rest])
    theatre.say(
      'aside',
      'split',
      `The leader, ${old}, can reach only ${mate}, but has not noticed yet. The app is connected to ${old}, and sells seat 1 to Ada.`,
    )
    const sold = theatre.begun(app.create('/seat-1', { data: 'Ada' }))
    await theatre.until('the others have a leader', () => rest.includes(theatre.leader))
    theatre.say(
      'aside',
      'split',
      `Now ${theatre.leader} leads the group of three. The web shop connects to this group, and sells seat 1 to Ben.`,
    )
    const web = await theatre.client('web', rest, { timeout: 20_000 })
    const other = await theatre.outcome(web.create('/seat-1', { data: 'Ben' }))
    await theatre.until(
      'the old leader is none',
      () => theatre.ensemble.member(old)?.serving == null,
    )
    theatre.say('heading', 'heals', 'THE NETWORK HEALS')
    theatre.heal('fault', 'The network is repaired.')
    await theatre.until('all serve', () => theatre.ensemble.isWhole())
    await theatre.until('the app has its answer', () => sold.outcome !== null)
    const { data } = await theatre.answer(web.getData('/seat-1'))
    theatre.say('heading', 'split', 'WHO HAS SEAT 1 in the end?')
    theatre.say(
      'aside',
      'verdict',
      `The app was told ${sold.outcome}, so it has to check whether its sale succeeded. The web shop was told ${other}. On all servers, seat 1 belongs to ${text(data)}.`,
    )
  }

  /** All servers are restarted, once in each order, while somebody writes. */
  private async restarts(): Promise<void> {
    const rows: string[][] = []
    for (const order of ['the leader first, each time', 'the leader last'] as const) {
      await this.open({ servers: 3 })
      this.theatre.say('heading', 'quiet', order)
      const { elections, longest } = await this.restartAll(order === 'the leader last')
      rows.push([order, String(elections), `${(longest / 1000).toFixed(1)} s`])
    }
    this.theatre.say('heading', 'restart', 'RESTARTING ALL SERVERS, one after the other')
    this.theatre.show(columns([['order', 'elections', 'longest time without a leader'], ...rows]))
  }

  private async restartAll(leaderLast: boolean): Promise<{ elections: number; longest: Millis }> {
    const { theatre } = this
    const { world, members } = theatre.ensemble
    const due = new Set(members.map(({ name }) => name))
    const epoch = () => theatre.ensemble.leader()?.serving?.epoch ?? 0n
    const first = epoch()
    let longest = 0
    while (due.size > 0) {
      const others = [...due].filter((name) => name !== theatre.leader)
      const name =
        (leaderLast ? others[0] : due.has(theatre.leader) ? theatre.leader : undefined) ??
        others[0] ??
        theatre.leader
      due.delete(name)
      const since = world.now
      world.crash(name, 'kill')
      await theatre.until('somebody leads', () => theatre.leader !== '' && theatre.leader !== name)
      longest = Math.max(longest, world.now - since)
      world.start(name)
      await theatre.until('all serve', () => theatre.ensemble.isWhole())
      await theatre.wait(500)
    }
    return { elections: Number(epoch() - first), longest }
  }

  /** A server without a quorum, in read-only mode, and a client that is content with it. */
  private async leftAlone(): Promise<void> {
    const { theatre } = this
    await this.open({
      servers: 3,
      settings: {
        readOnlyModeEnabled: true,
        localSessionsEnabled: true,
        localSessionsUpgradingEnabled: true,
      },
    })
    const alone = theatre.followers[0] ?? ''
    const web = await theatre.client('web', [theatre.leader])
    await theatre.answer(web.create('/seat-1', { data: 'Ada' }))
    await theatre.wait(500)
    theatre.say('heading', 'read-only', 'A SERVER WITHOUT A QUORUM, in read-only mode')
    await this.split(
      [alone, 'app'],
      theatre.ensemble.members.map(({ name }) => name).filter((name) => name !== alone),
    )
    await theatre.until('the server serves reads alone', () => theatre.peer(alone).readOnly)
    const app = await theatre.client('app', [alone], { canBeReadOnly: true })
    const { data } = await theatre.answer(app.getData('/seat-1'))
    const write = await theatre.outcome(app.create('/seat-2', { data: 'Ben' }))
    theatre.say(
      'aside',
      'verdict',
      `${alone} is alone. It says that seat 1 belongs to ${text(data)}, which was true when the network broke. It refuses to sell seat 2: ${write}.`,
    )
  }

  /** A new server takes the place of the leader: nobody has to elect another one. */
  private async leaderReplaced(): Promise<void> {
    const { theatre } = this
    await this.open({ servers: 3, newcomers: 1 })
    const former = theatre.leader
    const stays = theatre.ensemble.founders
      .map(({ name }) => name)
      .filter((name) => name !== former)
    const app = await theatre.client('app', stays, { timeout: 20_000 })
    const operator = await theatre.client('operator', stays, { timeout: 20_000 })
    theatre.say('heading', 'members', 'A NEW SERVER REPLACES THE LEADER')
    theatre.say(
      'aside',
      'newcomer',
      's4 is a new server. It can reach the other three, but it is not a member yet.',
    )
    await this.join('s4')
    theatre.say(
      'aside',
      'newcomer',
      's4 now has all the data, and follows the leader without a vote. The operator types:',
    )
    const change = theatre.begun(this.replace(operator, former))
    await theatre.until('the leader has gone', () => theatre.leader !== former)
    const since = theatre.now
    await theatre.until('another server leads', () => theatre.leader !== '')
    const gap = Math.ceil(theatre.now - since)
    await theatre.until(
      'all serve, and the operator has an answer',
      () => theatre.ensemble.isWhole() && change.outcome !== null,
    )
    await theatre.until('the app is connected again', () => app.state().connection === 'CONNECTED')
    const sold = await theatre.outcome(app.create('/seat-1', { data: 'Ada' }))
    theatre.say(
      'aside',
      'verdict',
      `The operator was told ${change.outcome}. ${former} named ${theatre.leader} as its successor, so there was no election, and the ensemble was without a leader for only ${gap} ms. The app sells seat 1: ${sold}.`,
    )
  }

  /** The network breaks while the members change: each side has a majority, one of the old members and one of the new ones. */
  private async halfChanged(): Promise<void> {
    const { theatre } = this
    await this.open({ servers: 3, newcomers: 1 })
    const { leader } = theatre
    const old = theatre.ensemble.founders.map(({ name }) => name)
    const others = old.filter((name) => name !== leader)
    const [leaving = ''] = others
    const app = await theatre.client('app', [leader], { timeout: 20_000 })
    const operator = await theatre.client('operator', [leader], { timeout: 20_000 })
    await this.join('s4')
    await theatre.wait(500)
    theatre.say('heading', 'members', 'THE NETWORK BREAKS while the members change')
    await this.split(['app', 'operator', leader, 's4'], ['web', ...others])
    theatre.say(
      'aside',
      'change',
      `${leader} can reach only s4, but has not noticed yet. The operator types:`,
    )
    const change = theatre.begun(this.replace(operator, leaving))
    await theatre.until(
      'the change is proposed',
      () => theatre.peer(leader).membership?.next != null,
    )
    theatre.say('aside', 'change', 'Before the change is complete, the app sells seat 1 to Ada.')
    const sold = theatre.begun(app.create('/seat-1', { data: 'Ada' }))
    const having = await this.serversWithSale(leader)
    const row = (name: string, members: readonly string[]) => [
      `${name}: ${members.join(' ')}`,
      String(quorumOf(members.length)),
      members.filter((member) => having.includes(member)).join(' '),
    ]
    const members = [...old.filter((name) => name !== leaving), 's4']
    theatre.show(
      columns([
        ['members', 'quorum', 'have the sale on disk'],
        row('old', old),
        row('new', members),
      ]),
    )
    theatre.say(
      'aside',
      'change',
      `${listed(having)} are a quorum of the new members, but not of the old ones. ${listed(others)} do not know about the change.`,
    )
    await theatre.until('the others have a leader', () => others.includes(theatre.leader))
    theatre.say(
      'aside',
      'change',
      `${listed(others)} are a quorum of the old members, and elect ${theatre.leader} as their leader. The web shop connects to their side, and sells seat 1 to Ben.`,
    )
    const web = await theatre.client('web', others, { timeout: 20_000 })
    const other = await theatre.outcome(web.create('/seat-1', { data: 'Ben' }))
    await theatre.until(
      'the app and the operator have an answer',
      () => sold.outcome !== null && change.outcome !== null,
    )
    const times = [sold.outcome, other].filter((outcome) => outcome === 'ok').length
    theatre.say(
      'aside',
      'verdict',
      `The app was told ${sold.outcome}, the web shop was told ${other}, and the operator was told ${change.outcome}. Seat 1 was sold ${times === 1 ? 'once' : 'twice'}.`,
    )
  }

  /** The operator puts s4 in the place of a server. */
  private replace(operator: ZooKeeper, leaving: string): Promise<unknown> {
    const id = leaving.slice(1)
    this.theatre.show([`  reconfig -add server.4=… -remove ${id}`])
    return operator.reconfigure({ joining: 'server.4=10.0.0.4:2888:3888;2181', leaving: id })
  }

  /** Waits until the leader and one more server have the latest transaction on disk, and returns their names. */
  private async serversWithSale(leader: string): Promise<string[]> {
    const { machine } = this.theatre.peer(leader).role as unknown as {
      readonly machine: LeaderState
    }
    let sale: ReturnType<LeaderState['outstandingProposals']['toArray']>[number] | undefined
    await this.theatre.until('the sale is proposed', () => {
      sale = machine.outstandingProposals.toArray().at(-1)
      return sale?.configuration === null
    })
    const having = sale?.acks.acks ?? new Set<bigint>()
    await this.theatre.until('two servers have it', () => having.size === 2)
    return this.theatre.ensemble.members
      .filter(({ settings }) => having.has(settings.myid))
      .map(({ name }) => name)
  }

  private async join(name: string): Promise<void> {
    this.theatre.ensemble.world.start(name)
    await this.theatre.until('the new server follows', () => this.theatre.ensemble.isWhole())
  }

  /** Another ensemble, on a network that is whole. */
  private async open(changes: Parameters<AsyncDemo['open']>[0]): Promise<void> {
    this.theatre.say('heading', 'quiet', 'MEANWHILE')
    if (this.broken) this.theatre.heal('fault', 'The network is repaired.')
    this.broken = false
    await this.theatre.open(changes)
  }

  private async split(one: readonly string[], other: readonly string[]): Promise<void> {
    const links = one.flatMap((a) =>
      other.flatMap((b): Link[] => [
        [a, b],
        [b, a],
      ]),
    )
    this.broken = true
    this.theatre.cut(
      links,
      'fault',
      `The network breaks into two parts: ${listed(one)} on one side, and ${listed(other)} on the other.`,
    )
  }

  private serving(): string[] {
    return this.theatre.ensemble.members
      .filter(({ serving }) => serving !== null)
      .map(({ name }) => name)
  }

  private roles(): string[] {
    return columns([
      ['server', 'serves as'],
      ...this.theatre.ensemble.members.map(({ name, serving }) => [name, serving?.role ?? '-']),
    ])
  }
}

function quorumOf(size: number): number {
  const servers = Array.from({ length: size }, (_, i) => BigInt(i + 1))
  const verifier = majority(servers)
  return servers.findIndex((_, i) => verifier.containsQuorum(new Set(servers.slice(0, i + 1)))) + 1
}

function text(data: Uint8Array | null): string {
  return new TextDecoder().decode(data ?? new Uint8Array(0))
}

function listed(names: readonly string[]): string {
  return names.join(', ').replace(/, (?=[^,]*$)/, ' and ')
}

const options = chapterOptions(
  '11-operations',
  'Operations: even numbers, split brain, restarts, a server without a quorum, and membership changes.',
  { live: 'start three real servers, kill two, and ask the last one for its status' },
  [],
  null,
  broken,
)
// Real servers need much that a simulated story does not: it is loaded only for them.
if (options.variants.has('live')) await (await import('./11-operations/live.ts')).playLive()
else runDemo({ play, telling, drawing, ask }, options)
