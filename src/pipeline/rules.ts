import type { EnsembleConfiguration } from '../quorum/index.ts'
import type { AccessControl } from '../tree/index.ts'
import type { Id } from '../wire/index.ts'
import type { MemoryBudget } from './memory-budget.ts'

/** The settings that affect how requests are handled. */
export interface RequestRules {
  /** Whether znodes with a time to live may be created. */
  readonly extendedTypes: boolean
  /** Whether a write beyond a hard quota is refused. */
  readonly enforceQuota: boolean
  /** Whether clients may change the members of the ensemble; false by default. */
  readonly reconfigEnabled?: boolean
  /** How many encoded lists of children are cached; 400 by default. */
  readonly cachedChildLists?: number
  readonly access: AccessControl
  /** Unlimited if it is left out. */
  readonly memory?: MemoryBudget
}

/** The ensemble whose members are to change, as its leader sees it. */
export interface ChangingEnsemble {
  /** The active configuration. */
  readonly configuration: EnsembleConfiguration
  /** True while a reconfiguration is in flight. Another one is refused meanwhile. */
  readonly isChanging: boolean
  /** The minimum number of voters: 2, or 1 with `standaloneEnabled=false`. */
  readonly fewestVoters: number
  /** Whether a quorum of this configuration is connected and in sync. */
  hasQuorum(configuration: EnsembleConfiguration): boolean
  /** Logs the reason of a refusal that its error code does not explain. */
  warn(message: string): void
}

/** Looks up the identities of this server's clients. */
export interface Identities {
  /** The client's current identities. Empty if the connection has closed. */
  authInfoOf(connection: number): readonly Id[]
}
