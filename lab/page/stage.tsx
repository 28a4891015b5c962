/** The stage: servers, clients, links, quorums, votes, and the messages in flight. */
import { useRef, useState } from 'preact/hooks'
import type { ServerSnapshot } from '../../src/simulator/index.ts'
import type { Highlight } from '../world/run-data.ts'
import type { ActiveFaults } from './branches.ts'
import {
  CLIENT_HEIGHT,
  halfWidthOf,
  type Positions,
  positionsOf,
  RADIUS,
  type Size,
  splitBy,
} from './layout.ts'
import { Messages } from './messages.tsx'
import type { Playback } from './playback.ts'
import type { Point } from './routes.ts'
import { asButton, type Select, type Selection } from './selection.ts'
import { Server } from './server.tsx'

interface StageProps {
  readonly playback: Playback
  readonly beat: number
  readonly size: Size
  readonly faults: ActiveFaults
  readonly selection: Selection | null
  readonly isStill: boolean
  readonly select: Select
  /** Called when the reader has drawn a line that separates these servers from the others. */
  readonly onSplit: (side: readonly string[]) => void
}

/** A shorter drag is a click, in px. */
const MIN_DRAG = 24

export function Stage(props: StageProps) {
  const { playback, beat, size, faults, selection, isStill, select, onSplit } = props
  const { servers, clients, run } = playback
  const at = playback.timeAt(beat)
  const positions = positionsOf(playback, size)
  const positionOf = (host: string) => positions.get(host) as Point
  const drag = useDrag((from, to) => {
    const side = splitBy(from, to, servers, positions)
    if (side.length > 0) onSplit(side)
  })
  const linkOf = (a: string, b: string) => ({ a, b, positions, cuts: faults.cuts })
  const isSelected = (...ends: string[]) =>
    selection?.kind === 'link' && ends.includes(selection.from) && ends.includes(selection.to)
  return (
    <svg
      class="stage"
      {...size}
      role="group"
      aria-label="The ensemble"
      {...(run.live && drag.handlers)}
    >
      <Groups highlight={run.highlights.findLast((one) => one.at <= at)} positions={positions} />
      {pairsOf(servers).map(([a, b]) => (
        <Link
          key={`${a}${b}`}
          {...linkOf(a, b)}
          kind={
            isSelected(a, b)
              ? 'chosen'
              : kindOf(playback.snapshotOf(a, at), playback.snapshotOf(b, at))
          }
          select={select}
        />
      ))}
      {clients.map((client) => {
        const server = playback.partnerOf(client, beat)
        return server && <Link key={client} {...linkOf(client, server)} kind="of-client" />
      })}
      {servers.map((host) => {
        const vote = playback.voteOf(host, at) ?? host
        return (
          vote !== host &&
          positions.has(vote) && <Vote key={host} from={positionOf(host)} to={positionOf(vote)} />
        )
      })}
      {/* Messages are drawn first, so that they never hide a server. */}
      <Messages {...{ playback, beat, size, positions, isStill, select }} />
      {servers.map((host) => (
        <Server
          key={host}
          {...{ playback, at, host, select }}
          position={positionOf(host)}
          isPaused={faults.paused.has(host)}
          isSelected={selection?.kind === 'host' && selection.host === host}
        />
      ))}
      {clients.map((client) => (
        <Client key={client} name={client} {...positionOf(client)} />
      ))}
      {drag.line && <line class="splitter" {...lineOf(...drag.line)} />}
    </svg>
  )
}

/** Lets the reader draw a straight line across an element. */
function useDrag(onEnd: (from: Point, to: Point) => void) {
  const start = useRef<Point | null>(null)
  const [line, setLine] = useState<readonly [Point, Point] | null>(null)
  const pointOf = ({ currentTarget, clientX, clientY }: PointerEvent) => {
    const { left, top } = (currentTarget as Element).getBoundingClientRect()
    return { x: clientX - left, y: clientY - top }
  }
  const lineTo = (event: PointerEvent) => {
    const [from, to] = [start.current, pointOf(event)]
    return from && Math.hypot(to.x - from.x, to.y - from.y) >= MIN_DRAG
      ? ([from, to] as const)
      : null
  }
  const reset = () => {
    start.current = null
    setLine(null)
  }
  const handlers = {
    onPointerDown(event: PointerEvent) {
      start.current = event.button === 0 ? pointOf(event) : null
    },
    onPointerMove(event: PointerEvent) {
      const drawn = event.buttons === 0 ? null : lineTo(event)
      // Capturing earlier would take clicks away from the servers.
      if (drawn !== null) (event.currentTarget as Element).setPointerCapture(event.pointerId)
      setLine(drawn)
    },
    onPointerUp(event: PointerEvent) {
      const drawn = lineTo(event)
      reset()
      if (drawn !== null) onEnd(...drawn)
    },
    onPointerCancel: reset,
  }
  return { line, handlers }
}

