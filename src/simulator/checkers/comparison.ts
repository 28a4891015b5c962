/**
 * Repeats a run on the specification. The zxids give the order, so no search is needed: a write
 * comes at its own zxid, and a read after the write whose zxid its reply carries. The specification
 * gets the clients' *requests*. The transactions only show when a write took effect, and what the
 * servers have done by themselves: they expire sessions, containers and TTL znodes.
 */
import { formatId, type Millis, type Zxid } from '../../kernel/index.ts'
import { KeeperErrorCode, keeperErrorName, type Transaction } from '../../wire/index.ts'
import type { Answer, Caller, Reply, WatchEvent } from '../specification/requests.ts'
import { SequentialZooKeeper } from '../specification/sequential-zookeeper.ts'
import { formatRequest, pathsOf, WRITES } from '../workload/history.ts'
import type { DecodedTranscript, Exchange } from '../workload/transcript.ts'
import { differenceOf } from './difference.ts'
import { couldBecome, isRefusal } from './transactions.ts'
import type { Subject } from './verdict.ts'

/** The znodes of one server at one moment. */
export interface TreeCopy {
  readonly server: string
  /** Null at the end of the run. */
  readonly at: Millis | null
  readonly zxid: Zxid
  readonly znodes: Map<string, Pick<Answer, 'data' | 'acl' | 'stat'>>
}

/** The run differs from the specification. */
export class Mismatch extends Error {
  readonly about: Partial<Subject>

  constructor(sentence: string, about: Partial<Subject>) {
    super(sentence)
    this.about = about
  }
}

type Answered = Required<Exchange>

/** The specification has no timeouts, and assumes valid paths. These refusals are not compared. */
const UNSPECIFIED: readonly number[] = [
  KeeperErrorCode.SESSIONEXPIRED,
  KeeperErrorCode.BADARGUMENTS,
]

/** The servers maintain `/zookeeper` themselves, so the specification does not cover it. */
export function isReserved(path: string): boolean {
  return `${path}/`.startsWith('/zookeeper/')
}

/** Throws a {@link Mismatch} at the first difference. Returns how much it has compared. */
export function compareWithSpecification(
  connections: readonly DecodedTranscript[],
  transactions: readonly Transaction[],
  trees: readonly TreeCopy[],
): { readonly replies: number; readonly events: number } {
  const exchanges = connections.flatMap((one) => one.exchanges)
  const answered = exchanges.filter((one): one is Answered => one.received !== undefined)
  const comparison = new Comparison(exchanges)

  // The sort is stable, so the steps with one zxid stay in the order of this list.
  const steps = [
    ...transactions.map((one) => ({ zxid: one.header.zxid, run: () => comparison.commit(one) })),
    ...answered.map((one) => ({ zxid: one.received.zxid, run: () => comparison.checkReply(one) })),
    ...trees.map((one) => ({ zxid: one.zxid, run: () => comparison.checkTree(one) })),
  ]
  for (const { run } of steps.sort((a, b) => Number(a.zxid - b.zxid))) run()

  for (const one of connections) comparison.checkLastEvents(one)
  return comparison.compared
}

class Comparison {
  readonly compared = { replies: 0, events: 0 }
  private readonly zookeeper = new SequentialZooKeeper()
  /** The writes by session and xid. */
  private readonly writes = new Map<string, Exchange[]>()
  /** The specification's replies to the writes that it has carried out. */
  private readonly results = new Map<Exchange, Reply>()
  /** The events that each connection has yet to receive. Events of equal rank have no order. */
  private readonly due = new Map<Caller, (WatchEvent & { readonly rank: number })[]>()
  private rank = 0

  constructor(exchanges: readonly Exchange[]) {
    for (const write of exchanges.filter(isWrite)) {
      const key = `${write.caller.sessionId} ${write.xid}`
      this.writes.set(key, [...(this.writes.get(key) ?? []), write])
    }
  }

  commit({ header, txn }: Transaction): void {
    const { zookeeper } = this
    const { clientId, cxid, zxid } = header
    if (txn.kind === 'createSession' || ('path' in txn && isReserved(txn.path))) return
    zookeeper.now = header

    const writes = this.writes.get(`${clientId} ${cxid}`) ?? []
    const answered = writes.find((one) => one.received?.zxid === zxid && isSpecified(one))
    if (answered !== undefined) {
      this.results.set(answered, zookeeper.execute(answered.caller, answered.request!))
    } else if (txn.kind === 'closeSession') {
      zookeeper.execute({ sessionId: clientId, user: null }, txn)
    } else if (txn.kind === 'deleteContainer') {
      this.expireZnode(txn.path, zxid)
    } else if (!isRefusal(txn)) {
      const unanswered = writes.filter((one) => !one.received && !this.results.has(one))
      const candidates = unanswered.filter(({ request }) => couldBecome(request!, txn))
      this.commitOneOf(candidates, zxid)
    }

    // A session's ephemeral znodes are deleted in any order.
    this.queueEvents(txn.kind !== 'closeSession')
  }

