/**
 * The demo of chapter 03: a sale that a bad election loses, an election with its rounds and waits,
 * servers that follow a dead leader, and the number of votes that an election takes.
 */
import { makeZxid } from '../src/kernel/index.ts'
import { DEFAULT_TIMINGS } from '../src/peer/index.ts'
import { broken } from './03-election/broken.ts'
import {
  askingTimes,
  ofAMinority,
  SPREAD,
  untilDecided,
  voters,
  withFinalizeWait,
} from './03-election/counting.ts'
import { saleAfterElection } from './03-election/full-ensemble.ts'
import { hearsay, withoutRounds } from './03-election/mistakes.ts'
import { ask } from './03-election/question.ts'
import { columns } from './support/columns.ts'
import { Demo } from './support/demo.ts'
import { ElectionWorld, type WorldOptions } from './support/election-world.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const HOSTS = ['s1', 's2', 's3', 's4', 's5']
const SHOWN = new Set([
  'looking',
  'vote-adopted',
  'later-round-joined',
  'vote-of-older-round',
  'quorum-of-votes',
  'elected',
  'ensemble-found',
  'leader-check-failed',
  'challenge-lost',
  'called-back',
])
/** The number of elections behind each statistic. */
const MANY = 100
/**
 * How often followers check their leader in these scenes, in ms. It is long, so that they still
 * report a leader that has died.
 */
const SLOW_LEADER_CHECK = 2000

function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new Polls(seed).play()
}

function renderOptions(): RenderOptions {
  return { hosts: HOSTS, shows: () => true, notes: SHOWN }
}

/** The diagram shows one election, and the server that starts late. */
function drawing(): RenderOptions {
  const omits = new Set(['first', 'wait', 'no-rounds', 'rounds', 'ghost', 'connections', 'storm'])
  return {
    hosts: HOSTS.slice(0, 3),
    shows: () => true,
    notes: new Set(['quorum-of-votes', 'elected']),
    omits,
  }
}

class Polls extends Demo {
  private readonly seed: bigint
  private world: ElectionWorld | null = null
  private begun = 0

  constructor(seed: bigint) {
    super(seed, { chapter: '03-election' }, () => this.begun + (this.world?.now ?? 0))
    this.seed = seed
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    this.aside(
      'A theatre uses an ensemble of three or five servers to sell its seats. ' +
        'Each message leaves at ● and arrives at ▶. A ● without an arrow ' +
        'marks something that a server does. Times are in seconds. ' +
        'A vote such as "LOOKING: 3 (epoch 1, 0x100000002), round 1" means: ' +
        'I am looking for a leader, and I vote for server 3, ' +
        'whose log ends with change 2 of epoch 1.',
    )
    await this.firstVersion()
    this.poll()
    this.late()
    this.lastWait()
    this.rounds('no-rounds', 'WITHOUT ROUNDS: every vote counts, however late it comes')
    this.rounds('rounds', 'WITH ROUNDS: the same story')
    this.ghost()
    this.connections()
    this.storm()
    return this.lines
  }

  private async firstVersion(): Promise<void> {
    this.say('heading', 'first', '"THE HIGHEST NUMBER LEADS"')
    this.aside(
      's3 is down. s2 is the leader, and sells seat-2 to Ben. ' +
        'Both s1 and s2 store the sale, so it is confirmed. ' +
        'Then s2 loses power, and s3 comes back. Twenty seconds later:',
    )
    const rows: string[][] = []
    for (const [name, rules] of [
      ['highest number', 'learner-ahead-accepted'],
      ['highest number, with a check', 'vote-by-sid-alone'],
      ['epoch, zxid, number', 'all'],
    ] as const) {
      rows.push([name, ...(await saleAfterElection(this.seed, rules))])
    }
    this.show(columns([['the rule', 'leader', 'turned away', 'seat-2'], ...rows]))
  }

  private poll(): void {
    this.say('heading', 'poll', 'AN ELECTION in which the best server starts last')
    this.aside(
      'The whole theatre had a power cut. ' +
        's1 has one more change than the other servers, and takes a little longer to start.',
    )
    const world = this.begin({ configuration: voters(3), delay: [2, 12] })
    for (const sid of [1n, 2n, 3n])
      Object.assign(world.server(sid), {
        currentEpoch: 1n,
        zxid: makeZxid(1n, sid === 1n ? 3n : 2n),
      })
    world.start(2n)
    world.start(3n)
    world.run(100)
    world.start(1n)
    this.until('all have decided', () => [1n, 2n, 3n].every((sid) => world.role(sid) !== 'LOOKING'))
  }

  /** A server joins the ensemble of the previous scene. */
  private late(): void {
    const world = this.world as ElectionWorld
    this.until('the leader is established', () => world.settled)
    world.run(world.now + 100)
    this.say('heading', 'late', 'A LATE SERVER finds an ensemble that already has a leader')
    world.crash(3n)
    this.say(
      'fault',
      'restart',
      's3 is restarted. It has the largest number and the same history as the others.',
    )
    world.run(world.now + 20)
    world.start(3n)
    this.until('s3 has found a leader', () => world.role(3n) !== 'LOOKING')
  }

  private lastWait(): void {
    this.say(
      'heading',
      'wait',
      `THE FINAL WAIT: ${MANY} elections, with five servers starting within ${SPREAD} ms`,
    )
    const rows = [0, 50, 200, 1000].map((wait) => {
      const { best, time } = withFinalizeWait(wait, MANY)
      return [`${wait} ms`, `${Math.round((100 * best) / MANY)} %`, `${time} ms`]
    })
    this.show(columns([['finalizeWait', 'best log leads', 'all have a leader after'], ...rows]))
  }

