/**
 * The watches of a client, and which of them each event fires. The server knows only connections
 * and paths. The client keeps track of the callers that watch a path, and carries the watches over
 * to the next connection. Source: `ZKWatchManager`, `ClientCnxn.PrimeConnection`.
 */
import { utf8, type Zxid } from '../kernel/index.ts'
import { EventType, type EventTypeName, type SetWatches2 } from '../wire/index.ts'
import type { Token } from './boundary.ts'
import { parentOf } from './paths.ts'

/** The first three kinds are one-shot watches, named after the read that sets them. */
export type WatchKind = 'data' | 'exist' | 'child' | 'persistent' | 'recursive'

/** The types of watches that removeWatches can select. Source: `Watcher.WatcherType`. */
export const WatcherType = {
  Children: 1,
  Data: 2,
  Any: 3,
  Persistent: 4,
  PersistentRecursive: 5,
} as const

/**
 * The most bytes of paths in one SetWatches, so that it stays far below any server's frame limit.
 */
export const SET_WATCHES_MAX_LENGTH = 128 * 1024

const KINDS: readonly WatchKind[] = ['data', 'exist', 'child', 'persistent', 'recursive']

type Table = Map<string, Set<Token>>

/** All watches of a client, by path and kind. */
export class WatchRegistry {
  private readonly tables: Record<WatchKind, Table> = {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
    persistent: new Map(),
    recursive: new Map(),
  }

  add(kind: WatchKind, path: string, watch: Token): void {
    const watches = this.tables[kind].get(path)
    if (watches === undefined) this.tables[kind].set(path, new Set([watch]))
    else watches.add(watch)
  }

  /** The persistent watches at this path, recursive or not. */
  persistentAt(path: string): Token[] {
    const { persistent, recursive } = this.tables
    return [...(persistent.get(path) ?? []), ...(recursive.get(path) ?? [])]
  }

  /** The oldest watch of this kind at this path. */
  firstOf(kind: WatchKind, path: string): Token | undefined {
    const [first] = this.tables[kind].get(path) ?? []
    return first
  }

  /**
   * Returns the watches that an event fires, and removes the one-shot watches among them. Source:
   * `ZKWatchManager.materialize`.
   */
  fire(type: EventTypeName, path: string): readonly Token[] {
    const fired = new Set<Token>()
    const take = (kind: WatchKind) => {
      for (const watch of this.tables[kind].get(path) ?? []) fired.add(watch)
      this.tables[kind].delete(path)
    }

    if (type !== 'NodeChildrenChanged') {
      take('data')
      take('exist')
    }
    if (type === 'NodeChildrenChanged' || type === 'NodeDeleted') take('child')

    for (const watch of this.tables.persistent.get(path) ?? []) fired.add(watch)
    if (type !== 'NodeChildrenChanged')
      for (const watch of this.recursiveAbove(path)) fired.add(watch)
    return [...fired]
  }

  private *recursiveAbove(path: string): Iterable<Token> {
    if (this.tables.recursive.size === 0) return
    for (let at = path; ; at = parentOf(at)) {
      yield* this.tables.recursive.get(at) ?? []
      if (at === '/' || at === '') return
    }
  }

  /**
   * Removes the watches of this type at `path`, and returns them with their last events. Source:
   * `ZKWatchManager.removeWatcher`.
   */
  removeAll(
    path: string,
    type: number,
  ): readonly { readonly event: EventTypeName; readonly watches: readonly Token[] }[] {
    const removed: { event: EventTypeName; watches: readonly Token[] }[] = []
    for (const [event, kinds] of kindsOf(type)) {
      const watches = kinds.flatMap((kind) => [...(this.tables[kind].get(path) ?? [])])
      for (const kind of kinds) this.tables[kind].delete(path)
      if (watches.length > 0) removed.push({ event, watches })
    }
    return removed
  }

  /** True if there is a watch of this type at `path`. */
  has(path: string, type: number): boolean {
    return kindsOf(type).some(([, kinds]) => kinds.some((kind) => this.tables[kind].has(path)))
  }

  /** Removes one watch, and returns its kind. Returns undefined if there is no such watch. */
  remove(path: string, watch: Token): WatchKind | undefined {
    for (const kind of KINDS) {
      const watches = this.tables[kind].get(path)
      if (!watches?.delete(watch)) continue
      if (watches.size === 0) this.tables[kind].delete(path)
      return kind
    }
    return undefined
  }

  clear(): void {
    for (const table of Object.values(this.tables)) table.clear()
  }

  /**
   * The SetWatches requests for a new connection. Each holds at most {@link SET_WATCHES_MAX_LENGTH}
   * bytes of paths.
   */
  setWatches(relativeZxid: Zxid): readonly SetWatches2[] {
    const batches: Batch[] = []
    let length = Number.POSITIVE_INFINITY
    for (const kind of KINDS) {
      for (const path of this.tables[kind].keys()) {
        const size = 4 + utf8(path).length
        if (length + size > SET_WATCHES_MAX_LENGTH) {
          batches.push(emptyBatch(relativeZxid))
          length = 0
        }
        batches.at(-1)![listOf[kind]].push(path)
        length += size
      }
    }
    return batches
  }

  /** The number of watches. Tests use it to find leaks. */
  get size(): number {
    let size = 0
    for (const table of Object.values(this.tables))
      for (const watches of table.values()) size += watches.size
    return size
  }
}

const listOf = {
  data: 'dataWatches',
  exist: 'existWatches',
  child: 'childWatches',
  persistent: 'persistentWatches',
  recursive: 'persistentRecursiveWatches',
} as const

type Batch = Record<(typeof listOf)[WatchKind], string[]> & { relativeZxid: Zxid }

function emptyBatch(relativeZxid: Zxid): Batch {
  return {
    relativeZxid,
    dataWatches: [],
    existWatches: [],
    childWatches: [],
    persistentWatches: [],
    persistentRecursiveWatches: [],
  }
}

const childKinds: readonly [EventTypeName, readonly WatchKind[]] = ['ChildWatchRemoved', ['child']]
const dataKinds: readonly [EventTypeName, readonly WatchKind[]] = [
  'DataWatchRemoved',
  ['data', 'exist'],
]

function kindsOf(type: number): readonly (readonly [EventTypeName, readonly WatchKind[]])[] {
  if (type === WatcherType.Children) return [childKinds]
  if (type === WatcherType.Data) return [dataKinds]
  if (type === WatcherType.Persistent) return [['PersistentWatchRemoved', ['persistent']]]
  if (type === WatcherType.PersistentRecursive) return [['PersistentWatchRemoved', ['recursive']]]
  return [childKinds, dataKinds, ['PersistentWatchRemoved', ['persistent', 'recursive']]]
}

const eventTypes = new Map<number, EventTypeName>(
  Object.entries(EventType).map(([name, number]) => [number, name as EventTypeName]),
)

/** The name of an event type on the wire, or `undefined` if ZooKeeper does not define it. */
export function eventTypeName(type: number): EventTypeName | undefined {
  return eventTypes.get(type)
}
