/**
 * Plays a scenario on a simulated ensemble. At the end, all faults are healed, all servers restart
 * from their disks, and the checkers judge the run. The transcript shows the result of each line.
 */
import { fromUtf8, type TraceRecord, utf8 } from '../kernel/index.ts'
import { CreateMode, KeeperErrorCode } from '../wire/index.ts'
import { allCheckers } from './checkers/index.ts'
import { type CreateServer, Ensemble, ensembleOptions } from './ensemble.ts'
import { conclude, violations, watch } from './run.ts'
import { type Scenario, ScenarioError } from './scenario-file.ts'
import { Controls, type ServerControls } from './script/controls.ts'
import type { ClientRequest } from './specification/requests.ts'
import type { Operation } from './workload/history.ts'
import type { ScriptedClient, Workload } from './workload/scripted-client.ts'

/** How long a line may wait for its condition, in ms. */
const LINE_TIMEOUT = 60_000

/** The result of playing a scenario. */
export interface Played {
  readonly transcript: readonly string[]
  /** The checkers that found a violation. */
  readonly broken: readonly string[]
}

/** Callbacks that follow a scenario while it is played. They do not see the final restart. */
export interface ScenarioObserver {
  /** Called after each line, with its entry in the transcript. */
  readonly onLine?: (entry: string) => void
  readonly onStep?: (step: TraceRecord) => void
}

/** Plays a scenario on the servers that `createServer` creates. */
export function playScenario(
  scenario: Scenario,
  createServer: CreateServer,
  { onLine, onStep }: ScenarioObserver = {},
): Played {
  const player = new ScenarioReader(scenario, createServer)
  const { world } = player.ensemble
  world.onStep = onStep ?? null

  for (const { number, words } of scenario.lines) {
    try {
      const entry = player.play(words)
      onLine?.(entry)
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error
      throw new ScenarioError(`line ${number}: ${error.message}`)
    }
  }

  world.onStep = null
  return player.end()
}

/** Sends the queued requests in order. */
export class QueuedWorkload implements Workload {
  private readonly requests: ClientRequest[] = []

  enqueue(request: ClientRequest): void {
    this.requests.push(request)
  }

  next(): { request: ClientRequest; after: number } | null {
    const request = this.requests.shift()
    return request === undefined ? null : { request, after: 0 }
  }

  ended(): void {}
}

interface NamedClient {
  readonly workload: QueuedWorkload
  readonly client: () => ScriptedClient | null
}

/** Reads the lines of a scenario, and performs its faults with the verbs of `Controls`. */
class ScenarioReader {
  readonly ensemble: Ensemble
  private readonly controls: Controls
  /** Without `stability`, because scenarios disturb the ensemble on purpose. */
  private readonly checkers = allCheckers().filter(({ name }) => name !== 'stability')
  private readonly names = new Map<string, string>()
  private readonly clients = new Map<string, NamedClient>()
  private readonly transcript: string[] = []

  constructor({ servers, seed, settings }: Scenario, createServer: CreateServer) {
    this.ensemble = new Ensemble(
      ensembleOptions(seed, { servers, settings, clients: 0 }),
      createServer,
    )
    this.controls = new Controls(this.ensemble)
    watch(this.ensemble, this.checkers)
  }

  play(words: readonly string[]): string {
    const [verb = '', ...rest] = words
    const result = this.carryOut(verb, rest)
    const entry = words.join(' ') + (result === '' ? '' : `  → ${result}`)
    this.transcript.push(entry)
    return entry
  }

  end(): Played {
    const result = conclude(this.ensemble, this.checkers, [])
    const broken = violations(result)
    for (const { checker, sentence } of broken)
      this.transcript.push(`broken: ${checker}: ${sentence}`)
    if (broken.length === 0) this.transcript.push('all guarantees hold')
    return { transcript: this.transcript, broken: broken.map(({ checker }) => checker) }
  }

  private carryOut(verb: string, words: readonly string[]): string {
    const { world } = this.ensemble
    const { controls } = this
    const [first = '', second = '', ...more] = words

    switch (verb) {
      case 'start':
        for (const server of first === 'all'
          ? controls.servers
          : words.map((word) => this.server(word))) {
          server.start()
        }
        return ''
      case 'await':
        return this.await(first)
      case 'name':
        return this.giveName(first, more[0] ?? '')
      case 'client':
        return this.addClient(first, words.slice(2))
      case 'write':
        return this.write(first, second, more.join(' '), true)
      case 'send':
        return this.write(first, second, more.join(' '), false)
      case 'get':
        return this.get(first, second)
      case 'read':
        this.ask(first, { kind: 'sync', path: second }, true)
        return this.get(first, second)
      case 'ask':
        for (const kind of ['sync', 'getData'] as const)
          this.ask(first, { kind, path: second }, false)
        return ''
      case 'crash':
        return this.crash(this.server(first), second as 'power' | 'kill', more)
      case 'block':
        controls.cut(this.server(first), ...more.map((to) => this.server(to)))
        return ''
      case 'unblock':
        controls.mend(more.map((to) => [this.server(first).name, this.server(to).name]))
        return ''
      case 'part':
        this.server(first).partition()
        this.server(first).disconnect()
        return ''
      case 'join':
        controls.mend(controls.linksAround([this.server(first)]))
        return ''
      case 'slow':
        this.server(first).slowDisk(Number(second))
        return ''
      case 'fail':
        world.diskOf(this.server(first).name).failNext = true
        return ''
      case 'full':
      case 'room':
        world.diskOf(this.server(first).name).full = verb === 'full'
        return ''
      case 'run':
        world.runUntil(world.now + Number(first))
        return ''
      case 'step': {
        let left = Number(first)
        world.runWhile(() => left-- > 0, LINE_TIMEOUT)
        return ''
      }
      default:
        throw new ScenarioError(`there is no verb ‘${verb}’`)
    }
  }

