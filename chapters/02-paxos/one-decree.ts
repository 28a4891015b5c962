/** The scenes of chapter 02 about one decree: who gets seat 1? */
import { type Slot, THE_DECREE } from '../../src/paxos/index.ts'
import { columns } from '../support/columns.ts'
import type { Demo, Link } from '../support/demo.ts'
import { MISTAKES, type MistakeName, mostFrequent } from '../support/paxos-mistakes.ts'
import { searchAllOrders } from '../support/paxos-search.ts'
import { PaxosWorld, type PaxosWorldOptions } from '../support/paxos-world.ts'

const APP = 'app'
/** How often a proposer may try. */
export const ATTEMPTS = 20

/**
 * Creates a world whose steps go into the demo's trace. Only the first learner to learn a value is
 * shown.
 */
export function staged(demo: Demo, options: PaxosWorldOptions): PaxosWorld {
  const world = new PaxosWorld(options)
  const known = new Set<Slot>()
  world.onStep = ({ host, machine, event, effects }) => {
    const chosen = effects.find((effect) => effect.kind === 'chosen')
    const isOld = chosen !== undefined && known.has(chosen.slot)
    if (chosen !== undefined) known.add(chosen.slot)
    demo.step(host, machine, event, isOld ? effects.filter(({ kind }) => kind !== 'note') : effects)
  }
  return world
}

/** The application asks a server to propose a value. */
export function want(demo: Demo, world: PaxosWorld, at: string, value: string): void {
  demo.recordMessage(APP, at, 'WANT', value)
  world.ask(at, { kind: 'propose', value })
}

/** Partitions these servers from the others. */
function cutOff(demo: Demo, world: PaxosWorld, ...names: readonly string[]): void {
  const others = world.servers.map(({ name }) => name).filter((name) => !names.includes(name))
  const links = others.flatMap((other) =>
    names.flatMap((name) => [
      [name, other],
      [other, name],
    ]),
  ) as Link[]
  world.cut(links)
  demo.cut(
    links,
    'fault',
    `A switch fails: ${names.join(' and ')} ${names.length === 1 ? 'is' : 'are'} cut off.`,
  )
}

/** Every value that was ever chosen. Two values would violate safety. */
function whatIsChosen(world: PaxosWorld): string {
  return [...world.chosen(THE_DECREE)].join(' AND ') || 'nothing'
}

/** A wrong protocol without ballots: each server accepts the first value that it receives. */
export function firstComes(demo: Demo): void {
  demo.say(
    'heading',
    'first',
    '"EACH SERVER TAKES THE FIRST NAME IT HEARS, AND MORE THAN HALF WINS"',
  )
  const proposals = [
    ['s1', 'Ada'],
    ['s2', 'Ben'],
    ['s3', 'Cleo'],
  ] as const
  for (const [name, buyer] of proposals) {
    demo.recordMessage(APP, name, 'WANT', `seat-1 = ${buyer}`)
    demo.think(name, 'takes', `${name} takes ${buyer}.`)
  }
  for (const [name, buyer] of proposals)
    for (const [other] of proposals)
      if (other !== name) demo.recordMessage(name, other, 'TAKEN', `${name} has taken ${buyer}`)
  demo.say(
    'aside',
    'stuck',
    'Each server has taken a different name, so no name has a majority. ' +
      'No server may change its mind, so seat 1 will never be sold.',
  )
}

/** The two phases, with all servers running. */
export function twoPhases(demo: Demo, seed: bigint): PaxosWorld {
  demo.say('heading', 'phases', 'ONE PROPOSER: two phases')
  const world = staged(demo, { seed, servers: 3, window: 'one decree' })
  cutOff(demo, world, 's3')
  want(demo, world, 's1', 'Ada')
  world.exchange()
  return world
}

/** A second proposer starts after a value was chosen, and does not know that value. */
export function secondProposer(demo: Demo, world: PaxosWorld): void {
  demo.say('heading', 'second', 'A SECOND PROPOSER, which has not heard of Ada')
  world.heal()
  demo.heal('fault', 'The switch works again.')
  cutOff(demo, world, 's1')
  want(demo, world, 's3', 'Ben')
  world.exchange()
  const chosen = whatIsChosen(world)
  demo.say(
    'aside',
    'chosen',
    chosen === 'Ada'
      ? 'Chosen: Ada. No server refused Ben. His proposer switched to Ada.'
      : `Chosen: ${chosen}.`,
  )
  demo.heal('fault', 'All the servers can reach each other again.')
}

/** Two proposers keep interrupting each other between their two phases. */
export function duel(demo: Demo, seed: bigint): void {
  demo.say('heading', 'duel', 'TWO PROPOSERS AT ONCE: each outbids the other')
  const world = staged(demo, { seed, servers: 3, window: 'one decree' })
  world.ask('s1', { kind: 'propose', value: 'Ada' })
  world.exchange(({ message }) => message.kind === 'prepare' || message.kind === 'promise')
  world.ask('s3', { kind: 'propose', value: 'Ben' })
  for (const loser of ['s1', 's3']) {
    world.exchange(({ message }) => message.kind === 'prepare' || message.kind === 'promise')
    world.exchange(
      ({ from, message }) =>
        (message.kind === 'accept' && from === loser) ||
        (message.kind === 'reject' && message.ballot.proposer === world.server(loser).sid),
    )
    world.ask(loser, { kind: 'timeout', timer: 'retry' })
  }
  demo.say(
    'aside',
    'patience',
    'This can go on for ever, but no wrong value is ever chosen. ' +
      'It ends when one proposer waits a little longer:',
  )
  world.exchange(({ message }) => message.kind === 'prepare' || message.kind === 'promise')
  world.exchange()
}

