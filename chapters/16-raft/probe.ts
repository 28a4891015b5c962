/** Runs a script on three small ZooKeepers, and lets it see their messages and their disks. */
import type { Disk, Kit, Program } from '../../exercises/build/kit.ts'
import { start as startZab } from '../../exercises/build/reference/main.ts'
import { KitMachine } from '../../exercises/build/runtime/machine.ts'
import type { Serializer } from '../../exercises/build/runtime/transport.ts'
import { epochOf, fromUtf8, utf8 } from '../../src/kernel/index.ts'
import { type CreateServer, type SimulatedServer, Simulator } from '../../src/simulator/index.ts'
import { runtime } from '../support/runtime.ts'
import { formatMessage, type Message, positionOf } from './messages.ts'
import { start as startRaft } from './server/main.ts'
import { currentTerm, indexOf, zxidAt } from './server/protocol.ts'

export type Protocol = 'Zab' | 'Raft'

export interface Delivery {
  readonly from: string
  readonly to: string
  readonly message: Message
}

/** In place of Raft's random numbers: s3 stands first, then s2, and s1 after two rounds of s2. */
const ELECTION_DELAYS = [3.2, 0.7, 0.3]

export function playOn<T>(
  protocol: Protocol,
  seed: bigint,
  script: (sim: Simulator, probe: Probe) => Promise<T>,
): Promise<T> {
  const probe = new Probe()
  const serializer = inMemory()
  const start = (kit: Kit) => {
    const delay = () => ELECTION_DELAYS[kit.id - 1]!
    return probe.attach(kit, protocol === 'Zab' ? startZab(kit) : startRaft(kit, delay))
  }

  const createServer: CreateServer = (settings) => {
    const program = { start, withSourceLines: (error: unknown) => error as Error }
    const machine = new KitMachine(settings, program, { stage: 7, serializer })
    const server: ReturnType<CreateServer> = { observer: null, step: machine.step.bind(machine) }
    // The kit cannot see what a follower applies, so `sim.serving` compares only the terms.
    machine.observer = (fact) => {
      if (fact.kind === 'serving') {
        const epoch = BigInt(probe.termOf({ name: `s${settings.myid}` }))
        server.observer?.({ ...fact, epoch, zxid: 0n })
      } else if (fact.kind !== 'applied') server.observer?.(fact)
    }
    return server
  }

  const sim = new Simulator(runtime, { seed, createServer })
  // Zab's checkers need the zxids that were left out above. These scenes compare the disks instead.
  sim.ensemble.allowDamage()
  return sim.play(() => script(sim, probe))
}

export class Probe {
  readonly disks = new Map<string, Disk>()
  /** Gets the messages that arrive, without heartbeats and repeated votes. */
  onDelivery: (delivery: Delivery) => void = () => {}
  /** Drops single messages. A script must cut the power before it lets such a link work again. */
  isLost: (delivery: Delivery) => boolean = () => false
  /** True once a Raft leader has announced a new commit that ends in an earlier term. */
  hasCountedEarlierTerm = false
  /** What any leader has ever announced as committed. */
  private readonly committed = new Set<bigint>()
  /** Up to which index each Raft server knows that its log is committed. */
  private readonly commitIndexes = new Map<string, number>()
  /** The leader of each term of Raft. */
  private readonly leaders = new Map<number, string>()
  /** The last vote or commit index that each server has sent to each other server. */
  private readonly lastNews = new Map<string, string | number>()

  termOf({ name }: { readonly name: string }): number {
    return currentTerm.get(this.disks.get(name)!)
  }

  /** A Raft server has its role before it serves. Only the latest term counts. */
  roleOf(server: SimulatedServer): 'leading' | 'following' | 'looking' {
    const term = this.termOf(server)
    if (server.mode === null && term !== Math.max(...this.leaders.keys())) return 'looking'
    return this.leaders.get(term) === server.name ? 'leading' : 'following'
  }

  /** A server's sales, by their buyers, and its no-ops except the first. */
  logOf({ name }: SimulatedServer) {
    const { log } = this.disks.get(name)!
    return log
      .filter((txn, i) => 'path' in txn || (txn.kind === 'noop' && i > 0))
      .map((txn) => ({
        position: positionOf(txn.zxid),
        name: 'path' in txn ? txn.path.slice(1) : 'no-op',
        isCommitted: this.committed.has(txn.zxid),
        /** Only for Raft: this server has learned of the commit. */
        isApplied: indexOf(txn.zxid) <= (this.commitIndexes.get(name) ?? 0),
      }))
  }

  attach({ id, disk }: Kit, program: Program): Program {
    this.disks.set(`s${id}`, disk)
    const arrives = (from: number, message: unknown) =>
      this.arrives({ from: `s${from}`, to: `s${id}`, message: message as Message })
    return {
      ...program,
      onMessage(from, message) {
        if (arrives(from, message)) program.onMessage?.(from, message)
      },
      onLinkMessage(link, message) {
        if (arrives(link.peer, message)) program.onLinkMessage?.(link, message)
      },
    }
  }

  private arrives(delivery: Delivery): boolean {
    const { from, message } = delivery
    const disk = this.disks.get(from)!
    if (message.kind === 'AppendEntries') this.leaders.set(message.term, from)
    const commit = message.kind === 'AppendEntries' ? zxidAt(disk, message.commit) : 0n
    const isNew = commit > 0n && !this.committed.has(commit)
    if (message.kind === 'AppendEntries' && isNew && epochOf(commit) < message.term)
      this.hasCountedEarlierTerm = true

    const upTo = message.kind === 'COMMIT' ? message.zxid : commit
    for (const { zxid } of disk.log) if (zxid <= upTo) this.committed.add(zxid)
    if (this.isLost(delivery)) return false
    this.followCommitIndexes(delivery)
    if (!this.isRepetition(delivery)) this.onDelivery(delivery)
    return true
  }

  /** A follower takes the leader's commit index only as far as their logs are known to match. */
  private followCommitIndexes({ from, to, message }: Delivery): void {
    if (message.kind !== 'AppendEntries') return
    const { prev, entry, commit } = message
    const raise = (name: string, index: number) =>
      this.commitIndexes.set(name, Math.max(index, this.commitIndexes.get(name) ?? 0))
    raise(from, commit)
    if (zxidAt(this.disks.get(to)!, indexOf(prev)) === prev)
      raise(to, Math.min(commit, indexOf(entry?.zxid ?? prev)))
  }

  /** True for a heartbeat, and for a vote that Zab's election only repeats. */
  private isRepetition({ from, to, message }: Delivery): boolean {
    if (message.kind === 'PING' || message.kind === 'Alive') return true
    if (message.kind !== 'VOTE' && message.kind !== 'AppendEntries') return false
    const news = message.kind === 'VOTE' ? formatMessage(message) : message.commit
    const isKnown = news === this.lastNews.get(from + to)
    this.lastNews.set(from + to, news)
    return isKnown && (message.kind === 'VOTE' || message.entry === null)
  }
}

/** The lab lacks Node's serializer, so the network carries only the number of each message. */
function inMemory(): Serializer {
  const values: unknown[] = []
  return {
    serialize: (value) => utf8(`${values.push(structuredClone(value)) - 1}`),
    deserialize: (bytes) => values[Number(fromUtf8(bytes))],
  }
}
