/**
 * What the store of a server does to its history, one thing at a time: THE table of the disk. The log is written beside all of it
 * but recovering and cutting, which need it to be at rest.
 *
 *     to begin →      recover    cut        receive    install    snapshot
 *     idle            now        now        now        never      now
 *     recovering      never      never      never      never      later
 *     cutting         never      never      never      never      later
 *     receiving       instead    never      never      now        later
 *     installing      instead    never      never      never      later
 *     snapshotting    instead    instead    instead    never      later
 *
 * - *Recovering* reads the disk into memory, *cutting* takes the end off the log and then recovers. Nothing may change the files or
 *   the database meanwhile. A snapshot that began then would hold what is being cut off, and bring it back at the next start.
 * - *Receiving* replaces the database by the leader's, *installing* writes that one to the disk. If the role ends on the way, the
 *   disk still has the old history, and is read again.
 * - *Snapshotting* only shortens the next start. Whatever else is to be done to the history, it is given up for, and is due again.
 */

/** What the store is doing. */
export type Activity =
  | 'idle'
  | 'recovering'
  | 'cutting'
  | 'receiving'
  | 'installing'
  | 'snapshotting'

/** What it may be asked to do. */
export type Job = 'recover' | 'cut' | 'receive' | 'install' | 'snapshot'

/** Whether a job may begin: `instead` of what is going on, which is given up; `later`, when the store is idle; `never`, a mistake of ours. */
export type Permission = 'now' | 'instead' | 'later' | 'never'

const TABLE: Readonly<Record<Activity, Readonly<Record<Job, Permission>>>> = {
  idle: { recover: 'now', cut: 'now', receive: 'now', install: 'never', snapshot: 'now' },
  recovering: {
    recover: 'never',
    cut: 'never',
    receive: 'never',
    install: 'never',
    snapshot: 'later',
  },
  cutting: {
    recover: 'never',
    cut: 'never',
    receive: 'never',
    install: 'never',
    snapshot: 'later',
  },
  receiving: {
    recover: 'instead',
    cut: 'never',
    receive: 'never',
    install: 'now',
    snapshot: 'later',
  },
  installing: {
    recover: 'instead',
    cut: 'never',
    receive: 'never',
    install: 'never',
    snapshot: 'later',
  },
  snapshotting: {
    recover: 'instead',
    cut: 'instead',
    receive: 'instead',
    install: 'never',
    snapshot: 'later',
  },
}

/** Whether a store that is busy with `activity` may begin `job`. */
export function transitionFor(job: Job, activity: Activity): Permission {
  return TABLE[activity][job]
}
