/**
 * A standalone server sells one seat, and the power fails. Did the app get a reply, and did the
 * sale survive?
 */

import { type Millis, utf8 } from '../../src/kernel/index.ts'
import { createPeer, Peer } from '../../src/peer/index.ts'
import {
  Ensemble,
  ensembleOptions,
  type Operation,
  type Workload,
} from '../../src/simulator/index.ts'
import type { DiskOperation } from '../../src/storage/index.ts'
import { CreateMode } from '../../src/wire/index.ts'

const SERVER = 's1'
const APP = 'app'
const SEAT = '/seat-1'
/** Long enough for the server to finish its background work. */
const A_WHILE: Millis = 200
const WAIT_TIMEOUT: Millis = 60_000

export interface Sale {
  /** The disk operations of the sale, in order. */
  readonly operations: readonly DiskOperation[]
  readonly acknowledged: boolean
  /** Whether the seat is sold after the restart. */
  readonly kept: boolean
}

/**
 * Runs the sale.
 * @param forceSync whether the server makes its log durable
 * @param cut when the power fails: after this many disk operations, or when the reply arrives
 */
export function oneSale(seed: bigint, forceSync: boolean, cut: number | 'told'): Sale {
  const ensemble = new Ensemble(
    ensembleOptions(seed, { servers: 1, clients: 0, settings: { forceSync } }),
    createPeer,
  )
  const { world, history } = ensemble
  const till = new Till()
  world.start(SERVER)
  world.runWhile(() => !ensemble.isWhole(), WAIT_TIMEOUT)
  ensemble.addClient(APP, till, undefined, 1)
  world.runWhile(() => history.sessions.size === 0, WAIT_TIMEOUT)
  world.runUntil(world.now + A_WHILE)
  const operations: DiskOperation[] = []
  world.onStep = ({ host, effects }) => {
    if (host === SERVER)
      for (const effect of effects) if (effect.kind === 'disk') operations.push(effect.operation)
  }
  till.sell()
  world.inject(APP, { kind: 'timeout', timer: 'think' })
  if (cut !== 'told') world.crashAtDisk(SERVER, cut, 'power', () => {})
  world.runWhile(() => till.outcome === null && world.isUp(SERVER), WAIT_TIMEOUT)
  const asked = [...operations]
  world.crash(SERVER, 'power')
  const acknowledged = till.outcome === 'ok'
  world.runUntil(world.now + A_WHILE)
  world.start(SERVER)
  world.runWhile(() => !ensemble.isWhole(), WAIT_TIMEOUT)
  const { server } = ensemble.members[0] ?? {}
  return {
    operations: asked,
    acknowledged,
    kept: server instanceof Peer && server.database.tree.getNode(SEAT) !== undefined,
  }
}

/** A client that sends one sale on demand. */
class Till implements Workload {
  outcome: Operation['outcome'] | null = null
  private request: Operation['request'] | null = null

  sell(): void {
    this.request = { kind: 'create', path: SEAT, data: utf8('Ada'), mode: CreateMode.PERSISTENT }
  }

  next(): { request: Operation['request']; after: Millis } | null {
    const { request } = this
    this.request = null
    return request === null ? null : { request, after: 0 }
  }

  ended({ outcome }: Operation): void {
    this.outcome = outcome
  }
}
