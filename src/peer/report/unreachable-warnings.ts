import type { Millis, Sid } from '../../kernel/index.ts'

interface Trouble {
  readonly since: Millis
  /** When the log heard of it last; null when it has not yet. */
  told: Millis | null
}

/** Servers that start together miss each other for a moment: nobody needs to hear of that. */
const GRACE = 1000
/** A server that stays away is told at least this often, as long as somebody tries to reach it. */
const RARELY = 300_000

/**
 * Which servers cannot be reached, for the log. An election tries again and again, so not every attempt is told: the first after
 * a second, and then one each time that the trouble has lasted twice as long.
 */
export class UnreachableWarnings {
  private readonly troubles = new Map<Sid, Trouble>()

  /** An attempt has failed. Returns a line for the log, or null. */
  failed(sid: Sid, reason: string, now: Millis): string | null {
    const trouble = this.troubles.get(sid) ?? { since: now, told: null }
    this.troubles.set(sid, trouble)
    const { since, told } = trouble
    const pause = told === null ? GRACE : Math.min(told - since, RARELY)
    if (now - (told ?? since) < pause) return null
    trouble.told = now
    return `Server ${sid} cannot be reached, for ${inSeconds(now - since)} now: ${reason}`
  }

  /** Whether the last attempt has succeeded, or there was none. */
  isReachable(sid: Sid): boolean {
    return !this.troubles.has(sid)
  }

  /** An attempt has succeeded. Returns a line for the log, or null. */
  reached(sid: Sid, now: Millis): string | null {
    const trouble = this.troubles.get(sid)
    this.troubles.delete(sid)
    return (trouble?.told ?? null) === null
      ? null
      : `Server ${sid} can be reached again, after ${inSeconds(now - (trouble?.since ?? now))}`
  }
}

function inSeconds(duration: Millis): string {
  return `${(duration / 1000).toFixed(duration < 10_000 ? 1 : 0)} s`
}
