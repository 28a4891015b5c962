/**
 * The messages in flight. Messages that are close together on one link share a mark with a count.
 */
import { avoidOverlap } from './avoid-overlap.ts'
import { familyOf, labelOf } from './labels.ts'
import { bodiesOf, type Positions, type Size } from './layout.ts'
import type { Flight, Playback } from './playback.ts'
import { prefersReducedMotion } from './reveal.ts'
import { type Point, type Route, routeOf } from './routes.ts'
import { asButton, type Select } from './selection.ts'

const LABEL_HEIGHT = 18
/** A message that takes more beats than this waits on its link instead of crawling along it. */
const LONGEST_FLIGHT = 2.2
/** Where on its link a message waits, from 0 to 1. */
const WAITING = 0.4
/** Messages that are less than this part of a link apart share a mark. */
const NEAR = 0.3
/** If messages wait on more links than this, their marks show only a count. */
const MAX_WAITING_LABELS = 3

interface Mark {
  /** The oldest message first. */
  readonly flights: [Flight, ...Flight[]]
  readonly progress: number
  readonly isHeld: boolean
}

interface MessagesProps {
  readonly playback: Playback
  readonly beat: number
  readonly size: Size
  readonly positions: Positions
  /** Messages can be reached by keyboard only while they stand still. */
  readonly isStill: boolean
  readonly select: Select
}

export function Messages({ playback, beat, size, positions, isStill, select }: MessagesProps) {
  const marks = marksOf(playback.flying(beat), beat)
  const isCrowded = marks.filter(({ isHeld }) => isHeld).length > MAX_WAITING_LABELS
  const labels = marks.map((mark) => {
    const [first] = mark.flights
    const text = mark.isHeld && isCrowded ? String(mark.flights.length) : textOf(mark)
    const half = widthOf(text) / 2
    const [from, to] = [positions.get(first.from) as Point, positions.get(first.to) as Point]
    return {
      mark,
      text,
      half,
      from,
      to,
      ...routeFor(playback, first, 2 * half, size)(mark.progress),
    }
  })
  const points = avoidOverlap(labels)
  return (
    <g>
      {labels.map(({ mark: { flights, isHeld }, text, half }, i) => {
        const [first] = flights
        const { x, y } = points[i] as Point
        const label = `${text}, from ${first.from} to ${first.to}`
        return (
          <g
            key={first.id}
            class={`message ${familyOf(first)}${isHeld ? ' held' : ''}`}
            transform={`translate(${x.toFixed(1)} ${y.toFixed(1)})`}
            {...asButton(label, isStill, () => select({ kind: 'packet', id: first.id }))}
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

/** `ACK 1.3`, `VOTE s2 ×3` for equal messages, or `PROPOSAL 1.3 +2` for different ones. */
function textOf({ flights }: Mark): string {
  const label = labelOf(flights[0])
  if (flights.length === 1) return label
  const areEqual = flights.every((flight) => labelOf(flight) === label)
  return areEqual ? `${label} ×${flights.length}` : `${label} +${flights.length - 1}`
}

function progressOf({ departure, arrival, lost }: Flight, beat: number): Omit<Mark, 'flights'> {
  const waits = lost !== null || arrival - departure >= LONGEST_FLIGHT
  if (prefersReducedMotion()) return { progress: WAITING, isHeld: waits }
  const [gone, left] = [beat - departure, arrival - beat]
  if (!waits) return { progress: gone / (arrival - departure), isHeld: false }
  const isArriving = lost === null && left < 1 - WAITING
  const progress = isArriving ? 1 - left : Math.min(WAITING, gone / 2)
  return { progress, isHeld: progress === WAITING }
}

const routes = new WeakMap<Playback, Map<string, Route>>()

function routeFor(playback: Playback, { from, to }: Flight, width: number, size: Size): Route {
  const known = routes.get(playback) ?? new Map<string, Route>()
  routes.set(playback, known)
  const key = `${from}>${to} ${width} ${size.width} ${size.height}`
  const label = { width, height: LABEL_HEIGHT }
  const route = known.get(key) ?? routeOf(from, to, label, bodiesOf(playback, size), size.width)
  known.set(key, route)
  return route
}

/** An estimate, in px: capitals are wider than other characters. */
function widthOf(label: string): number {
  const capitals = label.replace(/[^A-Z]/g, '').length
  return capitals * 7.7 + (label.length - capitals) * 6.4 + 14
}
