/**
 * What a power cut leaves of the end of a log, and how it differs from decay.
 *
 * The log is synced batch by batch, and a batch is written only when the one before it is durable.
 * So a power cut tears the last batch of the newest log and nothing else, and nobody has been told
 * of a transaction in it. The operating system writes the pages of a batch in any order: some reach
 * the disk, and others stay the zeros with which the file was grown. Then a record can have its
 * beginning and its end mark, a wrong checksum, and sound records behind it.
 *
 * A record that was whole and has decayed may have been acknowledged, and no server may go on
 * without it. It looks much the same, so a record counts as torn only if all of this is true:
 *
 * 1. *It is in the newest log.* The server made every older one durable before it began the next.
 * 2. *A sector of it holds only zeros*, or the part of it in its first sector does, which is its
 *    checksum. Data may consist of zeros as well. But such data begins and ends anywhere in a
 *    sector, and a hole begins and ends where a sector does. Zeros that do so at neither end are
 *    data.
 * 3. *It and what follows it can be one batch.* A batch contains what arrived during one sync. If
 *    the times of its transactions are more than {@link LONGEST_SYNC} apart, there was a sync
 *    between them, and this record was acknowledged.
 *
 * In doubt the server refuses to start: that costs an operator some time, and a lost write cannot
 * be brought back. So a server may refuse that was catching up with hours of history when the power
 * failed. And one case stays that no sign tells apart: a sector that was synced in the last minute
 * of the log and has turned into zeros since.
 */

/** Disks write this many bytes as a whole. */
const SECTOR = 512

/**
 * The longest time that the transactions of one batch are apart, in ms: no disk that a server can
 * live with syncs for so long.
 */
export const LONGEST_SYNC = 60_000

/** A record begins with its checksum, as a long of which the first half is always 0. */
const CHECKSUM_OFFSET = 4

/** Where the time of day is in an encoded transaction. Source: `TxnHeader`. */
const TIME_OFFSET = 20

/**
 * The offset in the record at which its first hole begins, -1 when it has none.
 *
 * @param position the offset of the record in its file
 */
export function holeIn(record: Uint8Array, position: number): number {
  const first = (SECTOR - (position % SECTOR)) % SECTOR
  if (first > CHECKSUM_OFFSET && isBlank(record.subarray(0, first))) return 0
  for (let from = first; from + SECTOR <= record.length; from += SECTOR) {
    if (!isBlank(record.subarray(from, from + SECTOR))) continue
    let end = from + SECTOR
    while (end + SECTOR <= record.length && isBlank(record.subarray(end, end + SECTOR)))
      end += SECTOR
    if (record[from - 1] !== 0 || record[end] !== 0) return from
    from = end
  }
  return -1
}

function isBlank(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0)
}

/** A log from its first torn record on. */
export class TornTail {
  /**
   * Where the log ends: the offset of the torn record in its file; 0 if not even the file's header
   * was written.
   */
  readonly offset: number
  /** What is to be said if the record is not torn after all. */
  readonly damage: string
  private earliest = Number.POSITIVE_INFINITY
  private latest = Number.NEGATIVE_INFINITY

  constructor(offset: number, damage: string) {
    this.offset = offset
    this.damage = damage
  }

  /** A transaction in it whose time can be read. */
  add(txn: Uint8Array): void {
    const time = Number(new DataView(txn.buffer, txn.byteOffset).getBigInt64(TIME_OFFSET))
    this.earliest = Math.min(this.earliest, time)
    this.latest = Math.max(this.latest, time)
  }

  /** Whether nothing speaks against it that all of it was written together, and never synced. */
  get isOneBatch(): boolean {
    return this.latest - this.earliest <= LONGEST_SYNC
  }
}
