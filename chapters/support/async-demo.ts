/**
 * A demo with real clients, on one simulated ensemble after another. The clients use promises, so
 * everything that lets time pass must be awaited. Each ensemble starts in a scene named `opening`,
 * which chapters usually omit.
 */
import { createClient, isKeeperError, type ZooKeeper } from '../../src/client/index.ts'
import type { Millis } from '../../src/kernel/index.ts'
import { createPeer, Peer } from '../../src/peer/index.ts'
import {
  type CreateServer,
  Ensemble,
  type EnsembleOptions,
  ensembleOptions,
  hostAt,
  Programs,
} from '../../src/simulator/index.ts'
import { Demo, type Link } from './demo.ts'
import { traceHook } from './trace-hook.ts'

/** The longest wait for a condition. */
const WAIT_TIMEOUT: Millis = 60_000

export type ClientOptions = Omit<Parameters<typeof createClient>[1], 'servers'>

interface OpenEnsemble {
  readonly ensemble: Ensemble
  readonly programs: Programs
  /** When the ensemble was opened, on the demo's clock. */
  readonly openedAt: Millis
}

export class AsyncDemo extends Demo {
  private current: OpenEnsemble | null = null
  private readonly seed: bigint

  constructor(seed: bigint, options: Readonly<Record<string, unknown>>) {
    super(seed, options, () => this.now)
    this.seed = seed
  }

  /** The demo's clock, which keeps running across ensembles. */
  get now(): Millis {
    return this.current === null ? 0 : this.current.openedAt + this.ensemble.world.now
  }

  get ensemble(): Ensemble {
    return (this.current as OpenEnsemble).ensemble
  }

  /** Replaces the current ensemble with a new one, and waits until its initial members serve. */
  async open(
    changes: Partial<Omit<EnsembleOptions, 'seed'>> = {},
    createServer: CreateServer = createPeer,
  ): Promise<void> {
    const openedAt = this.now
    const ensemble = new Ensemble(
      ensembleOptions(this.seed, { clients: 0, ...changes }),
      createServer,
    )
    const programs = new Programs(ensemble)
    this.current = { ensemble, programs, openedAt }
    traceHook.by?.opened(this, ensemble, openedAt, (at) => programs.runUntil(at))
    this.say('heading', 'opening', 'THE ENSEMBLE COMES TOGETHER')
    ensemble.world.onStep = (step) => this.record(step)
    for (const { name } of ensemble.founders) ensemble.world.start(name)
    await this.until('all serve', () => ensemble.isWhole())
  }

  /** Creates a client on its own host, and waits until it has a session. */
  async client(
    name: string,
    servers: readonly string[],
    options: ClientOptions = {},
  ): Promise<ZooKeeper> {
    const zk = await this.newClient(name, servers, options)
    await this.outcome(zk.connected())
    return zk
  }

  /** Creates a client without waiting for its session. */
  async newClient(
    name: string,
    servers: readonly string[],
    options: ClientOptions = {},
  ): Promise<ZooKeeper> {
    const { programs } = this.current as OpenEnsemble
    const addresses = servers.map((server) => this.ensemble.member(server)?.address)
    const made: ZooKeeper[] = []
    programs.add(name, async (host) => {
      made.push(
        createClient(host, {
          ...options,
          servers: addresses.map((address) => `${address?.host}:${address?.port}`).join(),
        }),
      )
    })
    await this.until(`there is ${name}`, () => made.length > 0)
    return made[0] as ZooKeeper
  }

  /** Runs a program as a simulated process. Each later `world.start` restarts it. */
  run(
    name: string,
    program: (connect: (options?: ClientOptions) => ZooKeeper, life: number) => Promise<void>,
  ): void {
    const { programs, ensemble } = this.current as OpenEnsemble
    programs.add(name, (host, life) =>
      program(
        (options = {}) => createClient(host, { ...options, servers: ensemble.connectString }),
        life,
      ),
    )
  }

  /** Waits for a call. Returns `ok`, or the name of the error. */
  async outcome(call: Promise<unknown>): Promise<string> {
    const begun = this.begun(call)
    await this.until('a call has ended', () => begun.outcome !== null)
    return begun.outcome ?? ''
  }

  /** Tracks a call without waiting for it. `outcome` is null until the call has ended. */
  begun(call: Promise<unknown>): { readonly outcome: string | null } {
    const begun: { outcome: string | null } = { outcome: null }
    call.then(
      () => {
        begun.outcome = 'ok'
      },
      (error: unknown) => {
        begun.outcome = isKeeperError(error) ? error.code : String(error)
      },
    )
    return begun
  }

  /** Waits for a call that must succeed, and returns its result. */
  async answer<T>(call: Promise<T>): Promise<T> {
    await this.outcome(call)
    return call
  }

  /** Runs the world until the condition holds. Throws on a timeout. */
  async until(what: string, condition: () => boolean): Promise<void> {
    const { programs, ensemble } = this.current as OpenEnsemble
    if (await programs.runWhile(() => !condition(), WAIT_TIMEOUT)) return
    const endings = ensemble.world.endings.map(({ host, message }) => `\n${host} ended: ${message}`)
    throw new Error(`seed ${this.seed}: gave up waiting until ${what}${endings.join('')}`)
  }

  /** Lets some time pass. */
  async wait(time: Millis): Promise<void> {
    await (this.current as OpenEnsemble).programs.runUntil(this.ensemble.world.now + time)
  }

  /** Silently drops everything that is sent along these links. */
  override cut(links: readonly Link[], name: string, text: string): void {
    for (const [from, to] of links) this.ensemble.world.network.block(from, to)
    super.cut(links, name, text)
  }

  /** All links work again. */
  override heal(name: string, text: string): void {
    this.ensemble.world.network.heal()
    super.heal(name, text)
  }

  /** The server to which a client is connected or connecting. */
  serverOf(zk: ZooKeeper): string {
    return hostAt(zk.state().server?.host ?? '')
  }

  /** The running server with this name. */
  peer(name: string): Peer {
    const server = this.ensemble.member(name)?.server
    if (!(server instanceof Peer)) throw new Error(`${name} does not run`)
    return server
  }

  get leader(): string {
    return this.ensemble.leader()?.name ?? ''
  }

  get followers(): string[] {
    return this.ensemble.members.map(({ name }) => name).filter((name) => name !== this.leader)
  }
}
