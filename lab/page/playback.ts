/**
 * A reel made ready for looking at. Packets fly for 2 ms and silences last for seconds, so the page has a time of its own, in
 * *beats*: what happens takes as long as it takes to be seen, and where nothing happens time is short.
 */

import type { Zxid } from '../../src/kernel/index.ts'
import type { Packet, ServerSnapshot } from '../../src/simulator/index.ts'
import type { RunData } from '../world/record.ts'
import type { Told } from '../world/story.ts'

/** Between two moments up to this long, in ms, a beat is a millisecond; what is longer takes hardly longer to watch. */
const SEEN = 0.7

/** How long a message is seen that nobody can get, in beats. */
const VAIN = 2

export interface Flight extends Packet {
  /** In beats; what does not arrive is on its way until the end. */
  readonly departure: number
  readonly arrival: number
}

/** A server at one moment, as the page draws it. */
export interface View extends ServerSnapshot {
  /** The last transaction in its log that the ensemble is known to have committed. */
  readonly settled: Zxid
}

/** Who led which epoch, from when to when, in beats. */
export interface Reign {
  readonly host: string
  readonly epoch: number
  readonly from: number
  to: number
}

export class Playback {
  readonly reel: RunData
  readonly servers: readonly string[]
  readonly clients: readonly string[]
  readonly flights: readonly Flight[]
  readonly reigns: readonly Reign[]
  /** The first beat: how the servers of a lesson came to be there is another story. */
  readonly start: number
  /** The last beat. */
  readonly end: number
  /** Where one looks in. */
  readonly opening: number
  /** The beats at which something begins: where one stops when going event by event. */
  readonly stops: readonly number[]
  private readonly times: readonly number[]
  private readonly beats: readonly number[]
  private readonly views = new Map<string, View[]>()

  constructor(reel: RunData) {
    this.reel = reel
    this.servers = reel.hosts.filter((host) => /^s\d+$/.test(host))
    this.clients = reel.hosts.filter((host) => !/^s\d+$/.test(host))
    const { packets, pictures, told, until } = reel
    const beginnings = [
      ...packets.map(({ sent }) => sent),
      ...told.map(({ at }) => at),
      ...turnsOf(pictures),
    ]
    const moments = [
      ...beginnings,
      ...packets.flatMap(({ arrived, lost }) => arrived ?? lost ?? []),
      ...pictures.map(({ at }) => at),
    ]
    this.times = [...new Set([0, ...moments.filter((at) => at <= until), until])].toSorted(
      (a, b) => a - b,
    )
    this.beats = beatsOf(this.times)
    this.end = this.beats.at(-1) ?? 0
    this.start = this.beatAt(reel.opening)
    this.stops = [...new Set(beginnings.map((at) => this.beatAt(at)))]
      .filter((stop) => stop >= this.start)
      .toSorted((a, b) => a - b)
    for (const view of viewsOf(pictures)) {
      const own = this.views.get(view.host)
      if (own === undefined) this.views.set(view.host, [view])
      else own.push(view)
    }
    this.flights = packets.map((packet) => this.flightOf(packet))
    this.reigns = this.reignsOf(pictures)
    this.opening = this.openingOf()
  }

  /** The page's time for a time of the world. */
  beatAt(at: number): number {
    return between(this.times, this.beats, at)
  }

  /** The world's time for a time of the page. */
  timeAt(beat: number): number {
    return between(this.beats, this.times, beat)
  }

  /** How a server looks; undefined before anything is known of it. */
  pictureOf(host: string, at: number): View | undefined {
    const own = this.views.get(host) ?? []
    return own[lastUpTo(own, at, (picture) => picture.at)]
  }

  /** The packets that are on their way. */
  flying(beat: number): Flight[] {
    const last = lastUpTo(this.flights, beat, (flight) => flight.departure)
    const found: Flight[] = []
    for (let i = last; i >= 0 && i > last - 300; i--) {
      const flight = this.flights[i] as Flight
      if (flight.arrival > beat) found.push(flight)
    }
    return found.reverse()
  }

  /**
   * From which paragraph on a reader reads who has come to this moment. How the servers of an endless scene started, before the first
   * client came, is told only to a reader who goes back to it.
   */
  toldSince(at: number): number {
    const first = this.reel.endless
      ? this.flights.find(({ from }) => this.clients.includes(from))
      : undefined
    return first !== undefined && at >= first.sent ? this.toldUpTo(first.sent) : 0
  }

  /** How many paragraphs have been told. */
  toldUpTo(at: number): number {
    return lastUpTo(this.reel.told, at, (told: Told) => told.at) + 1
  }

