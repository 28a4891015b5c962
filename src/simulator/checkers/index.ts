/** The checkers. Each one observes a run and checks one of ZooKeeper's guarantees. */
import type { Ensemble, Member } from '../ensemble.ts'
import { Admission } from './admission.ts'
import { ClientOrder } from './client-order.ts'
import { CommittedOrder } from './committed-order.ts'
import { Durability } from './durability.ts'
import { Ephemerals } from './ephemerals.ts'
import { Epochs } from './epochs.ts'
import { Expiry } from './expiry.ts'
import { KeptHistory } from './kept-history.ts'
import { Liveness } from './liveness.ts'
import { Membership } from './membership.ts'
import { Memory } from './memory.ts'
import { NoCrash } from './no-crash.ts'
import { Restores } from './restores.ts'
import { SessionOrder } from './session-order.ts'
import { CleanShutdown } from './shutdown.ts'
import { Specification } from './specification.ts'
import { Stability } from './stability.ts'
import { SyncedReads } from './synced-reads.ts'
import { Timeliness } from './timeliness.ts'
import type { Checker } from './verdict.ts'
import { Watches } from './watches.ts'
import { WriteOrder } from './write-order.ts'

export * from './admission.ts'
export * from './client-order.ts'
export * from './committed-order.ts'
export * from './comparison.ts'
export * from './durability.ts'
export * from './ephemerals.ts'
export * from './epochs.ts'
export * from './expiry.ts'
export * from './liveness.ts'
export * from './membership.ts'
export * from './memory.ts'
export * from './no-crash.ts'
export * from './restores.ts'
export * from './session-order.ts'
export * from './shutdown.ts'
export * from './specification.ts'
export * from './stability.ts'
export * from './synced-reads.ts'
export * from './timeliness.ts'
export * from './tree-history.ts'
export * from './verdict.ts'
export * from './watches.ts'
export * from './write-order.ts'

/** Creates the checkers that apply to this ensemble's run. */
export function checkersFor(ensemble: Ensemble): Checker[] {
  const { faults, settings } = ensemble.options
  // A restore takes back acknowledged writes on purpose, which the other guarantees forbid.
  if (faults.kinds.includes('restore'))
    return [new NoCrash(), new Restores(ensemble), new Liveness(), new CleanShutdown()]

  // So does a rebuild. But it stops all servers, so their history can be checked from there on.
  if (faults.kinds.includes('rebuild')) {
    const order = new CommittedOrder()
    return [new NoCrash(), order, new Epochs(), new Membership(order), new Liveness()]
  }

  const checkers = [
    ...allCheckers(ensemble.members),
    new KeptHistory(ensemble),
    new Timeliness(ensemble.members[0]!.settings),
  ]
  if (settings.backlogLimit === undefined) return checkers
  return [...checkers, new Memory(ensemble, settings.backlogLimit)]
}

/**
 * Creates a new instance of every checker that applies to an ordinary run.
 * @param members the servers whose trees are compared with the specification
 */
export function allCheckers(members: readonly Member[] = []): Checker[] {
  const order = new CommittedOrder()
  return [
    new NoCrash(),
    order,
    new Epochs(),
    new Durability(),
    new Membership(order),
    new ClientOrder(),
    new SessionOrder(order),
    new WriteOrder(),
    new SyncedReads(),
    new Watches(order),
    new Ephemerals(order),
    new Specification(order, members),
    new Admission(order),
    new Expiry(),
    new Liveness(),
    new Stability(),
    new CleanShutdown(),
  ]
}
