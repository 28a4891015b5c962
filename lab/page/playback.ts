/**
 * A recorded run, indexed for display. Packets fly for 2 ms and silences last for seconds, so the
 * page has its own unit of time, the *beat*: events are stretched until they can be seen, and
 * silences are compressed.
 */

import { ascending, type Zxid } from '../../src/kernel/index.ts'
import type { FaultSnapshot, Packet, ServerSnapshot } from '../../src/simulator/index.ts'
import type { Paragraph } from '../world/narration.ts'
import {
  type Belief,
  type Caption,
  type Contents,
  type Entry,
  NO_FAULTS,
  type RunData,
  type StoryData,
  type Vote,
} from '../world/run-data.ts'
import { type View, viewsOf } from './views.ts'

/**
 * Up to this gap between two events, in ms, a beat is a millisecond. Longer gaps grow
 * logarithmically.
 */
const REAL_TIME_GAP = 0.7

/** How long a message to a dead server stays visible. */
const UNDELIVERABLE_BEATS = 2

/** How many beats pass in a second at normal speed. */
export const TEMPO = 1.6

/** An exhibit opens this many beats before its violation. */
const RUN_UP = 24
/** A student's run has no story to tell first, so it opens closer to the violation. */
const OWN_RUN_UP = 4

export interface Flight extends Packet {
  /** In beats. A message that never arrives stays in flight until the end. */
  readonly departure: number
  readonly arrival: number
}

/** One server's time as the leader of an epoch, in beats. */
export interface Leadership {
  readonly host: string
  readonly epoch: number
  readonly from: number
  to: number
}

export class Playback {
  readonly run: RunData
  readonly servers: readonly string[]
  readonly clients: readonly string[]
  readonly flights: readonly Flight[]
  readonly leaderships: readonly Leadership[]
  /** The first beat. A directed scene hides how its servers started. */
  readonly start: number
  /** The last beat. */
  readonly end: number
  /** The beat at which the page opens. */
  readonly opening: number
  /** The beats at which stepping event by event stops. */
  readonly stops: readonly number[]
  private readonly whole: StoryData
  private readonly times: readonly number[]
  private readonly beats: readonly number[]
  private readonly views = new Map<string, View[]>()

  constructor(run: RunData) {
    this.run = run
    this.whole = { ...run, at: 0 }
    this.servers = run.hosts.filter((host) => /^s\d+$/.test(host)).sort(ascending)
    this.clients = run.hosts.filter((host) => !/^s\d+$/.test(host))

    const { packets, snapshots, paragraphs, steps, ticks, skipped, until } = run
    const isShown = (at: number) => at <= until && !skipped.some(([a, b]) => at > a && at < b)
    const beginnings = [
      ...packets.map(({ sent }) => sent),
      ...paragraphs.map(({ at }) => at),
      ...steps.map(({ at }) => at),
      ...roleChangesOf(snapshots).filter(isShown),
    ]
    const moments = [
      ...beginnings,
      ...ticks,
      ...skipped.flat(),
      ...packets.flatMap(({ arrived, lost }) => arrived ?? lost ?? []),
      ...snapshots.map(({ at }) => at),
    ]
    this.times = [...new Set([0, ...moments.filter(isShown), until])].toSorted((a, b) => a - b)

    this.beats = beatsOf(this.times)
    this.end = this.beats.at(-1) ?? 0
    this.start = this.beatAt(steps[0]?.at ?? 0)
    this.stops = [...new Set(beginnings.map((at) => this.beatAt(at)))]
      .filter((stop) => stop >= this.start)
      .toSorted((a, b) => a - b)

    for (const view of viewsOf(run)) {
      const own = this.views.get(view.host)
      if (own === undefined) this.views.set(view.host, [view])
      else own.push(view)
    }

    this.flights = packets.map((packet) => this.flightOf(packet))
    this.leaderships = this.leadershipsOf(snapshots)
    this.opening = this.openingOf()
  }

  /** Converts simulated time to beats. */
  beatAt(at: number): number {
    return between(this.times, this.beats, at)
  }

  /** Converts beats to simulated time. */
  timeAt(beat: number): number {
    return between(this.beats, this.times, beat)
  }

  /** The story that plays at this time. A run without a script counts as one story. */
  storyAt(at: number): StoryData {
    return this.run.stories.findLast((one) => one.at <= at + 1e-6) ?? this.whole
  }

  /** The servers on the stage. */
  serversAt(at: number): string[] {
    const { hosts } = this.storyAt(at)
    return this.servers.filter((host) => hosts.includes(host))
  }

  /** The server's state at this time; undefined before its first snapshot. */
  snapshotOf(host: string, at: number): View | undefined {
    const own = this.views.get(host) ?? []
    return this.current(own[lastUpTo(own, at, (snapshot) => snapshot.at)], at)
  }

