/**
 * Writes are linearizable: each takes effect at one point between its request and its reply, and
 * the zxids give the order of these points. So:
 * - no two writes have the same zxid;
 * - a write that was sent after the reply to another write has the higher zxid.
 *
 * The checker `specification` compares the replies with those of one server in this order.
 * Source: Herlihy and Wing, "Linearizability", 1990.
 */
import { formatId, type Zxid } from '../../kernel/index.ts'
import type { Operation } from '../workload/history.ts'
import { type Checker, type FinishedRun, holds, type Verdict, violated } from './verdict.ts'

export class WriteOrder implements Checker {
  readonly name = 'write-order'

  judge({ history }: FinishedRun): Verdict {
    const writes = history.acknowledged()
    const byZxid = new Map<Zxid, Operation>()
    for (const write of writes) {
      const other = byZxid.get(write.zxid)
      if (other !== undefined) {
        return violated(this.name, `Two writes were acknowledged as ${formatId(write.zxid)}.`, [
          other,
          write,
        ])
      }
      byZxid.set(write.zxid, write)
    }

    // No write may have ended before a write with a lower zxid was sent.
    let latest: Operation | null = null
    for (const write of writes.sort((a, b) => Number(a.zxid - b.zxid))) {
      if (latest !== null && write.endedAt < latest.invokedAt) {
        return violated(
          this.name,
          'A write is ordered before an earlier write that had already been acknowledged.',
          [write, latest],
        )
      }
      if (latest === null || write.invokedAt > latest.invokedAt) latest = write
    }

    return holds(this.name, `${writes.length} writes are in one order that agrees with real time.`)
  }
}
