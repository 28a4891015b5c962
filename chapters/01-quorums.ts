/**
 * The demo of chapter 01: how many servers must know of a sale before it may be confirmed.
 * `npx tsx chapters/01-quorums.ts --help`
 */
import { Prng, type Sid } from '../src/kernel/index.ts'
import { hierarchical, majority, type QuorumVerifier } from '../src/quorum/index.ts'
import { broken } from './01-quorums/broken.ts'
import { factsOf, outcome } from './01-quorums/counting.ts'
import { ask } from './01-quorums/question.ts'
import { Office, sidOf } from './01-quorums/toy-replicas.ts'
import { columns } from './support/columns.ts'
import { Demo } from './support/demo.ts'
import { naiveQuorum } from './support/naive-quorums.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const SERVERS = 5
const NAMES = Array.from({ length: SERVERS }, (_, i) => `s${i + 1}`)
const MINUTES_A_YEAR = 365 * 24 * 60
/** The largest ensemble for which the demo tries every subset of the servers. */
const LARGEST = 9

function play({ seed, variants }: ChapterOptions): readonly string[] {
  return new Lesson(seed, variants.has('count-observers')).play()
}

function renderOptions(): RenderOptions {
  return { hosts: ['app', ...NAMES], shows: () => true, notes: new Set(['counts']) }
}

/** The diagram shows only the scenes that have messages. */
function drawing(): RenderOptions {
  return {
    ...renderOptions(),
    omits: new Set(['half', 'outcomes', 'table', 'hierarchical', 'observers']),
  }
}

class Lesson {
  private readonly demo: Demo
  private readonly countsObservers: boolean
  /** The servers, shuffled by the seed. A server's position decides its part in a scene. */
  private readonly cast: readonly string[]

  constructor(seed: bigint, countsObservers: boolean) {
    this.demo = new Demo(seed, { chapter: '01-quorums', countsObservers })
    this.countsObservers = countsObservers
    this.cast = shuffled(NAMES, new Prng(seed))
  }

  play(): readonly string[] {
    this.demo.say(
      'aside',
      'introduction',
      'A theatre sells its seats. Its application (app) asks one server to sell a seat, ' +
        'and that server asks the others to note the sale. ' +
        'When enough servers have noted it, the application is told that the seat is sold. ' +
        'Each line shows one message, which travels from ● to ▶ or is lost at ✗. ' +
        'A ● without an arrow marks a decision by a server.',
    )
    this.twoAreEnough()
    this.halfIsEnough()
    this.moreThanHalf()
    this.outcomes()
    this.allSizes()
    this.dataCentres()
    this.observers()
    return this.demo.lines
  }

  /** Two of five servers confirm a sale, and then both fail. */
  private twoAreEnough(): void {
    this.demo.say('heading', 'two', '"TWO ARE ENOUGH, SO THAT ONE MAY FAIL": five servers')
    this.loseBoth(naiveQuorum('two', NAMES.map(sidOf)))
  }

  private halfIsEnough(): void {
    this.demo.say('heading', 'half', '"HALF OF THEM ARE ENOUGH": four servers, and a broken switch')
    this.splitEvenly(naiveQuorum('half', NAMES.slice(0, 4).map(sidOf)))
  }

  private moreThanHalf(): void {
    this.demo.say('heading', 'majority', '"MORE THAN HALF": the same two stories')
    this.loseBoth(majority(NAMES.map(sidOf)))
    this.demo.say('aside', 'again', 'Now four servers are split into two pairs:')
    this.splitEvenly(majority(NAMES.slice(0, 4).map(sidOf)))
  }

  /**
   * Two servers record a sale but cannot reach the others. Both fail, and another customer asks for
   * the same seat.
   */
  private loseBoth(verifier: QuorumVerifier): void {
    const { demo } = this
    const [first = '', second = '', third = '', ...others] = this.cast
    const office = new Office(demo, SERVERS, verifier)
    office.split(
      [
        [first, second],
        [third, ...others],
      ],
      `A switch fails: ${first} and ${second} can reach only each other.`,
    )
    office.sell(first, 'seat-1', 'Ada')
    if (office.confirmed.length === 0) {
      office.mend('The switch works again. The application has had no answer, so it asks again.')
      office.sell(first, 'seat-1', 'Ada')
    }
    office.split([[third, ...others]], `${first} and ${second} lose power.`)
    office.sell(third, 'seat-1', 'Ben')
    this.judge(office)
    office.mend('Everything works again.')
  }

  private splitEvenly(verifier: QuorumVerifier): void {
    const office = new Office(this.demo, 4, verifier)
    office.split(
      [NAMES.slice(0, 2), NAMES.slice(2, 4)],
      'A switch fails: s1 and s2 hear each other, s3 and s4 hear each other, ' +
        'and nothing passes between the two pairs.',
    )
    office.sell('s1', 'seat-1', 'Ada')
    office.sell('s3', 'seat-1', 'Ben')
    this.judge(office)
    office.mend('The switch works again.')
  }

  /** Prints which customers received a confirmation for the seat. */
  private judge({ confirmed }: Office): void {
    const owners = confirmed.map(({ owner }) => owner)
    const verdicts = [
      'No customer was told that seat-1 is sold.',
      `Seat-1 was sold once, to ${owners[0]}.`,
    ]
    this.demo.say(
      'aside',
      'verdict',
      verdicts[owners.length] ?? `Seat-1 was sold to ${owners.join(' AND to ')}.`,
    )
  }

