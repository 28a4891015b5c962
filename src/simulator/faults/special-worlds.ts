/** Worlds for what ordinary runs never reach, such as restores, idleness and a long life. */

/**
 * Operators restore backups on any server, while disks are slow enough for the others to hold
 * elections meanwhile.
 */
export const RESTORING = {
  faults: {
    kinds: ['restore', 'restore', 'restore', 'hang', 'slowDisk', 'crash', 'partition', 'pause'],
    interval: 2500,
  },
} as const

/** Clients write more during a pause or a hang than a leader may keep for one server. */
export const SHORT_OF_MEMORY = {
  faults: { kinds: ['pause', 'pause', 'hang', 'clog', 'crash'], interval: 3000 },
  pace: { thinkMax: 20, restMax: 1000 },
  dataMax: 12_000,
  settings: { backlogLimit: 8000 },
} as const

/**
 * Clients seldom write, so most epochs have no transaction. With five servers, two can log a write
 * that is never committed.
 */
export const IDLE = {
  servers: 5,
  clients: 0,
  faults: {
    kinds: ['singleWrite', 'empty', 'empty', 'blackout', 'quiet', 'quiet', 'quiet'],
    interval: 400,
  },
} as const

/** Operators change the members, and set the ensemble up again with older data or with none. */
export const REBUILT = {
  servers: 5,
  clients: 0,
  faults: {
    kinds: [
      'rebuild',
      'backup',
      'empty',
      'reconfig',
      'reconfig',
      'singleWrite',
      'crash',
      'blackout',
      'partition',
    ],
    interval: 1500,
  },
} as const

/** A long run lasts this many times as long as the others. */
export const LONG_RUN = 10
