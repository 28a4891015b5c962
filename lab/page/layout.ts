/**
 * Positions on the stage, in px. The servers form a ring. Clients stand to its left, or below it on
 * a narrow stage.
 */
import type { Playback } from './playback.ts'
import type { Body, Point } from './routes.ts'

export type Positions = ReadonlyMap<string, Point>

export interface Size {
  readonly width: number
  readonly height: number
}

type Hosts = Pick<Playback, 'servers' | 'clients'> & Partial<Pick<Playback, 'homes'>>

export const RADIUS = 30
export const CLIENT_HEIGHT = 28
const NARROW = 560
/** The room for the clients: a column's width, or a row's height. */
const CLIENTS = { column: 130, row: 40 }
/** The room between the ring's outermost centres and the edge. Captions need most of it. */
const MARGIN = { top: RADIUS + 16, bottom: RADIUS + 38, side: 66 }
const MAX_RING_WIDTH = 540
/** The caption below a server: its distance, half its width and half its height. */
const CAPTION = { below: 14, across: 28, up: 8 }

export function halfWidthOf(client: string): number {
  return client.length * 4 + 14
}

/** The centre of each server and client. */
export function positionsOf(
  { servers, clients, homes }: Hosts,
  { width, height }: Size,
): Positions {
  const isNarrow = width < NARROW
  const left = clients.length > 0 && !isNarrow ? CLIENTS.column : 0
  const bottom = height - MARGIN.bottom - (clients.length > 0 && isNarrow ? CLIENTS.row : 0)
  const across = Math.min(width - left - 2 * MARGIN.side, MAX_RING_WIDTH)
  // Four servers look better as a square than as a diamond.
  const first = servers.length === 4 ? -Math.PI / 4 : -Math.PI / 2
  const angles = servers.map((_, i) => first + (2 * Math.PI * i) / servers.length)
  const xs = normalized(angles.map(Math.cos))
  const ys = normalized(angles.map(Math.sin))
  const positions = new Map<string, Point>()
  for (const [i, host] of servers.entries())
    positions.set(host, {
      x: (left + width - across) / 2 + across * (xs[i] as number),
      y: MARGIN.top + (bottom - MARGIN.top) * (ys[i] as number),
    })
  // Clients stand in the order of their servers, so that their lines do not cross.
  const rankOf = (client: string) => {
    const { x = 0, y = 0 } = positions.get(homes?.get(client) ?? '') ?? {}
    return isNarrow ? x : y - x / 100
  }
  for (const [i, client] of clients.toSorted((a, b) => rankOf(a) - rankOf(b)).entries()) {
    const share = (i + 0.5) / clients.length
    const column = { x: CLIENTS.column / 2, y: 30 + (bottom - 40) * share }
    positions.set(client, isNarrow ? { x: width * share, y: height - 18 } : column)
  }
  return positions
}

/** The areas that messages should not cover. */
export function bodiesOf(hosts: Hosts, size: Size): Body[] {
  return [...positionsOf(hosts, size)].flatMap(([host, { x, y }]): Body[] =>
    hosts.servers.includes(host)
      ? [
          { host, x, y, across: RADIUS, up: RADIUS },
          { host, x, y: y + RADIUS + CAPTION.below, across: CAPTION.across, up: CAPTION.up },
        ]
      : [{ host, x, y, across: halfWidthOf(host), up: CLIENT_HEIGHT / 2 }],
  )
}

/** The smaller of the two groups into which the line through `a` and `b` splits the servers. */
export function splitBy(a: Point, b: Point, servers: readonly string[], at: Positions): string[] {
  const one = servers.filter((host) => {
    const { x, y } = at.get(host) as Point
    return (b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x) > 0
  })
  return 2 * one.length <= servers.length ? one : servers.filter((host) => !one.includes(host))
}

/** Scales values to the range from 0 to 1. */
function normalized(values: readonly number[]): number[] {
  const [least, most] = [Math.min(...values), Math.max(...values)]
  return values.map((value) => (most - least < 1e-9 ? 0.5 : (value - least) / (most - least)))
}