  /** The server that a client spoke to last. */
  partnerOf(client: string, beat: number): string | undefined {
    for (let i = lastUpTo(this.flights, beat, (flight) => flight.departure); i >= 0; i--) {
      const flight = this.flights[i] as Flight
      if (flight.from === client) return flight.to
      if (flight.to === client) return flight.from
    }
    return undefined
  }

  /** Where the n-th part of the story begins. */
  partAt(part: number): number {
    const heading = this.reel.told.filter(({ kind }) => kind === 'heading')[part - 1]
    return heading === undefined ? 0 : this.beatAt(heading.at)
  }

  /** The next or the last stop. */
  stopFrom(beat: number, direction: 1 | -1): number {
    const near = 1e-6
    if (direction > 0) return this.stops.find((stop) => stop > beat + near) ?? this.end
    return this.stops.findLast((stop) => stop < beat - near) ?? this.start
  }

  /** An endless scene begins with the first sale, a lesson with its first text, and a story with its first message on its way. */
  private openingOf(): number {
    const { reel, flights } = this
    if (reel.opening > 0) return this.start
    // A table has nothing to watch: it is there to be read.
    if (reel.hosts.length === 0) return this.end
    const sale = reel.endless ? flights.find(({ name }) => name === 'create2') : undefined
    return sale === undefined
      ? (flights[0]?.departure ?? 0) + 0.4
      : Math.max(0, sale.departure - 0.1)
  }

  /** What is sent to a server that is down is not looked after for long. */
  private flightOf(packet: Packet): Flight {
    const departure = this.beatAt(packet.sent)
    const arrival = this.beatAt(packet.arrived ?? packet.lost ?? this.reel.until)
    const isVain =
      packet.arrived === null && this.pictureOf(packet.to, packet.sent)?.role === 'down'
    return { ...packet, departure, arrival: isVain ? Math.min(arrival, departure + VAIN) : arrival }
  }

  private reignsOf(pictures: readonly ServerSnapshot[]): Reign[] {
    const reigns: Reign[] = []
    const open = new Map<string, Reign>()
    for (const { host, role, serving, epochs, at } of pictures) {
      const beat = this.beatAt(at)
      const reign = open.get(host)
      const leads = role === 'leading' && serving
      if (reign !== undefined && !leads) {
        reign.to = beat
        open.delete(host)
      } else if (reign === undefined && leads) {
        const begun = { host, epoch: epochs.current, from: beat, to: this.end }
        open.set(host, begun)
        reigns.push(begun)
      }
    }
    return reigns
  }
}

/**
 * A server that starts applies its whole log without knowing what of it is committed. Only a server that serves clients knows:
 * so what is committed is what such a server has applied, now or earlier. On any other server it is committed as soon as it is on disk.
 */
function viewsOf(pictures: readonly ServerSnapshot[]): View[] {
  const committed = new Set<Zxid>()
  const lengths = new Map<string, number>()
  return pictures.map((picture) => {
    const { host, log, durable, applied, serving } = picture
    lengths.set(host, log.length)
    // A story may go on with another ensemble, whose logs are empty.
    if ([...lengths.values()].every((length) => length === 0)) committed.clear()
    if (serving) for (const zxid of log) if (zxid <= applied) committed.add(zxid)
    const settled = serving
      ? applied
      : (log.findLast((zxid) => zxid <= durable && committed.has(zxid)) ?? 0n)
    return { ...picture, settled }
  })
}

/** When a server has changed its role. */
function turnsOf(pictures: readonly ServerSnapshot[]): number[] {
  const before = new Map<string, string>()
  return pictures.flatMap(({ host, role, serving, at }) => {
    const is = `${role} ${serving}`
    const was = before.get(host)
    before.set(host, is)
    return was === undefined || was === is ? [] : [at]
  })
}

function beatsOf(times: readonly number[]): number[] {
  let beat = 0
  return times.map((at, i) => {
    const gap = i === 0 ? 0 : at - (times[i - 1] as number)
    beat += gap <= SEEN ? gap : SEEN * (1 + 0.18 * Math.log2(gap / SEEN))
    return beat
  })
}

/** Index of the last one at or before this moment; -1: none is. */
function lastUpTo<T>(items: readonly T[], moment: number, momentOf: (item: T) => number): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (momentOf(items[middle] as T) <= moment) low = middle + 1
    else high = middle
  }
  return low - 1
}

function between(from: readonly number[], to: readonly number[], value: number): number {
  const i = Math.max(
    0,
    lastUpTo(from, value, (one) => one),
  )
  const [a = 0, b = a] = [from[i], from[i + 1]]
  const [c = 0, d = c] = [to[i], to[i + 1]]
  return b === a ? c : c + ((Math.min(value, b) - a) / (b - a)) * (d - c)
}
