/**
 * Remembers that a member of an ensemble has run standalone.
 *
 * A standalone server continues the epoch that it finds in its folder. The ensemble may give the
 * same zxids to other transactions, so equal zxids no longer prove that two histories are equal.
 * While a server has the mark, it accepts only a snapshot from a leader, and sends no learner its
 * old log.
 *
 * The mark is the file `standaloneEpoch`, which Java does not read. It holds an epoch, and is void
 * once currentEpoch is higher: a server that ignores the mark has then joined an ensemble with
 * this folder.
 */
import { type Epoch, utf8, type Zxid } from '../../kernel/index.ts'
import type { DiskOperation, Recovered } from '../../storage/index.ts'

const FILE = 'snap/standaloneEpoch'

/**
 * The position that a marked server reports to its leader. It is in no history, so every leader,
 * Java's too, answers with a snapshot. With 0, an empty leader would send DIFF. With -1, or with a
 * position ahead of its own, a new leader would not count this server for its quorum.
 *
 * The leader cannot check whether this server is ahead within an epoch. But the election has
 * compared the true position, and the server keeps its former files.
 */
export const BEFORE_EVERY_HISTORY: Zxid = -2n

export class StandaloneMark {
  isSet = false
  private readonly ask: (operation: DiskOperation) => void

  /** @param ask runs an operation, in order with the writes of the epoch files */
  constructor(ask: (operation: DiskOperation) => void) {
    this.ask = ask
  }

  /** Takes over the mark that recovery has found, or sets it if a former member is now alone. */
  recovered(found: Recovered, isStandalone: boolean): void {
    const { currentEpoch, currentEpochTmp, standaloneEpoch } = found
    const epoch = currentEpoch ?? 0n
    this.isSet = standaloneEpoch !== null
    if (standaloneEpoch !== null && standaloneEpoch < epoch) this.clear()

    // Version 0.4.0 wrote its mark into a file that Java can take for its currentEpoch.
    const hasOldMark = currentEpochTmp === 0n
    if (hasOldMark || (isStandalone && currentEpoch !== null)) this.set(epoch)
    if (hasOldMark) this.ask({ kind: 'delete', file: 'snap/currentEpoch.tmp' })
  }

  set(epoch: Epoch): void {
    this.isSet = true
    this.ask({ kind: 'replace', file: FILE, bytes: utf8(epoch.toString()) })
  }

  /** This server's history is now the ensemble's. */
  clear(): void {
    if (this.isSet) this.ask({ kind: 'delete', file: FILE })
    this.isSet = false
  }
}
