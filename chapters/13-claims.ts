/** The demo of chapter 13: common claims about ZooKeeper, each checked by a run. */
import { Prng } from '../src/kernel/index.ts'
import { CLAIMS, claimOf, TOPICS } from './13-claims/catalogue.ts'
import type { Claim } from './13-claims/claim.ts'
import { judge } from './13-claims/run.ts'
import { type Verdict, WORDS } from './13-claims/verdict.ts'
import { columns } from './support/columns.ts'
import { Demo } from './support/demo.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { Question } from './support/question.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

const HOSTS = ['app', 's1', 's2', 's3']
const MARKS: Readonly<Record<Verdict, string>> = { true: '✔', false: '✘', half: '≈' }

async function play({ seed, argument }: ChapterOptions): Promise<readonly string[]> {
  const claim = claimOf(argument)
  return claim === undefined ? list(seed) : (await judge(claim, seed)).lines
}

/** Lists all claims with their verdicts. */
function list(seed: bigint): readonly string[] {
  const demo = new Demo(seed, { chapter: '13-claims' })
  demo.say(
    'aside',
    'introduction',
    '✔ true · ✘ false · ≈ half true (needs to be more precise). ' +
      'To test a claim, add its number to the command. Claims marked (live) start real processes.',
  )
  for (const { name, claims } of TOPICS) {
    demo.say('heading', 'topic', name)
    demo.show(
      columns(
        claims.map(({ number, verdict, claim, live }) => [
          String(number).padStart(2),
          MARKS[verdict],
          `${claim}${live ? ' (live)' : ''}`,
        ]),
      ),
    )
  }
  return demo.lines
}

/** Shows packets only where they are the evidence. */
function renderOptions({ argument }: ChapterOptions): RenderOptions {
  const shown = new Set(claimOf(argument)?.shown)
  return {
    hosts: shown.size > 0 ? HOSTS : [],
    shows: ({ name }) => shown.has(name),
    notes: new Set(),
    omits: new Set(['opening']),
  }
}

function drawing(options: ChapterOptions): RenderOptions {
  return { ...renderOptions(options), hosts: HOSTS }
}

/** Asks for a verdict on the named claim, or on one that the seed picks. */
function ask(seed: bigint): Question {
  const { claim, verdict, truth, number } =
    claimOf(options.argument) ?? (new Prng(seed).pick(CLAIMS) as Claim)
  return {
    situation: `Claim ${number}: "${claim}."`,
    question: 'Is that true?',
    choices: Object.values(WORDS),
    answer: WORDS[verdict],
    because: `${truth} To see for yourself, run: npx tsx chapters/13-claims.ts ${number}`,
  }
}

const options = chapterOptions(
  '13-claims',
  'What people say about ZooKeeper, tested by experiment.',
  {},
  [],
  {
    name: 'number',
    meaning: 'the claim to test; without a number, all claims are listed',
    faultOf: (text) =>
      claimOf(text) === undefined
        ? `The claims are numbered from 1 to ${Math.max(...CLAIMS.map(({ number }) => number))}.`
        : null,
  },
)
runDemo({ play, renderOptions, drawing, ask }, options)
