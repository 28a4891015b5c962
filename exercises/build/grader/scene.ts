/**
 * A scene is a scripted run: a few clients, faults at chosen moments, and expected answers. It
 * judges from outside, by replies, announced roles and disks, and never by a server's messages,
 * because it should accept any design that follows the pages.
 */
import { formatId, type Millis } from '../../../src/kernel/index.ts'
import {
  type Checker,
  type ClientRequest,
  clientAddress,
  Ensemble,
  type EnsembleOptions,
  ensembleOptions,
  type Member,
  type Operation,
  type ScriptedClient,
  type ServerAddress,
  type World,
  watch,
} from '../../../src/simulator/index.ts'
import type { Disk } from '../kit.ts'
import { type Contents, JOURNAL_FILE, Journal, readJournal } from '../runtime/journal.ts'
import { Call, Sender } from './call.ts'
import { type Breach, type Check, defaultServerCount, type Subject } from './check.ts'
import { ClientHost, Connection, type ConnectOptions } from './connection.ts'
import { checkersOf, ruleOf } from './invariants.ts'
import { Recorder } from './recorder.ts'

/** How long a scene waits for anything, in simulated ms. */
const WAIT_LIMIT: Millis = 30_000
export const SESSION_TIMEOUT: Millis = 6000

export interface SceneOptions
  extends Pick<Check, 'name' | 'stage' | 'except' | 'own' | 'isRandom'> {
  /** The rule that the scene tests, as the student reads it after a failure. */
  readonly rule: string
  readonly servers?: number
  readonly seeds?: number
  /** Stage 8: the settings of the servers that do not run the program. */
  readonly settings?: EnsembleOptions['settings']
}

const SET_UP_RULE =
  'This run failed during its set-up, before it reached what the check is about. The set-up ' +
  'needs only that your program serves whenever a quorum is running, opens sessions, and answers ' +
  'ordinary requests.'

class SceneFailure extends Error {
  /** Undefined for the scene's own rule. */
  readonly rule: string | undefined

  constructor(rule: string | undefined, seen: readonly string[]) {
    super(seen.join('\n'))
    this.rule = rule
  }
}

export function playScene(
  options: SceneOptions,
  script: (scene: Scene) => void,
  subject: Subject,
  seed: number,
  recorder?: Recorder,
): Breach | null {
  const { servers = defaultServerCount(subject.stage) } = options
  const checkers = checkersOf(subject.stage, servers).filter((checker) => 'violation' in checker)

  let failure: Breach | null = null
  try {
    const played = new Scene(subject, seed, options, recorder, checkers)
    script(played)
    played.pass(0)
  } catch (error) {
    if (!(error instanceof SceneFailure)) throw error
    failure = { rule: error.rule ?? options.rule, seen: error.message.split('\n') }
  } finally {
    recorder?.stop()
  }

  // A written script explains a failure best. In a random run, a checker is nearer to the cause.
  const verdict = checkers.find(({ violation }) => violation)?.violation
  if (!verdict || (failure !== null && !options.isRandom)) return failure
  const { checker, sentence, evidence, subject: about } = verdict
  return { rule: ruleOf(checker), seen: [sentence, ...evidence], about }
}

export function scene(options: SceneOptions, script: (scene: Scene) => void): Check {
  const play = (subject: Subject, seed: number, recorder?: Recorder) =>
    playScene(options, script, subject, seed, recorder)
  return {
    seeds: 1,
    ...options,
    replay: play,
    run(subject, seed) {
      const breach = play(subject, seed)
      if (breach === null) return null
      const explain = (recorder = new Recorder()) => {
        play(subject, seed, recorder)
        return { ...breach, recorder }
      }
      return { summary: breach.seen[0] ?? '', explain }
    },
  }
}

export class Scene {
  readonly ensemble: Ensemble
  readonly world: World
  readonly servers: readonly string[]
  readonly stage: number
  /** The links that servers have opened so far, to servers that were running. */
  readonly links: { readonly from: string; readonly to: string }[] = []
  /** A random run or a sweep tests several rules, and sets the one that a failure would break. */
  rule: string | undefined
  /** False from the first fault on that is not a part of the set-up. */
  private isUndisturbed = true
  private isSettingUp = false
  private hasTestBegun = false
  private aborted: SceneFailure | null = null
  private visitors = 0
  private readonly invariants: (() => void)[] = []
  private readonly clientHosts = new Map<string, ClientHost>()
  private readonly disks = new Map<string, { finished: number; contents: Contents }>()
  private readonly recorder: Recorder | undefined

