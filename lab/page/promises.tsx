/** The promises, and what has become of them up to this moment. */
import { inPlainWords, PROMISES } from './labels.ts'
import type { Playback } from './playback.ts'
import { Words } from './words.tsx'

/** Those that can be judged while the servers run, in words that answer none of the questions that the reader is asked. */
const WATCHED = {
  'committed-order': 'All servers apply the same transactions in the same order.',
  epochs: 'An epoch has one leader, and no server goes back to an earlier one.',
}

export interface PromisesProps {
  readonly show: Playback
  readonly at: number
  /** Whether only a broken promise is worth a word. */
  readonly isBrief: boolean
}

/** What holds so far; of a promise that did not, what was promised and what happened. */
export function Promises({ show, at, isBrief }: PromisesProps) {
  const broken = show.reel.broken.filter((one) => one.at <= at)
  const kept =
    show.reel.live && !isBrief
      ? Object.entries(WATCHED).filter(([name]) => !broken.some(({ checker }) => checker === name))
      : []
  return (
    <div class="promises">
      {broken.map(({ checker, sentence }) => (
        <p key={checker} class="broken-promise" role="alert">
          <span>Promised: {PROMISES[checker] ?? checker}</span>
          <strong>But {inPlainWords(sentence, '', show.reel.transactions)}</strong>
        </p>
      ))}
      {kept.length > 0 && <p id="kept">Promises, checked after every event:</p>}
      {kept.length > 0 && (
        <ul aria-labelledby="kept">
          {kept.map(([name, sentence]) => (
            <li key={name}>
              <Words text={sentence} />
            </li>
          ))}
        </ul>
      )}
    </div>
  )
}
