/** Shows the case of a failed check, in the terminal's words. */
import { h } from 'vue'
import { formatOutcome } from '../../../exercises/support/outcome.ts'
import type { Outcome } from '../../../exercises/support/reports.ts'

/** Each line is a block, so that it wraps below its text and not below its title. */
export function failingCase(outcome: Outcome) {
  const lines = formatOutcome(outcome, () => []).map((line) => line.replace(/^ {6}/, ''))
  return h(
    'div',
    { class: 'failing-case' },
    lines.map((line) => h('div', line)),
  )
}
