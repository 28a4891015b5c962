/**
 * What may go wrong, as plain data: a schedule of faults is drawn before the run, can be printed, and made smaller by leaving
 * out entries. Every fault begins, lasts, and ends by itself.
 */
import type { Millis } from '../../kernel/index.ts'
import type { Lane } from '../../storage/index.ts'
import type { MemberRole } from '../workload/reconfig-client.ts'
import type { Outage, TrailingGarbage } from '../world/disk.ts'

/** A server by its name, or `leader`: whoever leads when the fault begins; or `follower`: any other one that serves. */
export type Victim = string

interface Span {
  /** When it begins, and how long it lasts; what is over at once has no use for the second. */
  readonly at: Millis
  readonly lasts: Millis
}

/** One thing that goes wrong, from when to when. */
export type Fault = Span &
  (
    | { readonly kind: 'crash'; readonly server: Victim; readonly outage: Outage }
    /** Crash in the middle of working on the disk: after so many more operations. */
    | {
        readonly kind: 'crashAtDisk'
        readonly server: Victim
        readonly operations: number
        readonly outage: Outage
      }
    /** All servers at once. */
    | { readonly kind: 'blackout'; readonly outage: Outage }
    /** These servers are cut off from the other servers; `clients`: from the clients too. `breaks`: connections break, instead of stalling. */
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
    /** One operation fails, or all that need room do. */
    | { readonly kind: 'diskError'; readonly server: Victim }
    | { readonly kind: 'diskFull'; readonly server: Victim }
    /** A power cut leaves more behind than was written: it stands after the last record of the last log file. */
    | { readonly kind: 'corruptTail'; readonly server: Victim; readonly remains: TrailingGarbage }
    | { readonly kind: 'pause'; readonly server: Victim }
    /** One kind of work of a disk hangs, and the others go on. */
    | { readonly kind: 'hang'; readonly server: Victim; readonly work: Lane }
    /** SIGTERM, to a process that does not get to it for `held` ms: what comes meanwhile is one turn. */
    | { readonly kind: 'stop'; readonly server: Victim; readonly held: Millis }
    /**
     * An administrator gives this server, and `others` with it, another part in the ensemble, or takes them out. As soon as it has asked
     * for that, `cutOff` are cut off from the other servers for as long as the fault lasts.
     */
    | {
        readonly kind: 'reconfig'
        readonly server: Victim
        readonly others?: readonly Victim[]
        readonly cutOff?: readonly Victim[]
        readonly part: MemberRole
      }
    /** A client sends this many reads at once, and takes no answer. */
    | { readonly kind: 'flood'; readonly server: Victim; readonly reads: number }
    /** The followers get a proposal of a type that they do not know. */
    | { readonly kind: 'unknownProposal' }
    /** Somebody sets a server's time of day. */
    | { readonly kind: 'stepWall'; readonly server: Victim; readonly by: Millis }
  )

/** The name of a kind of fault. */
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
]

/** Those of the worse worlds. */
export const WORSE_FAULT_KINDS: readonly FaultKind[] = ['hang', 'stop']

/** Those of an ensemble whose members change: no fault, but a good moment for one. */
export const ADMINISTRATION_KINDS: readonly FaultKind[] = ['reconfig']

/** All the kinds that an ordinary world has only if they are asked for by name. */
export const EXTRA_FAULT_KINDS: readonly FaultKind[] = [
  ...WORSE_FAULT_KINDS,
  ...ADMINISTRATION_KINDS,
  'flood',
  'unknownProposal',
]

/** How often faults happen, and which. */
export interface FaultOptions {
  /** What may happen; none: nothing does. */
  readonly kinds: readonly FaultKind[]
  /** Milliseconds between two faults, on average. */
  readonly interval: Millis
  /** Only such as must disturb nobody but their victim; `kinds` then means nothing. */
  readonly gentle?: boolean
}

/** One line on a fault. */
export function tellFault(fault: Fault): string {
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
