/** Decides when to delete the files that a leader's snapshot has replaced. */
import type { Zxid } from '../kernel/index.ts'
import type { DiskFile } from './disk.ts'
import { replacedBy, snapshotFiles } from './file-names.ts'

/**
 * Returns the replaced files whose replacement has been followed by `retain` newer snapshots. A
 * leader's snapshot still counts after it was replaced itself, as it does in Java, where it keeps
 * its name. Source: `PurgeTxnLog.purge`.
 *
 * @param files a listing
 * @param looksValid whether the snapshot of this name looks whole: without such a snapshot, all
 * files stay
 * @param retain how many snapshots stay, at least 3
 */
export function replacedLongAgo(
  files: readonly DiskFile[],
  looksValid: (name: string) => boolean,
  retain: number,
): string[] {
  const whole = snapshotFiles(files).filter(({ name }) => looksValid(name))
  if (whole.length === 0) return []
  // A greater zxid alone does not make a snapshot newer: an ensemble that has lost its data begins
  // again with small zxids.
  const later = new Set<Zxid>(whole.map(({ zxid }) => zxid))
  const old: string[] = []
  for (const { name } of [...files].sort(lastReplacedFirst)) {
    const by = replacedBy(name)
    if (by === null) continue
    if ([...later].filter((zxid) => zxid > by).length >= retain) old.push(name)
    later.add(by)
  }
  return old
}

/** Without their folders, the names of replaced files sort by the time of the replacement. */
function lastReplacedFirst(a: DiskFile, b: DiskFile): number {
  const withoutFolder = ({ name }: DiskFile) => name.slice(name.indexOf('/'))
  return withoutFolder(a) < withoutFolder(b) ? 1 : -1
}
