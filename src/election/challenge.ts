/**
 * Which of two servers keeps the connection between them. "Keep the newer one" would not work: if
 * both connect at once, each would close its own, and both connections would be lost.
 */
import type { Sid } from '../kernel/index.ts'

/**
 * Compares the sid of the other end with this server's. Two servers often connect to each other at
 * the same moment, and must agree which connection to keep without negotiating. The rule: **a
 * connection is kept only if the server with the larger sid opened it.** The smaller server
 * connects, sends its sid and disconnects, which means "connect to me". Source:
 * `QuorumCnxManager.startConnection`, `handleConnection`.
 */
export function challenge(myid: Sid, other: Sid): 'smaller' | 'itself' | 'larger' {
  if (other === myid) return 'itself'
  return other < myid ? 'smaller' : 'larger'
}
