/** Playback controls, and the faults that take one click. */
import { ascending } from '../../src/kernel/index.ts'
import type { ActiveFaults } from '../../src/simulator/index.ts'
import type { Clock } from './clock.ts'
import type { Playback } from './playback.ts'
import { timeOf } from './timeline.tsx'
import type { Lab } from './use-lab.ts'

const SPEEDS = [0.5, 1, 2, 4, 16]
/** A longer silence is mentioned, in ms. */
const SILENCE = 30

interface ControlsProps {
  readonly playback: Playback
  readonly clock: Clock
  readonly faults: ActiveFaults
  readonly act: Lab['act']
  /** Whether a question is open, so that Play has to wait. */
  readonly isWaiting: boolean
}

export function Controls({ playback, clock, faults, act, isWaiting }: ControlsProps) {
  const { beat, isPlaying, speed, seek, play, setSpeed } = clock
  const { live, canAct, endless } = playback.run
  const at = playback.timeAt(beat)

  const step = (direction: 1 | -1) => {
    play(false)
    seek(playback.stopFrom(beat, direction))
  }
  const silence =
    playback.timeAt(playback.stopFrom(beat, 1)) -
    playback.timeAt(playback.stopFrom(beat + 1e-5, -1))

  const isOver = beat >= playback.end && !endless
  const playLabel = isOver ? 'Again' : 'Play'
  const toggle = () => {
    if (isOver) seek(playback.start)
    play(!isPlaying)
  }

  return (
    <div class="controls">
      <button
        type="button"
        class="stepper"
        aria-label="One event back"
        title="One event back (←)"
        onClick={() => step(-1)}
      >
        ‹
      </button>
      <button type="button" class="play" title="Play or pause (space)" onClick={toggle}>
        {isPlaying ? 'Pause' : playLabel}
      </button>
      <button
        type="button"
        class="stepper"
        aria-label="Next event"
        title="Next event (→)"
        onClick={() => step(1)}
      >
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
      {canAct && <Faults {...{ playback, at, faults, act }} />}
      <output aria-live="off">
        <span>{timeOf(playback, at)}</span>
        {isWaiting && <small class="waits">a question is open</small>}
        {!isWaiting && live && isPlaying && silence > SILENCE && <small>fast-forward</small>}
      </output>
    </div>
  )
}

function Faults({
  playback,
  at,
  faults,
  act,
}: Pick<ControlsProps, 'playback' | 'faults' | 'act'> & { readonly at: number }) {
  const { observers, live } = playback.storyAt(at)
  if (!live) return null

  const voters = playback.serversAt(at).filter((host) => !observers.includes(host))
  const leader = playback.leaderAt(at)
  const down = voters.filter((host) => playback.snapshotOf(host, at)?.role === 'down')

  // The largest minority that contains the leader.
  const from = Math.max(0, voters.indexOf(leader ?? '') - 1)
  const size = Math.max(1, Math.floor((voters.length - 1) / 2))
  const others = [...voters.slice(from), ...voters.slice(0, from)].filter((one) => one !== leader)
  const minority = [...(leader ? [leader] : []), ...others].slice(0, size).sort(ascending)

  return (
    <span class="faults">
      <button
        type="button"
        class="kill"
        disabled={leader === undefined}
        onClick={() => void act({ do: 'kill', server: 'leader' })}
      >
        Kill the leader
      </button>
      {faults.cuts.size > 0 ? (
        <button type="button" onClick={() => void act({ do: 'heal' })}>
          Heal
        </button>
      ) : (
        <button
          type="button"
          title="Cuts off the leader with a minority. You can also drag down between two servers."
          onClick={() => void act({ do: 'partition', servers: minority.join() })}
        >
          Partition
        </button>
      )}
      {down.length > 0 && playback.run.endless && (
        <button
          type="button"
          onClick={() => void act(...down.map((server) => ({ do: 'start', server }) as const))}
        >
          Restart {down.length > 1 ? 'all' : down[0]}
        </button>
      )}
    </span>
  )
}
