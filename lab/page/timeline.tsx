/** The time line: who led when, what went wrong, and where one stands. */
import { useMemo, useRef } from 'preact/hooks'
import type { Action } from '../../src/simulator/index.ts'
import { formatAction } from '../../src/simulator/replay/action.ts'
import type { Playback } from './playback.ts'

export interface TimelineProps {
  readonly show: Playback
  readonly beat: number
  readonly actions: readonly Action[]
  /** Whether the bar keeps to itself who will lead later. */
  readonly isSecretive: boolean
  readonly seek: (beat: number) => void
}

export function Timeline({ show, beat, actions, isSecretive, seek }: TimelineProps) {
  const { reel, start, end } = show
  const reigns = show.reigns
    .filter(({ to }) => to > start)
    .map((reign) => ({ ...reign, from: Math.max(start, reign.from) }))
  const part = (length: number) => `${((100 * length) / (end - start || 1)).toFixed(3)}%`
  const share = (one: number) => part(one - start)
  const place = (at: number) => ({ left: share(show.beatAt(at)) })
  const at = show.timeAt(beat)
  const seen = useRef({ show, beat })
  seen.current = {
    show,
    beat: seen.current.show === show ? Math.max(seen.current.beat, beat) : beat,
  }
  const leaders = useMemo(
    () =>
      reigns.map(({ host, epoch, from, to }) => (
        <span
          key={`${host}${epoch}${from}`}
          class={`reign r${epoch % 4}`}
          style={{ left: share(from), width: part(to - from) }}
        />
      )),
    [show],
  )
  const marks = useMemo(
    () => (
      <>
        {reel.told
          .filter(({ kind }) => kind === 'heading' || kind === 'fault')
          .map((told) => (
            <i
              key={`${told.at} ${told.text}`}
              class={told.kind}
              style={place(told.at)}
              title={told.text}
            />
          ))}
        {actions.map((action) => (
          <i
            key={formatAction(action)}
            class="action"
            style={place(action.at)}
            title={formatAction(action)}
          />
        ))}
        {reel.broken.map((broken) => (
          <i key={broken.checker} class="broken" style={place(broken.at)} title={broken.sentence} />
        ))}
      </>
    ),
    [show, actions],
  )
  return (
    <div class="timeline">
      <div class="track" aria-hidden="true">
        {leaders}
        {isSecretive && <span class="unseen" style={{ left: share(seen.current.beat) }} />}
        {marks}
      </div>
      <div class="names" aria-hidden="true">
        {reigns.map(({ host, from, to }, i) => {
          // An old leader may not know yet that there is another one.
          const until = Math.min(to, reigns[i + 1]?.from ?? to)
          return (
            (until - from) / (end - start) > 0.06 &&
            (!isSecretive || from < seen.current.beat) && (
              <b key={`${host}${from}`} style={{ left: share(from), width: part(until - from) }}>
                <span>{host}</span> <span>leads</span>
              </b>
            )
          )
        })}
      </div>
      <input
        type="range"
        min={start}
        max={end}
        step="any"
        value={beat}
        aria-label="Time"
        aria-valuetext={timeOf(show, at)}
        onInput={(event) => seek(Number(event.currentTarget.value))}
      />
    </div>
  )
}

/** The moment, as text. */
export function timeOf({ reel }: Playback, at: number): string {
  return reel.timed ? `${(at / 1000).toFixed(4)} s` : `step ${Math.floor(at)}`
}