  constructor(
    subject: Pick<Subject, 'stage' | 'servers'>,
    seed: number,
    options: Pick<SceneOptions, 'servers' | 'settings' | 'own'>,
    recorder: Recorder | undefined,
    checkers: readonly Checker[],
  ) {
    const { servers = defaultServerCount(subject.stage), settings = {}, own } = options
    const changes = { servers, settings, clients: 0, sessionTimeout: SESSION_TIMEOUT }
    const createServer = subject.servers(seed, recorder, own)
    this.ensemble = new Ensemble(ensembleOptions(BigInt(seed), changes), createServer)
    this.world = this.ensemble.world
    this.servers = this.ensemble.members.map(({ name }) => name)
    this.stage = subject.stage
    this.recorder = recorder

    watch(this.ensemble, checkers)
    this.ensemble.listeners.push(({ host, fact }) => {
      const to = fact.kind === 'elected' ? `s${fact.leader}` : host
      if (to !== host && this.world.isUp(to)) this.links.push({ from: host, to })
      // A power cut changes the disk without finishing an operation.
      if (fact.kind === 'ended') this.disks.delete(host)
    })
    recorder?.attach(this.ensemble)

    this.ensemble.start()
    this.setUp(() => {
      this.pass(100)
      this.untilAllServe()
    })
  }

  /** Runs steps that only prepare the test. If they fail, the scene's rule is not the cause. */
  setUp<T>(steps: () => T): T {
    return this.runSteps(steps, true)
  }

  /**
   * Interrupts a set-up for the steps that provoke the mistake, or that look for it. A program may
   * throw long after such a step, so no later exception counts as a failure of the set-up.
   */
  test<T>(steps: () => T): T {
    this.hasTestBegun = true
    return this.runSteps(steps, false)
  }

  private runSteps<T>(steps: () => T, isSettingUp: boolean): T {
    const before = this.isSettingUp
    this.isSettingUp = isSettingUp
    const result = steps()
    this.isSettingUp = before
    return result
  }

  /** Runs ordinary steps. Before the first fault they are set-up, and after it they are a test. */
  ordinary<T>(steps: () => T): T {
    return this.isUndisturbed ? this.setUp(steps) : steps()
  }

  fail(...lines: string[]): never {
    throw new SceneFailure(this.isSettingUp ? SET_UP_RULE : this.rule, lines)
  }

  /** Fails after the current event. A listener must not throw, because a server has called it. */
  abort(rule: string, seen: string): void {
    this.aborted ??= new SceneFailure(rule, [seen])
  }

  /** Fails unless the two values are equal. `what` names the value. */
  expect(what: string, seen: unknown, expected: unknown): void {
    const seenText = formatValue(seen)
    const expectedText = formatValue(expected)
    if (seenText !== expectedText) this.fail(`${what}: ${seenText}, expected ${expectedText}`)
  }

  /** Fails unless the lists have the same items in some order. It names only the differences. */
  expectSame<T>(what: string, seen: readonly T[], expected: readonly T[]): void {
    const surplus = new Map<T, number>()
    for (const item of seen) surplus.set(item, (surplus.get(item) ?? 0) + 1)
    for (const item of expected) surplus.set(item, (surplus.get(item) ?? 0) - 1)
    const differences = [...surplus]
      .filter(([, count]) => count !== 0)
      .map(([item, count]) => `"${item}" is ${count < 0 ? 'missing' : 'one too many'}`)
    if (differences.length === 0) return
    this.fail(`${what}: ${differences.slice(0, 3).join(', ')}${differences.length > 3 ? ' …' : ''}`)
  }

  /** Adds a fault to the diagram. */
  narrate(text: string): void {
    this.isUndisturbed &&= this.isSettingUp
    this.recorder?.narrate(text)
  }

  // Time.

  /** Runs until the condition holds. `what` completes the sentence "waited for …". */
  until(what: string, condition: () => boolean, limit = WAIT_LIMIT): void {
    if (this.runUntil(condition, limit)) return
    this.fail(`waited ${limit / 1000} s for ${what}`, ...this.roles())
  }

  /**
   * Runs up to a moment at which a fault hurts most, and returns whether that moment came. In
   * another design it may never come, and that is not a failure.
   */
  aimAt(condition: () => boolean, limit: Millis = 5000): boolean {
    return this.runUntil(condition, limit)
  }

  /** Runs until a server opens a link. That is the first visible result of an election. */
  nextLink(): Scene['links'][number] | undefined {
    const count = this.links.length
    this.aimAt(() => this.links.length > count)
    return this.links[count]
  }

  pass(duration: Millis): void {
    this.runUntil(() => false, duration)
  }

  /** Repeats an action while the script goes on. The action must not wait for anything. */
  every(interval: Millis, action: () => void): void {
    this.world.plan(this.world.now + interval, () => {
      action()
      this.every(interval, action)
    })
  }

  /** Runs for this long, and fails as soon as the condition holds. */
  never(failure: string, condition: () => boolean, duration: Millis): void {
    if (this.runUntil(condition, duration)) this.fail(failure)
  }

  /** Calls this function after every event from now on. It must not wait, and fails by `abort`. */
  always(invariant: () => void): void {
    this.invariants.push(invariant)
  }