  private await(what: string): string {
    const { ensemble } = this
    const { world, members } = ensemble
    const up = () => members.filter(({ name }) => world.isUp(name))
    const epoch = () => ensemble.leader()?.serving?.epoch
    const isWhole = () =>
      epoch() !== undefined && up().every(({ serving }) => serving?.epoch === epoch())
    const done = what === 'whole' ? isWhole : () => ensemble.leader() !== null
    if (!world.runWhile(() => !done(), LINE_TIMEOUT)) return `not within ${LINE_TIMEOUT / 1000} s`
    return `${ensemble.leader()?.name} leads epoch ${epoch()}`
  }

  private giveName(name: string, role: string): string {
    const { members } = this.ensemble
    const taken = new Set(this.names.values())
    const found = members.find((member) => member.serving?.role === role && !taken.has(member.name))
    if (found === undefined) {
      throw new ScenarioError(
        `no serving ${role} is left for the name ${name}: perhaps ‘await whole’ must come first`,
      )
    }
    this.names.set(name, found.name)
    return found.name
  }

  private addClient(name: string, servers: readonly string[]): string {
    if (this.clients.has(name) || this.ensemble.member(name))
      throw new ScenarioError(`the name ${name} is taken`)
    const addresses = servers.map((server) => this.server(server).member.address)
    const workload = new QueuedWorkload()
    this.clients.set(name, {
      workload,
      client: this.ensemble.addClient(name, workload, addresses, 16),
    })
    return ''
  }

  /** The first write of a path creates the znode. */
  private write(name: string, path: string, text: string, waits: boolean): string {
    const { history } = this.ensemble
    const data = utf8(text)
    const exists = history.operations.some(
      ({ request, outcome }) =>
        request.kind === 'create' && request.path === path && outcome === 'ok',
    )
    const request = exists
      ? ({ kind: 'setData', path, data, version: -1 } as const)
      : ({ kind: 'create', path, data, mode: CreateMode.PERSISTENT } as const)
    const operation = this.ask(name, request, waits)
    return waits ? formatOutcome(operation) : ''
  }

  private get(name: string, path: string): string {
    const operation = this.ask(name, { kind: 'getData', path }, true)
    const { data } = operation?.answer ?? {}
    return data ? `‘${fromUtf8(data)}’` : formatOutcome(operation)
  }

  private ask(name: string, request: ClientRequest, waits: boolean): Operation | undefined {
    const { world, history } = this.ensemble
    const client = this.clients.get(name)
    if (client === undefined)
      throw new ScenarioError(`there is no client ${name}; create it with ‘client ${name} at s1’`)
    client.workload.enqueue(request)
    const find = () => history.operations.findLast((operation) => operation.request === request)
    if (waits) world.runWhile(() => (find()?.outcome ?? 'pending') === 'pending', LINE_TIMEOUT)
    return find()
  }

  private crash(server: ServerControls, outage: 'power' | 'kill', at: readonly string[]): string {
    if (at.length === 0) server[outage === 'power' ? 'powerOff' : 'kill']()
    else this.ensemble.world.crashAtDisk(server.name, Number(at.at(-1)), outage, () => {})
    return ''
  }

  private server(word: string): ServerControls {
    const { servers } = this.controls
    const server = servers.find(({ name }) => name === (this.names.get(word) ?? word))
    if (server !== undefined) return server
    const known = [...servers, ...this.names.keys()]
    throw new ScenarioError(`there is no server ${word}; the servers are ${known.join(', ')}`)
  }
}

function formatOutcome(operation: Operation | undefined): string {
  const { outcome = 'pending', error = 0, zxid = -1n } = operation ?? {}
  if (outcome === 'failed') {
    return (
      Object.entries(KeeperErrorCode).find(([, code]) => code === error)?.[0] ?? `error ${error}`
    )
  }
  return outcome === 'ok' ? `ok, zxid 0x${zxid.toString(16)}` : outcome
}
