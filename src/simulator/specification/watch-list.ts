/** The specification of watches: one list, which every change searches from beginning to end. */
import { type ACL, Perms, type SetWatches2, type Stat } from '../../wire/index.ts'
import { permits } from './permissions.ts'
import type { Caller, WatchEvent } from './requests.ts'

/** `acl` is that of the znode at `path`. */
export type Change = WatchEvent & { readonly acl: readonly ACL[] }
export type Notification = WatchEvent & { readonly caller: Caller }

interface Watch {
  readonly caller: Caller
  readonly kind: 'data' | 'child' | 'persistent' | 'recursive'
  readonly path: string
}

export class WatchList {
  readonly notifications: Notification[] = []
  private readonly watches = new Set<Watch>()

  add(caller: Caller, kind: Watch['kind'], path: string): void {
    this.watches.add({ caller, kind, path })
  }

  /** A caller gets one event, however many of its watches fire, and only if it may read. */
  fire({ type, path, acl }: Change): void {
    const callers = new Set<Caller>()
    for (const watch of this.watches) {
      if (!fires(watch, { type, path })) continue
      if (watch.kind === 'data' || watch.kind === 'child') this.watches.delete(watch)
      if (permits(acl, watch.caller, Perms.READ)) callers.add(watch.caller)
    }
    for (const caller of callers) this.notifications.push({ caller, type, path })
  }

  /** On a new connection, a one-shot watch fires at once if the Stat shows a missed change. */
  restore(caller: Caller, lists: SetWatches2, statOf: (path: string) => Stat | undefined): void {
    const notify = (type: WatchEvent['type'], path: string) =>
      this.notifications.push({ caller, type, path })

    for (const path of lists.dataWatches) {
      const stat = statOf(path)
      if (stat === undefined) notify('NodeDeleted', path)
      else if (stat.mzxid > lists.relativeZxid) notify('NodeDataChanged', path)
      else this.add(caller, 'data', path)
    }

    for (const path of lists.existWatches) {
      if (statOf(path) !== undefined) notify('NodeCreated', path)
      else this.add(caller, 'data', path)
    }

    for (const path of lists.childWatches) {
      const stat = statOf(path)
      if (stat === undefined) notify('NodeDeleted', path)
      else if (stat.pzxid > lists.relativeZxid) notify('NodeChildrenChanged', path)
      else this.add(caller, 'child', path)
    }

    for (const path of lists.persistentWatches) this.add(caller, 'persistent', path)
    for (const path of lists.persistentRecursiveWatches) this.add(caller, 'recursive', path)
  }
}

function fires(watch: Watch, { type, path }: WatchEvent): boolean {
  switch (watch.kind) {
    case 'data':
      return path === watch.path && type !== 'NodeChildrenChanged'
    case 'child':
      return path === watch.path && (type === 'NodeChildrenChanged' || type === 'NodeDeleted')
    case 'persistent':
      return path === watch.path
    case 'recursive': {
      const isWithin = watch.path === '/' || `${path}/`.startsWith(`${watch.path}/`)
      return isWithin && type !== 'NodeChildrenChanged'
    }
  }
}
