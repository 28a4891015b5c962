/**
 * The map is renewed after this many deletions, or after four for each entry if that is more. So a
 * deletion is O(1) amortised.
 */
const DELETIONS = 64

/**
 * A map for entries that are deleted soon after they were added, such as requests in flight.
 *
 * A plain `Map` is expensive for this job. V8 rebuilds its table after a few deletions. Once the
 * map is in the old generation, each new table is too, and a discarded table keeps its entries
 * alive until the next full garbage collection. So each request would stay in memory for a long
 * time. This class regularly starts a new `Map`, whose tables are collected while they are young.
 */
export class ShortLivedMap<K, V> {
  private entries = new Map<K, V>()
  private deletions = 0

  get size(): number {
    return this.entries.size
  }

  get(key: K): V | undefined {
    return this.entries.get(key)
  }

  /** The entries as they are now, in the order in which they were added. */
  toArray(): [K, V][] {
    return [...this.entries]
  }

  set(key: K, value: V): void {
    this.entries.set(key, value)
  }

  delete(key: K): void {
    this.entries.delete(key)
    if (++this.deletions < Math.max(DELETIONS, 4 * this.entries.size)) return
    const former = this.entries
    this.entries = new Map()
    for (const [each, value] of former) this.entries.set(each, value)
    this.deletions = 0
  }
}
