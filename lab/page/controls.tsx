/** Play, pause, and event by event. */
import type { UntimedAction } from './card.tsx'
import type { Clock } from './clock.ts'
import type { Playback } from './playback.ts'
import { timeOf } from './timeline.tsx'

const SPEEDS = [0.5, 1, 2, 4, 16]
/** A silence that is worth a word, in ms. */
const SILENCE = 30

interface Props {
  readonly playback: Playback
  readonly clock: Clock
  readonly at: number
  readonly act: (action: UntimedAction) => Promise<void>
  /** Whether a question is open, so that Play has to wait. */
  readonly isWaiting: boolean
  /** Whether the reader is taught, and has enough to do with that. */
  readonly isLesson: boolean
}

export function Controls({ playback, clock, at, act, isWaiting, isLesson }: Props) {
  const { beat, isPlaying, speed, seek, play, setSpeed } = clock
  const step = (direction: 1 | -1) => {
    play(false)
    seek(playback.stopFrom(beat, direction))
  }
  const silence =
    playback.timeAt(playback.stopFrom(beat, 1)) -
    playback.timeAt(playback.stopFrom(beat + 1e-5, -1))
  const isOver = beat >= playback.end && !playback.run.endless
  return (
    <div class="controls">
      <button
        type="button"
        aria-label="One event back"
        title="One event back (←)"
        onClick={() => step(-1)}
      >
        ‹
      </button>
      <button
        type="button"
        class="play"
        title="Play or pause (space)"
        onClick={() => {
          if (isOver) seek(playback.start)
          play(!isPlaying)
        }}
      >
        {isPlaying ? 'Pause' : isOver ? 'Again' : 'Play'}
      </button>
      <button type="button" aria-label="Next event" title="Next event (→)" onClick={() => step(1)}>
        ›
      </button>
      <select
        aria-label="Speed"
        value={speed}
        onChange={(event) => setSpeed(Number(event.currentTarget.value))}
      >
        {SPEEDS.map((one) => (
          <option key={one} value={one}>
            {one === 0.5 ? '½' : one}×
          </option>
        ))}
      </select>
      {playback.run.live && !isLesson && (
        <button
          type="button"
          class="kill"
          onClick={() => void act({ do: 'kill', server: 'leader' })}
        >
          Kill the leader
        </button>
      )}
      <output>
        <span>{timeOf(playback, at)}</span>
        {isWaiting && <small class="waits">a question waits for your answer</small>}
        {!isWaiting && playback.run.timed && silence > SILENCE && (
          <small>
            nothing happens for{' '}
            {silence >= 1000 ? `${(silence / 1000).toFixed(1)} s` : `${Math.round(silence)} ms`}:
            skipped
          </small>
        )}
      </output>
    </div>
  )
}
