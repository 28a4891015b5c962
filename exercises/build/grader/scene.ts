/** A scene is a scripted run: a few clients, faults at chosen moments, and expected answers. */
import { formatId, fromUtf8, type Millis, utf8 } from '../../../src/kernel/index.ts'
import {
  type ClientRequest,
  Ensemble,
  type EnsembleOptions,
  ensembleOptions,
  type Member,
  type Operation,
  type ScriptedClient,
  type ServerAddress,
  type World,
} from '../../../src/simulator/index.ts'
import { CreateMode, keeperErrorName, type Stat } from '../../../src/wire/index.ts'
import { type Contents, JOURNAL_FILE, readJournal } from '../runtime/journal.ts'
import { type Check, defaultServerCount, type Subject } from './check.ts'
import { Recorder } from './recorder.ts'

/** How long a scene waits for anything, in simulated ms. */
const WAIT_LIMIT: Millis = 30_000
export const SESSION_TIMEOUT: Millis = 6000

interface SceneOptions extends Pick<Check, 'name' | 'stage' | 'except'> {
  /** The rule that the scene tests, as the student reads it after a failure. */
  readonly rule: string
  readonly servers?: number
  readonly seeds?: number
  /** Stage 8: the servers that run the program, and the settings of the other servers. */
  readonly own?: readonly number[]
  readonly settings?: EnsembleOptions['settings']
}

class SceneFailure extends Error {}

export function scene(options: SceneOptions, script: (scene: Scene) => void): Check {
  const play = (subject: Subject, seed: number, recorder?: Recorder): string[] | null => {
    try {
      const played = new Scene(subject, seed, options, recorder)
      played.untilAllServe()
      script(played)
      played.pass(0)
      return null
    } catch (error) {
      if (error instanceof SceneFailure) return error.message.split('\n')
      throw error
    } finally {
      recorder?.stop()
    }
  }
  return {
    seeds: 1,
    ...options,
    run(subject, seed) {
      const seen = play(subject, seed)
      if (seen === null) return null
      const explain = () => {
        const recorder = new Recorder()
        play(subject, seed, recorder)
        return { rule: options.rule, seen, needs: [], recorder }
      }
      return { summary: seen[0] ?? '', explain }
    },
  }
}

export class Scene {
  readonly ensemble: Ensemble
  readonly world: World
  readonly servers: readonly string[]
  private visitors = 0
  private readonly recorder: Recorder | undefined

  constructor(
    subject: Subject,
    seed: number,
    options: SceneOptions,
    recorder: Recorder | undefined,
  ) {
    const { servers = defaultServerCount(subject.stage), settings = {}, own } = options
    const changes = { servers, settings, clients: 0, sessionTimeout: SESSION_TIMEOUT }
    const createServer = subject.servers(seed, recorder, own)
    this.ensemble = new Ensemble(ensembleOptions(BigInt(seed), changes), createServer)
    this.world = this.ensemble.world
    this.servers = this.ensemble.members.map(({ name }) => name)
    this.recorder = recorder
    recorder?.attach(this.ensemble)
    this.ensemble.start()
    this.pass(100)
  }

  fail(...lines: string[]): never {
    throw new SceneFailure(lines.join('\n'))
  }

  /** Fails unless the two values are equal. `what` names the value. */
  expect(what: string, seen: unknown, expected: unknown): void {
    const [seenText, expectedText] = [formatValue(seen), formatValue(expected)]
    if (seenText !== expectedText) this.fail(`${what}: ${seenText}, expected ${expectedText}`)
  }

  narrate(text: string): void {
    this.recorder?.narrate(text)
  }

  // Time.

  /** Runs until the condition holds. `what` completes the sentence "waited for …". */
  until(what: string, condition: () => boolean, limit = WAIT_LIMIT): void {
    if (this.runUntil(condition, limit)) return
    this.fail(`waited ${limit / 1000} s for ${what}`, ...this.roles())
  }

  pass(duration: Millis): void {
    this.runUntil(() => false, duration)
  }

  /** Runs for this long, and fails as soon as the condition holds. */
  never(failure: string, condition: () => boolean, duration: Millis): void {
    if (this.runUntil(condition, duration)) this.fail(failure)
  }

  private runUntil(condition: () => boolean, limit: Millis): boolean {
    const { endings } = this.world
    const { protocolErrors, strayEvents } = this.ensemble.history
    const isSound = () => endings.length + protocolErrors.length + strayEvents.length === 0
    const isMet = this.world.runWhile(() => isSound() && !condition(), limit)
    for (const { host, message } of endings) this.fail(`${host} threw: ${message}`)
    for (const { client, what } of [...protocolErrors, ...strayEvents]) {
      this.fail(`${client} rejects a message: ${what}`)
    }
    return isMet
  }

