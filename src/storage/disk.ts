/**
 * What a server asks of its disk. Files are named `log/<name>` (the txn log, in `dataLogDir/version-2`) or `snap/<name>`
 * (snapshots and epoch files, in `dataDir/version-2`).
 *
 * Each operation goes its {@link Lane}. The operations of one lane happen one after the other in the order in which they were
 * asked. The lanes know nothing of each other: one that hangs holds up no other. So the log never waits for a snapshot, and an
 * epoch file, on which an election depends, waits for neither. What reads sees what was answered before it was asked; of what
 * is still under way it may see all, a part, or nothing.
 */
export type DiskOperation =
  /**
   * All files. → `listing`. `behind` a lane: after all that was asked there before. Whoever will delete or believe what it finds
   * lists behind the snapshots, since one that was given up may still be on its way to its name.
   */
  | { readonly kind: 'list'; readonly behind?: Lane }
  /** A file's bytes from `offset` (default 0), at most `length` (default: the rest). → `content`, null when there is no such file. */
  | {
      readonly kind: 'read'
      readonly file: string
      readonly offset?: number
      readonly length?: number
    }
  /** Puts bytes at a position; makes the file when there is none. Not durable before a `sync`. → `done` */
  | {
      readonly kind: 'write'
      readonly file: string
      readonly position: number
      readonly bytes: Uint8Array
    }
  /** Cuts the file, or grows it with zeros (sparsely). Not durable before a `sync`. → `done` */
  | { readonly kind: 'resize'; readonly file: string; readonly size: number }
  /** Makes durable what was written to the file before, and the file's name. → `done` */
  | { readonly kind: 'sync'; readonly file: string }
  /** Replaces the file as a whole, atomically and durably: `<file>.tmp`, fsync, rename, fsync of the folder. → `done` */
  | { readonly kind: 'replace'; readonly file: string; readonly bytes: Uint8Array }
  /**
   * Renames within a folder, durably. The file must have been synced before. A file that has the new name already is lost, or
   * called `former` from then on. → `done`
   */
  | {
      readonly kind: 'rename'
      readonly file: string
      readonly to: string
      readonly former?: string
    }
  /** Takes a file out of use: gives it another name in its folder, durably; no file is no error. → `done` */
  | { readonly kind: 'setAside'; readonly file: string; readonly to: string }
  /** Removes the file, durably; no file is no error. → `done` */
  | { readonly kind: 'delete'; readonly file: string }

/** What does not wait for each other: writing the log, writing snapshots, replacing epoch files, and looking at what is there. */
export type Lane = 'log' | 'snapshot' | 'epoch' | 'reading'

/** The lane of an operation. Reading has one of its own: neither a learner that is sent old logs nor a listing holds up a write. */
export function laneOf(operation: DiskOperation): Lane {
  if (operation.kind === 'list') return operation.behind ?? 'reading'
  if (operation.kind === 'read') return 'reading'
  if (operation.file.startsWith('log/')) return 'log'
  return operation.file.startsWith('snap/currentEpoch') ||
    operation.file.startsWith('snap/acceptedEpoch')
    ? 'epoch'
    : 'snapshot'
}

/** How an operation ended. After `failed` the disk is not to be trusted: the server stops. */
export type DiskResult =
  | { readonly kind: 'done' }
  | { readonly kind: 'content'; readonly bytes: Uint8Array | null }
  | { readonly kind: 'listing'; readonly files: readonly DiskFile[] }
  | { readonly kind: 'failed'; readonly message: string }

/** One file of a listing; `size` in bytes. */
export interface DiskFile {
  readonly name: string
  readonly size: number
}

/** Asks the disk. The answer comes back as an event with the same token; token 0 wants none (but a failure is always told). */
export interface DiskEffect {
  readonly kind: 'disk'
  readonly token: number
  readonly operation: DiskOperation
}
