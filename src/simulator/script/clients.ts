/** Creates clients and connections on simulated hosts. */
import {
  type ClientConnection,
  type ClientHost,
  type ClientOptions,
  type ConnectionHandlers,
  createClient,
  expectArgument,
  parseConnectString,
  type ZooKeeper,
} from '../../client/index.ts'
import { JuteReader } from '../../jute/index.ts'
import type { Millis } from '../../kernel/index.ts'
import { ConnectResponse } from '../../wire/index.ts'
import { type Controls, expectProcesses, type ServerControls } from './controls.ts'
import { inFrames } from './frames.ts'
import type { Interceptor } from './interceptor.ts'
import type { Process } from './processes.ts'
import type { Runtime } from './runtime.ts'
import type { SimulatedClientOptions, SimulatedServer } from './simulation.ts'
import { callSite, never, placeOf, SCRIPT, type Waits } from './waits.ts'

/** What clients need of the simulator. */
export interface ClientsOwner extends Controls {
  readonly runtime: Runtime
  readonly waits: Waits
  readonly interceptor: Interceptor | null
  readonly processes: ReadonlyMap<string, Process>
  readonly programs: ReadonlyMap<string, { sessions: number }>
  fail(error: unknown): void
}

/** After this many failures at one moment of simulated time, a retry counts as endless. */
const MOST_RETRIES = 10_000

export class Clients {
  /** The longest session timeout that a server has granted to a program. */
  longestTimeout: Millis = 0
  /** True once the script itself has used a client of another library. */
  hasScriptDialed = false
  private readonly sim: ClientsOwner

  constructor(sim: ClientsOwner) {
    this.sim = sim
  }

  /** A client for some of the servers. It starts at the first of them. */
  connect(process: Process, { servers, ...options }: SimulatedClientOptions): ZooKeeper {
    const known: readonly SimulatedServer[] = this.sim.servers
    const all = servers ?? known.slice(0, this.sim.ensemble.founders.length)
    if (Array.isArray(all)) expectProcesses('servers', all)
    const isList = Array.isArray(all) && all.length > 0 && all.every((one) => known.includes(one))
    expectArgument(isList, 'servers', 'a list of servers, such as [sim.server(1)],', servers)
    const addresses = all.map(({ address }) => address).join()
    return this.create(process, { ...options, servers: addresses }, servers?.[0])
  }

  /** A client for a connect string. */
  create(process: Process, options: ClientOptions, first?: SimulatedServer): ZooKeeper {
    const { sim } = this
    const { name } = process
    const isProgram = sim.programs.has(name)
    const host: ClientHost = {
      connect: (...args) => this.open(process, ...args),
      now: () => process.now(),
      setTimer: (delay, fire) => process.setTimer(delay, fire),
      random: () => process.random(),
      note: (note) => process.note(note),
      dataOf: sim.runtime.dataOf,
    }

    const limited = this.limitRetries(process)
    const around: AroundRequest = (request, send) => {
      if (sim.isAbandoned && !isProgram) return never()
      const reply = limited(request, () =>
        sim.interceptor && !isProgram ? sim.interceptor.shield(zk, send) : send(),
      )
      return sim.waits.track(isProgram ? name : SCRIPT, `for the reply to ${request}`, reply)
    }

    const { address } = first ?? this.place(name, options.servers)
    const zk = createClientAt(host, options, address, around)
    return zk
  }

  /** A connection for a client of another library. Null if no server has this address. */
  dial(process: Process, ...args: Parameters<ClientHost['connect']>): ClientConnection | null {
    const [host, port] = args
    if (this.serverAt(host, port) === undefined) return null
    if (!this.sim.programs.has(process.name)) this.hasScriptDialed = true

    const { send, close } = this.open(process, ...args)
    return { send: inFrames(send), close }
  }

  /** Each call of the result's `send` must have one whole frame. */
  private open(
    process: Process,
    name: string,
    port: number,
    handlers: ConnectionHandlers,
  ): ClientConnection {
    const { interceptor, programs } = this.sim
    const host = this.serverAt(name, port)?.member.address.host ?? name
    if (!programs.has(process.name)) return process.connect(host, port, handlers)

    const noting = this.noteTimeout(handlers)
    return interceptor?.connect(process, host, port, noting) ?? process.connect(host, port, noting)
  }

