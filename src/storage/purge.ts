/** Decides which snapshots and log files are no longer needed. */
import type { Zxid } from '../kernel/index.ts'
import type { DiskFile } from './disk.ts'
import { logFiles, replacedBy, snapshotFiles } from './file-names.ts'

/**
 * Returns the files to delete. The newest `retain` snapshots stay, and so does every log file that
 * can hold a record after the oldest of them. Files that were set aside when a leader's database
 * replaced this server's own are deleted together with the snapshot of that database. Source:
 * `PurgeTxnLog.purge`.
 *
 * @param files a listing of the files on the disk
 * @param looksValid whether the snapshot with this name looks complete; a snapshot that does not
 * look complete is not counted
 * @param retain how many snapshots stay, at least 3
 */
export function purgeable(
  files: readonly DiskFile[],
  looksValid: (name: string) => boolean,
  retain: number,
): string[] {
  const snapshots = snapshotFiles(files)
  const kept = snapshots.filter(({ name }) => looksValid(name)).slice(-retain)
  const oldest = kept[0]
  if (oldest === undefined) return []
  const logs = logFiles(files)
  // The last log file that starts at or before the oldest kept snapshot may also hold records that
  // come after that snapshot.
  const bridge = logs.findLast(({ zxid }) => zxid <= oldest.zxid)
  const old = [...snapshots, ...logs].filter((file) => file.zxid < oldest.zxid && file !== bridge)
  const isOutlived = (by: Zxid | null) => by !== null && by < oldest.zxid && kept.length >= retain
  return [...old, ...files.filter(({ name }) => isOutlived(replacedBy(name)))].map(
    ({ name }) => name,
  )
}
