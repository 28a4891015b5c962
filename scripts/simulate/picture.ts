/** Draws a violation: the guarantee, what was seen, the faults, and the events that led to it. */

import { diagram, story, WIDTH, wrapped } from '../../chapters/support/render.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  type EnsembleOptions,
  type Fault,
  formatFault,
  runEnsemble,
  type Verdict,
} from '../../src/simulator/index.ts'
import { guaranteeOf } from '../../tools/guarantees.ts'
import { Excerpt } from './excerpt.ts'

/** The width of the label column. */
const MARGIN = 14

/** Repeats the run and draws how it led to the verdict. `mermaid` is the same as a diagram. */
export function pictureOf(
  { options, faults }: { readonly options: EnsembleOptions; readonly faults: readonly Fault[] },
  verdict: Verdict,
): { readonly lines: string[]; readonly mermaid: string } {
  const { checker, sentence, evidence } = verdict
  const excerpt = new Excerpt(verdict)
  runEnsemble(options, createPeer, { faults, onStep: (step) => excerpt.hear(step) })
  const trace = excerpt.trace(options.seed, faults, `${checker}: ${sentence}`)

  const renderOptions = excerpt.renderOptions(
    Array.from({ length: options.servers + options.observers }, (_, i) => `s${i + 1}`),
  )
  const colours = process.stdout.isTTY === true && process.env['NO_COLOR'] === undefined
  const narration = story(trace, renderOptions, colours).replace(/^\n+/, '').trimEnd()

  const lines = [
    `✗ ${checker}, in the world of seed ${options.seed}`,
    '',
    ...row('promised', [guaranteeOf(checker)]),
    ...row('seen', [sentence, ...evidence.flatMap(withoutStack)]),
    ...row('it takes', faults.length === 0 ? ['no fault at all'] : faults.map(formatFault)),
    '',
    ...narration.split('\n'),
  ]
  return { lines, mermaid: diagram(trace, renderOptions) }
}

function row(title: string, texts: readonly string[]): string[] {
  const lines = texts.flatMap((text) => wrapped(text, WIDTH - MARGIN))
  return lines.map((line, i) => `    ${(i === 0 ? title : '').padEnd(MARGIN - 4)}${line}`)
}

/** Reduces a stack trace to its message and the position in the learner's own file. */
function withoutStack(evidence: string): string[] {
  const [first = '', ...rest] = evidence.split('\n')
  // A frame holds a URL or a path, which may have backslashes.
  const frames = rest.join('\n').replaceAll('\\', '/')
  const [, file, line] = /.*\/(my\/[^:?\n]*)[^:\n]*:(\d+)/.exec(frames) ?? []
  return line === undefined ? [first] : [first, `${file}:${line}`]
}
