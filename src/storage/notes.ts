/** The sentences with which storage narrates its steps, and warns the operator. */
import { formatId, type Note, note, type Zxid } from '../kernel/index.ts'

/** A note that also goes into the server's log, because an operator must see it. */
export interface Warning extends Note {
  readonly level: 'info' | 'warn'
}

const RESTORE = 'FileTxnSnapLog.restore'

const warning = (name: string, text: string, source: string): Warning => ({
  ...note(name, text, source),
  level: 'warn',
})

export const snapshotBegun = (zxid: Zxid) =>
  note(
    'snapshot-begun',
    `A snapshot begins: the state after ${formatId(zxid)}.`,
    'FileTxnSnapLog.save',
  )

export const snapshotWritten = (zxid: Zxid) =>
  note('snapshot-written', `The snapshot of ${formatId(zxid)} is on disk.`, 'ZOOKEEPER-2872')

export const logTruncated = (zxid: Zxid) =>
  note('log-truncated', `The log now ends with ${formatId(zxid)}.`, 'FileTxnLog.truncate')

export const emptyDatabase = () =>
  note('empty-database', 'There is no snapshot and no log: this server is new.', RESTORE)

export const dataLost = () =>
  note(
    'data-lost',
    'There is no snapshot and no log, and this server is not a new one.',
    'ZOOKEEPER-261',
  )

export const snapshotLoaded = (file: string) =>
  note('snapshot-loaded', `${file} is the newest complete snapshot.`, 'FileSnap.deserialize')

export const orphansRemoved = (paths: readonly string[], copy: string) =>
  warning(
    'orphans-removed',
    `Ephemeral znodes whose sessions no longer exist are moved to ${copy}: ` +
      `${paths[0]}${paths.length > 1 ? ` and ${paths.length - 1} more` : ''}.`,
    'ZooKeeperServer.loadData',
  )

export const recovered = (lastZxid: Zxid) =>
  note('recovered', `The history on disk ends with ${formatId(lastZxid)}.`, RESTORE)

export function unfinishedSnapshotDeleted(file: string): Warning {
  const text = `${file} is deleted: the server stopped while writing this snapshot.`
  return { ...note('unfinished-snapshot-deleted', text, 'ZOOKEEPER-2872'), level: 'info' }
}

export const misnamedFileIgnored = (file: string) =>
  warning(
    'misnamed-file-ignored',
    `${file} is ignored: a snapshot or a log is named like snapshot.1a or log.1b, with its zxid. ` +
      'If this file holds your data, stop the server and see docs/backup.md. Otherwise move it away.',
    'Util.getZxidFromName',
  )

export const unwrittenLogDeleted = (file: string) =>
  warning(
    'unwritten-log-deleted',
    `${file} is deleted, because it holds no data. A crash can leave such a file.`,
    'ZOOKEEPER-2332',
  )

export const snapshotSkipped = (file: string, reason: string, keptAs: string) =>
  warning(
    'snapshot-skipped',
    `${file} cannot be loaded (${reason}). ` +
      `The server has recovered without it, and keeps it as ${keptAs}.`,
    'FileSnap.deserialize',
  )

export const noLog = (lastZxid: Zxid) =>
  warning(
    'no-log',
    `There is no transaction log, so the history ends with ${formatId(lastZxid)}. ` +
      'If clients have written since then, stop the server and check dataLogDir.',
    RESTORE,
  )

export const logBehindSnapshot = (inSnapshot: Zxid, lastZxid: Zxid) =>
  warning(
    'log-behind-snapshot',
    `The snapshot has changes up to ${formatId(inSnapshot)}, but the log ends with ` +
      `${formatId(lastZxid)}. Either the newest log is missing, or this server crashed while ` +
      'its log was behind the quorum. In the second case, the leader sends the rest.',
    RESTORE,
  )

/** The end of a log that does not hold a whole record. */
interface TornTail {
  readonly file: string
  readonly offset: number
  readonly length: number
}

export const tornTailSkipped = ({ file, offset, length }: TornTail) =>
  warning(
    'torn-tail-skipped',
    `${file} has an incomplete record at offset ${offset}. ` +
      `The last ${length} bytes are ignored, and the next log is read.`,
    'Util.readTxnBytes',
  )

export const tornTailCut = ({ file, offset, length }: TornTail, lastZxid: Zxid, copy: string) =>
  warning(
    'torn-tail-cut',
    `${file} has an incomplete record at offset ${offset}, ` +
      `so the history ends with ${formatId(lastZxid)}. ` +
      `The last ${length} bytes are moved to ${copy}. A crash during a write causes this. ` +
      'But if the disk has lost data, those writes may have been acknowledged.',
    'Util.readTxnBytes',
  )
