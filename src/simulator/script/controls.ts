/**
 * The faults that can be done to a simulated ensemble, and what can be seen of its servers.
 * Scripts, scenario files and the lab's addresses all act through these verbs.
 */

import { expectArgument } from '../../client/index.ts'
import { counterOf, fromUtf8, listOf, type Zxid } from '../../kernel/index.ts'
import { Peer } from '../../peer/index.ts'
import { decodeTransaction } from '../../wire/index.ts'
import type { Observed } from '../checkers/verdict.ts'
import type { Ensemble, Member } from '../ensemble.ts'
import { LogBook } from '../replay/log-view.ts'
import type { LogEntry, SimulatedProcess, SimulatedServer } from './simulation.ts'

/** One direction of the network between two hosts. */
export type Link = readonly [from: string, to: string]

export class Controls {
  readonly ensemble: Ensemble
  readonly servers: readonly ServerControls[]
  /** The links that are cut. A link that was cut twice is here twice. */
  readonly cuts: Link[] = []
  /** Gets a sentence for each fault and each repair. */
  onFault: (sentence: string) => void = () => {}
  /** True after a reader has taken over from the script. Its verbs then have no effect. */
  isAbandoned = false
  private readonly logs = new LogBook()
  private readonly entries = new Map<Zxid, LogEntry>()

  constructor(ensemble: Ensemble) {
    this.ensemble = ensemble
    this.servers = ensemble.members.map((member) => new ServerControls(this, member))
    ensemble.listeners.push((observed) => this.observe(observed))
  }

  get now(): number {
    return this.ensemble.world.now
  }

  get connectString(): string {
    return this.servers.map(({ address }) => address).join()
  }

  get followers(): ServerControls[] {
    return this.servers.filter(({ mode }) => mode === 'follower')
  }

  /** Of two servers that believe that they lead, this is the one with the later epoch. */
  get currentLeader(): ServerControls | undefined {
    const leader = this.ensemble.leader()
    return this.servers.find(({ member, mode }) => member === leader || mode === 'standalone')
  }

  server(id: number): ServerControls {
    const server = this.servers[id - 1]
    if (server !== undefined) return server
    throw new RangeError(`there is no server ${id}: the ids are 1 to ${this.servers.length}`)
  }

  process(name: string): ProcessControls {
    if (!this.ensemble.world.has(name))
      throw new RangeError(`there is no process ${name}: use a name that you gave to run or client`)
    return this.servers.find((server) => server.name === name) ?? new ProcessControls(this, name)
  }

  cut(from: SimulatedProcess, ...to: SimulatedProcess[]): void {
    expectProcesses('cut', [from, to[0]!, ...to])
    for (const { name } of to) this.block(from.name, name)
    this.onFault(`${from} can no longer reach ${listOf(to, 'or')}.`)
  }

  partition(...side: SimulatedProcess[]): void {
    expectProcesses('partition', [side[0]!, ...side])
    const others = this.servers.filter((server) => !side.includes(server))
    for (const [from, to] of this.linksAround(side)) this.block(from, to)
    if (others.length > 0)
      this.onFault(`A partition separates ${listOf(side)} from ${listOf(others)}.`)
  }

  /** The links between these processes and all other servers, in both directions. */
  linksAround(side: readonly SimulatedProcess[]): Link[] {
    const others = this.servers.filter((server) => !side.includes(server))
    return others.flatMap((other) =>
      side.flatMap(({ name }) => [[name, other.name] as const, [other.name, name] as const]),
    )
  }

  heal(): void {
    if (this.isAbandoned) return
    this.cuts.length = 0
    this.ensemble.world.network.heal()
    this.onFault('All links work again.')
  }

  setLatency(a: SimulatedProcess, b: SimulatedProcess, ms: number): void {
    expectProcesses('setLatency', [a, b])
    expectArgument(Number.isFinite(ms) && ms >= 0, 'setLatency', 'a number of milliseconds', ms)
    if (!this.isAbandoned) this.ensemble.world.network.setLatency(a.name, b.name, ms)
  }

  /** Undoes one cut of each of these links. */
  mend(links: readonly Link[], sentence = 'A link works again.'): void {
    if (this.isAbandoned) return
    for (const [from, to] of links) {
      const index = this.cuts.findIndex((cut) => cut[0] === from && cut[1] === to)
      if (index >= 0) this.cuts.splice(index, 1)
      this.ensemble.world.network.unblock(from, to)
    }
    this.onFault(sentence)
  }

  /** Runs the world until the condition holds. A `Simulator` runs its programs meanwhile. */
  async until(condition: () => boolean, what: string): Promise<void> {
    if (!this.ensemble.world.runWhile(() => !condition(), 60_000))
      throw new Error(`gave up waiting ${what}`)
  }

  /** True if these servers serve in the leader's epoch, and have applied what the leader has. */
  areServing(
    servers: readonly SimulatedServer[] = this.servers.filter((one) => one.isRunning),
  ): boolean {
    const leader = this.currentLeader?.member
    return (
      leader !== undefined &&
      servers.every(({ id }) => {
        const { serving, lastZxid } = this.server(id).member
        const hasAll = lastZxid >= leader.lastZxid || counterOf(leader.lastZxid) === 0n
        return serving?.epoch === leader.serving?.epoch && hasAll
      })
    )
  }

