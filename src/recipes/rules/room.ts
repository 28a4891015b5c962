/**
 * True if a semaphore with these holders has a free lease.
 * @group Rules (for the course)
 */
export function hasRoom(inside: readonly unknown[], limit: number): boolean {
  return inside.length < limit
}
