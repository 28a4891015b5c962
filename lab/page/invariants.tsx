/** The promises, and what has become of them up to this moment. */
import { INVARIANTS, inPlainWords } from './labels.ts'
import type { Playback } from './playback.ts'
import { Terms } from './terms.tsx'

/**
 * Those that can be judged while the servers run, in words that answer none of the questions that
 * the reader is asked.
 */
const WATCHED = {
  'committed-order': 'All servers apply the same transactions in the same order.',
  epochs: 'An epoch has one leader, and no server goes back to an earlier one.',
}

export interface InvariantsProps {
  readonly playback: Playback
  readonly at: number
  /** Whether only a broken promise is worth a word. */
  readonly isBrief: boolean
}

/** What holds so far; of a promise that did not, what was promised and what happened. */
export function Invariants({ playback, at, isBrief }: InvariantsProps) {
  const broken = playback.run.broken.filter((one) => one.at <= at)
  const kept =
    playback.run.live && !isBrief
      ? Object.entries(WATCHED).filter(([name]) => !broken.some(({ checker }) => checker === name))
      : []
  return (
    <div class="promises">
      {broken.map(({ checker, sentence }) => (
        <p key={checker} class="broken-promise" role="alert">
          <span>Promised: {INVARIANTS[checker] ?? checker}</span>
          <strong>But {inPlainWords(sentence, '', playback.run.transactions)}</strong>
        </p>
      ))}
      {kept.length > 0 && <p id="kept">Promises, checked after every event:</p>}
      {kept.length > 0 && (
        <ul aria-labelledby="kept">
          {kept.map(([name, sentence]) => (
            <li key={name}>
              <Terms text={sentence} />
            </li>
          ))}
        </ul>
      )}
    </div>
  )
}