  /**
   * s3 is elected and crashes. The connection between the other two breaks, and s2 resends its last
   * vote on the new connection.
   */
  private rounds(name: 'no-rounds' | 'rounds', title: string): void {
    this.say('heading', name, title)
    const [rules, shows] =
      name === 'rounds'
        ? ([{}, 'notes'] as const)
        : ([{ mistake: withoutRounds }, 'votes'] as const)
    const world = this.begin(
      { configuration: voters(3), delay: [2, 5], glance: SLOW_LEADER_CHECK, ...rules },
      shows,
    )
    this.quietly(() => {
      world.start(1n)
      world.run(100)
      world.start(2n)
      world.start(3n)
      this.until('all have decided', () =>
        [1n, 2n, 3n].every((sid) => world.role(sid) !== 'LOOKING'),
      )
      world.crash(3n)
      world.run(SLOW_LEADER_CHECK - 10)
    })
    this.say(
      'fault',
      'crash',
      'All three servers have voted for s3 in round 1. Then s3 fails, before it has done anything.',
    )
    world.cut(1n, 2n)
    world.heal()
    this.say('fault', 'break', 'The connection between s1 and s2 breaks.')
    this.until(
      'the two have decided again',
      () =>
        world.now > SLOW_LEADER_CHECK + 150 &&
        [1n, 2n].every((sid) => world.role(sid) !== 'LOOKING'),
    )
  }

  /**
   * The followers have not noticed that their leader has died, and still report it to a new server.
   */
  private ghost(): void {
    this.say(
      'heading',
      'ghost',
      'A GHOST: "if a quorum says that a server leads, it must be the leader"',
    )
    this.afterTheLeader(
      { mistake: hearsay },
      'The leader, s5, loses power. Before the other servers notice, s1 is restarted.',
    )
    this.aside('The same again, but now the leader itself must confirm that it is leading:')
    this.afterTheLeader({}, null)
  }

  private afterTheLeader(rules: Pick<WorldOptions, 'mistake'>, shown: string | null): void {
    const world = this.begin(
      { configuration: voters(5), delay: [2, 5], glance: SLOW_LEADER_CHECK, ...rules },
      shown === null ? 'notes' : 'votes',
    )
    this.quietly(() => {
      for (const sid of world.servers.keys()) world.start(sid)
      this.until('a leader is established', () => world.settled)
      world.run(world.now + 100)
    })
    if (shown !== null) this.say('fault', 'crash', shown)
    world.crash(5n)
    world.crash(1n)
    world.start(1n)
    world.run(world.now + 100)
  }

  private connections(): void {
    this.say('heading', 'connections', 'ONE CONNECTION for each pair of servers')
    const world = this.begin({ configuration: voters(2), delay: [2, 5] }, 'connections')
    world.start(1n)
    world.start(2n)
    this.until('both have counted a quorum', () =>
      [1n, 2n].every(
        (sid) => world.server(sid).election.finalizing || world.role(sid) !== 'LOOKING',
      ),
    )
  }

  private storm(): void {
    this.say('heading', 'storm', 'IS IT A STORM? How many votes are sent')
    const longestWait = DEFAULT_TIMINGS.maxNotificationInterval
    const rows = [3, 5, 7, 9].map((count) =>
      [
        count,
        untilDecided(count),
        Math.ceil(count / 2) - 1,
        ofAMinority(count, longestWait),
        ofAMinority(count, 200),
      ].map(String),
    )
    this.show(
      columns([
        ['servers', 'votes for one election', 'alone', 'votes in a minute', 'without back-off'],
        ...rows,
      ]),
    )
    const times = askingTimes(longestWait, 3_600_000)
    const waits = times.slice(0, 4).map((time, i) => inSeconds(time - (times[i - 1] ?? 0)))
    this.aside(
      `If a server gets no answer, it asks again after ${waits.join(' s, ')} s and so on. ` +
        `The wait doubles until it reaches ${longestWait / 1000} s, ` +
        `so the server asks ${times.length} times in an hour. ` +
        `Without back-off, it would ask ${askingTimes(200, 3_600_000).length} times.`,
    )
  }

  /**
   * Starts a new world. The scene shows the elections' notes, the notes and the votes, or only the
   * connections.
   */
  private begin(
    options: Omit<WorldOptions, 'seed'>,
    shows: 'notes' | 'votes' | 'connections' = 'votes',
  ): ElectionWorld {
    this.begun += this.world?.now ?? 0
    const world = new ElectionWorld({ seed: this.seed, ...options })
    const isShown = ({ kind, name }: { readonly kind: string; readonly name?: string }) =>
      shows === 'connections'
        ? kind === 'message' || kind === 'note'
        : shows === 'votes' && name === 'VOTE'
    world.onStep = ({ host, machine, event, effects }) => {
      const shown =
        machine === 'connections' ? effects.filter(isShown) : shows === 'connections' ? [] : effects
      if (shown.length > 0 || event.kind === 'start') this.step(host, machine, event, shown)
    }
    this.world = world
    return world
  }

  /** Runs `happen` without showing its steps. */
  private quietly(happen: () => void): void {
    const world = this.world as ElectionWorld
    const { onStep } = world
    world.onStep = null
    happen()
    world.onStep = onStep
  }

  private until(what: string, condition: () => boolean): void {
    const world = this.world as ElectionWorld
    if (!world.run(world.now + 60_000, condition))
      throw new Error(`seed ${this.seed}: gave up waiting until ${what}`)
  }

  private aside(text: string): void {
    this.say('aside', 'aside', text)
  }
}

function inSeconds(time: number): string {
  return String(time / 1000)
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '03-election',
    'Election: how servers choose a leader, and what can go wrong.',
    {},
    [],
    null,
    broken,
  ),
)
