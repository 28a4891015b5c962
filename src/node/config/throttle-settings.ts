/** The settings that hold clients back, and those about waiting for other servers: from properties. */
import {
  type ConnectionThrottleSettings,
  DEFAULT_TIMINGS,
  type EnsembleTimings,
  NO_CONNECTION_THROTTLE,
  NO_REQUEST_THROTTLE,
  type RequestThrottleSettings,
} from '../../peer/index.ts'
import type { StaticKeys } from './schema.ts'
import { decimalProperty, numberProperty, type SystemProperties } from './system-properties.ts'

type Warn = (message: string) => void

/** `connection_throttle_*`. Source: `BlueThrottle`. */
export function connectionThrottle(
  properties: SystemProperties,
  warn: Warn,
): ConnectionThrottleSettings {
  const usual = NO_CONNECTION_THROTTLE
  const number = (name: string, fallback: number) =>
    numberProperty(properties, `zookeeper.connection_throttle_${name}`, fallback, warn)
  const decimal = (name: string, fallback: number) =>
    decimalProperty(properties, `zookeeper.connection_throttle_${name}`, fallback, warn)
  return {
    tokens: Math.max(0, number('tokens', usual.tokens)),
    fillTime: Math.max(1, number('fill_time', usual.fillTime)),
    fillCount: Math.max(0, number('fill_count', usual.fillCount)),
    freezeTime: number('freeze_time', usual.freezeTime),
    dropIncrease: decimal('drop_increase', usual.dropIncrease),
    dropDecrease: decimal('drop_decrease', usual.dropDecrease),
    decreaseRatio: decimal('decrease_ratio', usual.decreaseRatio),
    weights: !isTrue(properties, 'connection_throttle_weight_enabled')
      ? null
      : {
          globalSession: number('global_session_weight', 3),
          renewedSession: number('renew_session_weight', 2),
          localSession: number('local_session_weight', 1),
        },
  }
}

/** `request_throttle_*`. Source: `RequestThrottler`. */
export function requestThrottle(properties: SystemProperties, warn: Warn): RequestThrottleSettings {
  const usual = NO_REQUEST_THROTTLE
  return {
    maxRequests: Math.max(
      0,
      numberProperty(
        properties,
        'zookeeper.request_throttle_max_requests',
        usual.maxRequests,
        warn,
      ),
    ),
    dropStale: isTrue(properties, 'request_throttle_drop_stale', usual.dropStale),
    staleConnectionCheck: isTrue(
      properties,
      'request_stale_connection_check',
      usual.staleConnectionCheck,
    ),
    staleLatencyCheck: isTrue(properties, 'request_stale_latency_check', usual.staleLatencyCheck),
    throttledOpWaitTime: Math.max(
      0,
      numberProperty(
        properties,
        'zookeeper.throttled_op_wait_time',
        usual.throttledOpWaitTime,
        warn,
      ),
    ),
  }
}

/** `messageTracker.*`: how many packets to keep of each learner's connection. Source: `MessageTracker`. */
export function trackedMessages(properties: SystemProperties, warn: Warn): number {
  return isTrue(properties, 'messageTracker.Enabled')
    ? Math.max(1, numberProperty(properties, 'zookeeper.messageTracker.BufferSize', 10, warn))
    : 0
}

/** How long the servers wait for each other. */
export function ensembleTimings(
  keys: StaticKeys,
  properties: SystemProperties,
  warn: Warn,
): EnsembleTimings {
  const number = (name: string, fallback: number) =>
    Math.max(0, numberProperty(properties, `zookeeper.${name}`, fallback, warn))
  const optional = (name: string) => number(name, 0) || null
  return {
    cnxTimeout: number('cnxTimeout', 0) || DEFAULT_TIMINGS.cnxTimeout,
    quorumCnxnTimeout: optional('quorumCnxnTimeoutMs'),
    minNotificationInterval:
      number('fastleader.minNotificationInterval', 0) || DEFAULT_TIMINGS.minNotificationInterval,
    maxNotificationInterval:
      number('fastleader.maxNotificationInterval', 0) || DEFAULT_TIMINGS.maxNotificationInterval,
    maxTimeToWaitForEpoch: optional('leader.maxTimeToWaitForEpoch'),
    connectToLearnerMasterLimit: keys.connectToLearnerMasterLimit || null,
    leaderConnectRetryDelay: optional('leaderConnectDelayDuringRetryMs'),
    observerReconnectDelay: number(
      'observer.reconnectDelayMs',
      DEFAULT_TIMINGS.observerReconnectDelay,
    ),
    observerElectionDelay: number(
      'observer.election.DelayMs',
      DEFAULT_TIMINGS.observerElectionDelay,
    ),
  }
}

function isTrue(properties: SystemProperties, name: string, fallback = false): boolean {
  return (properties.get(`zookeeper.${name}`)?.toLowerCase() ?? String(fallback)) === 'true'
}
