/** The guarantees that hold in every run, whatever the check is about. */

import { formatId, type Zxid } from '../../../src/kernel/index.ts'
import {
  type Checker,
  holds,
  type Observed,
  type Verdict,
  violated,
} from '../../../src/simulator/index.ts'
import { guaranteeOf } from '../../../tools/guarantees.ts'
import { availableCheckers } from './checkers/index.ts'

/** The stage from which each checker counts. Their violations are reported in this order. */
const FIRST_STAGES: Readonly<Record<string, number>> = {
  'no-crash': 2,
  'committed-order': 2,
  epochs: 7,
  durability: 2,
  'client-order': 2,
  'write-order': 2,
  'synced-reads': 2,
  reads: 2,
  watches: 4,
  sequence: 2,
  ephemerals: 3,
  expiry: 3,
  liveness: 2,
}

export function checkersOf(stage: number, servers: number): Checker[] {
  const available = availableCheckers()
  const checkers = Object.keys(FIRST_STAGES)
    .filter((name) => FIRST_STAGES[name]! <= stage)
    .map((name) => available.find((checker) => checker.name === name)!)
  if (stage >= 2) checkers.push(new OnQuorum(servers))
  if (stage >= 7) checkers.push(new EpochOnQuorum(servers))
  return checkers
}

/** What a checker guarantees, as a sentence. */
export function ruleOf(checker: string): string {
  if (checker === 'no-crash') return 'A server never throws an exception.'
  if (checker === 'on-quorum') {
    return (
      'A transaction is committed only when it is synced on more than half of the servers. ' +
      'Until then, no reply may carry its zxid, and no new leader may serve with it in its log.'
    )
  }
  if (checker === 'epoch-on-quorum') {
    return 'A leader serves only when a quorum has synced its epoch as currentEpoch.'
  }
  const text = guaranteeOf(checker)
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
}

/** If a quorum could forget the epoch, a log of an earlier epoch could win the next election. */
class EpochOnQuorum implements Checker {
  readonly name = 'epoch-on-quorum'
  violation: Verdict | null = null
  private readonly synced = new Map<string, bigint>()
  private readonly servers: number

  constructor(servers: number) {
    this.servers = servers
  }

  observe({ at, host, fact }: Observed): void {
    if (fact.kind === 'epochWritten' && fact.file === 'currentEpoch') {
      this.synced.set(host, fact.epoch)
    }
    if (fact.kind !== 'serving' || fact.role !== 'leader') return
    const { length } = [...this.synced.values()].filter((epoch) => epoch >= fact.epoch)
    if (2 * length > this.servers) return
    const start = `${host} at ${at.toFixed(1)} ms begins to lead epoch ${fact.epoch}`
    const sentence = `${start}, which ${length} of ${this.servers} servers had synced.`
    this.violation ??= violated(this.name, sentence, [], { at })
  }

  judge(): Verdict {
    return this.violation ?? holds(this.name, "Each leader's epoch was on a quorum.")
  }
}

/**
 * Notices a transaction that counts as committed too early. The other checkers notice that only
 * if the power then fails at just the wrong moment.
 */
class OnQuorum implements Checker {
  readonly name = 'on-quorum'
  violation: Verdict | null = null
  /** The servers that have synced each transaction. */
  private readonly holders = new Map<Zxid, Set<string>>()
  /** The transactions that each server has appended, but not synced. */
  private readonly unsynced = new Map<string, Zxid[]>()
  /** A server that has got a snapshot holds everything up to its zxid. */
  private readonly snapshots = new Map<string, Zxid>()
  /**
   * What each real server has applied since its last snapshot came. It logs none of this, but saves
   * it in a snapshot of its own before it writes currentEpoch.
   */
  private readonly afterSnapshot = new Map<string, Zxid[]>()
  private readonly serving = new Set<string>()
  private readonly servers: number

  constructor(servers: number) {
    this.servers = servers
  }

  observe(observed: Observed): void {
    const { host, fact } = observed
    const unsynced = this.unsynced.get(host) ?? []
    this.unsynced.set(host, unsynced)
    switch (fact.kind) {
      case 'appended':
        unsynced.push(fact.zxid)
        if (!this.holders.has(fact.zxid)) this.holders.set(fact.zxid, new Set())
        return
      case 'flushed':
        for (const zxid of unsynced) if (zxid <= fact.zxid) this.holders.get(zxid)?.add(host)
        return void this.unsynced.set(
          host,
          unsynced.filter((zxid) => zxid > fact.zxid),
        )
      case 'restored':
        if (fact.from === 'leader') this.afterSnapshot.set(host, [])
        else this.afterSnapshot.delete(host)
        return void this.snapshots.set(host, fact.zxid)
      case 'epochWritten':
        if (fact.file !== 'currentEpoch') return
        for (const zxid of this.afterSnapshot.get(host) ?? []) this.holders.get(zxid)?.add(host)
        return void this.afterSnapshot.delete(host)
      case 'serving':
        this.serving.add(host)
        if (fact.role === 'leader') this.check(fact.zxid, observed, 'begins to lead with')
        return
      case 'applied':
        if (this.serving.has(host)) this.check(fact.zxid, observed, 'shows a client')
        else this.afterSnapshot.get(host)?.push(fact.zxid)
        return
      case 'ended':
        this.unsynced.delete(host)
        return void this.serving.delete(host)
      case 'stoppedServing':
        return void this.serving.delete(host)
    }
  }

  judge(): Verdict {
    return this.violation ?? holds(this.name, 'Each committed transaction was on a quorum.')
  }

  private check(zxid: Zxid, { at, host }: Observed, action: string): void {
    const holders = this.holders.get(zxid)
    if (holders === undefined || this.violation !== null) return
    for (const [server, upTo] of this.snapshots) if (upTo >= zxid) holders.add(server)
    if (2 * holders.size > this.servers) return
    const disks = holders.size === 0 ? 'no server had' : `only ${[...holders].join(' and ')} had`
    const name = formatId(zxid)
    const sentence = `${host} at ${at.toFixed(1)} ms ${action} ${name}, which ${disks} synced.`
    this.violation = violated(this.name, sentence, [], { at, names: [name] })
  }
}
