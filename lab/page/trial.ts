/** Compares a scene on the reader's edits with the book's own, and reports to the code pane. */
import { useEffect, useRef } from 'preact/hooks'
import type { Violation } from '../../src/simulator/index.ts'
import { guaranteeOf } from '../../tools/guarantees.ts'
import type { EditedRun } from '../world/edits.ts'
import type { RunData } from '../world/run-data.ts'
import { addressOf } from '../world/scene.ts'
import { inPlainWords } from './labels.ts'
import { IS_TRIAL } from './mode.ts'
import { RESULT_EVENT, type SceneLine, type TrialResult } from './trial-result.ts'
import type { Lab } from './use-lab.ts'
import { ask, editedPaths } from './worker-client.ts'

/** Also moves the scene to the first step that the edits have changed. */
export function useTrial({ branches, number, error, clock }: Lab): void {
  const branch = branches[number]
  /** The frame shows one scene for its whole life, so this is recorded once. */
  const original = useRef<RunData>()
  const compare = async () => {
    if (branch === undefined || branch.scene.actions.length > 0) return
    const { scene, playback, until } = branch
    const { run } = playback
    original.current ??= await ask<'run'>({ kind: 'run', address: addressOf(scene), until }, {})
    const result = resultOf(run, original.current)
    const since = result.lines.find(({ isNew }) => isNew)?.at
    const step =
      run.violations.length > original.current.violations.length
        ? run.steps.at(-1)
        : run.steps.find(({ at, choices }) => since !== undefined && at >= since && !choices)
    if (step !== undefined) clock.seek(playback.beatAt(step.at))
    report(result)
  }
  useEffect(() => {
    if (!IS_TRIAL) return
    if (error !== null) reportFailure(error)
    else compare().catch(({ message }: Error) => reportFailure(message))
  }, [branch, error])
}

function resultOf(run: RunData & EditedRun, original: RunData & EditedRun): TrialResult {
  const known = linesOf(original).map(({ text }) => text)
  const lines = linesOf(run).map((line) => ({ ...line, isNew: !known.includes(line.text) }))
  const prints = (run.printed ?? [])
    .filter((text) => !original.printed?.includes(text))
    .map((text) => ({ at: run.until, kind: 'row', text, isNew: true }) as const)
  return {
    applied: run.edited.applied,
    lines: [...lines, ...prints],
    story: compared(lines, known),
    violations: run.violations.map((violation) => sentenceOf(violation, run)),
    isChecked: run.live,
    failure: run.failure,
  }
}

function compared(lines: readonly SceneLine[], known: readonly string[]): TrialResult['story'] {
  if (lines.some(({ isNew }) => isNew)) return 'new'
  if (lines.length < known.length) return 'shorter'
  return lines.every(({ text }, i) => text === known[i]) ? 'same' : 'rearranged'
}

function sentenceOf({ checker, sentence, evidence }: Violation, run: RunData): string {
  // If a server has thrown, the evidence is its stack. `assert` itself is in the kernel.
  const frames = evidence.join().match(/\bsrc\/(?!kernel)[\w/-]+\.ts:\d+/g) ?? []
  const isEdited = (frame: string) => run.edited.applied.some((path) => frame.startsWith(path))
  const place = frames.find(isEdited) ?? frames[0]
  const what = inPlainWords(sentence, '', run.transactions)
  const found = place === undefined ? what : `${what.replace(/\.$/, '')}, at ${place}.`
  return `This run has violated the guarantee that ${guaranteeOf(checker)}: ${found}`
}

/** What the story says, worded as in the chapter's quotations, and after that its tables. */
function linesOf({ steps, paragraphs }: RunData): Omit<SceneLine, 'isNew'>[] {
  const ofSteps = steps.flatMap(({ at, faults, text, choices, answer }) => {
    const said = answer === undefined ? text : `Answer: ${answer}. ${text}`
    const asked = choices && `Predict: ${text} (${choices.join(' · ')})`
    const sentence = { at, kind: 'sentence', text: asked ?? said } as const
    return faults === '' ? sentence : [{ at, kind: 'fault', text: faults } as const, sentence]
  })
  const remarks = paragraphs
    .filter(({ kind }) => kind === 'aside')
    .map(({ at, text }) => ({ at, kind: 'sentence', text }) as const)
  const rows = paragraphs
    .filter(({ kind }) => kind === 'table')
    .flatMap(({ at, text }) =>
      `\n${text}`.split('\n').map((row) => ({ at, kind: 'row', text: row }) as const),
    )
  return [...[...remarks, ...ofSteps].sort((a, b) => a.at - b.at), ...rows]
}

function reportFailure(failure: string): void {
  report({
    applied: editedPaths(),
    lines: [],
    story: null,
    violations: [],
    isChecked: false,
    failure,
  })
}

function report(detail: TrialResult): void {
  frameElement?.dispatchEvent(new CustomEvent(RESULT_EVENT, { detail }))
}
