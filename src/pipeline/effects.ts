import type { Note, SessionId, Zxid } from '../kernel/index.ts'
import type { Request } from './request.ts'

/** The effects of the processors. The peer routes them. */
export type PipelineEffect =
  /** A frame for a client, including its length. `request` is null for a watch event. */
  | {
      readonly kind: 'reply'
      readonly connection: number
      readonly bytes: Uint8Array
      readonly request: Request | null
    }
  /** Close the client's connection once the earlier frames have been sent. */
  | { readonly kind: 'closeClient'; readonly connection: number; readonly reason: string }
  /** The outcome of a createSession. The client of this connection gets a ConnectResponse. */
  | {
      readonly kind: 'sessionCreated'
      readonly connection: number
      readonly sessionId: SessionId
      readonly valid: boolean
    }
  /** A session has ended, and its client must be disconnected. */
  | { readonly kind: 'sessionClosed'; readonly sessionId: SessionId }
  /**
   * Leader: the transaction is prepared; propose it to the ensemble. Standalone: put it into the
   * log.
   */
  | { readonly kind: 'propose'; readonly zxid: Zxid; readonly bytes: Uint8Array }
  /** Learner: pass the request on to the leader. */
  | { readonly kind: 'forward'; readonly request: Request }
  /** Leader: reply to a learner's sync once everything proposed before it is committed. */
  | { readonly kind: 'syncLearner'; readonly connection: number }
  /** The tree has changed: this transaction is applied. */
  | { readonly kind: 'applied'; readonly zxid: Zxid; readonly bytes: Uint8Array }
  | Note
