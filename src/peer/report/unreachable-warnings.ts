import type { Millis, Sid } from '../../kernel/index.ts'

interface Outage {
  readonly since: Millis
  /** When the last warning was logged, or null if none was. */
  warnedAt: Millis | null
}

/** Servers that start together miss each other for a moment. That is not worth a warning. */
const GRACE = 1000
/** The longest time between two warnings about a server that stays unreachable. */
const MAX_INTERVAL = 300_000

/**
 * Decides when to warn about an unreachable server. An election retries all the time, so the first
 * warning comes after a second, and the next ones each time the outage has doubled in length.
 */
export class UnreachableWarnings {
  private readonly outages = new Map<Sid, Outage>()

  /** An attempt has failed. Returns a line for the log, or null. */
  failed(sid: Sid, reason: string, now: Millis): string | null {
    const outage = this.outages.get(sid) ?? { since: now, warnedAt: null }
    this.outages.set(sid, outage)
    const { since, warnedAt } = outage
    const pause = warnedAt === null ? GRACE : Math.min(warnedAt - since, MAX_INTERVAL)
    if (now - (warnedAt ?? since) < pause) return null
    outage.warnedAt = now
    return `Server ${sid} cannot be reached, for ${inSeconds(now - since)} now: ${reason}`
  }

  /** Whether the last attempt has succeeded, or there was none. */
  isReachable(sid: Sid): boolean {
    return !this.outages.has(sid)
  }

  /** An attempt has succeeded. Returns a line for the log, or null. */
  reached(sid: Sid, now: Millis): string | null {
    const outage = this.outages.get(sid)
    this.outages.delete(sid)
    return (outage?.warnedAt ?? null) === null
      ? null
      : `Server ${sid} can be reached again, after ${inSeconds(now - (outage?.since ?? now))}`
  }
}

function inSeconds(duration: Millis): string {
  return `${(duration / 1000).toFixed(duration < 10_000 ? 1 : 0)} s`
}
