/** Compares two reads of the same nodes, so that a cache can find the changes that it missed. */

/**
 * `czxid` changes when a node is created again, and `mzxid` when its data is written.
 * @group Rules (for the course)
 */
export interface Version {
  readonly czxid: bigint
  readonly mzxid: bigint
}

/** A change to one node. */
export type Change = { readonly kind: 'added' | 'changed' | 'removed'; readonly path: string }

/**
 * The changes in the order of `after`, with the removed nodes last. A node that was deleted and
 * created again counts as changed.
 * @group Rules (for the course)
 */
export function difference(
  before: ReadonlyMap<string, Version>,
  after: ReadonlyMap<string, Version>,
): Change[] {
  const changes: Change[] = []
  for (const [path, { czxid, mzxid }] of after) {
    const known = before.get(path)
    if (known === undefined) changes.push({ kind: 'added', path })
    else if (known.czxid !== czxid || known.mzxid !== mzxid) changes.push({ kind: 'changed', path })
  }
  for (const path of before.keys()) if (!after.has(path)) changes.push({ kind: 'removed', path })
  return changes
}
