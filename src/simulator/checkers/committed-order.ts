/**
 * All servers deliver the same transactions in the same order, and a committed transaction is never
 * lost. This covers Zab's prefix consistency, total order, integrity and leader completeness. The
 * checker keeps the one committed sequence, and compares every serving server with it. A
 * server that reports a digest mismatch is a violation too.
 * Source: Zab (DSN 2011), section III.
 */
import { JuteError } from '../../jute/index.ts'
import { counterOf, epochOf, equalBytes, formatId, type Zxid } from '../../kernel/index.ts'
import { decodeTransaction, type Transaction } from '../../wire/index.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  type Observed,
  type Verdict,
  violated,
} from './verdict.ts'

const NO_BYTES = new Uint8Array(0)

type Place = Pick<Observed, 'at' | 'host'>

interface Copy {
  /** The zxids in the server's snapshot and log, in order. */
  log: Zxid[]
  /**
   * The log before the leader's snapshot replaced it. A restart returns to this log until the
   * snapshot is durable.
   */
  former: Zxid[]
  /** The number of transactions that the server has applied. */
  applied: number
  serving: boolean
  /** The leader that the server elected last. */
  leader: string
}

export class CommittedOrder implements Checker {
  readonly name = 'committed-order'
  /** What the ensemble has committed, in order. */
  readonly committed: Zxid[] = []
  private readonly contents = new Map<Zxid, Uint8Array>()
  private readonly copies = new Map<string, Copy>()
  /** Caches the result of {@link transactions}, which several checkers need. */
  private decoded: readonly Transaction[] | null = null
  /**
   * Only the history after this zxid is checked. It is null after a rebuild, until the first server
   * has loaded the new data.
   */
  private base: Zxid | null = 0n
  violation: Verdict | null = null

  observe({ at, host, fact }: Observed): void {
    const copy = this.copyOf(host)
    const place = { at, host }
    this.decoded = null

    switch (fact.kind) {
      case 'rebuilt':
        this.copies.delete(host)
        this.committed.length = 0
        this.base = null
        break
      case 'elected':
        copy.leader = `s${fact.leader}`
        break
      case 'appended':
        if (this.isInBase(fact.zxid)) break
        this.checkContent(fact.zxid, fact.bytes, place)
        this.append(copy, fact.zxid, place)
        break
      case 'truncated':
        this.cut(copy, fact.zxid)
        break
      case 'restored':
        this.base ??= fact.zxid
        this.restore(copy, fact.zxid, fact.from, place)
        break
      case 'applied':
        if (this.isInBase(fact.zxid)) break
        this.checkContent(fact.zxid, fact.bytes, place)
        this.apply(copy, fact.zxid, place)
        break
      case 'serving':
        copy.serving = true
        copy.former = []
        this.serve(copy, fact, place)
        break
      case 'digestMismatch':
        // No fault changes a tree. So either the servers differ, or the alarm is false.
        this.fail(
          place,
          [fact.zxid],
          `found a wrong digest of its tree after ${formatId(fact.zxid)}.`,
        )
        break
      case 'stoppedServing':
      case 'ended':
        copy.serving = false
        break
      default:
        break
    }
  }

  judge(_run: FinishedRun): Verdict {
    return (
      this.violation ??
      holds(
        this.name,
        `All servers delivered the same ${this.committed.length} transactions in the same order.`,
      )
    )
  }

  /** The committed transactions in order, except those that cannot be decoded. */
  transactions(): Transaction[] {
    this.decoded ??= this.committed.flatMap((zxid) => {
      try {
        return decodeTransaction(this.contents.get(zxid) ?? NO_BYTES)
      } catch (error) {
        if (error instanceof JuteError) return []
        throw error
      }
    })
    return [...this.decoded]
  }

  private isInBase(zxid: Zxid): boolean {
    return this.base !== null && zxid <= this.base
  }

  private append(copy: Copy, zxid: Zxid, place: Place): void {
    const last = copy.log.at(-1) ?? 0n
    if (zxid > last) copy.log.push(zxid)
    else if (!copy.log.includes(zxid))
      this.fail(place, [zxid, last], `appended ${formatId(zxid)} behind ${formatId(last)}.`)
  }

  private cut(copy: Copy, zxid: Zxid): void {
    while (copy.log.length > 0 && copy.log.at(-1)! > zxid) copy.log.pop()
    copy.applied = Math.min(copy.applied, copy.log.length)
  }