  /** A server's znodes and sessions; undefined if they are not recorded, or the server is down. */
  contentsOf(host: string, at: number): Contents | undefined {
    if (this.snapshotOf(host, at)?.role === 'down') return undefined
    return this.run.contents.findLast((one) => one.host === host && one.at <= at)
  }

  captionOf(host: string, at: number): Caption | undefined {
    return this.current(
      this.run.captions.findLast((one) => one.host === host && one.at <= at),
      at,
    )
  }

  entryOf(zxid: Zxid, at: number): Entry {
    const { entries, transactions } = this.run
    const entry = entries.findLast((one) => one.at <= at)?.byZxid.get(zxid)
    return entry ?? { label: transactions.get(zxid) ?? '…', isWrite: true }
  }

  /** The servers whose votes count; none if the run does not know them. */
  votersAt(at: number): readonly string[] {
    const { voters, observers, live } = this.run
    const all = live ? this.servers.filter((host) => !observers.includes(host)) : []
    return voters.findLast((one) => one.at <= at)?.hosts ?? all
  }

  faultsAt(at: number): FaultSnapshot {
    const { faults } = this.run
    return faults[lastUpTo(faults, at + 1e-6, (one) => one.at)] ?? NO_FAULTS
  }

  /** The time in this run that is as far through its steps as `at` is in another variant. */
  timeBeside({ run }: Playback, at: number): number {
    if (run.endless || run.steps.length !== this.run.steps.length) return at
    const timesOf = ({ steps }: RunData) => steps.map((step) => step.at)
    return between(timesOf(run), timesOf(this.run), at)
  }

  /** What a client's packets have shown up to this time. */
  knowledgeOf(client: string, at: number): Belief | undefined {
    const belief = this.run.beliefs.findLast((one) => one.client === client && one.at <= at)
    return this.current(belief, at)
  }

  /** What a client's card says: what its packets have shown, and what the script adds. */
  beliefOf(client: string, at: number): Pick<Belief, 'text' | 'tone'> | undefined {
    const belief = this.knowledgeOf(client, at)
    const caption = this.captionOf(client, at)
    if (caption === undefined) return belief
    const text = [!caption.tone && belief?.text, ...caption.lines].filter(Boolean).join(', ')
    return { text, tone: caption.tone ?? belief?.tone ?? 'plain' }
  }

  /** The clients on the stage. A story's client appears when it connects. */
  clientsAt(at: number): string[] {
    const { stories, beliefs } = this.run
    const { hosts, live } = this.storyAt(at)
    const isToCome = (client: string) =>
      !this.beliefOf(client, at) && beliefs.some((one) => one.client === client)
    return this.clients.filter(
      (client) => hosts.includes(client) && !(live && stories.length > 0 && isToCome(client)),
    )
  }

  /** The vote of this server, while it looks for a leader. */
  voteOf(host: string, at: number): Vote | undefined {
    const captioned = this.captionOf(host, at)?.vote
    if (!this.storyAt(at).live) return captioned === undefined ? undefined : { leader: captioned }
    // The kit does not know what a student's votes mean.
    if (this.run.own) return undefined
    const own = this.views.get(host) ?? []
    let i = lastUpTo(own, at, (view) => view.at)
    if (own[i]?.role !== 'looking' || this.storyAt(at).observers.includes(host)) return undefined
    while (own[i - 1]?.role === 'looking') i--
    const since = own[i]?.at ?? 0
    const vote = this.run.votes.findLast((one) => one.host === host && one.at <= at)
    // Every election starts with a vote for oneself, even if no connection is open to send it.
    if (vote !== undefined && vote.at >= since) return vote
    return { leader: host, zxid: own[i]?.log.at(-1) ?? 0n }
  }

  /** The serving leader; of two, the one with the later epoch. */
  leaderAt(at: number): string | undefined {
    return this.servers
      .flatMap((host) => this.snapshotOf(host, at) ?? [])
      .filter(({ role, serving }) => role === 'leading' && serving)
      .sort((a, b) => b.epochs.current - a.epochs.current)[0]?.host
  }

  /** The index of the directed scene's current step; -1 if there is none. */
  stepAt(beat: number): number {
    return lastUpTo(this.run.steps, beat + 1e-6, ({ at }) => this.beatAt(at))
  }

  /** Whether an answer is still to come, which a verdict on the page would give away. */
  isAsking(at: number): boolean {
    return this.run.steps.some((step) => step.answer !== undefined && step.at > at + 1e-6)
  }

  /** What the stage highlights: the subject of a step, while the playback stands at that step. */
  focusAt(beat: number): string {
    const step = this.run.steps[this.stepAt(beat)]
    return step !== undefined && beat < this.beatAt(step.at) + 0.02 ? step.focus : ''
  }

  /** The packets in flight. */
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
   * The first paragraph to display at this time. An endless scene hides the start of its servers,
   * unless the reader rewinds to it.
   */
  firstParagraphAt(at: number): number {
    const first =
      this.run.endless && this.run.steps.length === 0
        ? this.flights.find(({ from }) => this.clients.includes(from))
        : undefined
    return first !== undefined && at >= first.sent ? this.paragraphCountAt(first.sent) : 0
  }

