import { type Codec, JuteError } from '../jute/index.ts'
import type { Zxid } from '../kernel/index.ts'
import type { AccessControl, TreeChange, TxnResult, ZKDatabase } from '../tree/index.ts'
import type { WatchEvent, Watches } from '../watches/index.ts'
import {
  Create2Response,
  CreateResponse,
  ErrorResponse,
  type EventTypeName,
  GetDataResponse,
  KeeperErrorCode,
  MultiHeader,
  OpCode,
  Perms,
  SetACLResponse,
  SetDataResponse,
  type Transaction,
} from '../wire/index.ts'
import { ChildListCache } from './child-list-cache.ts'
import type { PipelineEffect } from './effects.ts'
import { type MemoryBudget, memoryBudget, roomForWatches } from './memory-budget.ts'
import type { OutstandingChanges } from './outstanding-changes.ts'
import { decodeMulti } from './prep/multi.ts'
import type { ReadService } from './read-service.ts'
import { readAnswers } from './reads.ts'
import { notificationFrame, replyFrame } from './replies.ts'
import { isWrite, type Request } from './request.ts'
import type { Identities, RequestRules } from './rules.ts'

/**
 * The last processor, and the only one that touches the tree: it applies transactions, and answers
 * reads from the tree as it is. Source: `FinalRequestProcessor.processRequest`.
 */
export class FinalRequestProcessor implements ReadService {
  readonly database: ZKDatabase
  readonly watches: Watches
  readonly access: AccessControl
  readonly childLists: ChildListCache
  private readonly memory: MemoryBudget
  private readonly identities: Identities
  private readonly out: PipelineEffect[]
  /** The changes that are prepared but not applied. Null on learners, which prepare nothing. */
  private readonly changes: OutstandingChanges | null

  /** @param out collects the effects */
  constructor(
    database: ZKDatabase,
    watches: Watches,
    rules: RequestRules,
    identities: Identities,
    changes: OutstandingChanges | null,
    out: PipelineEffect[],
  ) {
    this.database = database
    this.watches = watches
    this.access = rules.access
    this.memory = rules.memory ?? memoryBudget()
    this.childLists = new ChildListCache(rules.cachedChildLists)
    this.identities = identities
    this.changes = changes
    this.out = out
  }

  /**
   * Applies a committed transaction.
   * @param request its request, if this server has queued it; answered if its client is here
   */
  apply(transaction: Transaction, zxid: Zxid, bytes: Uint8Array, request: Request | null): void {
    const isAnswered = request !== null && request.connection !== 0
    const result = this.database.apply(transaction, isAnswered)
    // Only now does the tree show what the records of this transaction stood for.
    this.changes?.applied(zxid)

    // Events go out before the reply, so that no client sees a change before its watch has fired.
    for (const change of result.changes)
      for (const event of this.watches.fire(change)) this.notifyIfReadable(change, event, zxid)

    this.out.push({ kind: 'applied', zxid, bytes })
    if (isAnswered) this.answerWrite(request, transaction, result)
    if (transaction.txn.kind === 'closeSession')
      this.out.push({ kind: 'sessionClosed', sessionId: transaction.header.clientId })
  }

  /** Answers a read, or a request that failed before it became a transaction. */
  answer(request: Request): void {
    if (request.isLocal) return this.answerLocally(request)
    if (request.connection === 0) return

    const answer = readAnswers.get(request.type)
    const isUnknown = answer === undefined && !isWrite(request.type)
    if (isUnknown || request.error === KeeperErrorCode.UNIMPLEMENTED)
      return this.unimplemented(request)
    if (request.error !== 0 || answer === undefined) return this.refuse(request, request.error)

    try {
      this.reply(request, answer(this, request))
    } catch (error) {
      if (!(error instanceof JuteError)) throw error
      this.refuse(request, KeeperErrorCode.MARSHALLINGERROR)
    }
  }

  /**
   * A connection's watches may use only as much memory as is still free, so that one connection
   * cannot crowd out the others.
   */
  mayWatch(connection: number): boolean {
    const { memory, database, watches } = this
    return watches.footprintOf(connection) < roomForWatches(memory, database.tree, watches)
  }

  /** Sends a watch event. `zxid` is the transaction that caused it, or -1 if that is unknown. */
  notify(connection: number, type: EventTypeName, path: string, zxid: Zxid): void {
    this.out.push({
      kind: 'reply',
      connection,
      bytes: notificationFrame(type, path, zxid),
      request: null,
    })
  }

  /**
   * An event reveals that a znode exists, so only clients that may read the znode get it. The watch
   * is used up in any case. For a changed list of children, the parent's ACL counts. Source:
   * `NIOServerCnxn.process` (3.8.4, ZOOKEEPER-4799).
   */
  private notifyIfReadable(
    change: TreeChange,
    { watcher, type, path }: WatchEvent,
    zxid: Zxid,
  ): void {
    const acl = type === 'NodeChildrenChanged' ? (change.parentAcl ?? []) : change.acl
    if (this.access.permits(acl, Perms.READ, this.identities.authInfoOf(watcher)))
      this.notify(watcher, type, path, zxid)
  }

