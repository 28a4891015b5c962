/** The code pane while it shows the reader's file of an exercise. */
import { defineComponent, h, onUnmounted, shallowRef } from 'vue'
import { MARKS } from '../../../exercises/support/outcome.ts'
import type { Result } from '../../../exercises/support/runner.ts'
import type { Edit } from '../../../lab/world/edits.ts'
import type { Place, WebExercise } from '../../../scripts/site/code-index.ts'
import { type Checked, cancelChecks, runChecks } from './check-runner.ts'
import { CodeEditor } from './code-editor.ts'
import { action, download, Offer, runButton } from './controls.ts'
import { notice } from './edits.ts'
import { failingCase } from './failing-case.ts'
import { discardSolution, replaceSolution, solutionOf, updateSolution } from './solutions.ts'
import { endTrial, mistake, playSolution } from './trial.ts'

interface Props {
  place: Place
  starter: string
  exercise: WebExercise
}

/** The text that was run. `checked` is null until its checks have ended. */
interface Run {
  readonly text: string
  readonly checked: Checked | null
}

const OUTDATED =
  'The book now has a newer starter. "Reset" and then "Apply" move your changes into it. ' +
  'You can also download your file, which npm run learn brings up to date.'

export const ExercisePane = defineComponent(
  (props: Props) => {
    const { starter } = props
    const { path } = props.place
    const { id, source, scene } = props.exercise
    const latest = shallowRef<Run | null>(null)
    const current = () => solutionOf(id).current ?? { base: starter, text: starter }
    const asEdits = () => ({ [source]: { ...current(), solution: path } })
    onUnmounted(cancelChecks)

    const run = async () => {
      const { text } = current()
      endTrial()
      latest.value = { text, checked: null }
      const checked = await runChecks(id, asEdits())
      latest.value = { text, checked }

      if (isPassed(checked)) updateSolution(id, { hasPassed: true })
      const line = lineOfError(checked)
      // The cursor must not jump while the reader types.
      if (line !== null && text === current().text) mistake.value = { path, line }
    }

    const save = ({ text }: Edit) => {
      download(path.split('/').at(-1)!, text)
      notice.value =
        `Save the download as ${path} in your clone, ` + `and type: npm run learn -- check ${id}`
    }

    return () => {
      const { earlier, hasPassed } = solutionOf(id)
      const { base, text } = current()
      return [
        h('div', { class: 'edit-bar' }, [
          runButton(run),
          action('Reset', () => replaceSolution(id, null), text !== starter),
          action('Download', () => save(current())),
          hasPassed &&
            scene !== null &&
            action('Play the scene on your code', () => playSolution(scene, asEdits())),
        ]),
        h(Offer, {
          versions: earlier,
          base: starter,
          replace: (next) => replaceSolution(id, { base: starter, text: next }),
          save: { label: 'Download them', act: save },
          discard: (edit) => discardSolution(id, edit),
        }),
        h(
          'p',
          { class: 'notice', 'aria-live': 'polite' },
          notice.value || (base === starter ? '' : OUTDATED),
        ),
        h(CodeEditor, {
          place: props.place,
          base: null,
          text,
          cursor: unsolvedLines(text)[0] ?? firstChangedLine(current()),
          change: (next) => updateSolution(id, { current: { base, text: next } }),
          run,
        }),
        latest.value && verdictView(latest.value, text),
      ]
    }
  },
  { props: ['place', 'starter', 'exercise'] },
)

function unsolvedLines(text: string): number[] {
  return text.split('\n').flatMap((line, i) => (line.includes("('not solved yet')") ? i + 1 : []))
}

function firstChangedLine({ base, text }: Edit): number {
  const lines = base.split('\n')
  return text.split('\n').findIndex((line, i) => line !== lines[i]) + 1
}

function isPassed({ results, broken }: Checked): boolean {
  return broken === null && results.every(({ outcome }) => outcome.kind === 'passed')
}

function firstFailure({ results }: Checked) {
  return results.find(({ outcome }) => MARKS[outcome.kind] === '✗')
}

function lineOfError(checked: Checked): number | null {
  const outcome = firstFailure(checked)?.outcome
  return outcome?.kind === 'threw' ? outcome.line : (checked.broken?.line ?? null)
}

/** The pane is low, so the failing case comes before the list of checks. */
function verdictView({ text, checked }: Run, textNow: string) {
  const failure = checked && firstFailure(checked)
  const printing = [failure, ...(checked?.results ?? [])].find((one) => one?.outcome.printed)
  const cases = [...new Set([failure, printing])].map((one) => one && caseView(one))
  const rows = checked?.results.map(({ name, outcome }) =>
    h('li', `${MARKS[outcome.kind]} ${name}`),
  )
  const changed = text === textNow ? '' : ' You have changed the code since this run.'
  return h('section', { class: 'trial-result checks', 'aria-label': 'Result', tabindex: 0 }, [
    h('div', { role: 'status' }, [
      h('p', { class: { problem: checked?.broken } }, summaryOf(checked, text) + changed),
      cases,
    ]),
    h('ul', rows),
  ])
}

function caseView({ name, outcome }: Result) {
  const mark = MARKS[outcome.kind]
  return [h('p', { class: { problem: mark === '✗' } }, `${mark} ${name}`), failingCase(outcome)]
}

function summaryOf(checked: Checked | null, text: string): string {
  if (checked === null) return 'The checks run …'
  if (checked.broken !== null) return `✗ it cannot be loaded: ${checked.broken.message}`

  const kinds = checked.results.map(({ outcome }) => outcome.kind)
  if (kinds.includes('endless')) return 'The checks after this one did not run.'

  const count = `${kinds.filter((kind) => kind === 'passed').length} of ${kinds.length} checks pass`
  if (isPassed(checked)) return `✔ ${count}. Only the terminal checks your types and gives marks.`
  if (!kinds.includes('unsolved')) return `${count}.`
  return `${count}, not solved yet: line ${unsolvedLines(text).join(', line ')}.`
}
