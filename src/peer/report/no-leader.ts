import type { Millis, Sid } from '../../kernel/index.ts'

/**
 * An election takes less than a second. After this long something is wrong, and the operator should
 * know what.
 */
const FIRST_LINE = 5000
/** A server that runs and can be reached has sent its vote by then. */
const VOTE_WITHIN = 1000

/** While a server finds no leader: whose votes are missing, and what the log says about it. */
export class NoLeader {
  private since: Millis = 0
  private nextLine: Millis = 0
  private readonly heard = new Set<Sid>()
  /** Those that a connection has been made to since then. */
  private readonly called = new Set<Sid>()

  /** The server begins to look for a leader. */
  begin(now: Millis): void {
    this.since = now
    this.nextLine = now + FIRST_LINE
    this.heard.clear()
    this.called.clear()
  }

  /** A connection has been made. */
  call(sid: Sid): void {
    this.called.add(sid)
  }

  /** A vote has come. */
  hear(sid: Sid): void {
    this.heard.add(sid)
  }

  /** Those of the others whose votes should have come, and have not. */
  silent(others: readonly Sid[], now: Millis): readonly Sid[] {
    return now - this.since < VOTE_WITHIN ? [] : others.filter((sid) => !this.heard.has(sid))
  }

  /**
   * A line for the log when it is time for one, each after twice the time of the last; else null.
   * @param others the other voters
   * @param canReach whether the last connection to a server could be made
   */
  tell(others: readonly Sid[], canReach: (sid: Sid) => boolean, now: Millis): string | null {
    if (now < this.nextLine) return null
    this.nextLine = now + (now - this.since)
    const missing = others.filter((sid) => !this.heard.has(sid))
    const votes =
      missing.length === 0
        ? 'all servers have sent their votes'
        : `no vote has come from ${named(missing)}`
    const hint = this.hint(missing.filter(canReach))
    return `No leader for ${Math.round((now - this.since) / 1000)} s: ${votes}${hint}`
  }

  /**
   * A connection does not notice that its network has been cut. One that is new shows that the
   * network works.
   */
  private hint(silent: readonly Sid[]): string {
    const called = silent.filter((sid) => this.called.has(sid))
    if (called.length > 0)
      return (
        `. Connections to ${named(called)} can be made: look for a refused login above, ` +
        'and for a second server with the myid of this one'
      )
    if (silent.length === 0) return ''
    return (
      `. The connection to ${named(silent)} is an old one, and silent: ` +
      'check whether the network between the servers is cut'
    )
  }
}

function named(sids: readonly Sid[]): string {
  return `${sids.length === 1 ? 'server' : 'servers'} ${sids.join(', ')}`
}
