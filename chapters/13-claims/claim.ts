/** A claim about ZooKeeper, with the experiment that tests it. */
import type { Experiment } from './run.ts'

export interface Claim extends Experiment {
  /** Set if the claim needs real processes, and therefore some seconds. */
  readonly live?: true
  /** The client packets to show. By default, no packet is shown. */
  readonly shown?: readonly string[]
}

/** The claims on one topic, in the chapter's order. */
export interface Topic {
  readonly name: string
  readonly claims: readonly Claim[]
}
