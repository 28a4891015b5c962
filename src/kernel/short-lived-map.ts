/** The map is renewed after this many deletions, or after four for each entry if that is more. So a deletion is O(1) amortised. */
const DELETIONS = 64

/**
 * A map for entries that are deleted soon after they were added, such as requests under way.
 *
 * A plain `Map` is expensive for this job. The engine rebuilds its table after a few deletions. Once the map is old, every new table
 * counts as old too, and a discarded table keeps its entries alive until the next full garbage collection. So each request, with its
 * bytes, would survive for a long time. This class starts a new `Map` now and then, whose tables are collected while they are young.
 */
export class ShortLivedMap<K, V> {
  private entries = new Map<K, V>()
  private deletions = 0

  /** How many entries there are. */
  get size(): number {
    return this.entries.size
  }

  /** The value of a key; undefined when there is none. */
  get(key: K): V | undefined {
    return this.entries.get(key)
  }

  /** The entries as they are now, in the order in which they were added. */
  toArray(): [K, V][] {
    return [...this.entries]
  }

  /** Adds an entry, or replaces its value. */
  set(key: K, value: V): void {
    this.entries.set(key, value)
  }

  /** Removes an entry, if there is one. */
  delete(key: K): void {
    this.entries.delete(key)
    if (++this.deletions < Math.max(DELETIONS, 4 * this.entries.size)) return
    const former = this.entries
    this.entries = new Map()
    for (const [each, value] of former) this.entries.set(each, value)
    this.deletions = 0
  }
}
