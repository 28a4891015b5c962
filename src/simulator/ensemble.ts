/**
 * A simulated ensemble: unchanged servers from `src/peer`, and clients that send them requests.
 * This file does not know the protocol. It learns which server leads from the servers'
 * observations, and passes them to its checkers. So no run is unchecked, whatever drives it.
 */
import type { Epoch, Millis, Zxid } from '../kernel/index.ts'
import { Prng } from '../kernel/index.ts'
import {
  DEFAULT_CLIENT_SETTINGS,
  type Observer,
  type PeerSettings,
  type ServingRole,
} from '../peer/index.ts'
import {
  configurationOf,
  type EnsembleConfiguration,
  parseConfiguration,
  type QuorumServer,
} from '../quorum/index.ts'
import { CommittedOrder } from './checkers/committed-order.ts'
import { Epochs } from './checkers/epochs.ts'
import { NoCrash } from './checkers/no-crash.ts'
import { type Checker, type Observed, type Verdict, ViolationError } from './checkers/verdict.ts'
import type { FaultOptions } from './faults/fault.ts'
import { ContendingWorkload, type Contention } from './workload/contending-workload.ts'
import { type ClientLibrary, HABITS, type Habits } from './workload/habits.ts'
import { History } from './workload/history.ts'
import { type Planted, plantTree } from './workload/preload.ts'
import { Administrator, type MemberRole } from './workload/reconfig-client.ts'
import { ScriptedClient, type ServerAddress, type Workload } from './workload/scripted-client.ts'
import { withTranscripts } from './workload/transcript.ts'
import { MixedWorkload, type Pace } from './workload/workload.ts'
import type { HostedMachine } from './world/boundary.ts'
import type { WrittenConfiguration } from './world/host.ts'
import { World } from './world/world.ts'
import { QUIET, type WorldOptions } from './world/world-options.ts'

/** All options of a run, as plain data. They determine the run, and are the trace's first line. */
export interface EnsembleOptions extends WorldOptions {
  /** Voting members, and members without a vote. */
  readonly servers: number
  readonly observers: number
  /**
   * Servers that are not members yet, and that the members do not know. If there are any,
   * reconfiguration is enabled.
   */
  readonly newcomers?: number
  readonly clients: number
  /** Each client of the load draws the habits of one of these. The default is our own client. */
  readonly libraries?: readonly ClientLibrary[]
  /** What the clients contend for. By default, they send only the basic load. */
  readonly contention?: Contention
  /** How long the faults and the load last. */
  readonly duration: Millis
  /** How clients spend their time. */
  readonly pace: Pace
  /**
   * The maximum number of requests that a client has in flight. Each client draws its own limit.
   */
  readonly depthMax: number
  /** The maximum length of written data, in bytes. With 0, clients write only a few words. */
  readonly dataMax: number
  readonly sessionTimeout: Millis
  readonly faults: FaultOptions
  /** The data on the disks before the first start, or null for empty disks. */
  readonly planted: Planted | null
  /** Settings that override {@link defaultSettings}. */
  readonly settings: Partial<Omit<PeerSettings, 'myid' | 'ensemble' | 'seed'>>
}

/** The default run: three servers, three clients, and a minute with all kinds of fault. */
export function ensembleOptions(
  seed: bigint,
  changes: Partial<Omit<EnsembleOptions, 'seed'>> = {},
): EnsembleOptions {
  return {
    ...QUIET,
    seed,
    servers: 3,
    observers: 0,
    clients: 3,
    duration: 60_000,
    pace: { thinkMax: 20, restMax: 4000 },
    depthMax: 4,
    dataMax: 0,
    sessionTimeout: 6000,
    faults: { kinds: [], interval: 4000 },
    planted: null,
    settings: {},
    ...changes,
  }
}

/** A server that reports observations to the world, as `Peer` does. */
export interface ObservedServer extends HostedMachine {
  observer: Observer | null
}

/** A factory for servers. The museum uses its own factory to plant a bug in each server. */
export type CreateServer = (settings: PeerSettings) => ObservedServer

/** One member, and what is known of it. */
export interface Member {
  readonly name: string
  readonly address: ServerAddress
  readonly settings: PeerSettings
  /** Set while it serves. */
  serving: { readonly role: ServingRole; readonly epoch: Epoch; readonly since: Millis } | null
  /** The last transaction that was applied. */
  lastZxid: Zxid
  server: ObservedServer | null
  /** The configuration that the server has persisted, if reconfiguration is enabled. */
  written: WrittenConfiguration | null
}

