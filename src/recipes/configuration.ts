/**
 * Values that all read and some change: everybody has the latest a moment after it is written, and no change is lost. They are stored as
 * JSON; `T` is what one's own programs have written there: it is not checked.
 */
import {
  type CallOptions,
  expectArgument,
  isKeeperError,
  retryOnConnectionLoss,
  type ZooKeeper,
} from '../client/index.ts'
import { fromUtf8, utf8 } from '../kernel/index.ts'
import { watchedNode } from './node-cache.ts'
import { once } from './once.ts'
import type { Content } from './reading.ts'
import { clientOf, ensurePath } from './support.ts'

/** A value, and the version of the node that it comes from. */
export interface Revision<T> {
  readonly version: number
  readonly value: T
  /** Set if what the node says now cannot be used: it is not JSON, or this client may not read it. `value` is then the last good one. */
  readonly error?: Error
}

/**
 * The JSON in one node, such as operators write with `zk set /app/config '{"limit":5}'`.
 *
 *     const config = new JsonNode(zk, '/app/config', { limit: 10 })
 *     for await (const { value, version } of config.revisions()) console.log(version, value.limit)
 *
 * A missing node is created empty, and an empty node stands for the initial value, here `{ limit: 10 }`. If the node holds text that is not JSON,
 * `read` and `update` reject with a SyntaxError that names the node. For settings that are not JSON, take {@link watchedNode}.
 */
export class JsonNode<T> {
  private readonly zk: ZooKeeper
  private readonly path: string
  private readonly initial: T
  private readonly marks: string

  /**
   * @param initial the value while the node is empty. It is not stored in the node, so give every program the same one
   * @param marks the node below which changes leave a mark for a moment, so that each happens once; the node itself when left out
   */
  constructor(zk: ZooKeeper, path: string, initial: T, marks = path) {
    this.zk = clientOf(new.target, zk, path)
    this.path = path
    this.initial = initial
    this.marks = marks
  }

  /** The present value. A client that is connected to another server may know a newer one already. */
  async read(options: CallOptions = {}): Promise<Revision<T>> {
    await ensurePath(this.zk, this.path, options)
    const { data, stat } = await retryOnConnectionLoss(
      this.zk,
      () => this.zk.getData(this.path, options),
      options,
    )
    return { version: stat.version, value: this.parse(data) }
  }

  /**
   * A loop over this gets the value now and after each change. Of several quick changes, it may see only the last. The loop ends with the session.
   *
   * - If somebody writes a mistake while the loop runs, the loop gets the last good value again, with the `error`.
   * - If the node says something else than JSON when the loop begins, there is no good value yet: the loop rejects with a SyntaxError that names the node.
   * - If somebody deletes the node, the loop gets nothing, and your program goes on with the last value. It gets the next value when the node has been
   *   created again, also by `read` or `update` in any program. The `version` then begins at 0 again.
   */
  async *revisions(options: CallOptions = {}): AsyncGenerator<Revision<T>, void, void> {
    await ensurePath(this.zk, this.path, options)
    let last: Revision<T> | undefined
    for await (const content of watchedNode(this.zk, this.path, options)) {
      if (content === null) continue
      last = this.revisionOf(content, last)
      yield last
    }
  }

  /** Replaces the value by what `change` returns. `change` is called again, with the newer value, if another client was faster. */
  async update(change: (value: T) => T, options: CallOptions = {}): Promise<void> {
    await ensurePath(this.zk, this.marks, options)
    for (;;) {
      const { version, value } = await this.read(options)
      // `change` may work on the value itself, and the initial one is everybody's.
      const own =
        value === this.initial && typeof value === 'object'
          ? (JSON.parse(JSON.stringify(value)) as T)
          : value
      const written = utf8(jsonOf(change(own)))
      try {
        return await once(
          this.zk,
          this.marks,
          [{ op: 'setData', path: this.path, data: written, version }],
          options,
        )
      } catch (error) {
        if (!isKeeperError(error, 'BADVERSION')) throw error
      }
    }
  }

  private revisionOf(
    { data, stat, error }: NonNullable<Content>,
    last: Revision<T> | undefined,
  ): Revision<T> {
    try {
      if (error !== undefined) throw error
      return { version: stat.version, value: this.parse(data) }
    } catch (error) {
      if (last === undefined) throw error
      return { version: stat.version, value: last.value, error: error as Error }
    }
  }

  private parse(data: Uint8Array | null): T {
    if (data === null || data.length === 0) return this.initial
    try {
      return JSON.parse(fromUtf8(data)) as T
    } catch (error) {
      throw new SyntaxError(
        `${this.path} has no JSON in it: ${error instanceof Error ? error.message : error}`,
      )
    }
  }
}

/** A function that changes the value in place and returns nothing, or is async, would empty the node. */
function jsonOf(value: unknown): string {
  const isPromise = typeof (value as { then?: unknown } | undefined | null)?.then === 'function'
  const json = isPromise ? undefined : JSON.stringify(value)
  expectArgument(json !== undefined, 'change', 'a function that returns the new value', value)
  return json
}

/**
 * A {@link JsonNode} that keeps its value in the child `current` of the path, and its marks in `marks`. It is for paths that hold such a value already. New
 * programs take a {@link JsonNode}, which reads the very node that it is given.
 */
export class Configuration<T> extends JsonNode<T> {
  /** @param initial the value while the node is empty. It is not stored in the node, so give every program the same one */
  constructor(zk: ZooKeeper, path: string, initial: T) {
    super(zk, `${path}/current`, initial, `${path}/marks`)
  }
}
