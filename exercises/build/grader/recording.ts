/**
 * Records a run for the lab: when each message arrives, and each server's role and log over time.
 * It is made from what passes through the kit, so it works for any design.
 */
import { deserialize } from 'node:v8'
import type { TraceRecord, Zxid } from '../../../src/kernel/index.ts'
import {
  type Action,
  Conversation,
  type Message as Decoded,
  type Ensemble,
  type HostEffect,
  type HostEvent,
  hostAt,
  type Listener,
  LogBook,
  type Observed,
  type Packet,
  Packets,
  type ServerSnapshot,
} from '../../../src/simulator/index.ts'
import type { Message } from '../kit.ts'
import type { Breach } from './check.ts'
import type { Recording } from './own-run.ts'
import { formatMessage, formatValue, isPing, Recorder } from './recorder.ts'

const ROLES = { leader: 'leading', follower: 'following', standalone: 'alone' } as const

export class TimelineRecorder extends Recorder {
  private readonly packets: Packets
  private readonly logs = new LogBook()
  private readonly snapshots: ServerSnapshot[] = []
  private readonly contents = new Map<Zxid, string>()
  private readonly faults: Action[] = []
  private readonly epochs = new Map<string, ServerSnapshot['epochs']>()
  /** The kit does not see a commit. It sees that a server shows a transaction to a client. */
  private readonly committed = new Set<Zxid>()
  /** The servers whose snapshots are out of date. */
  private readonly changed = new Set<string>()

  constructor(stage: number) {
    super()
    this.packets = new Packets(stage < 8 ? new KitConversation() : new Conversation())
  }

  override attach(ensemble: Ensemble): void {
    super.attach(ensemble)
    for (const server of this.servers) this.changed.add(server)
    this.takeSnapshots()

    // Scenes and random faults both cut links here, with the victims' names resolved.
    const { world } = ensemble
    const { network } = world
    for (const [method, verb] of [
      ['block', 'cut'],
      ['unblock', 'mend'],
    ] as const) {
      const original = network[method].bind(network)
      network[method] = (from, to) => {
        this.faults.push({ at: world.now, do: verb, from, to })
        original(from, to)
      }
    }

    const heal = network.heal.bind(network)
    network.heal = () => {
      this.faults.push({ at: world.now, do: 'heal' })
      heal()
    }
  }

  override stop(): void {
    this.takeSnapshots()
    super.stop()
  }

  recording(breach: Breach | null): Recording {
    const { servers, snapshots, faults, until } = this
    const at = Math.min(until, breach?.about?.at ?? until)
    return {
      servers,
      packets: withoutRepeats(this.packets.all, servers),
      snapshots,
      lines: this.lines.filter(({ kind }) => kind !== 'message' && kind !== 'ping'),
      transactions: this.logs.texts,
      contents: this.contents,
      faults,
      breach: breach && { rule: breach.rule, seen: breach.seen, at },
      until,
    }
  }

  protected override onStep(step: TraceRecord): void {
    if (this.ensemble === null) return
    super.onStep(step)
    this.packets.observe(step)
    if ((step.event as HostEvent).kind === 'turn') this.takeSnapshots()
  }

  protected override observe(observed: Observed): void {
    if (this.ensemble === null) return
    super.observe(observed)
    const { host, fact } = observed
    this.logs.observe(observed)
    this.changed.add(host)

    if (fact.kind === 'appended') {
      this.contents.set(fact.zxid, Buffer.from(fact.bytes).toString('hex'))
    }
    if (fact.kind === 'epochWritten') {
      const field = fact.file === 'acceptedEpoch' ? 'accepted' : 'current'
      this.epochs.set(host, { ...this.epochsOf(host), [field]: Number(fact.epoch) })
    }

    const isServing = this.ensemble.member(host)?.serving != null
    if (isServing && (fact.kind === 'applied' || fact.kind === 'serving')) {
      const zxids = fact.kind === 'applied' ? [fact.zxid] : this.logs.of(host).zxids
      for (const zxid of zxids) if (zxid <= fact.zxid) this.committed.add(zxid)
      for (const server of this.servers) this.changed.add(server)
    }

    if (fact.kind === 'started' || fact.kind === 'ended') this.takeSnapshots()
  }

  private epochsOf(host: string): ServerSnapshot['epochs'] {
    return this.epochs.get(host) ?? { accepted: 0, current: 0 }
  }

  private takeSnapshots(): void {
    if (this.ensemble === null) return
    const { world } = this.ensemble
    for (const host of this.changed) {
      const role = this.ensemble.member(host)?.serving?.role as keyof typeof ROLES | undefined
      const roleIfUp = role === undefined ? 'looking' : ROLES[role]
      const summary = this.logs.summaryOf(host)
      const applied = summary.log.findLast((zxid) => this.committed.has(zxid)) ?? 0n
      this.snapshots.push({
        at: world.now,
        host,
        role: world.isUp(host) ? roleIfUp : 'down',
        phase: '',
        serving: role !== undefined,
        epochs: this.epochsOf(host),
        ...summary,
        applied,
        committed: applied,
        proposals: [],
        sessions: 0,
        watches: 0,
      })
    }
    this.changed.clear()
  }
}

/** Leaves out the clients' pings, and a message that fares like the same one before it. */
function withoutRepeats(packets: readonly Packet[], servers: readonly string[]): Packet[] {
  const last = new Map<string, string>()
  return packets.filter(({ from, to, name, text, arrived }) => {
    if (name === 'INITIAL') return false
    if (!servers.includes(from) || !servers.includes(to)) return !isPing(name)
    const key = `${from} ${to} ${isPing(name)}`
    const before = last.get(key)
    const now = `${text} ${arrived === null}`
    last.set(key, now)
    return now !== before
  })
}

/** Decodes the program's own messages between servers, and ZooKeeper's protocol for clients. */
class KitConversation implements Listener {
  private readonly clients = new Conversation()
  /** The server at the far end of each connection between servers. */
  private readonly peers = new Map<string, string>()

  observe(step: TraceRecord): Decoded[] {
    const { host: from } = step
    const event = step.event as HostEvent
    const note = (connection: number, to: string) => {
      const isBetweenServers = [from, to].every((host) => /^s\d$/.test(host))
      if (isBetweenServers) this.peers.set(`${from} ${connection}`, to)
      else this.peers.delete(`${from} ${connection}`)
    }

    if (event.kind === 'accepted') note(event.connection, hostAt(event.remoteAddress))
    const messages = this.clients.observe(step).filter(({ port }) => port === 'client')
    for (const effect of step.effects as readonly HostEffect[]) {
      if (effect.kind === 'connect') note(effect.connection, hostAt(effect.host))
      const to = effect.kind === 'send' && this.peers.get(`${from} ${effect.connection}`)
      if (!to) continue

      // Each effect holds one frame of `PlainTransport`, after the frame's length.
      const [, message] = deserialize(effect.bytes.subarray(4)) as [number, Message]
      const fields = Object.entries(message).map(([name, value]) => [name, formatValue(value)])
      const name = String(message.kind)
      messages.push({
        from,
        to,
        name,
        text: formatMessage(message),
        fields: Object.fromEntries(fields),
      })
    }
    return messages
  }
}
