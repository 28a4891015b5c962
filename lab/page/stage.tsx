/** Servers, clients, the connections between them, and what is on its way. */
import type { ServerSnapshot } from '../../src/simulator/index.ts'
import { avoidOverlap } from './avoid-overlap.ts'
import { familyOf, labelOf, plainNumbers, roleOf } from './labels.ts'
import {
  bodiesOf,
  CLIENT_HEIGHT,
  halfOf,
  heightOf,
  type Places,
  placesOf,
  radiusOf,
} from './layout.ts'
import type { Flight, Playback } from './playback.ts'
import { prefersReducedMotion } from './reveal.ts'
import { type Point, type Route, routeOf } from './routes.ts'

/** What one can choose on the stage. */
export type Choice =
  | { readonly kind: 'host'; readonly host: string }
  | { readonly kind: 'link'; readonly from: string; readonly to: string }
  | { readonly kind: 'packet'; readonly id: number }

export interface StageProps {
  readonly playback: Playback
  readonly beat: number
  readonly width: number
  readonly choice: Choice | null
  readonly cuts: ReadonlySet<string>
  readonly paused: ReadonlySet<string>
  /** Whether nothing moves, so that messages can be reached by keyboard. */
  readonly isStill: boolean
  readonly choose: (choice: Choice | null) => void
}

/** The height of a message, in px. */
const LABEL_HEIGHT = 18

export function Stage({
  playback,
  beat,
  width,
  choice,
  cuts,
  paused,
  isStill,
  choose,
}: StageProps) {
  const at = playback.timeAt(beat)
  const height = heightOf(width, playback)
  const places = placesOf(playback, width, height)
  const radius = radiusOf(width)
  const pictures = new Map(playback.servers.map((host) => [host, playback.snapshotOf(host, at)]))
  const isChosen = (host: string) => choice?.kind === 'host' && choice.host === host
  const air = { playback, beat, width, isStill, choose }
  const [behind, before] = messagesOf(playback.flying(beat), air, places)
  return (
    <svg
      class="stage"
      width={width}
      height={height}
      viewBox={`0 0 ${width} ${height}`}
      role="group"
      aria-label="The ensemble"
    >
      <g class="ways">
        {pairsOf(playback.servers).map(([a, b]) => (
          <Path
            key={`${a}${b}`}
            {...{ a, b, places, cuts, choice, choose }}
            tie={tieOf(pictures.get(a), pictures.get(b))}
          />
        ))}
        {playback.clients.map((client) => {
          const partner = places.get(playback.partnerOf(client, beat) ?? '')
          const place = places.get(client)
          return (
            partner &&
            place && (
              <line
                key={client}
                class="way client"
                x1={place.x}
                y1={place.y}
                x2={partner.x}
                y2={partner.y}
              />
            )
          )
        })}
      </g>
      <g class="flights">{behind}</g>
      {playback.servers.map((host) => (
        <Server
          key={host}
          host={host}
          place={places.get(host) as Point}
          radius={radius}
          snapshot={pictures.get(host)}
          isExtra={playback.run.observers.includes(host)}
          isPaused={paused.has(host)}
          isChosen={isChosen(host)}
          choose={choose}
        />
      ))}
      {playback.clients.map((client) => {
        const { x, y } = places.get(client) as Point
        const half = halfOf(client)
        return (
          <g key={client} class="client" transform={`translate(${x} ${y})`}>
            <rect
              x={-half}
              y={-CLIENT_HEIGHT / 2}
              width={2 * half}
              height={CLIENT_HEIGHT}
              rx={CLIENT_HEIGHT / 2}
            />
            <text class="name" dy="0.35em">
              {client}
            </text>
          </g>
        )
      })}
      <g class="flights">{before}</g>
    </svg>
  )
}

/**
 * What binds two servers: the broadcast of a leader, nothing while one of them is down, or the talk
 * of equals.
 */
function tieOf(one: ServerSnapshot | undefined, other: ServerSnapshot | undefined): string {
  if (one?.role === 'down' || other?.role === 'down') return ' idle'
  const leads = (a: ServerSnapshot | undefined, b: ServerSnapshot | undefined) =>
    a?.role === 'leading' && a.serving && b?.serving === true
  return leads(one, other) || leads(other, one) ? ' tied' : ''
}

