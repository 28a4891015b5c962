/**
 * Faults as plain data. A schedule of faults is drawn before the run, so it can be printed, and
 * shrunk by leaving out entries. Every fault has a start and a duration.
 */
import type { Millis } from '../../kernel/index.ts'
import type { Lane } from '../../storage/index.ts'
import type { MemberRole } from '../workload/reconfig-client.ts'
import type { Damage } from '../world/damage.ts'
import type { Outage, TrailingGarbage } from '../world/disk.ts'

/**
 * A server's name; or `leader`, the leader when the fault begins; or `follower`, any other serving
 * server.
 */
export type Victim = string
export const LEADER: Victim = 'leader'

/**
 * The data that all servers get in a rebuild: none, the last backup without or with epoch files,
 * another ensemble's backup, or the folder of one server that has survived.
 */
export const REBUILD_SOURCES = [
  'nothing',
  'backup',
  'backupAndEpochs',
  'foreignBackup',
  'survivor',
] as const
export type RebuildSource = (typeof REBUILD_SOURCES)[number]

interface Span {
  /** The start and the duration. Instantaneous faults ignore the duration. */
  readonly at: Millis
  readonly lasts: Millis
}

export type Fault = Span &
  (
    | { readonly kind: 'crash'; readonly server: Victim; readonly outage: Outage }
    /** A crash after this many more disk operations. */
    | {
        readonly kind: 'crashAtDisk'
        readonly server: Victim
        readonly operations: number
        readonly outage: Outage
      }
    /** All servers at once. */
    | { readonly kind: 'blackout'; readonly outage: Outage }
    /**
     * These servers are cut off from the other servers; `clients`: from the clients too. `breaks`:
     * connections break, instead of stalling.
     */
    | {
        readonly kind: 'partition'
        readonly servers: readonly Victim[]
        readonly direction: 'both' | 'in' | 'out'
        readonly clients: boolean
        readonly breaks: boolean
      }
    | { readonly kind: 'break'; readonly server: Victim; readonly other: string }
    | { readonly kind: 'clog'; readonly server: Victim; readonly other: string }
    | {
        readonly kind: 'slowLink'
        readonly server: Victim
        readonly other: string
        readonly factor: number
      }
    | { readonly kind: 'slowDisk'; readonly server: Victim; readonly factor: number }
    /** One operation fails (`diskError`), or every operation that needs space fails. */
    | { readonly kind: 'diskError'; readonly server: Victim }
    | { readonly kind: 'diskFull'; readonly server: Victim }
    /** A power cut leaves garbage after the last record of the newest log file. */
    | { readonly kind: 'corruptTail'; readonly server: Victim; readonly remains: TrailingGarbage }
    /**
     * An older log or a snapshot of a serving server is damaged, and put back when the fault ends.
     * `age` 0 is the most recent such file.
     */
    | {
        readonly kind: 'damage'
        readonly server: Victim
        readonly how: Damage
        readonly age: number
      }
    | { readonly kind: 'pause'; readonly server: Victim }
    /** One lane of a disk hangs, and the others continue. */
    | { readonly kind: 'hang'; readonly server: Victim; readonly work: Lane }
    /**
     * SIGTERM reaches a process that is paused for `held` ms. The process then handles all pending
     * events in one turn.
     */
    | { readonly kind: 'stop'; readonly server: Victim; readonly held: Millis }
    /**
     * An administrator changes the role of this server and of `others`, or removes them. From the
     * moment of that request, the servers in `cutOff` are partitioned from the rest until the fault
     * ends.
     */
    | {
        readonly kind: 'reconfig'
        readonly server: Victim
        readonly others?: readonly Victim[]
        readonly cutOff?: readonly Victim[]
        readonly part: MemberRole
      }
    /** An operator sends this server a backup of its own database. */
    | { readonly kind: 'restore'; readonly server: Victim }
    /** An operator asks this server for a backup. */
    | { readonly kind: 'backup'; readonly server: Victim }
    /** An operator empties this server, so that the leader sends it the data. */
    | { readonly kind: 'empty'; readonly server: Victim }
    /**
     * An operator stops all servers and replaces their data. They have all started again when the
     * fault ends. `server` is the survivor, if there is one.
     */
    | { readonly kind: 'rebuild'; readonly server: Victim; readonly from: RebuildSource }
    /** A new client writes once on this server, and is gone when the fault ends. */
    | { readonly kind: 'singleWrite'; readonly server: Victim }
    /** Later faults are skipped until all servers serve, so that none frees a stuck server. */
    | { readonly kind: 'quiet' }
    /** A client sends this many reads at once, and reads no reply. */
    | { readonly kind: 'flood'; readonly server: Victim; readonly reads: number }
    /** The followers get a proposal of a type that they do not know. */
    | { readonly kind: 'unknownProposal' }
    /**
     * A new client writes, loses its connection, and moves. Until the fault ends, its writes are
     * `held` by every server's `log`, or on the links that `forward` them to the leader.
     */
    | { readonly kind: 'move'; readonly held: 'log' | 'forward' }
    /** A server's wall clock is set forward or back. */
    | { readonly kind: 'stepWall'; readonly server: Victim; readonly by: Millis }
  )

export type FaultKind = Fault['kind']

/** The kinds of fault that every world may have. */
export const FAULT_KINDS: readonly FaultKind[] = [
  'crash',
  'crashAtDisk',
  'blackout',
  'partition',
  'break',
  'clog',
  'slowLink',
  'slowDisk',
  'diskError',
  'diskFull',
  'corruptTail',
  'pause',
  'stepWall',
  'move',
]

/** The additional kinds of the worse worlds (`--worse`). */
export const WORSE_FAULT_KINDS: readonly FaultKind[] = ['hang', 'stop', 'damage']

/** A reconfiguration is not a fault, but it is scheduled like one. */
export const ADMINISTRATION_KINDS: readonly FaultKind[] = ['reconfig']

/** The kinds that an ordinary world has only if they are requested by name. */
export const EXTRA_FAULT_KINDS: readonly FaultKind[] = [
  ...WORSE_FAULT_KINDS,
  ...ADMINISTRATION_KINDS,
  'restore',
  'flood',
  'unknownProposal',
]

/** The kinds that only worlds without a load have. The manual tells operators to stop clients. */
export const IDLE_FAULT_KINDS: readonly FaultKind[] = [
  'backup',
  'empty',
  'rebuild',
  'singleWrite',
  'quiet',
]

/** How often faults happen, and which. */
export interface FaultOptions {
  /** The kinds to draw from. If it is empty, there are no faults. */
  readonly kinds: readonly FaultKind[]
  /** Milliseconds between two faults, on average. */
  readonly interval: Millis
  /** Draws only benign faults, and ignores `kinds`. */
  readonly gentle?: boolean
}

/** Describes a fault in one line. */
export function formatFault(fault: Fault): string {
  const { kind, at, lasts, ...rest } = fault
  const details = Object.entries(rest)
    .map(
      ([key, value]) =>
        [key, Array.isArray(value) ? [...new Set(value)].join('+') : value] as const,
    )
    .filter(([, value]) => value !== '')
    .map(([key, value]) => `${key} ${value}`)
  return `${(at / 1000).toFixed(3)} s: ${kind} (${[...details, `${lasts} ms`].join(', ')})`
}
