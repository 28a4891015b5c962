import { type SessionId, ShortLivedMap, type Zxid } from '../kernel/index.ts'
import { OpCode, type Transaction } from '../wire/index.ts'
import type { FinalRequestProcessor } from './final-processor.ts'
import { needsQuorum, type Request } from './request.ts'

const CREATES: ReadonlySet<number> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
])

/**
 * Enforces the ordering guarantees. Committed transactions are applied in the order in which they
 * arrive, which is zxid order. The requests of one session are answered in the order in which it
 * sent them: requests behind an uncommitted write wait, while other sessions keep reading.
 *
 * A committed transaction answers a request at this server if it matches the oldest waiting write
 * of its session. Source: `CommitProcessor`, most of whose difficulty comes from threads that read
 * while it commits.
 */
export class CommitProcessor {
  private readonly next: FinalRequestProcessor
  /** Whether sync waits for the leader (on learners), or passes like a read. */
  private readonly syncWaits: boolean
  /** For each session: its oldest uncommitted write, and all its later requests. */
  private readonly waiting = new ShortLivedMap<SessionId, Request[]>()
  /** Syncs of this server's clients that the leader has not answered, oldest first. */
  private readonly pendingSyncs: Request[] = []

  constructor(next: FinalRequestProcessor, syncWaits: boolean) {
    this.next = next
    this.syncWaits = syncWaits
  }

  /** Sessions with a request that waits. */
  get waitingSessions(): number {
    return this.waiting.size
  }

  /** Handles a request from a client of this server, or a write that a learner has forwarded. */
  process(request: Request): void {
    const waits = this.needsCommit(request)
    if (waits && request.type === OpCode.sync) this.pendingSyncs.push(request)
    const queue = this.waiting.get(request.sessionId)
    // Even a read waits behind an earlier write of its session, so that it sees that write.
    if (queue !== undefined) queue.push(request)
    else if (waits) this.waiting.set(request.sessionId, [request])
    else this.next.answer(request)
  }

  /** The next transaction in zxid order is committed. */
  commit(transaction: Transaction, zxid: Zxid, bytes: Uint8Array): void {
    const { clientId } = transaction.header
    const queue = this.waiting.get(clientId)

    // On a learner, most transactions answer no request: their clients are on other servers.
    if (queue === undefined || !isResultOf(queue[0]!, transaction)) {
      this.next.apply(transaction, zxid, bytes, null)
      return
    }

    // The reads behind this write must be answered now: the next commit may be a later write of the
    // same session, which they must not see.
    this.next.apply(transaction, zxid, bytes, queue.shift()!)
    this.drain(clientId, queue)
  }

  /** The leader has answered the oldest sync. */
  syncAnswered(): void {
    // A SYNC packet names no request. The connection to the leader keeps the order.
    const request = this.pendingSyncs.shift()
    if (request === undefined) return
    request.synced = true
    const queue = this.waiting.get(request.sessionId)
    if (queue !== undefined) this.drain(request.sessionId, queue)
  }

  /** Answers the requests at the head of the queue, up to the next uncommitted write. */
  private drain(sessionId: SessionId, queue: Request[]): void {
    let done = 0
    while (done < queue.length && !this.needsCommit(queue[done]!)) this.next.answer(queue[done++]!)
    if (done === queue.length) this.waiting.delete(sessionId)
    else if (done > 0) queue.splice(0, done)
  }

  private needsCommit(request: Request): boolean {
    // A request that has failed here never reaches the leader, so no commit will come for it.
    if (request.error !== 0) return false
    return (
      needsQuorum(request) || (this.syncWaits && request.type === OpCode.sync && !request.synced)
    )
  }
}

/**
 * The cxid alone does not decide. The leader expires a session with the cxid 0, which some clients
 * use too, and a client that has moved away may use the same cxid again at its new server.
 */
function isResultOf(request: Request, { header }: Transaction): boolean {
  if (request.cxid !== header.cxid || request.type === OpCode.sync) return false
  if (header.type === request.type || header.type === OpCode.error) return true
  return CREATES.has(header.type) && CREATES.has(request.type)
}
