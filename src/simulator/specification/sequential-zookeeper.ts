/**
 * The specification: one ZooKeeper without replication, disk or pipeline. It carries out one
 * request at a time. It shares no code with the server, so that it can judge the server, and it is
 * as slow as it needs to be to stay obvious. `test/interop/specification.test.ts` compares it with
 * Apache ZooKeeper.
 */
import {
  type ACL,
  CreateMode,
  KeeperErrorCode,
  type KeeperErrorName,
  OPEN_ACL_UNSAFE,
  Perms,
  type Stat,
} from '../../wire/index.ts'
import { permits, withoutHash } from './permissions.ts'
import type {
  Answer,
  Caller,
  Create,
  MultiPart,
  Read,
  Reply,
  SetAcl,
  SetData,
  SpecifiedRequest,
  Versioned,
} from './requests.ts'
import { type Change, type Notification, WatchList } from './watch-list.ts'

/** A znode never changes. A write replaces it, so a copy of the map is a copy of the tree. */
interface Znode {
  readonly data: Uint8Array
  readonly acl: readonly ACL[]
  readonly stat: Stat
  /** How many children it has ever had. This is the number of its next sequential child. */
  readonly created: number
  readonly isContainer?: boolean
  readonly ttl?: bigint | undefined
}

const EPHEMERAL: readonly number[] = [CreateMode.EPHEMERAL, CreateMode.EPHEMERAL_SEQUENTIAL]
const SEQUENTIAL: readonly number[] = [
  CreateMode.PERSISTENT_SEQUENTIAL,
  CreateMode.EPHEMERAL_SEQUENTIAL,
  CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL,
]

export class SequentialZooKeeper {
  znodes = new Map<string, Znode>()
  /** The zxid and the time of the next write. An ensemble may choose them, so they are inputs. */
  now = { zxid: 0n, time: 0n }
  private readonly closedSessions = new Set<bigint>()
  private readonly watches = new WatchList()
  /** The changes that have not fired their watches yet. */
  private changes: Change[] = []

  constructor() {
    const empty = { data: new Uint8Array(), acl: OPEN_ACL_UNSAFE, stat: this.newStat(), created: 0 }
    this.znodes.set('/zookeeper', empty)
    this.znodes.set('/', empty)
    this.update('/', { numChildren: 1, cversion: -1 })
  }

  /** Carries out one request. A refused request changes no znode. */
  execute(caller: Caller, request: SpecifiedRequest | MultiPart): Reply {
    try {
      return { err: 0, ...this.answer(caller, request) }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      return { err: KeeperErrorCode[error.code] }
    }
  }

  /** The events of the last request. A client gets them before any later reply. */
  takeEvents(): Notification[] {
    for (const change of this.changes.splice(0)) this.watches.fire(change)
    return this.watches.notifications.splice(0)
  }

  /** The server deletes a container or a TTL znode by itself. Returns false if it must not. */
  expireZnode(path: string): boolean {
    const znode = this.znodes.get(path)
    if (znode === undefined || znode.stat.numChildren > 0) return false

    const isEmptied = znode.isContainer && znode.created > 0
    const isOld = znode.ttl !== undefined && this.now.time - znode.stat.mtime > znode.ttl
    if (!isEmptied && !isOld) return false

    this.remove(path)
    return true
  }

  private answer(caller: Caller, request: SpecifiedRequest | MultiPart): Answer {
    if (request.kind === 'closeSession') return this.closeSession(caller)
    if (request.kind === 'multi') return this.multi(caller, request.parts)
    if (this.closedSessions.has(caller.sessionId)) refuse('SESSIONEXPIRED')

    switch (request.kind) {
      case 'create':
        return this.create(caller, request)
      case 'delete':
        return this.delete(caller, request)
      case 'setData':
        return this.setData(caller, request)
      case 'setACL':
        return this.setAcl(caller, request)
      case 'check':
        checkVersion(request.version, this.find(caller, request.path, Perms.READ).stat.version)
        return {}
      case 'exists':
      case 'getData':
      case 'getChildren2':
        return this.read(caller, request)
      case 'getACL':
        return this.getAcl(caller, request.path)
      case 'sync':
        // A single server is never behind.
        return { path: request.path }
      case 'addWatch':
        this.watches.add(caller, request.mode === 0 ? 'persistent' : 'recursive', request.path)
        return {}
      case 'setWatches2':
        this.watches.restore(caller, request, (path) => this.znodes.get(path)?.stat)
        return {}
    }
  }

  // Writes. The order of the checks decides which error a client gets.

  private create(caller: Caller, request: Create): Answer {
    const { data, mode, ttl, acl = OPEN_ACL_UNSAFE } = request
    if (acl.length === 0) refuse('INVALIDACL')
    const parent = this.find(caller, parentOf(request.path), Perms.CREATE)
    const suffix = SEQUENTIAL.includes(mode) ? String(parent.created).padStart(10, '0') : ''
    const path = request.path + suffix
    if (this.znodes.has(path)) refuse('NODEEXISTS')
    if (parent.stat.ephemeralOwner !== 0n) refuse('NOCHILDRENFOREPHEMERALS')

    const ephemeralOwner = EPHEMERAL.includes(mode) ? caller.sessionId : 0n
    const stat = { ...this.newStat(), ephemeralOwner, dataLength: data.length }
    const isContainer = mode === CreateMode.CONTAINER
    this.znodes.set(path, { data, acl, stat, created: 0, isContainer, ttl })
    this.changes.push({ type: 'NodeCreated', path, acl })

    this.update(parentOf(path), {}, { created: parent.created + 1 })
    this.countChild(parentOf(path), +1)
    return { path, stat }
  }

