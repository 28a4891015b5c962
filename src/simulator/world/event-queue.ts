interface Entry<T> {
  readonly at: number
  readonly seq: number
  readonly item: T
}

/** A priority queue of future events. Events with the same time keep the order of insertion. */
export class EventQueue<T> {
  private readonly heap: Entry<T>[] = []
  /**
   * An entry that is due before all entries in the heap. Most events are due at once, so they never
   * enter the heap.
   */
  private front: Entry<T> | undefined
  private planned = 0

  get size(): number {
    return this.heap.length + (this.front === undefined ? 0 : 1)
  }

  /** The time of the next event; `undefined` if the queue is empty. */
  get nextAt(): number | undefined {
    return (this.front ?? this.heap[0])?.at
  }

  /** Schedules an item for this time, in milliseconds. */
  add(at: number, item: T): void {
    const entry = { at, seq: this.planned++, item }
    const next = this.front ?? this.heap[0]
    if (next !== undefined && before(next, entry)) return this.push(entry)
    if (this.front !== undefined) this.push(this.front)
    this.front = entry
  }

  /** Removes and returns the next item. */
  take(): T | undefined {
    const next = this.front ?? this.pop()
    this.front = undefined
    return next?.item
  }

  private push(entry: Entry<T>): void {
    const heap = this.heap
    let i = heap.push(entry) - 1
    while (i > 0) {
      const parent = (i - 1) >> 1
      if (!before(entry, heap[parent]!)) break
      heap[i] = heap[parent]!
      i = parent
    }
    heap[i] = entry
  }

  private pop(): Entry<T> | undefined {
    const heap = this.heap
    const first = heap[0]
    const last = heap.pop()
    if (last === undefined || heap.length === 0) return first

    let i = 0
    for (;;) {
      let child = 2 * i + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && before(heap[child + 1]!, heap[child]!)) child++
      if (!before(heap[child]!, last)) break
      heap[i] = heap[child]!
      i = child
    }
    heap[i] = last
    return first
  }
}

function before(a: Entry<unknown>, b: Entry<unknown>): boolean {
  return a.at < b.at || (a.at === b.at && a.seq < b.seq)
}
