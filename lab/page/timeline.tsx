/** The timeline: leaders, faults, and the current position. */
import { useMemo, useRef } from 'preact/hooks'
import type { Action } from '../../src/simulator/index.ts'
import { formatAction } from '../../src/simulator/replay/action.ts'
import type { Playback } from './playback.ts'

export interface TimelineProps {
  readonly playback: Playback
  readonly beat: number
  readonly actions: readonly Action[]
  /** Hides later leaders, which would give away the answer to a question. */
  readonly hidesFuture: boolean
  readonly seek: (beat: number) => void
}

export function Timeline({ playback, beat, actions, hidesFuture, seek }: TimelineProps) {
  const { run, start, end } = playback
  const leaderships = playback.leaderships
    .filter(({ to }) => to > start)
    .map((leadership) => ({ ...leadership, from: Math.max(start, leadership.from) }))

  const part = (length: number) => `${((100 * length) / (end - start || 1)).toFixed(3)}%`
  const share = (one: number) => part(one - start)
  const place = (at: number) => ({ left: share(playback.beatAt(at)) })
  const at = playback.timeAt(beat)

  const seen = useRef({ playback, beat })
  seen.current = {
    playback,
    beat: seen.current.playback === playback ? Math.max(seen.current.beat, beat) : beat,
  }

  const leaders = useMemo(
    () =>
      leaderships.map(({ host, epoch, from, to }) => (
        <span
          key={`${host}${epoch}${from}`}
          class={`reign r${epoch % 4}`}
          style={{ left: share(from), width: part(to - from) }}
        />
      )),
    [playback],
  )

  const marks = useMemo(
    () => (
      <>
        {run.paragraphs
          .filter(({ kind }) => kind === 'heading' || kind === 'fault')
          .map((paragraphs) => (
            <i
              key={`${paragraphs.at} ${paragraphs.text}`}
              class={paragraphs.kind}
              style={place(paragraphs.at)}
              title={paragraphs.text}
            />
          ))}
        {run.steps.map((step) => (
          <i key={step.at} style={place(step.at)} />
        ))}
        {actions.map((action) => (
          <i
            key={formatAction(action)}
            class="action"
            style={place(action.at)}
            title={formatAction(action)}
          />
        ))}
        {run.violations.map((broken) => (
          <i key={broken.checker} class="broken" style={place(broken.at)} title={broken.sentence} />
        ))}
      </>
    ),
    [playback, actions],
  )

  return (
    <div class="timeline">
      <div class="track" aria-hidden="true">
        {leaders}
        {hidesFuture && <span class="unseen" style={{ left: share(seen.current.beat) }} />}
        {marks}
      </div>
      <div class="names" aria-hidden="true">
        {leaderships.map(({ host, from, to }, i) => {
          // An old leader may not know yet that there is another one.
          const until = Math.min(to, leaderships[i + 1]?.from ?? to)
          return (
            (until - from) / (end - start) > 0.06 &&
            (!hidesFuture || from < seen.current.beat) && (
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
        aria-valuetext={timeOf(playback, at)}
        onInput={(event) => seek(Number(event.currentTarget.value))}
      />
    </div>
  )
}

export function timeOf({ run }: Playback, at: number): string {
  return run.live ? `${(at / 1000).toFixed(4)} s` : `step ${Math.floor(at)}`
}
