/** What an operator may set to hold clients back. Plain data; the defaults are ZooKeeper's. */
import type { Millis } from '../../kernel/index.ts'

/** `connection_throttle_*`, by the names of the admin guide. */
export interface ConnectionThrottleSettings {
  /** How many tokens there are at most; 0 for no throttle. */
  readonly tokens: number
  /** Every `fillTime` ms, `fillCount` tokens come back. */
  readonly fillTime: Millis
  readonly fillCount: number
  /** How often the chance of a refusal may change, in ms; -1 for no refusals by chance. */
  readonly freezeTime: Millis
  /** By how much the chance rises while no token is left, and falls while at most `decreaseRatio` of them are in use. */
  readonly dropIncrease: number
  readonly dropDecrease: number
  readonly decreaseRatio: number
  /** What a connection costs, by what it asks for; 1 for all when not set. */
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
  /** How many requests of this server's clients are worked on at a time; the others wait. 0 for any number. */
  readonly maxRequests: number
  /** Whether a request that has become stale while it waited is dropped, and its connection closed. */
  readonly dropStale: boolean
  /** Stale is a request whose client has gone. */
  readonly staleConnectionCheck: boolean
  /** Stale is a request that has waited longer than its session may be silent. */
  readonly staleLatencyCheck: boolean
  /** A request that has waited longer than this many ms is answered with THROTTLEDOP; 0 for never. */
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