  /** The number of paragraphs up to this time. */
  paragraphCountAt(at: number): number {
    return lastUpTo(this.run.paragraphs, at, (paragraphs: Paragraph) => paragraphs.at) + 1
  }

  /** The server that a client is connected to, or else the one of its last message. */
  partnerOf(client: string, beat: number): string | undefined {
    const home = this.knowledgeOf(client, this.timeAt(beat))?.server
    if (home !== undefined) return home
    const story = this.storyAt(this.timeAt(beat))
    for (let i = lastUpTo(this.flights, beat, (flight) => flight.departure); i >= 0; i--) {
      const flight = this.flights[i] as Flight
      if (flight.sent < story.at) break
      if (![flight.from, flight.to].some((host) => this.servers.includes(host))) continue
      if (flight.from === client) return flight.to
      if (flight.to === client) return flight.from
    }
    return undefined
  }

  /** Where the n-th part of the story begins. */
  partAt(part: number): number {
    const heading = this.run.paragraphs.filter(({ kind }) => kind === 'heading')[part - 1]
    return heading === undefined ? 0 : this.beatAt(heading.at)
  }

  /** The next or the previous stop. */
  stopFrom(beat: number, direction: 1 | -1): number {
    const near = 1e-6
    if (direction > 0) return this.stops.find((stop) => stop > beat + near) ?? this.end
    return this.stops.findLast((stop) => stop < beat - near) ?? this.start
  }

  /**
   * An endless scene opens at its first sale, a directed scene at its first step, and a chapter's
   * run at its first message.
   */
  private openingOf(): number {
    const { run, flights } = this
    if (run.steps.length > 0) return this.start
    const [violation] = run.bug === '' && run.canAct ? [] : run.violations
    const runUp = run.own ? OWN_RUN_UP : RUN_UP
    if (violation !== undefined) return Math.max(0, this.beatAt(violation.at) - runUp)
    // A run without hosts is only a table: show all of it.
    if (run.hosts.length === 0) return this.end
    const sale = run.endless ? flights.find(({ name }) => name === 'create2') : undefined
    return sale === undefined
      ? (flights[0]?.departure ?? 0) + 0.4
      : Math.max(0, sale.departure - 0.1)
  }

  /** Drops what is left over from an earlier story. */
  private current<T extends { readonly at: number }>(item: T | undefined, at: number) {
    return item !== undefined && item.at >= this.storyAt(at).at ? item : undefined
  }

  private endOfStory(at: number): number {
    return this.run.stories.find((one) => one.at > at)?.at ?? this.run.until
  }

  private flightOf(packet: Packet): Flight {
    const departure = this.beatAt(packet.sent)
    const arrival = this.beatAt(packet.arrived ?? packet.lost ?? this.endOfStory(packet.sent))
    const isUndeliverable =
      packet.arrived === null && this.snapshotOf(packet.to, packet.sent)?.role === 'down'
    return {
      ...packet,
      departure,
      arrival: isUndeliverable ? Math.min(arrival, departure + UNDELIVERABLE_BEATS) : arrival,
    }
  }

  private leadershipsOf(snapshots: readonly ServerSnapshot[]): Leadership[] {
    const leaderships: Leadership[] = []
    const open = new Map<string, Leadership>()
    for (const { host, role, serving, epochs, at } of snapshots) {
      const beat = this.beatAt(at)
      const leadership = open.get(host)
      const leads = role === 'leading' && serving
      if (leadership !== undefined && !leads) {
        leadership.to = Math.min(leadership.to, beat)
        open.delete(host)
      } else if (leadership === undefined && leads) {
        const begun = {
          host,
          epoch: epochs.current,
          from: beat,
          to: this.beatAt(this.endOfStory(at)),
        }
        open.set(host, begun)
        leaderships.push(begun)
      }
    }
    return leaderships
  }
}

/** The times at which servers change their roles. */
function roleChangesOf(snapshots: readonly ServerSnapshot[]): number[] {
  const before = new Map<string, string>()
  return snapshots.flatMap(({ host, role, serving, at }) => {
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
    beat += gap <= REAL_TIME_GAP ? gap : REAL_TIME_GAP * (1 + 0.18 * Math.log2(gap / REAL_TIME_GAP))
    return beat
  })
}

/** The index of the last item at or before this moment, or -1. */
function lastUpTo<T>(items: readonly T[], moment: number, momentOf: (item: T) => number): number {
  let low = 0
  let high = items.length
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
  const a = from[i] ?? 0
  const b = from[i + 1] ?? a
  const c = to[i] ?? 0
  const d = to[i + 1] ?? c
  return b === a ? c : c + ((Math.min(value, b) - a) / (b - a)) * (d - c)
}
