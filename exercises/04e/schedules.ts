/**
 * Two series of events that expose a server that acknowledges too early. The simulator plays them
 * line by line on three servers.
 */

/** Adds one line to the series, in the language of `test/scenarios`. */
export type Say = (line: string) => void

/**
 * A hasty follower acknowledges a sale before the sale is on its disk. With such followers, a
 * confirmed sale is lost in this series.
 */
export function againstTheHastyFollower(say: Say): void {
  say('start all')
  say('await whole')
  say('name A = leader')
  say('name B = follower')
  say('name C = follower')
  say('client c at A')
  say('part C')
  say('slow B 100000')
  say('send c /seat-1 Ada')
  say('run 300')
  say('crash B power')
  say('crash A kill')
  say('join C')
  say('slow B 1')
  say('start B')
  say('await leader')
}

/**
 * A hasty leader counts its own ACK before the sale is on its disk. With such a leader, a confirmed
 * sale is lost in this series.
 */
export function againstTheHastyLeader(say: Say): void {
  say('start all')
  say('await whole')
  say('name A = leader')
  say('name B = follower')
  say('name C = follower')
  say('client c at A')
  say('part C')
  say('slow A 100000')
  say('send c /seat-1 Ada')
  say('run 300')
  say('crash B kill')
  say('crash A power')
  say('join C')
  say('slow A 1')
  say('start A')
  say('await leader')
}