/** A client that generates load. */
export interface Load {
  readonly name: string
  /** Null before it has started. */
  readonly client: () => ScriptedClient | null
  readonly workload: MixedWorkload
}

const SERVER_PREFIX = '10.0.0.'
const CLIENT_PREFIX = 'client-'
const ADMINISTRATOR = 'admin'
const CLIENT_PORT = 2181
const QUORUM_PORT = 2888
const ELECTION_PORT = 3888

/** An ensemble and its clients in a seeded world. The caller decides when time passes. */
export class Ensemble {
  readonly world: World
  readonly options: EnsembleOptions
  readonly history = new History()
  readonly members: readonly Member[]
  /** The clients that make the load, with their workloads. */
  readonly load: Load[] = []
  /** They see every observation. The default is Zab's safety, which needs no client's history. */
  checkers: readonly Checker[] = [new NoCrash(), new CommittedOrder(), new Epochs()]
  /** What the checkers have found so far, in the order of time. Each finds at most one. */
  readonly violations: Verdict[] = []
  /** Called with each new violation. A driver that reports them later replaces this function. */
  onViolation: (verdict: Verdict) => void = (verdict) => {
    throw new ViolationError(verdict)
  }
  /** Others that see every observation, such as the lab. */
  readonly listeners: ((observed: Observed) => void)[] = []
  /** The random source for anything else that runs in this world. */
  readonly random: Prng
  /** Faults have their own random source, so that replacing the schedule changes nothing else. */
  readonly faultRandom: Prng
  private readonly clientRandom: Prng
  /** How many of the violations have been passed to `onViolation`. */
  private reported = 0
  /** Null if reconfiguration is disabled. */
  private readonly administrator: Administrator | null

  constructor(options: EnsembleOptions, createServer: CreateServer) {
    this.options = options
    const random = new Prng(options.seed ^ 0x5eed_0f_c11e_4757n)
    this.random = random.split()
    this.clientRandom = random.split()

    this.world = new World(options)
    this.world.onStartOrEnd = (host, change) => this.onStartOrEnd(host, change)
    this.world.onThrow = (host, error) =>
      this.notify({ at: this.world.now, host, fact: { kind: 'threw', error } })
    this.world.afterEvent = () => {
      while (this.reported < this.violations.length)
        this.onViolation(this.violations[this.reported++]!)
    }

    this.members = membersOf(options, random.split())
    this.faultRandom = random.split()
    for (const member of this.members) this.settle(member, createServer)
    this.administrator = options.faults.kinds.includes('reconfig')
      ? this.settleAdministrator()
      : null
  }

  /** Starts every server but the newcomers, and the clients that make the load. */
  start(): void {
    for (const { name } of this.founders)
      this.world.plan(this.random.below(100), () => this.world.start(name))
    for (let i = 1; i <= this.options.clients; i++) {
      const name = `c${i}`
      const workload = this.newWorkload(name)
      const depth = 1 + this.clientRandom.below(this.options.depthMax)
      const client = this.addClient(name, workload, undefined, depth, this.drawHabits())
      this.load.push({ name, workload, client })
    }
  }

  drawHabits(): Habits {
    const { libraries } = this.options
    return HABITS[libraries === undefined ? 'ours' : this.clientRandom.pick(libraries)]
  }

  /**
   * Starts a client and returns a getter for it. `servers` restricts the servers that it may
   * connect to.
   */
  addClient(
    name: string,
    workload: Workload,
    servers = this.members.map(({ address }) => address),
    depth = 1,
    habits: Habits = HABITS.ours,
  ): () => ScriptedClient | null {
    const random = this.clientRandom.split()
    const { history, world } = this
    const { sessionTimeout } = this.options

    let client: ScriptedClient | null = null
    world.add({
      name,
      address: clientAddress(name),
      machine: 'client',
      boot: () => {
        client = new ScriptedClient({
          name,
          servers,
          sessionTimeout,
          depth,
          habits,
          random,
          workload,
          history,
          trueTime: () => world.now,
        })
        return withTranscripts(client, name, history.transcripts, () => world.now)
      },
    })

    world.start(name)
    return () => client
  }

