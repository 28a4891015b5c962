/**
 * Positions on the stage, in px. From the top: the headings of a partition's sides, the clients, a
 * band for the messages, the servers in a row, and each server's data in a column below it.
 */
import { ascending } from '../../../src/kernel/index.ts'
import type { Playback } from '../playback.ts'
import { type Side, sidesOf } from './sides.ts'

export interface Point {
  readonly x: number
  readonly y: number
}

/** The heights of the stage's rows. They stay the same during a run, so that nothing jumps. */
export interface Rows {
  /** True if the servers and the band for the messages are flatter, to save height. */
  readonly isCompact: boolean
  /** The lower edge of the clients. */
  readonly clients: number
  /** The upper edge of the servers. */
  readonly servers: number
  /** The height of a server with the lines below it. */
  readonly server: number
  readonly log: number
  readonly tree: number
  /** The lower edge of the columns. */
  readonly bottom: number
  readonly height: number
}

export interface Layout extends Rows {
  readonly width: number
  /** The left edge of the first column, and the width of each column. */
  readonly left: number
  readonly column: number
  /** True if the texts have to be shorter. */
  readonly isNarrow: boolean
  /** The servers from left to right. The servers of a side stand together. */
  readonly order: readonly string[]
  /** Where the wires meet each host: the top of a server, and the bottom of a client. */
  readonly ports: ReadonlyMap<string, Point>
  readonly clientWidths: ReadonlyMap<string, number>
}

/** The heights of the data's parts. `data.css` has the same. */
export const HEIGHTS = { write: 23, session: 17, znode: 21, tag: 14, timer: 17, title: 17 }
/** How many entries of the logs fit: in a directed scene, elsewhere, and if room is short. */
const LOG_ROWS = { directed: 9, free: 7, least: 3 }
const HEADINGS = 22
const LINE = 14
const ZXIDS = 30
const MAX_COLUMN = 230
const MAX_CLIENT = 200
/** The least height of the band for the messages. A directed scene draws fewer of them. */
const MIN_BAND = { directed: 34, free: 62 }
/** The height of the label below a group of servers. */
export const GROUP_LABEL = 18

/** The narrowest stage on which the servers do not touch. */
export function leastWidthOf({ servers }: Playback): number {
  return ZXIDS + 54 * servers.length
}

/**
 * Text never shrinks to save height. If the stage is higher than `room`, the servers and the band
 * for the messages get flatter, and then the logs show fewer rows. The result may still be higher.
 */
export function rowsOf(playback: Playback, width: number, room = Number.POSITIVE_INFINITY): Rows {
  const { run, servers } = playback
  const column = (width - ZXIDS) / servers.length
  const headings = isEverSplit(playback) ? HEADINGS + (column < 126 ? LINE / 2 : 0) : 6
  const cardLines = width < 480 && run.steps.length > 0 && playback.clients.length > 2 ? 5 : 3
  const clients = headings + (playback.clients.length === 0 ? 0 : cardLines * LINE + 6)
  const tree = run.panels.includes('tree') ? treeHeightOf(playback) : 0
  const timers = run.panels.includes('sessions')
    ? HEIGHTS.title + HEIGHTS.timer * sessionHoldersOf(run, run.until).length
    : 0
  const labels = GROUP_LABEL * Math.max(0, ...run.highlights.map((one) => one.groups.length))
  const lines = LINE * (column < 80 ? 4 : 2)

  const rowsWith = (isCompact: boolean, band: number, log: number): Rows => {
    const server = lines + (isCompact ? 39 : 72)
    const bottom = clients + band + server + log + tree + timers + 2
    const height = bottom + 4 + labels
    return { isCompact, clients, servers: clients + band, server, log, tree, bottom, height }
  }

  const band = 36 + 13 * Math.min(7, servers.length)
  const log = logHeightOf(playback)
  const roomy = rowsWith(column < 80, band, log)
  const excess = Math.max(0, roomy.height - room)
  if (excess <= band / 4) return rowsWith(roomy.isCompact, band - excess, log)

  const flat = MIN_BAND[run.steps.length > 0 ? 'directed' : 'free']
  const spare = room - rowsWith(true, flat, log).height
  if (spare >= 0) return rowsWith(true, Math.min(band, flat + spare), log)
  // The log of a caption is always drawn whole.
  const least = run.panels.includes('logs') ? Math.min(log, LOG_ROWS.least * HEIGHTS.write) : log
  return rowsWith(true, flat, Math.max(least, log + spare))
}

/** The clients that have had a session up to this time. */
export function sessionHoldersOf({ hosts, contents }: Playback['run'], until: number): string[] {
  return hosts.filter((host) =>
    contents.some(({ at, sessions }) => at <= until && sessions.some((one) => one.client === host)),
  )
}

function isEverSplit(playback: Playback): boolean {
  const { steps, endless, faults, snapshots } = playback.run
  if (steps.length === 0 || endless) return true
  return [...faults, ...snapshots].some(
    ({ at }) => sidesOf({ playback, at, faults: playback.faultsAt(at) }).length > 1,
  )
}