  // Servers.

  /** The server that leads, or the only one. */
  get leader(): string {
    return this.ensemble.leader()?.name ?? 's1'
  }

  get followers(): string[] {
    return this.servers.filter((server) => server !== this.leader)
  }

  isServing(server: string): boolean {
    return this.member(server).serving !== null
  }

  /** Waits until these servers serve, exactly one of them as the leader. */
  untilAllServe(servers = this.servers.filter((server) => this.world.isUp(server))): void {
    const members = servers.map((server) => this.member(server))
    const isReady = () =>
      members.every(({ serving }) => serving !== null) &&
      members.filter(({ serving }) => serving?.role !== 'follower').length === 1
    const what = `${servers.join(', ')} to announce one leader, and the rest as followers`
    this.until(this.servers.length === 1 ? 'the server to start' : what, isReady)
  }

  kill(...servers: string[]): void {
    this.narrate(`kill -9 ${servers.join(', ')}`)
    for (const server of servers) this.world.crash(server, 'kill')
  }

  cutPower(...servers: string[]): void {
    this.narrate(`power cut at ${servers.join(', ')}`)
    for (const server of servers) this.world.crash(server, 'power')
  }

  start(...servers: string[]): void {
    for (const server of servers) this.world.start(server)
  }

  /** Nothing that these servers write from now on reaches their disks for this long. */
  stallDisks(servers: readonly string[], duration: Millis): void {
    this.narrate(`the disk of ${servers.join(' and of ')} stalls for ${duration} ms`)
    for (const server of servers) {
      for (const lane of ['log', 'epoch'] as const) {
        this.world.diskOf(server).hang(lane, this.world.now + duration)
      }
    }
  }

  /** Cuts these servers off from the other servers. Clients still reach them. */
  partition(...servers: string[]): void {
    this.narrate(`partition: ${servers.join(', ')} cut off from the other servers`)
    for (const other of this.servers.filter((server) => !servers.includes(server))) {
      for (const server of servers) {
        this.world.network.block(server, other)
        this.world.network.block(other, server)
      }
    }
  }

  heal(): void {
    this.narrate('the network heals')
    this.world.network.heal()
  }

  /** What a server of the student has written, including what is not synced yet. */
  disk(server: string, onRecord?: (state: Contents) => void): Contents {
    return readJournal(this.world.diskOf(server).peek(JOURNAL_FILE), onRecord)
  }

  member(server: string): Member {
    return this.ensemble.member(server) as Member
  }

  private roles(): string[] {
    if (this.servers.length === 1) return []
    const roleOf = (server: string) =>
      this.world.isUp(server) ? (this.member(server).serving?.role ?? 'looking') : 'down'
    return [this.servers.map((server) => `${server} is ${roleOf(server)}`).join(', ')]
  }

  // Clients.

  /** Opens a session. Unless a server is named, the client uses a follower, if there is one. */
  client(name: string, server = this.followers[0] ?? this.leader): Actor {
    const actor = new Actor(this, name, server)
    actor.untilConnected()
    return actor
  }

  /** A client whose name does not matter: c1, c2 … */
  visitor(server: string): Actor {
    return this.client(`c${++this.visitors}`, server)
  }
}

/** A client that does what the script says. It stays with one server until it is moved. */
export class Actor {
  readonly name: string
  private readonly scene: Scene
  private readonly addresses: ServerAddress[]
  private readonly machine: () => ScriptedClient | null
  private readonly unsent: ClientRequest[] = []
  private readonly ended = new Map<ClientRequest, Operation>()

  constructor(scene: Scene, name: string, server: string) {
    this.scene = scene
    this.name = name
    this.addresses = [scene.member(server).address]
    const workload = {
      next: () => {
        const request = this.unsent.shift()
        return request === undefined ? null : { request, after: 0 }
      },
      ended: (operation: Operation) => void this.ended.set(operation.request, operation),
    }
    this.machine = scene.ensemble.addClient(name, workload, this.addresses, 64)
  }

  get server(): string {
    return this.addresses[0]?.name ?? ''
  }

  get isConnected(): boolean {
    return this.machine()?.isConnected === true
  }

  /** Its sessions, oldest first. When one ends, the client opens another. */
  get sessions() {
    const { sessions } = this.scene.ensemble.history
    return [...sessions.values()].filter(({ client }) => client === this.name)
  }

  /** The watch events that it has received, such as `NodeDeleted /a`. */
  get events(): string[] {
    const fired = this.scene.ensemble.history.watches.flatMap(({ read, event }) =>
      read.client === this.name && event !== null ? [event] : [],
    )
    const byPlace = new Map(fired.map(({ place, type, path }) => [place, `${type} ${path}`]))
    return [...byPlace].sort(([a], [b]) => a - b).map(([, text]) => text)
  }