  private delete(caller: Caller, { path, version }: Versioned): Answer {
    this.find(caller, parentOf(path), Perms.DELETE)
    const { stat } = this.znodes.get(path) ?? refuse('NONODE')
    checkVersion(version, stat.version)
    if (stat.numChildren > 0) refuse('NOTEMPTY')

    this.remove(path)
    return {}
  }

  private setData(caller: Caller, { path, data, version }: SetData): Answer {
    const { stat, acl } = this.find(caller, path, Perms.WRITE)
    checkVersion(version, stat.version)

    const { zxid, time } = this.now
    const changed = { version: stat.version + 1, mzxid: zxid, mtime: time, dataLength: data.length }
    this.changes.push({ type: 'NodeDataChanged', path, acl })
    return { stat: this.update(path, changed, { data }) }
  }

  private setAcl(caller: Caller, { path, acl, version }: SetAcl): Answer {
    if (acl.length === 0) refuse('INVALIDACL')
    const { stat } = this.find(caller, path, Perms.ADMIN)
    checkVersion(version, stat.aversion)

    return { stat: this.update(path, { aversion: stat.aversion + 1 }, { acl }) }
  }

  private multi(caller: Caller, parts: readonly MultiPart[]): Answer {
    const before = new Map(this.znodes)
    const results = parts.map((part) => this.execute(caller, part))
    const failed = results.findIndex(({ err }) => err !== 0)
    if (failed === -1) return { results }

    // One part has failed, so nothing has happened, and no watch fires.
    this.znodes = before
    this.changes = []
    const notTried = { err: KeeperErrorCode.RUNTIMEINCONSISTENCY }
    return { results: results.map(({ err }, i) => (i <= failed ? { err } : notTried)) }
  }

  private closeSession({ sessionId }: Caller): Answer {
    this.closedSessions.add(sessionId)
    for (const [path, { stat }] of this.znodes) {
      if (stat.ephemeralOwner === sessionId) this.remove(path)
    }
    return {}
  }

  // Reads.

  private read(caller: Caller, { kind, path, watch }: Read): Answer {
    // Only `exists` can watch a znode that is not there.
    if (watch && kind === 'exists' && !this.znodes.has(path)) this.watches.add(caller, 'data', path)
    const { data, stat } = this.find(caller, path, Perms.READ)
    if (watch) this.watches.add(caller, kind === 'getChildren2' ? 'child' : 'data', path)

    if (kind === 'exists') return { stat }
    if (kind === 'getData') return { data, stat }
    const below = [...this.znodes.keys()].filter((one) => one !== '/' && parentOf(one) === path)
    return { children: below.map((one) => one.slice(one.lastIndexOf('/') + 1)), stat }
  }

  private getAcl(caller: Caller, path: string): Answer {
    const { acl, stat } = this.find(caller, path, Perms.READ | Perms.ADMIN)
    return { acl: permits(acl, caller, Perms.ADMIN) ? acl : acl.map(withoutHash), stat }
  }

  // The tree.

  /** Refuses unless the znode exists, and the caller has one of the permissions. */
  private find(caller: Caller, path: string, permissions: number): Znode {
    const znode = this.znodes.get(path) ?? refuse('NONODE')
    if (!permits(znode.acl, caller, permissions)) refuse('NOAUTH')
    return znode
  }

  private remove(path: string): void {
    this.changes.push({ type: 'NodeDeleted', path, acl: this.znodes.get(path)!.acl })
    this.znodes.delete(path)
    this.countChild(parentOf(path), -1)
  }

  private countChild(path: string, difference: number): void {
    const { stat, acl } = this.znodes.get(path)!
    const numChildren = stat.numChildren + difference
    this.update(path, { numChildren, cversion: stat.cversion + 1, pzxid: this.now.zxid })
    this.changes.push({ type: 'NodeChildrenChanged', path, acl })
  }

  private update(path: string, changed: Partial<Stat>, fields: Partial<Znode> = {}): Stat {
    const znode = this.znodes.get(path)!
    const stat = { ...znode.stat, ...changed }
    this.znodes.set(path, { ...znode, ...fields, stat })
    return stat
  }

  private newStat(): Stat {
    const { zxid, time } = this.now
    const stamps = { czxid: zxid, mzxid: zxid, pzxid: zxid, ctime: time, mtime: time }
    const counts = { version: 0, cversion: 0, aversion: 0, dataLength: 0, numChildren: 0 }
    return { ...stamps, ...counts, ephemeralOwner: 0n }
  }
}

/** It is not an `Error`, because a refusal is an ordinary result and needs no stack trace. */
class Refusal {
  readonly code: KeeperErrorName

  constructor(code: KeeperErrorName) {
    this.code = code
  }
}

function refuse(code: KeeperErrorName): never {
  throw new Refusal(code)
}

function checkVersion(expected: number, actual: number): void {
  if (expected !== -1 && expected !== actual) refuse('BADVERSION')
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/'
}
