/**
 * Whenever a server gives up history, it keeps the bytes and logs what went. It warns if it has a
 * sign that acknowledged writes are among them, and then no purge deletes the copy.
 *
 * Zab never asks a server to give up a committed transaction, but Zab assumes that servers keep
 * their disks. A log does not record commits, so a loss can look exactly like an ordinary change of
 * leader. That is why even the routine message does not claim that nothing was lost.
 */
import { counterOf, type Epoch, epochOf, formatId, type Zxid } from '../../kernel/index.ts'
import { copyPrefix } from '../../storage/index.ts'
import type { PeerEffect } from '../boundary.ts'

export interface HistoryChange {
  readonly by: 'TRUNC' | 'SNAP' | 'restore'
  /** The end of this server's history before the change, and after it. */
  readonly before: Zxid
  readonly after: Zxid
  /** The last zxid that this process knows to be committed. */
  readonly committed: Zxid
  readonly leaderEpoch: Epoch
  /** See `standalone-mark.ts`. */
  readonly wasStandalone: boolean
}

/** Where the bytes go, and what to log just before they do. */
export interface GivenUpHistory {
  readonly prefix: string
  readonly report: readonly PeerEffect[]
}

/** @param at the wall-clock time in ms */
export function givenUpHistory(change: HistoryChange, at: number): GivenUpHistory {
  const { by, before, after } = change
  const cause = by === 'TRUNC' ? 'truncated' : 'replaced'
  const isNothing = before <= (by === 'TRUNC' ? after : 0n)
  const sign = isNothing ? null : signOfLoss(change)
  const prefix = copyPrefix({ cause, zxid: after, mustKeep: sign !== null }, at)
  if (isNothing) return { prefix, report: [] }

  const what =
    by === 'TRUNC'
      ? `The leader lacks the transactions after ${formatId(after)} up to ${formatId(before)}, ` +
        `so they are truncated from this server's history. They are kept as ${prefix}*`
      : `A snapshot of ${formatId(after)} has replaced this server's history, which ended with ` +
        `${formatId(before)}. The former files are kept as ${prefix}*`
  if (sign === null) return { prefix, report: [{ kind: 'log', level: 'info', message: what }] }
  const message = `${what}. Acknowledged writes may be lost, because ${sign} (see docs/recovery.md)`
  return { prefix, report: [{ kind: 'log', level: 'warn', message }] }
}

function signOfLoss(change: HistoryChange): string | null {
  const { by, before, after, committed, leaderEpoch, wasStandalone } = change
  if (by === 'restore') return 'the snapshot is a backup'
  // A standalone server needs no other server to commit. Only such a server writes in epoch 0.
  if (wasStandalone || epochOf(before) === 0n) return 'a standalone server wrote that history'
  // The start of an epoch is not a transaction.
  if (committed > after && counterOf(committed) > 0n) return `${formatId(committed)} was committed`
  // A new leader may lack the last proposals of an earlier leader, but not its own.
  if (before > after && epochOf(before) >= leaderEpoch && counterOf(before) > 0n)
    return 'the leader lacks transactions of its own epoch'
  return null
}
