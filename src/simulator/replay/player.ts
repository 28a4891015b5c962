/** Reads the actions of a lab's address, and performs each with the verbs of `Controls`. */
import { type Millis, utf8 } from '../../kernel/index.ts'
import { CreateMode } from '../../wire/index.ts'
import type { Ensemble } from '../ensemble.ts'
import { Controls, type ProcessControls, type ServerControls } from '../script/controls.ts'
import type { ClientRequest } from '../specification/requests.ts'
import { type Action, ActionError } from './action.ts'
import { ManualClient } from './manual-client.ts'

/** Advances the time of a world: either the world itself, or the event loop of a script. */
export interface Driver {
  /** Lets everything happen up to and including this time. */
  runUntil(at: Millis): void | Promise<void>
}

export interface PlayerOptions {
  /** By default, the ensemble's world. */
  readonly driver?: Driver
  /** Receives a sentence for each result that a client gets. */
  readonly onSaid?: (client: string, text: string) => void
}

/** The maximum number of requests that a client has in flight. */
const DEPTH = 16

/**
 * Performs each action between two events, after all events that are due at the action's time. So a
 * run that is stopped and continued is the same as an uninterrupted one.
 */
export class Player {
  private readonly ensemble: Ensemble
  private readonly controls: Controls
  private readonly driver: Driver
  private readonly options: PlayerOptions
  private readonly clients = new Map<string, ManualClient>()
  /** In the order of time. */
  private readonly actions: Action[]

  constructor(ensemble: Ensemble, actions: readonly Action[], options: PlayerOptions = {}) {
    this.ensemble = ensemble
    this.controls = new Controls(ensemble)
    this.options = options
    this.driver = options.driver ?? ensemble.world
    this.actions = actions.toSorted((a, b) => a.at - b.at)
  }

  /** Runs all events and actions up to and including this time. */
  async runUntil(at: Millis): Promise<void> {
    for (let next = this.actions[0]; next !== undefined && next.at <= at; next = this.actions[0]) {
      await this.driver.runUntil(next.at)
      this.actions.shift()
      this.act(next)
    }
    await this.driver.runUntil(at)
  }

  /** Performs an action now, whatever its time. */
  act(action: Action): void {
    const { controls } = this
    switch (action.do) {
      case 'kill':
      case 'start':
      case 'pause':
      case 'resume':
        return this.server(action.server)[action.do]()
      case 'power':
        return this.server(action.server).powerOff()
      case 'cut':
        return controls.cut(this.host(action.from), this.host(action.to))
      case 'mend':
        return controls.mend([[this.host(action.from).name, this.host(action.to).name]])
      case 'partition':
        return controls.partition(...action.servers.split(',').map((name) => this.server(name)))
      case 'heal':
        return controls.heal()
      case 'delay':
        return this.ensemble.world.network.slow(
          this.host(action.from).name,
          this.host(action.to).name,
          action.times,
        )
      case 'disk':
        return this.server(action.server).slowDisk(action.times)
      case 'lock':
      case 'unlock':
        return this.have(action.client, (client) => client[action.do](action.path))
      default:
        this.have(action.client, (client) => client.enqueue(requestOf(action)))
    }
  }

  private have(name: string, does: (client: ManualClient) => void): void {
    does(this.clients.get(name) ?? this.newClient(name))
    // Wakes the client, which would otherwise check its queue only a few times a second.
    this.ensemble.world.inject(name, { kind: 'timeout', timer: 'think' })
  }

  private newClient(name: string): ManualClient {
    const { ensemble } = this
    const { onSaid } = this.options
    if (ensemble.world.has(name))
      throw new ActionError(`${name} acts by itself: choose another name for a client of yours`)
    const client = new ManualClient(name, ensemble.history, (text) => onSaid?.(name, text))
    this.clients.set(name, client)
    ensemble.addClient(name, client, undefined, DEPTH)
    return client
  }

  /** Without a leader, `leader` is the first server. */
  private server(victim: string): ServerControls {
    const { servers, currentLeader = servers[0] } = this.controls
    const server = victim === 'leader' ? currentLeader : servers.find(({ name }) => name === victim)
    if (server !== undefined) return server
    throw new ActionError(`there is no server ${victim}: there are ${servers.join(', ')}`)
  }

  private host(name: string): ProcessControls {
    return this.ensemble.world.has(name) ? this.controls.process(name) : this.server(name)
  }
}

function requestOf(
  action: Exclude<Extract<Action, { client: string }>, { do: 'lock' | 'unlock' }>,
): ClientRequest {
  switch (action.do) {
    case 'create':
      return {
        kind: 'create',
        path: action.path,
        data: utf8(action.data),
        mode: CreateMode.PERSISTENT,
      }
    case 'ephemeral':
      return {
        kind: 'create',
        path: action.path,
        data: utf8(action.data),
        mode: CreateMode.EPHEMERAL,
      }
    case 'sequential':
      return {
        kind: 'create',
        path: action.path,
        data: utf8(action.data),
        mode: CreateMode.EPHEMERAL_SEQUENTIAL,
      }
    case 'set':
      return { kind: 'setData', path: action.path, data: utf8(action.data), version: -1 }
    case 'delete':
      return { kind: 'delete', path: action.path, version: -1 }
    case 'read':
      return { kind: 'getData', path: action.path }
    case 'watch':
      return { kind: 'exists', path: action.path, watch: true }
    case 'list':
      return { kind: 'getChildren2', path: action.path }
    case 'sync':
      return { kind: 'sync', path: action.path }
    case 'leave':
      return { kind: 'closeSession' }
  }
}