interface WayProps extends Pick<StageProps, 'cuts' | 'choice' | 'choose'> {
  readonly a: string
  readonly b: string
  readonly places: Places
  readonly tie: string
}

function Path({ a, b, places, tie, cuts, choice, choose }: WayProps) {
  const [one, other] = [places.get(a) as Point, places.get(b) as Point]
  const line = { x1: one.x, y1: one.y, x2: other.x, y2: other.y }
  const isChosen =
    choice?.kind === 'link' &&
    [choice.from, choice.to].includes(a) &&
    [choice.from, choice.to].includes(b)
  const cut = (from: string, to: string) => cuts.has(`${from}>${to}`)
  const mark = (from: Point, to: Point) => ({
    x: from.x + (to.x - from.x) * 0.7,
    y: from.y + (to.y - from.y) * 0.7,
  })
  return (
    <g class={`way${tie}${cut(a, b) || cut(b, a) ? ' cut' : ''}${isChosen ? ' chosen' : ''}`}>
      <line {...line} />
      {cut(a, b) && cut(b, a) ? (
        <Cross x={(one.x + other.x) / 2} y={(one.y + other.y) / 2} />
      ) : (
        <>
          {cut(a, b) && <Cross {...mark(one, other)} />}
          {cut(b, a) && <Cross {...mark(other, one)} />}
        </>
      )}
      {/* By keyboard it is reached through the card of either server. */}
      <line
        class="touch"
        {...line}
        role="button"
        tabindex={-1}
        aria-label={`The connection between ${a} and ${b}`}
        onClick={() => choose({ kind: 'link', from: a, to: b })}
        onKeyDown={onEnter(() => choose({ kind: 'link', from: a, to: b }))}
      />
    </g>
  )
}

function Cross({ x, y }: Point) {
  return <path class="cross" d={`M${x - 5} ${y - 5}l10 10m0 -10l-10 10`} />
}

interface ServerProps {
  readonly host: string
  readonly place: Point
  readonly radius: number
  readonly snapshot: ServerSnapshot | undefined
  /** Whether the ensemble is complete without it. */
  readonly isExtra: boolean
  readonly isPaused: boolean
  readonly isChosen: boolean
  readonly choose: StageProps['choose']
}

function Server({
  host,
  place,
  radius,
  snapshot,
  isExtra,
  isPaused,
  isChosen,
  choose,
}: ServerProps) {
  const role = snapshot?.role ?? 'plain'
  const isSpare = isExtra && snapshot?.role === 'down' && snapshot.epochs.accepted === 0
  const paragraphs =
    snapshot === undefined
      ? ''
      : isSpare
        ? 'extra server'
        : isPaused
          ? 'is paused'
          : roleOf(snapshot)
  const epoch =
    snapshot === undefined || snapshot.epochs.current === 0
      ? ''
      : `epoch ${snapshot.epochs.current}`
  const choosing = () => choose({ kind: 'host', host })
  return (
    <g
      class={`server ${role}${snapshot?.serving ? ' serving' : ''}${isPaused ? ' paused' : ''}${isChosen ? ' chosen' : ''}`}
      transform={`translate(${place.x} ${place.y})`}
      role="button"
      tabindex={0}
      data-host={host}
      aria-label={`${host} ${paragraphs} ${epoch}`.trim()}
      onClick={choosing}
      onKeyDown={onEnter(choosing)}
    >
      <circle class="halo" r={radius + 5} />
      <circle class="body" r={radius} />
      <text class="name" dy={epoch === '' ? '0.35em' : '-0.05em'}>
        {host}
      </text>
      {epoch !== '' && (
        <text class="epoch" dy="1.3em">
          {epoch}
        </text>
      )}
      <text class="role" y={radius + 17}>
        {paragraphs}
      </text>
    </g>
  )
}

type Air = Pick<StageProps, 'playback' | 'beat' | 'width' | 'isStill' | 'choose'>

