/** A server on the stage, with its role or its caption below it. */
import { roleOf } from './labels.ts'
import { RADIUS } from './layout.ts'
import type { Playback } from './playback.ts'
import type { Point } from './routes.ts'
import { asButton, type Select } from './selection.ts'

interface ServerProps {
  readonly playback: Playback
  readonly at: number
  readonly host: string
  readonly position: Point
  readonly isPaused: boolean
  readonly isSelected: boolean
  readonly select: Select
}

export function Server({
  playback,
  at,
  host,
  position,
  isPaused,
  isSelected,
  select,
}: ServerProps) {
  const snapshot = playback.snapshotOf(host, at)
  const caption = playback.captionOf(host, at)
  const lines = isPaused ? ['is paused'] : linesOf(playback, host, at)
  const epoch = snapshot?.epochs.current ? `epoch ${snapshot.epochs.current}` : ''
  const classes = [
    'server',
    snapshot?.role ?? caption?.role,
    (snapshot?.serving ?? caption?.role !== undefined) && 'serving',
    playback.run.observers.includes(host) && 'observer',
    isPaused && 'paused',
    isSelected && 'chosen',
  ]
  return (
    <g
      class={classes.filter(Boolean).join(' ')}
      transform={`translate(${position.x} ${position.y})`}
      data-host={host}
      {...asButton(undefined, true, () => select({ kind: 'host', host }))}
    >
      <circle class="halo" r={RADIUS + 5} />
      <circle class="body" r={RADIUS} />
      <text class="name" dy={epoch === '' ? '0.35em' : '-0.05em'}>
        {host}
      </text>
      <text class="epoch" dy="1.3em">
        {epoch}
      </text>
      {lines.map((line, i) => (
        <text key={line} class="role" y={RADIUS + 16 + 15 * i}>
          {line}
        </text>
      ))}
    </g>
  )
}

function linesOf(playback: Playback, host: string, at: number): readonly string[] {
  const vote = playback.voteOf(host, at)
  if (vote !== undefined) return [`votes for ${vote === host ? 'itself' : vote}`]
  const snapshot = playback.snapshotOf(host, at)
  if (snapshot === undefined) return playback.captionOf(host, at)?.lines ?? []
  const isSpare = snapshot.role === 'down' && snapshot.epochs.accepted === 0
  return [isSpare && playback.run.observers.includes(host) ? 'spare observer' : roleOf(snapshot)]
}
