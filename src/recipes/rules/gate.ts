/** What to do at a double barrier. Source: "Double Barriers" in ZooKeeper's recipes. */
/**
 * Whether the gate opens: it opens when all members have arrived. Once open, it stays open.
 * Otherwise a client that looks late would find that other members have already left, and would
 * keep waiting.
 * @group Rules (for the course)
 */
export function opens(members: readonly string[], size: number): boolean {
  return members.length >= size
}

/** The next step of a client that is leaving the barrier. */
export type Leaving =
  /** All members have left. */
  | { readonly kind: 'done' }
  /**
   * Wait until the node `other` is gone. If `deleteMine` is true, first delete your own node, if it
   * still exists.
   */
  | { readonly kind: 'waitFor'; readonly other: string; readonly deleteMine: boolean }
  /** Delete your own node: it is the last one left. */
  | { readonly kind: 'deleteMine' }

/**
 * The first member waits for the last member, and all other members wait for the first. So each
 * deletion wakes at most one client, except the deletion of the first member's node, which wakes
 * them all.
 * @param members the members' names, in an order that is the same for every client
 * @param mine this client's name; its node may already be gone
 * @group Rules (for the course)
 */
export function leaving(members: readonly string[], mine: string): Leaving {
  const [first] = members
  const last = members.at(-1)
  if (first === undefined || last === undefined) return { kind: 'done' }
  if (first !== mine) return { kind: 'waitFor', other: first, deleteMine: true }
  return last === mine
    ? { kind: 'deleteMine' }
    : { kind: 'waitFor', other: last, deleteMine: false }
}
