/**
 * The messages in flight. Messages that are close together on one link share a mark with a count.
 */
import { familyOf, labelOf } from '../labels.ts'
import type { Flight, Playback } from '../playback.ts'
import { prefersReducedMotion } from '../reveal.ts'
import { asButton, type Select } from '../selection.ts'
import { avoidOverlap } from './avoid-overlap.ts'
import { type Layout, type Point, wireOf } from './layout.ts'
import type { Side } from './sides.ts'
import { Arrow } from './wires.tsx'

const LABEL_HEIGHT = 18
/** A message that takes more beats than this waits on its link instead of crawling along it. */
const LONGEST_FLIGHT = 2.2
/** Where on its link a message waits, from 0 to 1. */
const WAITING = 0.4
/** Messages that are less than this part of a link apart share a mark. */
const NEAR = 0.3
/** A waiting message stands this far above its link, so that the link's cross shows, in px. */
const HELD_LIFT = 16

interface Mark {
  /** The oldest message first. */
  readonly flights: [Flight, ...Flight[]]
  readonly progress: number
  readonly isHeld: boolean
}

interface MessagesProps {
  readonly playback: Playback
  readonly beat: number
  readonly layout: Layout
  readonly sides: readonly Side[]
  /** Messages can be reached by keyboard only while they stand still. */
  readonly isStill: boolean
  readonly select: Select
}

export function Messages({ playback, beat, layout, sides, isStill, select }: MessagesProps) {
  const sideOf = (host: string) => sides.find(({ servers }) => servers.includes(host))
  const crosses = ({ from, to }: Flight) =>
    sideOf(from) && sideOf(to) && sideOf(from) !== sideOf(to)
  // What waits at a partition would only bury the picture.
  const flights = playback.flying(beat).filter((flight) => !crosses(flight))

  // A vote is written below its sender and drawn as an arrow, which labels would hide.
  const isVote = ({ record }: Flight) =>
    record?.kind === 'vote' && record.notification.state === 'LOOKING' && !playback.run.own
  const buttonOf = ({ id, from, to }: Flight, text: string) =>
    asButton(`${text}, from ${from} to ${to}`, isStill, () => select({ kind: 'packet', id }))

  const ceiling = layout.clients + LABEL_HEIGHT / 2
  const floor = layout.servers - LABEL_HEIGHT / 2 - 2
  const labels = marksOf(
    flights.filter((flight) => !isVote(flight)),
    beat,
  ).flatMap((mark) => {
    const wire = wireOf(layout, mark.flights[0].from, mark.flights[0].to)
    if (wire === undefined) return []
    const text = textOf(mark, playback)
    const half = widthOf(text) / 2
    const { x, y } = wire.at(0.1 + 0.8 * mark.progress)
    // A label covers no server, and stays on the stage.
    const centre = {
      x: Math.min(layout.width - half, Math.max(half, x)),
      y: Math.min(floor, mark.isHeld ? y - HELD_LIFT : y),
    }
    return { mark, wire, text, half, ...centre }
  })

  const points = avoidOverlap(labels)
  // Labels that would cover a client's card move down together, as far as the servers allow.
  const ys = points.map(({ y }) => y)
  const drop = Math.max(0, Math.min(ceiling - Math.min(...ys), floor - Math.max(...ys)))

  return (
    <g>
      {marksOf(flights.filter(isVote), beat).map((mark) => {
        const [first] = mark.flights
        const text = textOf(mark, playback)
        const point = wireOf(layout, first.from, first.to)?.at(0.1 + 0.8 * mark.progress)
        return (
          point && (
            <circle
              key={first.id}
              class="message vote"
              cx={point.x}
              cy={point.y}
              r={5}
              {...buttonOf(first, text)}
            >
              <title>{text}</title>
            </circle>
          )
        )
      })}
      {labels.map(
        ({ mark: { flights, isHeld }, wire }) =>
          !isHeld && <Arrow key={flights[0].id} wire={wire} class={familyOf(flights[0])} />,
      )}
      {labels.map(({ mark: { flights, isHeld }, text, half }, i) => {
        const [first] = flights
        const { x, y } = points[i] as Point
        return (
          <g
            key={first.id}
            class={`message ${familyOf(first)}${isHeld ? ' held' : ''}`}
            transform={`translate(${x.toFixed(1)} ${(y + drop).toFixed(1)})`}
            {...buttonOf(first, text)}
          >
            <rect
              x={-half}
              y={-LABEL_HEIGHT / 2}
              width={2 * half}
              height={LABEL_HEIGHT}
              rx={LABEL_HEIGHT / 2}
            />
            <text dy="0.34em">{text}</text>
          </g>
        )
      })}
    </g>
  )
}

function marksOf(flights: readonly Flight[], beat: number): Mark[] {
  const marks: Mark[] = []
  for (const flight of flights) {
    const { progress, isHeld } = progressOf(flight, beat)
    const near = marks.find(
      ({ flights: [{ from, to }], progress: other }) =>
        from === flight.from && to === flight.to && Math.abs(other - progress) < NEAR,
    )
    if (near === undefined) marks.push({ flights: [flight], progress, isHeld })
    else near.flights.push(flight)
  }
  return marks
}

/** `ACK Ada`, `ping ×3` for equal messages, or `ACK Ada and 2 more`. */
function textOf({ flights }: Mark, playback: Playback): string {
  const label = labelOf(flights[0], playback)
  if (flights.length === 1) return label
  const areEqual = flights.every((flight) => labelOf(flight, playback) === label)
  return areEqual ? `${label} ×${flights.length}` : `${label} and ${flights.length - 1} more`
}

function progressOf({ departure, arrival, lost }: Flight, beat: number): Omit<Mark, 'flights'> {
  const waits = lost !== null || arrival - departure >= LONGEST_FLIGHT
  if (prefersReducedMotion()) return { progress: WAITING, isHeld: waits }
  const gone = beat - departure
  const left = arrival - beat
  if (!waits) return { progress: gone / (arrival - departure), isHeld: false }
  const isArriving = lost === null && left < 1 - WAITING
  const progress = isArriving ? 1 - left : Math.min(WAITING, gone / 2)
  return { progress, isHeld: progress === WAITING }
}

/** An estimate, in px: capitals are wider than other characters. */
function widthOf(label: string): number {
  const capitals = label.replace(/[^A-Z]/g, '').length
  return capitals * 8.8 + (label.length - capitals) * 7.3 + 14
}
