/**
 * A recording holds everything that a view needs: the packets, the state of each server over time,
 * the machines' notes, and the violations. A run is recorded once, and can then be viewed forwards
 * and backwards.
 */

import type { Millis, Sid, TraceRecord, Zxid } from '../../kernel/index.ts'
import { Peer } from '../../peer/index.ts'
import type { Observed } from '../checkers/verdict.ts'
import type { Ensemble, Member } from '../ensemble.ts'
import type { ActiveFaults } from '../world/world.ts'
import { LogBook, type LogSummary } from './log-view.ts'
import { type Packet, Packets } from './packets.ts'

/** The state of one server from this moment until its next `ServerSnapshot`. */
export interface ServerSnapshot extends LogSummary {
  readonly at: Millis
  readonly host: string
  readonly role: 'down' | 'starting' | 'looking' | 'leading' | 'following' | 'observing' | 'alone'
  /**
   * The phase of Zab, such as `synchronization`. Outside a role, the phase of the lifecycle, such
   * as `recovering`.
   */
  readonly phase: string
  /** Whether clients are served. */
  readonly serving: boolean
  readonly epochs: { readonly accepted: number; readonly current: number }
  readonly applied: Zxid
  /** For a leader: the last committed zxid, and the outstanding proposals with their acks. */
  readonly committed: Zxid
  readonly proposals: readonly (readonly [Zxid, readonly Sid[]])[]
  readonly sessions: number
  readonly watches: number
}

/** The faults that are in effect from this moment until the next `FaultSnapshot`. */
export interface FaultSnapshot extends ActiveFaults {
  readonly at: Millis
}

/** A note in which a machine explains what it does. */
export interface NoteEvent {
  readonly at: Millis
  readonly host: string
  /** The name of the note, such as `proposed`. */
  readonly name: string
  readonly text: string
}

/** A violated guarantee, at the time when a checker noticed it. */
export interface Violation {
  readonly at: Millis
  readonly checker: string
  readonly sentence: string
  readonly evidence: readonly string[]
}

export interface Recording {
  readonly packets: readonly Packet[]
  /** In the order of time, for all servers. */
  readonly pictures: readonly ServerSnapshot[]
  readonly faults: readonly FaultSnapshot[]
  readonly sayings: readonly NoteEvent[]
  readonly broken: readonly Violation[]
  /** What each transaction does, in a few words. */
  readonly transactions: ReadonlyMap<Zxid, string>
}

/** Records an ensemble. It receives every step, and inspects the servers that the step affected. */
export class TraceRecorder implements Recording {
  readonly pictures: ServerSnapshot[] = []
  readonly sayings: NoteEvent[] = []
  readonly broken: Violation[] = []
  private readonly faultSnapshots: FaultSnapshot[] = []
  private latestFaults = ''
  private readonly heard = new Packets()
  private logs = new LogBook()
  private ensemble: Ensemble | null = null
  private openedAt: Millis = 0
  /** The servers that may have changed since they were last inspected. */
  private readonly changed = new Set<string>()
  private readonly latest = new Map<string, string>()
  /** What was known of a server before it went down: its disk still has it. */
  private readonly known = new Map<string, Pick<ServerSnapshot, 'epochs' | 'applied'>>()

  /** All packets so far, in the order in which they were sent. */
  get packets(): readonly Packet[] {
    return this.heard.all
  }

  /** They are read from the world, so it does not matter what has injected them. */
  get faults(): readonly FaultSnapshot[] {
    this.recordFaults()
    return this.faultSnapshots
  }

  get transactions(): ReadonlyMap<Zxid, string> {
    return this.logs.texts
  }

  /**
   * Records this ensemble from now on. Its time 0 is `openedAt` in the recording. A violation is
   * recorded too, and does not end the run.
   */
  point(ensemble: Ensemble, openedAt: Millis = 0): void {
    this.ensemble = ensemble
    this.openedAt = openedAt
    this.logs = new LogBook()
    const gone = [...this.latest.keys()].filter((name) => ensemble.member(name) === undefined)
    this.latest.clear()
    this.known.clear()
    ensemble.onViolation = ({ checker, sentence, evidence }) =>
      this.broken.push({ at: openedAt + ensemble.world.now, checker, sentence, evidence })
    ensemble.world.onAdvance = () => this.recordFaults()
    ensemble.listeners.push((observed) => this.onFact(observed))
    for (const { name } of ensemble.members) this.look(name, openedAt)
    // Marks the servers of the previous ensemble as gone.
    for (const name of gone) this.take(name, null, openedAt)
  }

  /** Records a step, whose time is already that of the recording. */
  observe(step: TraceRecord): void {
    const { at, host, notes } = step
    const { kind } = step.event as { readonly kind: string }
    this.heard.observe(step)
    for (const { name, text } of notes) this.sayings.push({ at, host, name, text })
    if (notes.length > 0 || kind === 'data') this.changed.add(host)
    if (kind === 'turn' && this.changed.delete(host)) this.look(host, at)
  }

  private onFact(observed: Observed): void {
    const { host, fact } = observed
    const at = this.openedAt + observed.at
    this.logs.observe(observed)
    this.changed.add(host)
    if (fact.kind === 'started' || fact.kind === 'ended') this.look(host, at)
  }

  private look(host: string, at: Millis): void {
    const member = this.ensemble?.member(host)
    if (member !== undefined) this.take(host, member.server, at)
  }

  private take(host: string, server: Member['server'], at: Millis): void {
    const picture = {
      host,
      ...pictureOf(server),
      ...this.logs.summaryOf(host),
      ...(server === null && this.known.get(host)),
    }
    this.known.set(host, { epochs: picture.epochs, applied: picture.applied })
    const text = JSON.stringify(picture, (_, value) =>
      typeof value === 'bigint' ? String(value) : value,
    )
    if (this.latest.get(host) === text) return
    this.latest.set(host, text)
    this.pictures.push({ at, ...picture })
  }

  private recordFaults(): void {
    if (this.ensemble === null) return
    const { faults, now } = this.ensemble.world
    const text = `${[...faults.cuts]} ${[...faults.paused]} ${[...faults.slow]}`
    if (text !== this.latestFaults) this.faultSnapshots.push({ at: this.openedAt + now, ...faults })
    this.latestFaults = text
  }
}

function pictureOf(server: unknown): Omit<ServerSnapshot, 'at' | 'host' | keyof LogSummary> {
  const nothing = {
    phase: '',
    serving: false,
    epochs: { accepted: 0, current: 0 },
    applied: 0n,
    committed: 0n,
    proposals: [],
    sessions: 0,
    watches: 0,
  }
  if (!(server instanceof Peer)) return { role: 'down', ...nothing }

  const { peerState, zabState, mode, epochs, lastZxid, leading, lists, globalSessions, tree } =
    server.describe()
  const role = ROLES.find(([beginning]) => peerState.startsWith(beginning))?.[1] ?? 'starting'
  return {
    role,
    phase: role === 'starting' ? peerState : zabState,
    serving: mode !== null,
    epochs: { accepted: Number(epochs.accepted), current: Number(epochs.current) },
    applied: lastZxid,
    committed: leading?.lastCommitted ?? 0n,
    proposals: lists.proposals(),
    sessions: globalSessions,
    watches: tree.watches,
  }
}

const ROLES: readonly (readonly [string, ServerSnapshot['role']])[] = [
  ['leading', 'leading'],
  ['following', 'following'],
  ['observing', 'observing'],
  ['looking', 'looking'],
  ['standalone', 'alone'],
]