  checkReply(exchange: Answered): void {
    const { caller, request } = exchange
    const { at, zxid, reply, events } = exchange.received
    const title = request === null ? 'ping' : formatRequest(request)
    const names = [...(request === null ? [] : pathsOf(request)), formatId(zxid)]
    const about = { at, clients: [caller.client], names }

    if (isSpecified(exchange)) {
      const expected = isWrite(exchange) ? this.results.get(exchange) : this.read(exchange)
      const difference = expected ? differenceOf(reply, expected) : 'a reply without a transaction'
      if (difference !== null)
        throw new Mismatch(`${caller.client}'s ${title} got ${difference}.`, about)
      this.compared.replies++
    }

    this.checkEvents(caller, events, at)
    const [missing] = this.due.get(caller) ?? []
    if (missing === undefined) return

    const event = formatEvent(missing)
    const sentence = `${caller.client} got no ${event} before the reply to its ${title}.`
    throw new Mismatch(sentence, { ...about, names: [missing.path, ...names] })
  }

  /** The connection has ended, so some of its events may be lost. */
  checkLastEvents(caller: DecodedTranscript): void {
    // Only the reply would show from which state the events of a `setWatches` come.
    const pending = caller.exchanges.find(({ received }) => received === undefined)
    if (pending?.request?.kind !== 'setWatches2') this.checkEvents(caller, caller.lastEvents)
  }

  checkTree({ server, at, zxid, znodes }: TreeCopy): void {
    for (const path of new Set([...znodes.keys(), ...this.zookeeper.znodes.keys()])) {
      if (isReserved(path)) continue
      const znode = this.zookeeper.znodes.get(path)
      const expected = znode && { data: znode.data, acl: znode.acl, stat: znode.stat }
      const difference = differenceOf(znodes.get(path), expected)
      if (difference === null) continue

      const sentence = `${path} on ${server} is wrong at ${formatId(zxid)}: ${difference.trim()}.`
      throw new Mismatch(sentence, { at, names: [path] })
    }
  }

  private read({ caller, request }: Exchange): Reply {
    const reply = this.zookeeper.execute(caller, request!)
    this.queueEvents(true)
    return reply
  }

  private expireZnode(path: string, zxid: Zxid): void {
    if (this.zookeeper.expireZnode(path)) return
    const sentence = `The leader deleted ${path} in ${formatId(zxid)}, although it had not expired.`
    throw new Mismatch(sentence, { names: [path, formatId(zxid)] })
  }

  /** A write has succeeded, and its reply was lost. It is safe to try: a refusal has no effect. */
  private commitOneOf(candidates: readonly Exchange[], zxid: Zxid): void {
    let reason = 'no client has asked for it'
    for (const write of candidates) {
      const { caller, request } = write
      const reply = this.zookeeper.execute(caller, request!)
      if (errorOf(reply) === 0) return void this.results.set(write, reply)

      const error = keeperErrorName(errorOf(reply))
      reason = `${caller.client}'s ${formatRequest(request!)} must fail with ${error}`
    }

    const names = [...candidates.flatMap(({ request }) => pathsOf(request!)), formatId(zxid)]
    throw new Mismatch(`${formatId(zxid)} took effect, but ${reason}.`, { names })
  }

  private queueEvents(areOrdered: boolean): void {
    for (const { caller, type, path } of this.zookeeper.takeEvents()) {
      if (!this.due.has(caller)) this.due.set(caller, [])
      if (!isReserved(path)) this.due.get(caller)!.push({ type, path, rank: this.rank })
      if (areOrdered) this.rank++
    }
    this.rank++
  }

  private checkEvents(caller: DecodedTranscript, events: readonly WatchEvent[], at?: Millis): void {
    const due = this.due.get(caller) ?? []
    for (const event of events.filter(({ path }) => !isReserved(path))) {
      const index = due.findIndex(({ type, path }) => type === event.type && path === event.path)
      if (index === -1 || due[index]!.rank !== due[0]!.rank) {
        const expected = due[0] === undefined ? 'no event' : formatEvent(due[0])
        const sentence = `${caller.client} got ${formatEvent(event)} when ${expected} was due.`
        throw new Mismatch(sentence, {
          at: at ?? null,
          clients: [caller.client],
          names: [event.path],
        })
      }

      due.splice(index, 1)
      this.compared.events++
    }
  }
}

function isWrite({ request }: Exchange): boolean {
  return request !== null && WRITES.has(request.kind)
}

function isSpecified({ request, received }: Exchange): boolean {
  if (request === null || pathsOf(request).some(isReserved)) return false
  return received !== undefined && !UNSPECIFIED.includes(errorOf(received.reply))
}

/** A multi reports its error in the result of the part that has failed. */
function errorOf({ err, results }: Reply): number {
  return results?.find((result) => result.err !== 0)?.err ?? err
}

function formatEvent({ type, path }: WatchEvent): string {
  return `${type} of ${path}`
}