  private runUntil(condition: () => boolean, limit: Millis): boolean {
    const { endings } = this.world
    const { protocolErrors, strayEvents } = this.ensemble.history
    const isSound = () => {
      for (const invariant of this.invariants) invariant()
      const errors = endings.length + protocolErrors.length + strayEvents.length
      return this.aborted === null && errors === 0
    }

    const isMet = this.world.runWhile(() => isSound() && !condition(), limit)
    for (const { host, message } of endings) {
      const seen = `${host} threw: ${message}`
      if (this.hasTestBegun) throw new SceneFailure(this.rule, [seen])
      this.fail(seen)
    }
    for (const { client, what } of [...protocolErrors, ...strayEvents]) {
      this.fail(`${client} rejects a message: ${what}`)
    }
    if (this.aborted !== null) throw this.aborted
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
    this.isUndisturbed &&= this.isSettingUp
    for (const server of servers) this.world.start(server)
  }

  /** Like a long garbage collection: the process gets its messages when it resumes. */
  pause(server: string): void {
    this.narrate(`${server} is paused`)
    this.world.pause(server)
  }

  resume(server: string): void {
    this.narrate(`${server} resumes`)
    this.world.resume(server)
  }

  /** Sets the time of day of all servers forward or back. `kit.now` is not affected. */
  stepClocks(hours: number): void {
    this.narrate(`the time of day jumps by ${hours} h`)
    for (const server of this.servers) this.world.clockOf(server).stepWall(hours * 3_600_000)
  }

  /** Changes the disk of a server that is down. */
  editDisk(server: string, edit: (disk: Disk) => void): void {
    const disk = this.world.diskOf(server)
    const bytes = disk.peek(JOURNAL_FILE) ?? new Uint8Array()
    const contents = readJournal(bytes)
    const parts = [bytes.subarray(0, contents.size)]
    const journal = new Journal(contents, {
      perform: (operation) => void (operation.kind === 'write' && parts.push(operation.bytes)),
      observe: () => undefined,
      trace: () => undefined,
    })
    edit(journal)
    disk.plant(JOURNAL_FILE, Buffer.concat(parts))
    this.disks.delete(server)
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

  /** Delays what is sent in one direction, on the connections that are open now. */
  delay(from: string, to: string, duration: Millis): void {
    this.narrate(`messages from ${from} to ${to} are delayed by ${duration} ms`)
    this.world.network.clog(from, to, this.world.now + duration)
  }

  /** Both ends notice within 200 ms. They can connect again at once. */
  breakConnections(a: string, b: string): void {
    this.narrate(`the connections between ${a} and ${b} break`)
    this.world.network.breakConnections(a, b)
  }

  heal(): void {
    this.narrate('the network heals')
    this.world.network.heal()
  }

  /** What a server of the student has written, including what is not synced yet. */
  disk(server: string, onRecord?: (state: Contents) => void): Contents {
    // Conditions ask after every event, so the file is parsed only when it may have changed.
    const disk = this.world.diskOf(server)
    const known = this.disks.get(server)
    if (known?.finished === disk.finished && onRecord === undefined) return known.contents
    const contents = readJournal(disk.peek(JOURNAL_FILE), onRecord)
    this.disks.set(server, { finished: disk.finished, contents })
    return contents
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
    this.ordinary(() => actor.untilConnected())
    return actor
  }

  /** Opens a bare connection, and does not wait for the server's reply. */
  connect(name: string, server: string, options: ConnectOptions = {}): Connection {
    const host = this.clientHosts.get(name) ?? new ClientHost(name, this.ensemble)
    if (!this.clientHosts.has(name)) {
      this.clientHosts.set(name, host)
      this.world.add({ name, address: clientAddress(name), machine: 'client', boot: () => host })
      this.world.start(name)
    }
    return new Connection(this, host, this.member(server).address, options)
  }

  /** Opens a session on a bare connection. */
  session(name: string, server = this.followers[0] ?? this.leader, timeout?: Millis): Connection {
    const connection = this.connect(name, server, timeout === undefined ? {} : { timeout })
    this.ordinary(() => connection.opening.ok())
    return connection
  }

  /** Resumes a session on a second connection, and leaves the first one open. */
  reconnect(old: Connection, server = old.server): Connection {
    const { session, timeout, lastZxidSeen } = old
    return this.connect(old.name, server, { session, timeout, lastZxidSeen })
  }

  /** A client whose name does not matter: c1, c2 … */
  visitor(server: string): Actor {
    return this.client(`c${++this.visitors}`, server)
  }
}

/** A client that does what the script says. It stays with one server until it is moved. */
export class Actor extends Sender {
  private readonly scene: Scene
  private readonly addresses: ServerAddress[]
  private readonly machine: () => ScriptedClient | null
  private readonly unsent: ClientRequest[] = []
  private readonly ended = new Map<Operation['request'], Operation>()

  constructor(scene: Scene, name: string, server: string) {
    super(name)
    this.scene = scene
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

  send(request: ClientRequest): Call {
    this.unsent.push(request)
    this.scene.world.inject(this.name, { kind: 'timeout', timer: 'think' })
    return new Call(this.scene, this.titleOf(request), () => this.ended.get(request))
  }
}

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.join(', ')}]`
  return typeof value === 'bigint' ? formatId(value) : String(value)
}
