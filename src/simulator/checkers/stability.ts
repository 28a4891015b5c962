/**
 * Heavy work on one server does not disturb the others: a follower that needs a full snapshot,
 * sessions that expire together, or a slow snapshot. The leader keeps leading, no request waits
 * long, and a restarted server joins while clients keep writing. The checker judges only runs that
 * have no worse faults.
 */
import { formatId, type Millis } from '../../kernel/index.ts'
import { isBenign } from '../faults/benign.ts'
import type { Fault } from '../faults/fault.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  type Observed,
  skipped,
  type Verdict,
  violated,
} from './verdict.ts'

/** No request may wait longer. */
const MAX_LATENCY: Millis = 2000
/** A server must serve this soon after its start. The time that its disk hangs does not count. */
const JOIN_TIMEOUT: Millis = 30_000

export class Stability implements Checker {
  readonly name = 'stability'
  private readonly changes: {
    readonly at: Millis
    readonly host: string
    readonly leads: boolean
    readonly what: string
  }[] = []

  /** Each start of a server, and when it served or ended. */
  private readonly starts: { readonly host: string; readonly at: Millis; until: Millis }[] = []

  observe({ at, host, fact }: Observed): void {
    if (fact.kind === 'started') this.starts.push({ host, at, until: Number.POSITIVE_INFINITY })
    if (fact.kind === 'serving' || fact.kind === 'ended') {
      const start = this.starts.findLast((one) => one.host === host)
      if (start !== undefined) start.until = Math.min(start.until, at)
    }
    if (fact.kind === 'serving') {
      this.changes.push({
        at,
        host,
        leads: fact.role === 'leader',
        what: `leads epoch ${formatId(fact.epoch)}`,
      })
    } else if (fact.kind === 'stoppedServing' || fact.kind === 'ended') {
      this.changes.push({ at, host, leads: false, what: fact.kind })
    }
  }

  judge({ history, servers, faults, healedAt }: FinishedRun): Verdict {
    if (!faults.every(isBenign))
      return skipped(this.name, 'This run has faults that may disturb the whole ensemble.')

    const serving = new Set<string>()
    let leader: string | null = null
    let wholeAt = Number.POSITIVE_INFINITY
    for (const { at, host, leads, what } of this.changes) {
      if (at > healedAt) break
      if (what === 'stoppedServing' || what === 'ended') serving.delete(host)
      else serving.add(host)
      if (wholeAt < at && host === leader && !leads) {
        return violated(
          this.name,
          `${host} led, nothing was done to it, and it lost its leadership.`,
          [`${host} at ${at.toFixed(1)} ms: ${what}`],
          { at },
        )
      }
      if (leads) leader = host
      if (serving.size === servers.length) wholeAt = Math.min(wholeAt, at)
    }

    const slow = this.starts.find(({ host, at, until }) => {
      const end = Math.min(until, healedAt)
      return end - at - hangingTime(faults, host, at, end) > JOIN_TIMEOUT
    })
    if (slow !== undefined) {
      return violated(
        this.name,
        `${slow.host} did not join within ${JOIN_TIMEOUT} ms while clients kept writing.`,
        [`${slow.host} at ${slow.at.toFixed(1)} ms: started`],
        { at: slow.at + JOIN_TIMEOUT },
      )
    }

    const answered = history.operations.filter(
      ({ invokedAt, endedAt }) => invokedAt > wholeAt && endedAt < healedAt,
    )
    const late = answered.filter(({ invokedAt, endedAt }) => endedAt - invokedAt > MAX_LATENCY)
    if (late.length > 0) {
      return violated(
        this.name,
        `${late.length} requests waited longer than ${MAX_LATENCY} ms.`,
        late,
      )
    }

    return holds(
      this.name,
      `One leader, and ${answered.length} requests, none of which waited long.`,
    )
  }
}

/** The total length of a server's disk hangs between two times. */
function hangingTime(faults: readonly Fault[], host: string, from: Millis, to: Millis): Millis {
  let total = 0
  for (const fault of faults) {
    if (fault.kind !== 'hang' || fault.server !== host) continue
    total += Math.max(0, Math.min(to, fault.at + fault.lasts) - Math.max(from, fault.at))
  }
  return total
}