/** Tries every delivery order for two proposers, with the correct rules and with broken ones. */
export function everyOrder(demo: Demo): void {
  demo.say('heading', 'orders', 'EVERY ORDER OF MESSAGES, with two proposers and three servers')
  const rows = ([null, 'own-value'] as const).map((name) => {
    const world = new PaxosWorld({
      seed: 1n,
      servers: 3,
      window: 'one decree',
      ...(name ? { mistake: MISTAKES[name] } : {}),
    })
    world.ask('s1', { kind: 'propose', value: 'Ada' })
    world.ask('s2', { kind: 'propose', value: 'Ben' })
    const { states, fault } = searchAllOrders(world)
    return [
      name ?? 'the rules as they are',
      String(states),
      fault === null ? 'no: at most one value' : `TWO VALUES after ${fault.length} messages`,
    ]
  })
  demo.show(columns([['', 'states', 'can two values be chosen?'], ...rows]))
  demo.say('aside', 'belief', `own-value: "${MISTAKES['own-value'].belief}"`)
}

/**
 * Two of five accept Ada, and then three choose Ben. The next proposer receives two reports of Ada
 * and one of Ben.
 */
export function mostReported(demo: Demo, seed: bigint): void {
  for (const name of [null, 'most-frequent'] as const) {
    demo.say(
      'heading',
      name ?? 'highest',
      name
        ? 'THE SAME STORY, but the proposer takes the most frequently reported value'
        : 'THE HIGHEST BALLOT WINS, not the value that most servers report',
    )
    const quiet = new PaxosWorld({
      seed,
      servers: 5,
      window: 'one decree',
      ...(name ? { mistake: MISTAKES[name] } : {}),
    })
    attempt(quiet, 's1', 'Ada', ['s1', 's2', 's3'], ['s1', 's2'])
    attempt(quiet, 's5', 'Ben', ['s3', 's4', 's5'], ['s3', 's4', 's5'])
    demo.say(
      'aside',
      'before',
      's1 and s2 accepted Ada under ballot 1.1. Then s3, s4 and s5 accepted Ben under 1.5, ' +
        `so ${whatIsChosen(quiet)} is chosen. Now s1 tries again.`,
    )
    quiet.onStep = ({ host, machine, event, effects }) => demo.step(host, machine, event, effects)
    cutOff(demo, quiet, 's4', 's5')
    attempt(quiet, 's1', 'Ada', ['s1', 's2', 's3'], ['s1', 's2', 's3'])
    const counted = mostFrequent(quiet.server('s1'))
    demo.say(
      'aside',
      'outcome',
      `Most servers reported ${counted}. Chosen in the whole story: ${whatIsChosen(quiet)}.`,
    )
    demo.heal('fault', 'All the servers can reach each other again.')
  }
}

/** With `>` in place of `>=`, an acceptor refuses the ballot that it has just promised. */
export function strictlyGreater(demo: Demo): void {
  demo.say(
    'heading',
    'strict',
    '"AN ACCEPTOR ACCEPTS ONLY BALLOTS GREATER THAN THE ONE IT PROMISED"',
  )
  const rows = ([null, 'strictly-greater'] as const).map((mistake) => {
    const { last, chosen } = insist(mistake)
    return [mistake ? 'only greater' : 'greater or equal', `${last} of up to ${ATTEMPTS}`, chosen]
  })
  demo.show(columns([['', 'attempts', 'chosen'], ...rows]))
}

/** One proposer retries until a value is chosen. Returns the number of attempts and the value. */
export function insist(mistake: MistakeName | null): {
  readonly last: number
  readonly chosen: string
} {
  const world = new PaxosWorld({
    seed: 1n,
    servers: 3,
    window: 'one decree',
    ...(mistake ? { mistake: MISTAKES[mistake] } : {}),
  })
  world.ask('s1', { kind: 'propose', value: 'Ada' })
  for (let i = 1; i < ATTEMPTS; i++) {
    world.exchange()
    if (world.server('s1').isImpatient) world.ask('s1', { kind: 'timeout', timer: 'retry' })
  }
  world.exchange()
  return { last: world.server('s1').proposer.ballot?.round ?? 0, chosen: whatIsChosen(world) }
}

/**
 * One attempt by a proposer, in which only the given acceptors promise and accept. Learners receive
 * nothing.
 */
export function attempt(
  world: PaxosWorld,
  proposer: string,
  value: string,
  promising: readonly string[],
  accepting: readonly string[],
): void {
  world.ask(proposer, { kind: 'propose', value })
  world.pass('prepare', proposer, ...promising)
  for (const server of promising) world.pass('promise', server, proposer)
  world.pass('accept', proposer, ...accepting)
  world.lose(() => true)
}