  /** Opens or closes a local session. */
  private answerLocally(request: Request): void {
    const { connection, cxid, sessionId, type } = request
    if (type === OpCode.createSession) {
      this.out.push({ kind: 'sessionCreated', connection, sessionId, valid: true })
      return
    }
    if (connection !== 0) this.reply(request, replyFrame(cxid, this.database.lastProcessedZxid, 0))
    this.out.push({ kind: 'sessionClosed', sessionId })
  }

  private reply(request: Request, bytes: Uint8Array): void {
    this.out.push({ kind: 'reply', connection: request.connection, bytes, request })
  }

  /** Source: `UnimplementedRequestProcessor`. */
  private unimplemented(request: Request): void {
    const { connection, cxid, type } = request
    this.reply(request, replyFrame(cxid, -1n, KeeperErrorCode.UNIMPLEMENTED))
    this.out.push({
      kind: 'closeClient',
      connection,
      reason: `operation ${type} is not for clients`,
    })
  }

  private refuse(request: Request, code: number): void {
    // A client whose session has moved loses this connection. With an error code, its library would
    // only pass the error on and stay here.
    if (code === KeeperErrorCode.SESSIONMOVED) {
      this.out.push({
        kind: 'closeClient',
        connection: request.connection,
        reason: 'the session has moved to another server',
      })
      return
    }
    this.reply(request, replyFrame(request.cxid, this.database.lastProcessedZxid, code))
  }

  private answerWrite(request: Request, { header, txn }: Transaction, result: TxnResult): void {
    const { connection, cxid, sessionId } = request
    const zxid = this.database.lastProcessedZxid
    if (txn.kind === 'error') return this.refuse(request, txn.err)
    if (request.type === OpCode.createSession) {
      this.out.push({ kind: 'sessionCreated', connection, sessionId, valid: true })
      return
    }

    if (request.type === OpCode.multi) {
      if (result.results?.some(({ err }) => err === KeeperErrorCode.SESSIONMOVED))
        return this.refuse(request, KeeperErrorCode.SESSIONMOVED)
      this.reply(
        request,
        replyFrame(cxid, zxid, 0, MultiResponse, asAsked(request, result.results ?? [])),
      )
      return
    }

    if (result.err !== 0) return this.refuse(request, result.err)
    if (txn.kind === 'reconfig') {
      return this.reply(
        request,
        replyFrame(cxid, zxid, 0, GetDataResponse, { data: txn.data, stat: result.stat! }),
      )
    }

    this.reply(request, writeReply(request.type, cxid, zxid, result))
    if (header.type === OpCode.closeSession) {
      this.out.push({
        kind: 'closeClient',
        connection,
        reason: 'the client has closed its session',
      })
    }
  }
}

function writeReply(type: number, cxid: number, zxid: Zxid, { path, stat }: TxnResult): Uint8Array {
  switch (type) {
    case OpCode.create:
      return replyFrame(cxid, zxid, 0, CreateResponse, { path: path! })
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return replyFrame(cxid, zxid, 0, Create2Response, {
        path: path!,
        stat: stat!,
      })
    case OpCode.setData:
      return replyFrame(cxid, zxid, 0, SetDataResponse, { stat: stat! })
    case OpCode.setACL:
      return replyFrame(cxid, zxid, 0, SetACLResponse, { stat: stat! })
    default:
      return replyFrame(cxid, zxid, 0)
  }
}

/** A create2 in a multi is logged as a create, so only the request shows that it wants a Stat. */
function asAsked({ payload }: Request, results: readonly TxnResult[]): readonly TxnResult[] {
  if (!results.some(({ kind }) => kind === 'create')) return results
  const operations = decodeMulti(payload)
  return results.map((result, i) => {
    const asked = operations[i]
    const isCreate2 = result.kind === 'create' && asked?.type === 'create' && asked.wantsStat
    return isCreate2 ? { ...result, kind: 'create2' } : result
  })
}

/**
 * The answer to a multi: per operation its header and result. Source: `MultiResponse.serialize`.
 */
const MultiResponse: Pick<Codec<readonly TxnResult[]>, 'write'> = {
  write(writer, results) {
    // If one operation fails, all are errors: 0 before it, and RUNTIMEINCONSISTENCY after it.
    const failed = results.some((result) => result.err !== 0)
    for (const result of results) {
      if (failed) {
        MultiHeader.write(writer, { type: OpCode.error, done: false, err: result.err })
        ErrorResponse.write(writer, { err: result.err })
        continue
      }
      const type =
        result.kind === 'createContainer' || result.kind === 'createTTL'
          ? OpCode.create2
          : OpCode[result.kind]
      MultiHeader.write(writer, { type, done: false, err: 0 })
      if (type === OpCode.create) CreateResponse.write(writer, { path: result.path! })
      else if (type === OpCode.create2)
        Create2Response.write(writer, { path: result.path!, stat: result.stat! })
      else if (type === OpCode.setData) SetDataResponse.write(writer, { stat: result.stat! })
    }
    MultiHeader.write(writer, { type: -1, done: true, err: -1 })
  },
}
