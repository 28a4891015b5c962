/**
 * The operations that a server can request from its disk. Files are named `log/<name>` (the
 * transaction log, in `dataLogDir/version-2`) or `snap/<name>` (snapshots and epoch files, in
 * `dataDir/version-2`).
 *
 * Each operation belongs to a {@link Lane}, which is a queue. A lane runs its operations in order,
 * one at a time, and never waits for another lane. So the log does not wait for a snapshot, and an
 * election's epoch file waits for neither. A read sees every operation that completed before the
 * read was requested. It may see all, part or none of a write in flight.
 */
export type DiskOperation =
  /**
   * Lists all files. → `listing`. With `behind`, it waits for the earlier operations of that lane.
   * Recovery and truncation list behind the snapshot lane, because an abandoned snapshot may still
   * be about to be renamed.
   */
  | { readonly kind: 'list'; readonly behind?: Lane }
  /**
   * Reads at most `length` bytes (default: the rest) from `offset` (default 0). → `content`, which
   * is null if the file does not exist.
   */
  | {
      readonly kind: 'read'
      readonly file: string
      readonly offset?: number
      readonly length?: number
    }
  /**
   * Writes bytes at a position, and creates the file if necessary. Not durable before a `sync`. →
   * `done`
   */
  | {
      readonly kind: 'write'
      readonly file: string
      readonly position: number
      readonly bytes: Uint8Array
    }
  /**
   * Truncates the file, or extends it with zeros (sparsely). Not durable before a `sync`. → `done`
   */
  | { readonly kind: 'resize'; readonly file: string; readonly size: number }
  /** Makes the earlier writes to the file durable, and also its directory entry. → `done` */
  | { readonly kind: 'sync'; readonly file: string }
  /**
   * Replaces the file as a whole, atomically and durably: `<file>.tmp`, fsync, rename, fsync of the
   * folder. → `done`
   */
  | { readonly kind: 'replace'; readonly file: string; readonly bytes: Uint8Array }
  /**
   * Renames a synced file within its folder, durably. An existing file with the new name is
   * overwritten, or kept as `former` if that is given. → `done`
   */
  | {
      readonly kind: 'rename'
      readonly file: string
      readonly to: string
      readonly former?: string
    }
  /**
   * Renames a file that is no longer to be used, durably. A missing file is not an error. → `done`
   */
  | { readonly kind: 'setAside'; readonly file: string; readonly to: string }
  /** Removes the file, durably. A missing file is not an error. → `done` */
  | { readonly kind: 'delete'; readonly file: string }

/** The disk's four independent queues. */
export type Lane = 'log' | 'snapshot' | 'epoch' | 'reading'

/** Reads have their own lane, so that sending old logs to a learner never delays a write. */
export function laneOf(operation: DiskOperation): Lane {
  if (operation.kind === 'list') return operation.behind ?? 'reading'
  if (operation.kind === 'read') return 'reading'
  if (operation.file.startsWith('log/')) return 'log'
  return /^snap\/(current|accepted|standalone)Epoch/.test(operation.file) ? 'epoch' : 'snapshot'
}

/** The result of an operation. After `failed`, the disk cannot be trusted, and the server stops. */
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

/**
 * A request to the disk. The result comes back as an event with the same token. With token 0, only
 * a failure is reported.
 */
export interface DiskEffect {
  readonly kind: 'disk'
  readonly token: number
  readonly operation: DiskOperation
}
