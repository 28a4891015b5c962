/** How long the servers of an ensemble wait for each other. */
import type { Millis } from '../kernel/index.ts'

/** The timeouts, by their names in ZooKeeper's admin guide. */
export interface EnsembleTimings {
  /** `cnxTimeout`: how long another server's election port may take to connect, or to reply. */
  readonly cnxTimeout: Millis
  /**
   * `quorumCnxnTimeoutMs`: how long to wait for the initial message on the election port. Null
   * means syncLimit.
   */
  readonly quorumCnxnTimeout: Millis | null
  /**
   * `fastleader.minNotificationInterval`, `fastleader.maxNotificationInterval`: the first and the
   * longest wait before a LOOKING server sends its vote again.
   */
  readonly minNotificationInterval: Millis
  readonly maxNotificationInterval: Millis
  /**
   * `leader.maxTimeToWaitForEpoch`: how long a leader waits for a quorum that follows it; null for
   * initLimit.
   */
  readonly maxTimeToWaitForEpoch: Millis | null
  /**
   * `connectToLearnerMasterLimit`: how many ticks connecting to the leader may take; null for
   * initLimit.
   */
  readonly connectToLearnerMasterLimit: number | null
  /**
   * `leaderConnectDelayDuringRetryMs`: the wait between attempts to connect to the leader. Null
   * means a short wait that grows to 100 ms.
   */
  readonly leaderConnectRetryDelay: Millis | null
  /**
   * `observer.reconnectDelayMs`, `observer.election.DelayMs`: the upper bounds of an observer's
   * random wait before it looks for a leader again.
   */
  readonly observerReconnectDelay: Millis
  readonly observerElectionDelay: Millis
}

/** ZooKeeper's defaults, with one exception. */
export const DEFAULT_TIMINGS: EnsembleTimings = {
  cnxTimeout: 5000,
  quorumCnxnTimeout: null,
  minNotificationInterval: 200,
  // Java waits up to a minute, and so stays down that long after a partition has healed.
  maxNotificationInterval: 3000,
  maxTimeToWaitForEpoch: null,
  connectToLearnerMasterLimit: null,
  leaderConnectRetryDelay: null,
  observerReconnectDelay: 0,
  observerElectionDelay: 200,
}