  /** A server's transactions: those that are safe on its disk, or those still being written. */
  logOf(server: string, part: 'durable' | 'written'): LogEntry[] {
    const { zxids, durable } = this.logs.of(server)
    const wanted = zxids.filter((zxid) => zxid <= durable === (part === 'durable'))
    return wanted.map((zxid) => this.entries.get(zxid)!)
  }

  private block(from: string, to: string): void {
    if (this.isAbandoned) return
    this.cuts.push([from, to])
    this.ensemble.world.network.block(from, to)
  }

  private observe(observed: Observed): void {
    const { host, fact } = observed
    this.logs.observe(observed)
    if (fact.kind === 'appended') this.entries.set(fact.zxid, entryOf(fact.zxid, fact.bytes))
    if (fact.kind === 'epochWritten')
      this.servers.find(({ name }) => name === host)![fact.file] = Number(fact.epoch)
  }
}

export class ProcessControls implements SimulatedProcess {
  readonly name: string
  // Private at run time too, so that printing a process does not print the whole world.
  readonly #controls: Controls

  constructor(controls: Controls, name: string) {
    this.#controls = controls
    this.name = name
  }

  get isRunning(): boolean {
    return this.world.isUp(this.name)
  }

  start(): void {
    if (this.isRunning) return
    this.act(`${this} is started.`, () => this.world.start(this.name))
  }

  kill(): void {
    if (!this.isRunning) return
    this.act(`${this} is killed.`, () => this.world.crash(this.name, 'kill'))
  }

  powerOff(): void {
    if (!this.isRunning) return
    this.act(`${this} loses power.`, () => this.world.crash(this.name, 'power'))
  }

  pause(): void {
    this.act(`${this} freezes.`, () => this.world.pause(this.name))
  }

  resume(): void {
    if (!this.world.isPaused(this.name)) return
    this.act(`${this} wakes up.`, () => this.world.resume(this.name))
  }

  disconnect(): void {
    this.act(`The connection of ${this} breaks.`, () => {
      for (const { name } of this.controls.servers)
        this.world.network.breakConnections(this.name, name)
    })
  }

  partition(): void {
    this.controls.partition(this)
  }

  heal(): void {
    const links = this.controls.cuts.filter((link) => link.includes(this.name))
    if (links.length > 0) this.controls.mend(links, `The links of ${this} work again.`)
  }

  toString(): string {
    return this.name
  }

  protected act(sentence: string, action: () => void): void {
    if (this.controls.isAbandoned) return
    action()
    this.controls.onFault(sentence)
  }

  protected get controls(): Controls {
    return this.#controls
  }

  protected get world(): Ensemble['world'] {
    return this.#controls.ensemble.world
  }
}

export class ServerControls extends ProcessControls implements SimulatedServer {
  readonly id: number
  readonly address: string
  currentEpoch = 0
  acceptedEpoch = 0

  constructor(controls: Controls, { name, address, settings }: Member) {
    super(controls, name)
    this.id = Number(settings.myid)
    // No real host can have a name in .invalid (RFC 6761), so a stray client reaches nothing.
    this.address = `${name}.invalid:${address.port}`
  }

  get member(): Member {
    return this.controls.ensemble.members[this.id - 1]!
  }

  /** The running server itself, for a chapter that looks inside. */
  get peer(): Peer {
    const { server } = this.member
    if (server instanceof Peer) return server
    throw new Error(`${this} is not running`)
  }

  get mode(): SimulatedServer['mode'] {
    const { server, serving } = this.member
    const isReadOnly = server instanceof Peer && server.role?.mode === 'read-only'
    return isReadOnly && server.role?.serving ? 'read-only' : (serving?.role ?? null)
  }

  get log(): LogEntry[] {
    return this.controls.logOf(this.name, 'durable')
  }

  hasLogged(path: string): boolean {
    return this.log.some(({ paths }) => paths.includes(path))
  }

  dataOf(path: string): string | null {
    const node = this.isRunning ? this.peer.database.tree.getNode(path) : undefined
    return node === undefined ? null : fromUtf8(node.data ?? new Uint8Array(0))
  }

  /** Makes each operation of the disk take this many times as long. 1 is normal. */
  slowDisk(times: number): void {
    this.act(`The disk of ${this} ${times > 1 ? 'becomes slow' : 'is fast again'}.`, () => {
      this.world.diskOf(this.name).slowness = times
    })
  }

  async stop(): Promise<void> {
    if (!this.isRunning) return
    this.act(`${this} is stopped.`, () => this.controls.ensemble.stop(this.name))
    await this.controls.until(() => !this.isRunning, `until ${this} has stopped`)
  }

  async restart(): Promise<void> {
    await this.stop()
    this.start()
  }
}

// Readers' stories import it with the simulator.
export { listOf }

export function expectProcesses(verb: string, given: readonly SimulatedProcess[]): void {
  const expected = "a server, such as await sim.leader(), or sim.process('name'),"
  for (const one of given) expectArgument(one instanceof ProcessControls, verb, expected, one)
}

function entryOf(zxid: Zxid, bytes: Uint8Array): LogEntry {
  const { txn } = decodeTransaction(bytes)
  const parts = txn.kind === 'multi' ? txn.txns : [txn]
  const paths = parts.flatMap((part) => ('path' in part && part.kind !== 'check' ? part.path : []))
  return { zxid, type: txn.kind.replace(/2$/, ''), paths }
}