/** Outlines sets of servers, such as two quorums, and names them in a corner. */
function Groups({
  highlight,
  positions,
}: {
  highlight: Highlight | undefined
  positions: Positions
}) {
  return (
    <g>
      {highlight?.groups.map(({ label, members }, i) => {
        const points = members.flatMap((host) => positions.get(host) ?? [])
        return (
          <g key={label} class={`group g${i}`} data-members={members.join()}>
            <polygon
              points={points.map(({ x, y }) => `${x},${y}`).join(' ')}
              stroke-width={2 * RADIUS + 28 - 10 * i}
            />
            <rect x={2} y={4 + 20 * i} width={12} height={12} rx={3} />
            <text x={19} y={14 + 20 * i}>
              {label}
            </text>
          </g>
        )
      })}
    </g>
  )
}

/** An arrow from a voter to its candidate. */
function Vote({ from, to }: { readonly from: Point; readonly to: Point }) {
  const angle = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI
  const tip = Math.hypot(to.x - from.x, to.y - from.y) - RADIUS - 5
  return (
    <path
      class="ballot"
      transform={`translate(${from.x} ${from.y}) rotate(${angle})`}
      d={`M${RADIUS} 0H${tip}m-11 -6l11 6l-11 6`}
    />
  )
}

function Client({ name, x, y }: Point & { readonly name: string }) {
  const half = halfWidthOf(name)
  return (
    <g class="client" transform={`translate(${x} ${y})`}>
      <rect x={-half} y={-CLIENT_HEIGHT / 2} width={2 * half} height={CLIENT_HEIGHT} rx={7} />
      <text dy="0.35em">{name}</text>
    </g>
  )
}

/** `tied` joins a leader and a follower; an `idle` link has a dead end and is not drawn. */
function kindOf(one: ServerSnapshot | undefined, other: ServerSnapshot | undefined): string {
  if (one?.role === 'down' || other?.role === 'down') return 'idle'
  const isTied =
    one?.serving &&
    other?.serving &&
    one.epochs.current === other.epochs.current &&
    (one.role === 'leading' || other.role === 'leading')
  return isTied ? 'tied' : ''
}

interface LinkProps {
  readonly a: string
  readonly b: string
  readonly kind: string
  readonly positions: Positions
  readonly cuts: ReadonlySet<string>
  readonly select?: Select
}

function Link({ a, b, kind, positions, cuts, select }: LinkProps) {
  const [one, other] = [positions.get(a) as Point, positions.get(b) as Point]
  const [forth, back] = [cuts.has(`${a}>${b}`), cuts.has(`${b}>${a}`)]
  // A cross in the middle marks both directions; otherwise it is near the host that gets nothing.
  const share = forth && back ? 0.5 : forth ? 0.7 : 0.3
  const [x, y] = [one.x + (other.x - one.x) * share, one.y + (other.y - one.y) * share]
  return (
    <g class={`way ${kind}${forth || back ? ' cut' : ''}`}>
      <line {...lineOf(one, other)} />
      {(forth || back) && <path class="cross" d={`M${x - 4} ${y - 4}l8 8m0 -8l-8 8`} />}
      {/* The keyboard reaches a link through the card of either server. */}
      {select && (
        <line
          class="touch"
          {...lineOf(one, other)}
          {...asButton(`The link between ${a} and ${b}`, false, () =>
            select({ kind: 'link', from: a, to: b }),
          )}
        />
      )}
    </g>
  )
}

function lineOf(from: Point, to: Point) {
  return { x1: from.x, y1: from.y, x2: to.x, y2: to.y }
}

function pairsOf(hosts: readonly string[]): [string, string][] {
  return hosts.flatMap((a, i) => hosts.slice(i + 1).map((b): [string, string] => [a, b]))
}
