import type { EnsembleConfiguration } from '../quorum/index.ts'
import type { AccessControl } from '../tree/index.ts'
import type { Id } from '../wire/index.ts'

/** What a server's settings say about requests. */
export interface RequestRules {
  /** Whether znodes with a time to live may be created. */
  readonly extendedTypes: boolean
  /** Whether a write beyond a hard quota is refused. */
  readonly enforceQuota: boolean
  /** Whether clients may change the members of the ensemble; they may not when this is left out. */
  readonly reconfigEnabled?: boolean
  /** For how many znodes the encoded list of children is kept; 400 when this is left out. */
  readonly cachedChildLists?: number
  readonly access: AccessControl
}

/** The ensemble whose members are to change, as its leader sees it. */
export interface ChangingEnsemble {
  /** In force. */
  readonly configuration: EnsembleConfiguration
  /** A change is under way: the next one has to wait. */
  readonly isChanging: boolean
  /** How few voters it may have: 2, or 1 where `standaloneEnabled=false`. */
  readonly fewestVoters: number
  /** Whether a quorum of this configuration is connected and in sync. */
  hasQuorum(configuration: EnsembleConfiguration): boolean
}

/** Who is behind a connection of this server. */
export interface Identities {
  /** Whom the client has proved to be by now; nobody when the connection is gone. */
  authInfoOf(connection: number): readonly Id[]
}
