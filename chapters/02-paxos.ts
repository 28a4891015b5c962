/**
 * The demo of chapter 02: Paxos agrees on one value, then on a log of them, and then Zab is given
 * the same schedule. `npx tsx chapters/02-paxos.ts --help`
 */
import { broken } from './02-paxos/broken.ts'
import { executed, tableOf, twoLeaders } from './02-paxos/log.ts'
import {
  duel,
  everyOrder,
  firstComes,
  mostReported,
  secondProposer,
  strictlyGreater,
  twoPhases,
} from './02-paxos/one-decree.ts'
import { ask } from './02-paxos/question.ts'
import { zabOnTheSameSchedule } from './02-paxos/zab.ts'
import { columns } from './support/columns.ts'
import { Demo } from './support/demo.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { PaxosWorld } from './support/paxos-world.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const HOSTS = ['app', 's1', 's2', 's3', 's4', 's5']

/** Packets to hide: pings, election and synchronization. Chapters 03 and 04 explain them. */
const HIDDEN = new Set([
  'accepted',
  'CONNECT',
  'CONNECTED',
  'PING',
  'ping',
  'INITIAL',
  'VOTE',
  'FOLLOWERINFO',
  'LEADERINFO',
  'ACKEPOCH',
  'NEWLEADER',
  'UPTODATE',
  'REVALIDATE',
])
const SHOWN = new Set([
  'takes',
  'value-proposed',
  'accepted',
  'chosen',
  'given-up',
  'leads',
  'proposed-again',
  'gap-filled',
  'histories-checked',
  'sync-decided',
  'trunc-received',
  'snap-received',
  'committed',
])

function play({ seed }: ChapterOptions): readonly string[] {
  const demo = new Demo(seed, { chapter: '02-paxos' })
  demo.say(
    'aside',
    'introduction',
    'The application (app) tells one of the servers s1, s2 … who gets a seat. ' +
      '"1 = Ada" means that the value of decision 1 is Ada. ' +
      '"Ballot 2.3" is round 2 of server 3. Each message travels from ● to ▶ or is lost at ✗. ' +
      'A ● without an arrow marks something that happens on a server.',
  )
  firstComes(demo)
  secondProposer(demo, twoPhases(demo, seed))
  duel(demo, seed)
  everyOrder(demo)
  mostReported(demo, seed)
  strictlyGreater(demo)
  demo.say('heading', 'leader1', 'MULTI-PAXOS: s3 leads')
  const many = twoLeaders(demo, seed, 10)
  demo.say('aside', 'logs', 'What is on the disks now:')
  demo.show(tableOf(many))
  demo.say('aside', 'applied', 's1 knows what was chosen, and carries out the decrees in order:')
  demo.show(applied(many))
  demo.heal('fault', 'Everything works again.')
  demo.say(
    'heading',
    'again',
    'ONE AT A TIME: the same failures, but each decree waits for the one before',
  )
  const one = twoLeaders(new Demo(seed, {}), seed, 1)
  demo.show(tableOf(one))
  demo.show(applied(one))
  const zab = zabOnTheSameSchedule(demo, seed)
  demo.say(
    'aside',
    'end',
    `In the end, these znodes exist: ${zab}. ` +
      'The balcony was never opened, and no customer has a seat in it.',
  )
  return demo.lines
}

function applied(world: PaxosWorld): string[] {
  return columns(
    executed(world.server('s1').delivered).map(({ value, result }, i) => [
      `decree ${i + 1}`,
      value,
      result,
    ]),
  )
}

function renderOptions(): RenderOptions {
  return {
    hosts: HOSTS,
    shows: ({ name, from, to }) => !HIDDEN.has(name) && from !== to,
    notes: SHOWN,
  }
}

/** The diagram shows the schedule on which Multi-Paxos and Zab differ. */
function drawing(): RenderOptions {
  const drawn = new Set([
    'accept',
    'WANT',
    'PROPOSAL',
    'COMMIT',
    'DIFF',
    'TRUNC',
    'SNAP',
    'create2',
  ])
  const shows: RenderOptions['shows'] = ({ name, from, to }) => drawn.has(name) && from !== to
  const notes = new Set(['leads', 'proposed-again', 'chosen', 'sync-decided'])
  const omits = new Set([
    'first',
    'phases',
    'second',
    'duel',
    'orders',
    'highest',
    'most-frequent',
    'strict',
    'again',
  ])
  return { ...renderOptions(), hosts: HOSTS.slice(0, 4), shows, notes, omits }
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '02-paxos',
    'Paxos: one value, a log of values, and Zab with the same failures.',
    {},
    [],
    null,
    broken,
  ),
)
