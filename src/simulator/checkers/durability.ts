/**
 * An acknowledged write is never lost. After the faults have ended and all servers have restarted
 * from their disks, every server has every acknowledged write, and all servers agree.
 */
import { formatId, fromUtf8, type Zxid } from '../../kernel/index.ts'
import { CreateMode, KeeperErrorCode } from '../../wire/index.ts'
import {
  formatOperation,
  type History,
  isContended,
  isWrite,
  type Operation,
} from '../workload/history.ts'
import { MEMBERS } from './membership.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  subjectOf,
  unknown,
  type Verdict,
  violated,
} from './verdict.ts'

const EPHEMERAL_MODES: readonly number[] = [CreateMode.EPHEMERAL, CreateMode.EPHEMERAL_SEQUENTIAL]

/** What clients know of one znode. */
interface Expectation {
  readonly path: string
  /** The acknowledged write with the highest zxid that made or changed it. */
  last: Operation | null
  /** The acknowledged delete with the highest zxid. */
  deleted: Operation | null
  /** A client sent a delete and never received the reply. */
  maybeDeleted: boolean
  /** The checker `ephemerals` is responsible for such znodes. */
  isEphemeral: boolean
}

export class Durability implements Checker {
  readonly name = 'durability'

  judge({ history, servers, audits }: FinishedRun): Verdict {
    const unasked = servers.filter((server) => !audits.has(server))
    const expectations = expectationsOf(history)
    const lost: string[] = []
    const writes: Operation[] = []
    for (const [server, answers] of audits) {
      for (const answer of answers) {
        const expected = expectations.get((answer.request as { path: string }).path)
        const fault = expected && errorOf(expected, answer)
        if (!fault) continue
        lost.push(`${server}: ${fault}`)
        writes.push((expected.deleted ?? expected.last)!)
      }
    }
    if (lost.length > 0) {
      return violated(
        this.name,
        `${lost.length} acknowledged changes are not what a server shows after the last restart.`,
        lost,
        subjectOf(writes),
      )
    }

    const different = differences(audits)
    if (different.length > 0) {
      return violated(
        this.name,
        `Servers differ in ${different.length} znodes after the last restart.`,
        different,
      )
    }

    if (unasked.length > 0)
      return unknown(this.name, `${unasked.join(', ')} did not answer after the last restart.`)
    return holds(
      this.name,
      `All ${history.acknowledged().length} acknowledged writes are on all ` +
        `${servers.length} servers.`,
    )
  }
}

/** What the clients know about each znode, by path. */
export function expectationsOf(history: History): Map<string, Expectation> {
  const expectations = new Map<string, Expectation>()
  const of = (path: string) => {
    let expectation = expectations.get(path)
    if (expectation === undefined) {
      expectation = { path, last: null, deleted: null, maybeDeleted: false, isEphemeral: false }
      expectations.set(path, expectation)
    }
    return expectation
  }

  for (const operation of history.operations) {
    const { request, outcome, answer, zxid } = operation
    if (!isWrite(operation) || !('path' in request) || isContended(request.path)) continue
    if (request.kind === 'delete') {
      const expectation = of(request.path)
      if (outcome === 'ok') expectation.deleted = operation
      else if (outcome !== 'failed') expectation.maybeDeleted = true
    } else if (outcome === 'ok') {
      const expectation = of(answer.path ?? request.path)
      if (expectation.last === null || expectation.last.zxid < zxid) expectation.last = operation
      if (request.kind === 'create' && EPHEMERAL_MODES.includes(request.mode))
        expectation.isEphemeral = true
    }
  }
  return expectations
}

/** Returns why the reply is wrong, or null if it is right. */
function errorOf(
  { path, last, deleted, maybeDeleted, isEphemeral }: Expectation,
  read: Operation,
): string | null {
  const exists = read.error === 0
  if (!exists && read.error !== KeeperErrorCode.NONODE) return null
  if (isEphemeral) return null

  if (deleted !== null) {
    return exists && createdBefore(read, deleted.zxid)
      ? `${path} is there in spite of: ${formatOperation(deleted)}`
      : null
  }

  if (last === null) return null
  if (!exists)
    return maybeDeleted ? null : `${path} is missing in spite of: ${formatOperation(last)}`

  const mzxid = read.answer.stat?.mzxid ?? 0n
  if (mzxid < last.zxid)
    return `${path} is as of ${formatId(mzxid)}, before: ${formatOperation(last)}`

  const data = read.answer.data
  const written = 'data' in last.request ? fromUtf8(last.request.data) : ''
  if (mzxid === last.zxid && data && fromUtf8(data) !== written)
    return `${path} holds ‘${fromUtf8(data).trimEnd()}’ after: ${formatOperation(last)}`
  return null
}

function createdBefore({ answer }: Operation, zxid: Zxid): boolean {
  return (answer.stat?.czxid ?? 0n) <= zxid
}

/** Lists the reads to which two servers gave different replies. */
function differences(audits: ReadonlyMap<string, readonly Operation[]>): string[] {
  const [first, ...rest] = audits
  if (first === undefined) return []
  const found: string[] = []
  const expected = first[1].map(formatReply)
  for (const [server, answers] of rest) {
    answers.forEach((answer, i) => {
      const other = first[1][i]
      if (other !== undefined && formatReply(answer) !== expected[i] && !hasExpired(other, answer))
        found.push(`${first[0]}: ${formatReply(other)} – ${server}: ${formatReply(answer)}`)
    })
  }
  return found
}

/**
 * The servers are read one after another while sessions expire, so an ephemeral znode may disappear
 * in between. It must never reappear.
 */
function hasExpired(earlier: Operation, later: Operation): boolean {
  return (
    (earlier.answer.stat?.ephemeralOwner ?? 0n) !== 0n && later.error === KeeperErrorCode.NONODE
  )
}

function formatReply({ request, error, answer }: Operation): string {
  const path = 'path' in request ? request.path : ''
  if (error !== 0) return `${path} error ${error}`
  const { stat, data } = answer
  // Each server stamps /zookeeper/config with its own clock.
  const mtime = path === MEMBERS ? 'local' : stat?.mtime
  const numbers =
    stat &&
    `czxid ${formatId(stat.czxid)} mzxid ${formatId(stat.mzxid)} version ${stat.version} ` +
      `cversion ${stat.cversion} mtime ${mtime}`
  return (
    `${path} ‘${data ? fromUtf8(data).trimEnd() : ''}’ ${numbers} owner ` +
    `${stat && formatId(stat.ephemeralOwner)} children ${stat?.numChildren}`
  )
}