  /** Takes the timeout from the server's first frame. A program's first frame can be anything. */
  private noteTimeout(handlers: ConnectionHandlers): ConnectionHandlers {
    let response: ConnectResponse | undefined
    const read = inFrames((frame) => {
      response ??= ConnectResponse.read(new JuteReader(frame.subarray(4)))
      this.longestTimeout = Math.max(this.longestTimeout, response.timeOut)
    })

    return {
      ...handlers,
      data(bytes) {
        if (response === undefined) read(bytes)
        handlers.data(bytes)
      },
    }
  }

  private serverAt(host: string, port: number): ServerControls | undefined {
    return this.sim.servers.find(({ address }) => address === `${host}:${port}`)
  }

  /** Spreads the programs over the servers. With each seed and each session, all move on by one. */
  private place(name: string, connectString: ClientOptions['servers']): SimulatedServer {
    const { servers, programs, processes, ensemble } = this.sim
    const given = parseConnectString(connectString).servers.map(({ host, port }) =>
      this.serverAt(host, port),
    )
    const known = servers.filter((server) => given.includes(server))
    if (known.length === 0) {
      throw new Error(
        `${connectString} is not in the simulation: give createClient sim.connectString`,
      )
    }
    const program = programs.get(name)
    const index = [...(program ? programs : processes).keys()].indexOf(name)
    const shift = Number(BigInt.asUintN(32, ensemble.options.seed - 1n))
    return known[(index + shift + (program ? program.sessions++ : 0)) % known.length]!
  }

  /**
   * A client whose session has ended rejects each request at once. A loop that retries would stop
   * the simulated clock, and the real process with it. Requests that fail together count once.
   */
  private limitRetries(process: Process): AroundRequest {
    const { sim } = this
    let retries = 0
    let failure: { readonly error: unknown } | null = null
    let lastAttempt = sim.now
    return async (request, send) => {
      if (sim.now > lastAttempt) retries = 0
      lastAttempt = sim.now
      if (failure !== null && ++retries >= MOST_RETRIES) {
        const message =
          `${process.name} repeats ${request} for ever${placeOf(callSite())}. Its client has ` +
          `rejected ${MOST_RETRIES} attempts in a row at once, the last with ${failure.error}`
        if (!process.hasEnded) sim.fail(new Error(message, { cause: failure.error }))
        return never()
      }

      failure = null
      // A second handler on the reply would cut the caller's line from the stack of its error.
      try {
        const reply = await send()
        retries = 0
        return reply
      } catch (error) {
        failure = { error }
        throw error
      }
    }
  }
}

/** Wraps each request of a client. `request` reads like "exists /lock, with a watch". */
type AroundRequest = <T>(request: string, send: () => Promise<T>) => Promise<T>

/** @param first the address of the server to try first, which must be among `options.servers` */
function createClientAt(
  host: ClientHost,
  options: ClientOptions,
  first: string,
  around: AroundRequest,
): ZooKeeper {
  // A client shuffles its servers, so we draw seeds until the wanted server comes first.
  let seed = host.random()
  while (firstServerOf({ ...host, random: () => seed }, options.servers) !== first)
    seed = host.random()
  const zk = createClient({ ...host, random: () => seed }, options)

  // The client has no hook for the simulator, so the method is replaced on this one instance.
  const driver = zk['driver']
  const call = driver.call.bind(driver)
  driver.call = (op, record, path, signal, watch) => {
    const request =
      `${op.replace(/2$/, '')} ${path ?? ''}`.trimEnd() + (watch ? ', with a watch' : '')
    return around(request, () => call(op, record, path, signal, watch))
  }
  return zk
}

function firstServerOf({ now, random }: ClientHost, servers: ClientOptions['servers']): string {
  const nothing = () => {}
  const connect = () => ({ send: nothing, close: nothing })
  const { server } = createClient(
    { now, random, connect, setTimer: () => nothing },
    { servers },
  ).state()
  return `${server?.host}:${server?.port}`
}