/** How many messages that wait on the same way are drawn. */
const QUEUE = 4

/** All that is on its way: behind the servers, and before them. */
function messagesOf(flights: readonly Flight[], air: Air, places: Places) {
  const waiting = new Map<string, number>()
  const seen = flights.flatMap((flight) => {
    const { part, isHeld } = progressOf(flight, air.beat)
    const way = `${flight.from}>${flight.to}`
    const count = waiting.get(way) ?? 0
    if (isHeld) waiting.set(way, count + 1)
    if (isHeld && count >= QUEUE) return []
    const route = routeFor(flight, air)
    const label = {
      half: widthOf(labelOf(flight)) / 2,
      from: places.get(flight.from) as Point,
      to: places.get(flight.to) as Point,
    }
    return { flight, isHeld, isBehind: route.isBehind, ...label, ...route.way(part) }
  })
  const points = avoidOverlap(seen)
  return [true, false].map((layer) =>
    seen.map(
      ({ flight, isHeld, isBehind }, i) =>
        isBehind === layer && messageOf(flight, points[i] as Point, isHeld, air),
    ),
  )
}

function messageOf(flight: Flight, { x, y }: Point, isHeld: boolean, { isStill, choose }: Air) {
  const label = labelOf(flight)
  const width = widthOf(label)
  const choosing = () => choose({ kind: 'packet', id: flight.id })
  return (
    <g
      key={flight.id}
      class={`message ${familyOf(flight)}${flight.lost !== null ? ' lost' : ''}${isHeld ? ' held' : ''}`}
      transform={`translate(${x.toFixed(1)} ${y.toFixed(1)})`}
      role="button"
      tabindex={isStill ? 0 : -1}
      aria-label={`${flight.from} to ${flight.to}: ${plainNumbers(flight.text)}`}
      onClick={choosing}
      onKeyDown={onEnter(choosing)}
    >
      <rect
        x={-width / 2}
        y={-LABEL_HEIGHT / 2}
        width={width}
        height={LABEL_HEIGHT}
        rx={LABEL_HEIGHT / 2}
      />
      <text dy="0.34em">{label}</text>
    </g>
  )
}

const routes = new WeakMap<Playback, Map<string, Route>>()

/** The way of a message, which stays the same as long as the stage does. */
function routeFor(flight: Flight, { playback, width }: Air): Route {
  const known = routes.get(playback) ?? new Map<string, Route>()
  routes.set(playback, known)
  const { from, to } = flight
  const label = { width: widthOf(labelOf(flight)), height: LABEL_HEIGHT }
  const key = `${from}>${to} ${label.width} ${width}`
  const route = known.get(key) ?? routeOf(from, to, label, bodiesOf(playback, width), width)
  known.set(key, route)
  return route
}

/** How wide a label is, roughly: capitals are wider. */
function widthOf(label: string): number {
  const capitals = label.replace(/[^A-Z]/g, '').length
  return capitals * 7.7 + (label.length - capitals) * 6.4 + 14
}

/**
 * What takes long waits in the middle of its way, and for a reader who wants nothing to move every
 * message does.
 */
function progressOf(
  { departure, arrival, lost }: Flight,
  beat: number,
): { part: number; isHeld: boolean } {
  if (prefersReducedMotion())
    return { part: 0.5, isHeld: lost !== null || arrival - departure >= 2.2 }
  const [gone, left] = [beat - departure, arrival - beat]
  if (lost === null && arrival - departure < 2.2)
    return { part: gone / (arrival - departure), isHeld: false }
  const part = left < 0.5 && lost === null ? 1 - left : Math.min(0.5, gone * 0.5)
  return { part, isHeld: part === 0.5 }
}

function pairsOf(hosts: readonly string[]): [string, string][] {
  return hosts.flatMap((a, i) => hosts.slice(i + 1).map((b): [string, string] => [a, b]))
}

export function onEnter(act: () => void): (event: KeyboardEvent) => void {
  return (event) => {
    if (event.key !== 'Enter' && event.key !== ' ') return
    event.preventDefault()
    event.stopPropagation()
    act()
  }
}
