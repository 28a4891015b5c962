/**
 * Which job the store may begin during which activity. The log is written during all activities
 * except recovering and truncating, which need an idle log.
 *
 *     to begin →      recover    truncate   receive    install    snapshot
 *     idle            now        now        now        never      now
 *     recovering      never      never      never      never      later
 *     truncating      never      never      never      never      later
 *     receiving       instead    never      never      now        later
 *     installing      instead    never      never      never      later
 *     snapshotting    instead    instead    instead    never      later
 *
 * - *Recovering* loads the disk into memory. *Truncating* removes the end of the log and then
 *   recovers. Nothing may change the files or the database meanwhile. A snapshot that began then
 *   would contain the truncated transactions, and bring them back at the next start.
 * - *Receiving* replaces the database with the leader's, and *installing* writes that database to
 *   disk. If the role ends in between, the disk still has the old history, which is then reloaded.
 * - *Snapshotting* only shortens the next start. Any other job aborts it, and the snapshot is due
 *   again.
 */

/** What the store is doing. */
export type Activity =
  | 'idle'
  | 'recovering'
  | 'truncating'
  | 'receiving'
  | 'installing'
  | 'snapshotting'

/** What the store can be asked to do. */
export type Job = 'recover' | 'truncate' | 'receive' | 'install' | 'snapshot'

/**
 * `instead`: abort the current activity. `later`: wait until the store is idle. `never`: the
 * request is a bug.
 */
export type Permission = 'now' | 'instead' | 'later' | 'never'

const TABLE: Readonly<Record<Activity, Readonly<Record<Job, Permission>>>> = {
  idle: { recover: 'now', truncate: 'now', receive: 'now', install: 'never', snapshot: 'now' },
  recovering: {
    recover: 'never',
    truncate: 'never',
    receive: 'never',
    install: 'never',
    snapshot: 'later',
  },
  truncating: {
    recover: 'never',
    truncate: 'never',
    receive: 'never',
    install: 'never',
    snapshot: 'later',
  },
  receiving: {
    recover: 'instead',
    truncate: 'never',
    receive: 'never',
    install: 'now',
    snapshot: 'later',
  },
  installing: {
    recover: 'instead',
    truncate: 'never',
    receive: 'never',
    install: 'never',
    snapshot: 'later',
  },
  snapshotting: {
    recover: 'instead',
    truncate: 'instead',
    receive: 'instead',
    install: 'never',
    snapshot: 'later',
  },
}

/** Whether a store that is busy with `activity` may begin `job`. */
export function transitionFor(job: Job, activity: Activity): Permission {
  return TABLE[activity][job]
}
