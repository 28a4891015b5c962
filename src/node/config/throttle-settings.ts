/** The settings that slow clients down when the server is overloaded. */
import type { ConnectionThrottleSettings, RequestThrottleSettings } from '../../peer/index.ts'
import type { Settings } from './known-settings.ts'

/** Source: `BlueThrottle`. */
export function connectionThrottle(settings: Settings): ConnectionThrottleSettings {
  const weights = {
    globalSession: settings.connection_throttle_global_session_weight,
    renewedSession: settings.connection_throttle_renew_session_weight,
    localSession: settings.connection_throttle_local_session_weight,
  }
  return {
    tokens: settings.connection_throttle_tokens,
    fillTime: settings.connection_throttle_fill_time,
    fillCount: settings.connection_throttle_fill_count,
    freezeTime: settings.connection_throttle_freeze_time,
    dropIncrease: settings.connection_throttle_drop_increase,
    dropDecrease: settings.connection_throttle_drop_decrease,
    decreaseRatio: settings.connection_throttle_decrease_ratio,
    weights: settings.connection_throttle_weight_enabled ? weights : null,
  }
}

/** Source: `RequestThrottler`. */
export function requestThrottle(settings: Settings): RequestThrottleSettings {
  return {
    maxRequests: settings.request_throttle_max_requests,
    dropStale: settings.request_throttle_drop_stale,
    staleConnectionCheck: settings.request_stale_connection_check,
    staleLatencyCheck: settings.request_stale_latency_check,
    throttledOpWaitTime: settings.throttled_op_wait_time,
  }
}