function logHeightOf({ run }: Playback): number {
  const captioned = Math.max(0, ...run.captions.map(({ log = [] }) => log.length))
  if (!run.panels.includes('logs')) return captioned * HEIGHTS.write
  const entries = [...(run.entries[0]?.byZxid.values() ?? [])]
  if (run.steps.length === 0 || run.endless || entries.length > LOG_ROWS.directed)
    return LOG_ROWS.free * HEIGHTS.write
  return entries.reduce((sum, { isWrite }) => sum + HEIGHTS[isWrite ? 'write' : 'session'], 0)
}

/** Every znode of the run keeps its row, because a deleted znode is shown struck out. */
function treeHeightOf({ run }: Playback): number {
  const heights = new Map<string, number>()
  for (const { path, owner, watchers } of run.contents.flatMap(({ znodes }) => znodes)) {
    const tags = Number(owner !== null) + Number(watchers.length > 0)
    const key = `${path} ${owner}`
    heights.set(key, Math.max(heights.get(key) ?? 0, HEIGHTS.znode + tags * HEIGHTS.tag))
  }
  const all = [...heights.values()].reduce((sum, height) => sum + height, 0)
  return HEIGHTS.title + Math.min(10 * HEIGHTS.znode, Math.max(HEIGHTS.znode, all))
}

/** @param partners the clients to show, each with its server if it has one */
export function layoutOf(
  rows: Rows,
  width: number,
  sides: readonly Pick<Side, 'servers'>[],
  partners: ReadonlyMap<string, string | undefined>,
  hasZxids: boolean,
): Layout {
  const order = sides.flatMap(({ servers }) => servers)
  const gutter = hasZxids ? ZXIDS : 0
  const column = Math.min(MAX_COLUMN, (width - gutter) / Math.max(1, order.length))
  const left = (width + gutter - column * order.length) / 2
  const xOf = (server: string) => left + column * (order.indexOf(server) + 0.5)
  const ports = new Map(order.map((host) => [host, { x: xOf(host), y: rows.servers }]))

  const clientWidths = new Map<string, number>()
  const sideOf = (server = '') =>
    Math.max(
      0,
      sides.findIndex((s) => s.servers.includes(server)),
    )
  for (const [i, { servers }] of (sides.length > 0 ? sides : [{ servers: [] }]).entries()) {
    const from = servers[0] === undefined ? 0 : xOf(servers[0]) - column / 2
    const span = servers.length === 0 ? width : column * servers.length
    const wanted = [...partners]
      .filter(([, server]) => sideOf(server) === i)
      .map(([client, server]) => ({ client, x: ports.get(server ?? '')?.x ?? from + span / 2 }))
      .sort((a, b) => a.x - b.x)
    const each = Math.min(MAX_CLIENT, (span - 8) / wanted.length)

    // A client stands above its server, or as near to it as the other clients of its side allow.
    let least = from + 4 + each / 2
    for (const [place, { client, x }] of wanted.entries()) {
      const most = from + span - 4 - each * (wanted.length - place - 0.5)
      const at = Math.min(most, Math.max(least, x))
      least = at + each
      ports.set(client, { x: at, y: rows.clients })
      clientWidths.set(client, each - 6)
    }
  }

  const isNarrow = column < 126 || width < 480
  return { ...rows, width, left, column, isNarrow, order, ports, clientWidths }
}

export interface Wire {
  /** An SVG path. */
  readonly d: string
  /** The point after a part of the way, from 0 to 1. */
  readonly at: (part: number) => Point
}

/** The curve between two hosts. Between servers it is an arch that grows with their distance. */
export function wireOf(layout: Layout, from: string, to: string): Wire | undefined {
  const a = layout.ports.get(from)
  const b = layout.ports.get(to)
  if (a === undefined || b === undefined) return undefined

  const band = layout.servers - layout.clients
  const distance = Math.abs(a.x - b.x) / (layout.column * Math.max(2, layout.order.length - 1))
  const arch = 12 + Math.max(14, band - 34) * Math.min(1, distance)
  const riseWithinRow = a.y === layout.servers ? arch : -arch
  const rise = a.y === b.y ? riseWithinRow : 0
  const middle = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 - 2 * rise }

  const along = (p: number, q: number, r: number, t: number) =>
    (1 - t) ** 2 * p + 2 * t * (1 - t) * q + t ** 2 * r
  return {
    d: `M${a.x} ${a.y}Q${middle.x} ${middle.y} ${b.x} ${b.y}`,
    at: (t) => ({ x: along(a.x, middle.x, b.x, t), y: along(a.y, middle.y, b.y, t) }),
  }
}

/** The server that is drawn at this point. */
export function serverAt({ x, y }: Point, { order, ports, column, server }: Layout) {
  return order.find((host) => {
    const port = ports.get(host)!
    return Math.abs(x - port.x) < Math.min(36, column / 2) && y >= port.y && y <= port.y + server
  })
}

/** The smaller of the two groups into which the line through `a` and `b` splits the servers. */
export function splitBy(a: Point, b: Point, { order, ports }: Layout): string[] {
  const one = order.filter((host) => {
    const { x, y } = ports.get(host) as Point
    return (b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x) > 0
  })
  const smaller = 2 * one.length <= order.length ? one : order.filter((host) => !one.includes(host))
  return smaller.toSorted(ascending)
}
