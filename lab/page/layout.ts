/**
 * Where everything stands on the stage: servers in a ring, clients in a row below. All lengths are
 * in px.
 */

import type { Playback } from './playback.ts'
import type { Body, Point } from './routes.ts'

export type Places = ReadonlyMap<string, Point>

/** Who stands there. */
type Hosts = Pick<Playback, 'servers' | 'clients'>

/** The height of a client. */
export const CLIENT_HEIGHT = 28
/** Below this width everything is smaller. */
const NARROW = 560
const CLIENTS = 56
/** Where a server says what it does, below its circle, in px. */
const ROLE = { below: 14, across: 28, up: 8 }

/** The height of a stage of this width. */
export function heightOf(width: number, { servers, clients }: Hosts): number {
  const narrow = servers.length <= 3 ? 205 : 270 + Math.max(0, servers.length - 5) * 45
  const ring = servers.length === 0 ? 0 : width < NARROW ? narrow : servers.length <= 3 ? 300 : 370
  return ring + (clients.length > 0 ? CLIENTS : 0)
}

/** The radius of a server. */
export function radiusOf(width: number): number {
  return width < NARROW ? 29 : 34
}

/** Half the width of a client. */
export function halfOf(client: string): number {
  return client.length * 4 + 14
}

/** Where each server and each client has its middle. */
export function placesOf({ servers, clients }: Hosts, width: number, height: number): Places {
  const places = new Map<string, Point>()
  const ring = height - (clients.length > 0 ? CLIENTS : 0)
  // Three stand on a triangle, which has more below its middle than above.
  const [rx, ry] = [Math.min(width / 2 - 58, 280), (ring - 110) / (servers.length === 3 ? 1.5 : 2)]
  const [cx, cy] = [width / 2, 44 + ry]
  for (const [i, host] of servers.entries()) {
    const angle = (2 * Math.PI * i) / servers.length - Math.PI / 2
    places.set(host, { x: cx + rx * Math.cos(angle), y: cy + ry * Math.sin(angle) })
  }
  // The gaps between clients are equal, however long their names are.
  const gap =
    (width - clients.reduce((sum, client) => sum + 2 * halfOf(client), 0)) / (clients.length + 1)
  let x = gap
  for (const client of clients) {
    places.set(client, { x: x + halfOf(client), y: height - 18 })
    x += 2 * halfOf(client) + gap
  }
  return places
}

/** What no message should cover. */
export function bodiesOf(
  playback: Hosts & { readonly run: Pick<Playback['run'], 'live'> },
  width: number,
): Body[] {
  const radius = radiusOf(width)
  return Array.from(
    placesOf(playback, width, heightOf(width, playback)),
    ([host, { x, y }]): Body[] => {
      if (!playback.servers.includes(host))
        return [{ host, x, y, across: halfOf(host), up: CLIENT_HEIGHT / 2 }]
      const role = { host, x, y: y + radius + ROLE.below, across: ROLE.across, up: ROLE.up }
      return [{ host, x, y, across: radius, up: radius }, ...(playback.run.live ? [role] : [])]
    },
  ).flat()
}