  /**
   * A restore from disk drops what was not durable. A restore from the leader copies the leader's
   * history up to `zxid`.
   */
  private restore(copy: Copy, zxid: Zxid, from: 'disk' | 'leader', place: Place): void {
    const upTo = (log: readonly Zxid[]) => log.filter((other) => other <= zxid)
    const endsHere = (log: readonly Zxid[]) =>
      log.at(-1) === zxid || counterOf(zxid) === 0n || this.isInBase(zxid)

    if (from === 'leader') {
      copy.former = copy.log
      copy.log = upTo(this.copyOf(copy.leader).log)
    } else {
      const log = upTo(copy.log)
      copy.log = endsHere(log) ? log : upTo(copy.former)
      copy.former = []
    }
    copy.applied = copy.log.length

    if (endsHere(copy.log)) return
    this.fail(
      place,
      [zxid],
      `has a database at ${formatId(zxid)}, ` +
        `but its history ends with ${formatId(copy.log.at(-1) ?? 0n)}.`,
    )
  }

  private apply(copy: Copy, zxid: Zxid, place: Place): void {
    const next = copy.log[copy.applied]
    if (copy.applied > 0 && copy.log[copy.applied - 1]! >= zxid)
      return this.fail(place, [zxid], `applied ${formatId(zxid)} a second time.`)
    if (next === undefined) copy.log.push(zxid)
    else if (next !== zxid) {
      return this.fail(
        place,
        [zxid, next],
        `applied ${formatId(zxid)} where its log has ${formatId(next)}.`,
      )
    }
    copy.applied++
    if (copy.serving) this.deliver(copy, copy.applied - 1, place)
  }

  /**
   * When a server begins to serve, its whole log counts as committed, and a leader must have
   * everything that was committed before its epoch. A leader may lack commits of a later epoch: if
   * it was paused while another leader took over, it resumes, reads the old acks of its quorum, and
   * only then learns that it was replaced.
   */
  private serve(
    copy: Copy,
    { role, epoch, zxid }: Extract<Observed['fact'], { kind: 'serving' }>,
    place: Place,
  ): void {
    copy.applied = copy.log.filter((other) => other <= zxid).length

    const missing = this.committed.slice(copy.applied)
    let lost: Zxid[] = []
    if (role === 'standalone') lost = missing
    if (role === 'leader') lost = missing.filter((other) => epochOf(other) < epoch)
    if (lost.length > 0) {
      return this.fail(
        place,
        lost.slice(0, 8),
        `leads without ${lost.length} committed transaction${lost.length === 1 ? '' : 's'}.`,
        lost.map(formatId),
      )
    }

    for (let i = 0; i < copy.applied; i++) if (!this.deliver(copy, i, place)) return
  }

  private deliver(copy: Copy, index: number, place: Place): boolean {
    const zxid = copy.log[index]!
    const agreed = this.committed[index]
    if (agreed === undefined) this.committed.push(zxid)
    else if (agreed !== zxid) {
      const around = `committed: … ${this.committed
        .slice(Math.max(0, index - 2), index + 2)
        .map(formatId)
        .join(' ')} …`
      this.fail(
        place,
        [zxid, agreed],
        `delivered ${formatId(zxid)} as number ${index + 1}, ` +
          `where others delivered ${formatId(agreed)}.`,
        [around],
      )
      return false
    }
    return true
  }

  /** Checks that a zxid has the same bytes on every server. */
  private checkContent(zxid: Zxid, bytes: Uint8Array, place: Place): void {
    const known = this.contents.get(zxid)
    if (known === undefined) this.contents.set(zxid, bytes)
    else if (!equalBytes(known, bytes) && this.committed.includes(zxid)) {
      this.fail(
        place,
        [zxid],
        `has other bytes for ${formatId(zxid)} than others (epoch ${epochOf(zxid)}).`,
      )
    } else this.contents.set(zxid, bytes)
  }

  /** @param zxids the transactions that the violation is about */
  private fail(
    { at, host }: Place,
    zxids: readonly Zxid[],
    what: string,
    evidence: readonly string[] = [],
  ): void {
    const sentence = `${host} at ${at.toFixed(1)} ms ${what}`
    this.violation ??= violated(this.name, sentence, evidence, { at, names: zxids.map(formatId) })
  }

  private copyOf(host: string): Copy {
    let copy = this.copies.get(host)
    if (copy === undefined) {
      copy = { log: [], former: [], applied: 0, serving: false, leader: '' }
      this.copies.set(host, copy)
    }
    return copy
  }
}