  /**
   * Requests a new role for these servers, or their removal. Calls `onAsked` when the request is
   * first sent.
   */
  reconfigure(names: Iterable<string>, part: MemberRole, onAsked: () => void): void {
    const servers = [...new Set(names)].flatMap(
      (name) => this.member(name)?.settings.reconfiguration?.own ?? [],
    )
    if (servers.length > 0) this.administrator?.order({ servers, part, onAsked })
  }

  /**
   * Declares that the run wipes, restores, plants or loses data on purpose. Zab promises nothing
   * about such data, so the only check from now on is that no server throws.
   */
  allowDamage(): void {
    this.checkers = this.checkers.filter((checker) => checker instanceof NoCrash)
  }

  /**
   * Declares that all servers are stopped, and have been given the same data. The checkers take
   * that data as the start of a new history.
   */
  rebuilt(hasEpochFiles: boolean): void {
    const fact = { kind: 'rebuilt', hasEpochFiles } as const
    for (const { name } of this.members) this.notify({ at: this.world.now, host: name, fact })
  }

  /** Stops further reconfigurations. */
  dismissAdministrator(): void {
    if (this.administrator !== null) this.world.crash(ADMINISTRATOR, 'kill')
  }

  /** Shuts a server down cleanly, as SIGTERM does. */
  stop(name: string): void {
    if (!this.world.isUp(name)) return
    this.notify({ at: this.world.now, host: name, fact: { kind: 'toldToStop' } })
    this.world.inject(name, { kind: 'stop' })
  }

  member(name: string): Member | undefined {
    return this.members.find((member) => member.name === name)
  }

  /** All servers but the newcomers. */
  get founders(): readonly Member[] {
    return this.members.slice(0, this.options.servers + this.options.observers)
  }

  /** The leader, or null. If two servers believe that they lead, the one with the later epoch. */
  leader(): Member | null {
    let leader: Member | null = null
    for (const member of this.members) {
      if (member.serving?.role !== 'leader') continue
      if (leader?.serving == null || member.serving.epoch > leader.serving.epoch) leader = member
    }
    return leader
  }

  /** Whether every server serves, all in one epoch. A newcomer counts from its start. */
  isWhole(): boolean {
    const { members, world, options } = this
    const epoch = members[0]?.serving?.epoch
    const isDue = (name: string, i: number) =>
      i < options.servers + options.observers || world.isUp(name)
    return (
      epoch !== undefined &&
      members.every(({ name, serving }, i) => serving?.epoch === epoch || !isDue(name, i))
    )
  }

  private newWorkload(name: string): MixedWorkload {
    const { options, world } = this
    const random = this.clientRandom.split()
    if (!options.contention) return new MixedWorkload(name, random, options.pace, options.dataMax)
    return new ContendingWorkload(name, random, options, options.contention, () => world.now)
  }

  private settle(member: Member, createServer: CreateServer): void {
    const { world } = this
    world.add({
      name: member.name,
      address: member.address.host,
      machine: 'peer',
      boot: (incarnation) => {
        // Each start of the process gets a new seed, like a real process.
        const server = createServer({
          ...settingsAsWritten(member),
          seed: member.settings.seed + BigInt(incarnation),
        })
        server.observer = (fact) =>
          this.observed({ at: world.now, host: member.name, fact }, member)
        member.server = server
        return server
      },
      configure(written) {
        member.written = written
      },
    })
    if (this.options.planted) plantTree(world.diskOf(member.name), this.options.planted)
  }

  private settleAdministrator(): Administrator {
    const administrator = new Administrator(
      this.members.map(({ address }) => address),
      this.faultRandom.split(),
    )
    this.world.add({
      name: ADMINISTRATOR,
      address: clientAddress(ADMINISTRATOR),
      machine: 'administrator',
      boot: () => administrator,
    })
    this.world.plan(0, () => this.world.start(ADMINISTRATOR))
    return administrator
  }

  private onStartOrEnd(host: string, change: 'started' | 'ended'): void {
    const member = this.member(host)
    if (member === undefined) return
    if (change === 'ended') {
      member.serving = null
      member.server = null
    }
    this.notify({ at: this.world.now, host, fact: { kind: change } })
  }

