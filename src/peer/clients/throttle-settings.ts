/** The settings of the connection throttle and the request throttle. */
import type { Millis } from '../../kernel/index.ts'

/** `connection_throttle_*`, by the names of the admin guide. */
export interface ConnectionThrottleSettings {
  /** The capacity of the token bucket. 0 turns the throttle off. */
  readonly tokens: number
  /** Every `fillTime` ms, `fillCount` tokens are added to the bucket. */
  readonly fillTime: Millis
  readonly fillCount: number
  /** How often the drop probability may change, in ms. -1 turns random drops off. */
  readonly freezeTime: Millis
  /**
   * The drop probability rises while no token is left, and falls while at most `decreaseRatio` of
   * the tokens are in use.
   */
  readonly dropIncrease: number
  readonly dropDecrease: number
  readonly decreaseRatio: number
  /** The tokens that each kind of connection costs. Null means 1 for all. */
  readonly weights: {
    readonly globalSession: number
    readonly renewedSession: number
    readonly localSession: number
  } | null
}

/** ZooKeeper's defaults: no throttle. */
export const NO_CONNECTION_THROTTLE: ConnectionThrottleSettings = {
  tokens: 0,
  fillTime: 1,
  fillCount: 1,
  freezeTime: -1,
  dropIncrease: 0.02,
  dropDecrease: 0.002,
  decreaseRatio: 0,
  weights: null,
}

/** `request_throttle_*` and `throttled_op_wait_time`, by the names of the admin guide. */
export interface RequestThrottleSettings {
  /**
   * How many requests of this server's clients are worked on at a time; the others wait. 0 for any
   * number.
   */
  readonly maxRequests: number
  /**
   * Whether a request that has become stale while it waited is dropped, and its connection closed.
   */
  readonly dropStale: boolean
  /** Whether a request is stale if its client has disconnected. */
  readonly staleConnectionCheck: boolean
  /** Whether a request is stale if it has waited longer than its session timeout. */
  readonly staleLatencyCheck: boolean
  /**
   * A request that has waited longer than this many ms is answered with THROTTLEDOP; 0 for never.
   */
  readonly throttledOpWaitTime: Millis
}

/** ZooKeeper's defaults: no throttle. */
export const NO_REQUEST_THROTTLE: RequestThrottleSettings = {
  maxRequests: 0,
  dropStale: true,
  staleConnectionCheck: true,
  staleLatencyCheck: false,
  throttledOpWaitTime: 0,
}