  untilConnected(): void {
    this.scene.until(`${this.server} to give ${this.name} a session`, () => this.isConnected)
  }

  /** Breaks the connection. The client will then connect to this server. */
  moveTo(server: string): void {
    this.scene.narrate(`${this.name} loses its connection to ${this.server}`)
    this.scene.world.network.breakConnections(this.name, this.server)
    this.addresses[0] = this.scene.member(server).address
    this.scene.until(`${this.name} to notice`, () => !this.isConnected)
  }

  /** Like a laptop that sleeps: its clock stands still, so it believes in its session. */
  suspend(duration: Millis): void {
    const machine = this.machine() as ScriptedClient
    const step = machine.step.bind(machine)
    this.scene.world.pause(this.name)
    this.scene.pass(duration)
    machine.step = (event, now) => step(event, { ...now, elapsed: now.elapsed - duration })
    this.scene.world.resume(this.name)
  }

  /** Sends a request without waiting for the reply. */
  send(request: ClientRequest): Call {
    this.unsent.push(request)
    this.scene.world.inject(this.name, { kind: 'timeout', timer: 'think' })
    return new Call(this.scene, this.name, request, () => this.ended.get(request))
  }

  create(path: string, data = '', mode: keyof typeof CreateMode = 'PERSISTENT'): Call {
    return this.send({ kind: 'create', path, data: utf8(data), mode: CreateMode[mode] })
  }

  setData(path: string, data: string, version = -1): Call {
    return this.send({ kind: 'setData', path, data: utf8(data), version })
  }

  delete(path: string, version = -1): Call {
    return this.send({ kind: 'delete', path, version })
  }

  getData(path: string, watch = false): Call {
    return this.send({ kind: 'getData', path, watch })
  }

  exists(path: string, watch = false): Call {
    return this.send({ kind: 'exists', path, watch })
  }

  getChildren(path: string, watch = false): Call {
    return this.send({ kind: 'getChildren2', path, watch })
  }

  /** Waits until its server has caught up. */
  sync(): void {
    this.send({ kind: 'sync', path: '/' }).ok()
  }

  close(): void {
    this.send({ kind: 'closeSession' }).ok()
  }
}

/** A request that was sent. The methods wait for its reply. */
export class Call {
  private readonly scene: Scene
  private readonly title: string
  private readonly ended: () => Operation | undefined

  constructor(
    scene: Scene,
    client: string,
    request: ClientRequest,
    ended: () => Operation | undefined,
  ) {
    this.scene = scene
    this.title = `${client}'s ${request.kind}${'path' in request ? ` ${request.path}` : ''}`
    this.ended = ended
  }

  /** True once it has succeeded. Does not wait. */
  get hasSucceeded(): boolean {
    return this.ended()?.outcome === 'ok'
  }

  /** `ok`, the name of an error, or `connection lost`. */
  outcome(): string {
    const { outcome, error } = this.wait()
    if (outcome === 'unknown') return 'connection lost'
    return outcome === 'ok' ? 'ok' : (keeperErrorName(error) ?? String(error))
  }

  gives(expected: string): this {
    this.scene.expect(`the reply to ${this.title}`, this.outcome(), expected)
    return this
  }

  ok(): this {
    return this.gives('ok')
  }

  get zxid(): bigint {
    return this.wait().zxid
  }

  /** The position of its reply among all replies and events. */
  get place(): number {
    return this.wait().place
  }

  get stat(): Stat {
    return this.ok().wait().answer.stat as Stat
  }

  get path(): string {
    return this.ok().wait().answer.path ?? ''
  }

  hasStat(expected: Partial<Stat>): this {
    for (const [field, value] of Object.entries(expected)) {
      this.scene.expect(`${field} after ${this.title}`, this.stat[field as keyof Stat], value)
    }
    return this
  }

  hasData(expected: string): this {
    const data = fromUtf8(this.ok().wait().answer.data ?? new Uint8Array())
    this.scene.expect(`the data of ${this.title}`, `"${data}"`, `"${expected}"`)
    return this
  }

  hasChildren(...expected: string[]): this {
    const names = (this.ok().wait().answer.children ?? []).toSorted((a, b) => (a < b ? -1 : 1))
    this.scene.expect(`the names in ${this.title}`, names, expected)
    return this
  }

  private wait(): Operation {
    this.scene.until(`the reply to ${this.title}`, () => this.ended() !== undefined)
    return this.ended() as Operation
  }
}

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.join(', ')}]`
  return typeof value === 'bigint' ? formatId(value) : String(value)
}
