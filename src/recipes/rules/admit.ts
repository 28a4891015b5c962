/**
 * Fencing: the protected resource remembers the greatest token that it has seen, and refuses
 * smaller ones. So a client that has lost the lock without noticing can do no harm once the next
 * holder has used the resource. Source: Chubby's sequencers; M. Kleppmann, "How to do distributed
 * locking".
 * @group Rules (for the course)
 */
export function admits(greatestSeen: bigint, token: bigint): boolean {
  return token >= greatestSeen
}
