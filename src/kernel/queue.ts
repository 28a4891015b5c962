/**
 * A first-in-first-out queue in an array. `shift` only moves an index, and the empty front is
 * removed from time to time, so each operation is O(1) amortised.
 */
export class Queue<T> {
  private items: (T | undefined)[] = []
  private head = 0

  get size(): number {
    return this.items.length - this.head
  }

  /** The element at this index, where 0 is the oldest. */
  at(index: number): T | undefined {
    return index < 0 ? undefined : this.items[this.head + index]
  }

  /** Returns the oldest element without removing it. */
  peek(): T | undefined {
    return this.items[this.head]
  }

  push(item: T): void {
    this.items.push(item)
  }

  /** Removes and returns the oldest element. */
  shift(): T | undefined {
    if (this.head === this.items.length) return undefined
    const item = this.items[this.head]
    // Otherwise the element would stay in memory until the front is cut off.
    this.items[this.head] = undefined
    this.head++
    if (this.head > 1024 && 2 * this.head > this.items.length) {
      this.items = this.items.slice(this.head)
      this.head = 0
    }
    return item
  }

  /** Removes and returns the newest element. */
  pop(): T | undefined {
    return this.size === 0 ? undefined : this.items.pop()
  }

  clear(): void {
    this.items = []
    this.head = 0
  }

  /** The elements, oldest first, as an array of its own. */
  toArray(): T[] {
    return this.items.slice(this.head) as T[]
  }
}

/**
 * Moves all elements into a new array. Unlike after `splice(0)`, the emptied array keeps its room
 * for the next ones.
 */
export function takeAll<T>(items: T[]): T[] {
  const taken = items.slice()
  while (items.length > 0) items.pop()
  return taken
}