  private observed(observed: Observed, member: Member): void {
    const { fact } = observed
    if (fact.kind === 'serving')
      member.serving = { role: fact.role, epoch: fact.epoch, since: observed.at }
    else if (fact.kind === 'stoppedServing') member.serving = null
    if (fact.kind === 'serving' || fact.kind === 'applied' || fact.kind === 'restored')
      member.lastZxid = fact.zxid
    this.notify(observed)
  }

  private notify(observed: Observed): void {
    for (const checker of this.checkers) {
      checker.observe?.(observed)
      const { violation } = checker
      if (violation && !this.violations.includes(violation)) this.violations.push(violation)
    }
    for (const look of this.listeners) look(observed)
  }
}

/** The defaults of a simulated server: short timeouts, and limits so low that runs reach them. */
export function defaultSettings(): Omit<PeerSettings, 'myid' | 'ensemble' | 'seed'> {
  return {
    ...DEFAULT_CLIENT_SETTINGS,
    extendedTypesEnabled: true,
    tickTime: 500,
    initLimit: 10,
    syncLimit: 4,
    minSessionTimeout: 1000,
    maxSessionTimeout: 20_000,
    clientPort: CLIENT_PORT,
    clientPortAddress: '0.0.0.0',
    maxClientCnxns: 0,
    snapCount: 200,
    preAllocSize: 16_384,
    commitLogCount: 100,
    snapshotSizeFactor: 0.33,
    juteMaxBuffer: 0xfffff,
    forceSync: true,
    fsyncWarningThreshold: 1000,
    quorumListenOnAllIPs: false,
  }
}

/** The address of the client with this name. */
export function clientAddress(name: string): string {
  return CLIENT_PREFIX + name
}

/** The name of the host with this address. */
export function hostAt(address: string): string {
  if (address.endsWith('.invalid')) return address.slice(0, -'.invalid'.length)
  if (address.startsWith(SERVER_PREFIX)) return `s${address.slice(SERVER_PREFIX.length)}`
  return address.startsWith(CLIENT_PREFIX) ? address.slice(CLIENT_PREFIX.length) : address
}

function membersOf(options: EnsembleOptions, random: Prng): Member[] {
  const count = options.servers + options.observers
  const ids = Array.from({ length: count + (options.newcomers ?? 0) }, (_, i) => i + 1)
  const founders = ids.slice(0, count).map((id) => quorumServer(id, id > options.servers))
  const known = count === 1 ? null : configurationOf(founders)

  return ids.map((id) => {
    const ensemble = id > count ? configurationOf([...founders, quorumServer(id, false)]) : known
    const address = { name: `s${id}`, host: addressOf(id), port: CLIENT_PORT }
    return {
      name: address.name,
      address,
      settings: settingsOf(id, ensemble, options, random),
      serving: null,
      lastZxid: 0n,
      server: null,
      written: null,
    }
  })
}

function settingsOf(
  id: number,
  ensemble: EnsembleConfiguration | null,
  options: EnsembleOptions,
  random: Prng,
): PeerSettings {
  const { settings, faults, newcomers = 0 } = options
  const usual = {
    ...defaultSettings(),
    ...settings,
    myid: BigInt(id),
    ensemble,
    seed: BigInt(random.next()) << 20n,
  }

  const own = ensemble?.servers.get(BigInt(id))
  if (own === undefined || (newcomers === 0 && !faults.kinds.includes('reconfig'))) return usual
  return { ...usual, skipACL: true, reconfiguration: { next: null, own, fewestVoters: 2 } }
}

/** A restarted server uses the configuration that it persisted last. */
export function settingsAsWritten({ settings, written }: Member): PeerSettings {
  const { reconfiguration } = settings
  if (written === null || reconfiguration === undefined) return settings
  const next = written.next === null ? null : parseConfiguration(written.next)
  return {
    ...settings,
    ensemble: parseConfiguration(written.configuration),
    reconfiguration: { ...reconfiguration, next },
  }
}

function quorumServer(id: number, observer: boolean): QuorumServer {
  const host = addressOf(id)
  return {
    id: BigInt(id),
    addresses: [{ host, quorumPort: QUORUM_PORT, electionPort: ELECTION_PORT }],
    type: observer ? 'observer' : 'participant',
    clientAddress: { host: '0.0.0.0', port: CLIENT_PORT },
    secureClientAddress: null,
  }
}

function addressOf(id: number): string {
  return SERVER_PREFIX + id
}
