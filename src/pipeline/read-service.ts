import type { Zxid } from '../kernel/index.ts'
import type { AccessControl, ZKDatabase } from '../tree/index.ts'
import type { Watches } from '../watches/index.ts'
import type { EventTypeName } from '../wire/index.ts'
import type { ChildListCache } from './child-list-cache.ts'

/** The state that a server needs to answer reads. */
export interface ReadService {
  readonly database: ZKDatabase
  readonly watches: Watches
  readonly access: AccessControl
  readonly childLists: ChildListCache
  /** Whether there is room for one more watch of this connection. */
  mayWatch(connection: number): boolean
  /** Sends a watch event. `zxid` is the transaction that caused it, or -1 if that is unknown. */
  notify(connection: number, type: EventTypeName, path: string, zxid: Zxid): void
}