  /** A vote in progress is won, lost or pending. */
  private outcomes(): void {
    const verifier = majority(range(1, SERVERS))
    this.demo.say(
      'heading',
      'outcomes',
      'WON, LOST, PENDING: a vote among five servers, answer by answer',
    )
    const steps = shuffled(NAMES, new Prng(BigInt(this.cast.indexOf('s1')))).map((name, i) => ({
      name,
      noted: i !== 1 && i !== 3,
    }))
    const [yes, no] = [new Set<Sid>(), new Set<Sid>()]
    const rows = steps.map(({ name, noted }) => {
      ;(noted ? yes : no).add(sidOf(name))
      return [
        `${name} ${noted ? 'has noted it' : 'is gone for good'}`,
        `${yes.size} yes, ${no.size} no`,
        outcome(verifier, yes, no),
      ]
    })
    this.demo.show(columns(rows))
  }

  /** Every ensemble of up to nine servers, and every set of its servers. */
  private allSizes(): void {
    this.demo.say(
      'heading',
      'table',
      'MAJORITIES: trying every set of servers, for each ensemble size',
    )
    const head = [
      'servers',
      'quorum',
      'survives',
      'N/2+1',
      'sets tried',
      'disjoint quorums',
      'minutes a year',
    ]
    const rows = range(1, LARGEST).map((last) => {
      const sids = range(1, Number(last))
      const { smallest, survives, sets, disjoint, available } = factsOf(majority(sids), sids)
      return [
        last,
        smallest,
        survives,
        Math.floor(sids.length / 2) + 1,
        sets,
        disjoint === null ? 'none' : 'SOME',
        ((1 - available) * MINUTES_A_YEAR).toFixed(2),
      ].map(String)
    })
    this.demo.show(columns([head, ...rows]))
    const naive = factsOf(naiveQuorum('half', range(1, 4)), range(1, 4))
    const [a, b] = (naive.disjoint ?? []).map((set) => `{${[...set].join(', ')}}`)
    this.demo.say(
      'aside',
      'up',
      'The last column shows the minutes per year without a quorum, ' +
        'if each server is up 99% of the time and servers fail independently.',
    )
    this.demo.say(
      'aside',
      'half',
      `If two of four servers were enough, ${a} and ${b} would both be quorums, ` +
        'with no server in common.',
    )
  }

  /** Three data centres of three servers. */
  private dataCentres(): void {
    const sids = range(1, LARGEST)
    const groups = new Map(
      [1, 2, 3].map((group) => [BigInt(group), range(3 * group - 2, 3 * group)]),
    )
    const rules = { majority: majority(sids), hierarchical: hierarchical(groups, new Map()) }
    this.demo.say('heading', 'hierarchical', 'THREE DATA CENTRES: servers 1 2 3 · 4 5 6 · 7 8 9')
    for (const [name, rule] of Object.entries(rules))
      this.demo.say('aside', name, `${name}: ${rule.describe()}`)
    const facts = Object.values(rules).map((rule) => factsOf(rule, sids))
    const row = (head: string, cell: (rule: QuorumVerifier) => string) => [
      head,
      ...Object.values(rules).map(cell),
    ]
    const survives =
      (...failed: number[]) =>
      (rule: QuorumVerifier) =>
        rule.containsQuorum(new Set(sids.filter((sid) => !failed.includes(Number(sid)))))
          ? 'serves'
          : 'STOPS'
    this.demo.show(
      columns([
        ['', ...Object.keys(rules)],
        ['smallest quorum', ...facts.map(({ smallest }) => String(smallest))],
        ['failures survived', ...facts.map((fact) => String(fact.survives))],
        ['quorums, of 512 sets', ...facts.map(({ quorums }) => String(quorums))],
        ['disjoint quorums', ...facts.map(({ disjoint }) => (disjoint === null ? 'none' : 'SOME'))],
        row('down: 7 8 9', survives(7, 8, 9)),
        row('down: 7 8 9, and 3 and 6', survives(7, 8, 9, 3, 6)),
        row('down: 7 8 9, and 2 and 3', survives(7, 8, 9, 2, 3)),
        row('down: 2 3 5 6', survives(2, 3, 5, 6)),
      ]),
    )
  }

  /** Three voters and two observers. */
  private observers(): void {
    const voters = range(1, 3)
    const verifier = majority(this.countsObservers ? range(1, SERVERS) : voters)
    this.demo.say(
      'heading',
      'observers',
      'OBSERVERS: s1, s2, s3 vote, ' +
        `s4 and s5 observe${this.countsObservers ? '; this leader counts them too' : ''}`,
    )
    const office = new Office(this.demo, SERVERS, verifier)
    office.split(
      [
        ['s1', 's4', 's5'],
        ['s2', 's3'],
      ],
      'A switch fails: s1 can reach only the observers, and s2 can reach only s3.',
    )
    office.sell('s1', 'seat-1', 'Ada')
    this.demo.say('aside', 'votes', 'Two of the three voters are on the other side:')
    const other = majority(voters)
    const both = new Set(['s2', 's3'].map(sidOf))
    this.demo.show([
      `  s2 and s3 are ${other.containsQuorum(both) ? 'a quorum' : 'not a quorum'}: ` +
        `${other.describe()}`,
    ])
    const isConfirmed = office.confirmed.length > 0
    this.demo.say(
      'aside',
      'verdict',
      isConfirmed
        ? 'They may sell seat-1 too, but Ada has already been told that it is hers.'
        : 'They may sell seat-1, but s1 may not.',
    )
  }
}

function range(from: number, to: number): Sid[] {
  return Array.from({ length: to - from + 1 }, (_, i) => BigInt(from + i))
}

function shuffled<T>(items: readonly T[], random: Prng): T[] {
  const rest = [...items]
  return items.map(() => rest.splice(random.below(rest.length), 1)[0] as T)
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '01-quorums',
    'Quorums: how many servers must know about a sale before it is confirmed.',
    { 'count-observers': 'the leader counts observers as if they voted' },
    [],
    null,
    broken,
  ),
)
