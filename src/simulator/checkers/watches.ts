/**
 * A watch fires once, for a change that happened after the watch was set. The event reaches the
 * client before any reply whose zxid is at or after that change. Neither a moved session nor a lost
 * connection makes the client miss an event. On one connection, events come in the order of their
 * changes.
 * Source: Programmer's Guide, "What ZooKeeper Guarantees about Watches"; `DataTree.setWatches`.
 *
 * ZooKeeper documents one exception, which the checker counts and reports: an `exists` watch misses
 * a znode that is created and deleted while the client is disconnected.
 */
import { formatId, type SessionId, type Zxid } from '../../kernel/index.ts'
import {
  formatOperation,
  type History,
  isContended,
  type Operation,
  type WatchRecord,
} from '../workload/history.ts'
import type { CommittedOrder } from './committed-order.ts'
import { type ChangeKind, TreeHistory } from './tree-history.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  subjectOf,
  type Verdict,
  violated,
} from './verdict.ts'

export class Watches implements Checker {
  readonly name = 'watches'
  private readonly order: CommittedOrder

  constructor(order: CommittedOrder) {
    this.order = order
  }

  judge({ history }: FinishedRun): Verdict {
    const watches = history.watches.filter((watch) => !isContended(pathOf(watch)))

    // A contending client may watch both the data and the children of a znode. After a move, it
    // rightly gets two events for one deletion, and has no watch left for the second.
    const [stray] = history.strayEvents
    if (stray !== undefined && watches.length === history.watches.length) {
      return violated(
        this.name,
        'A client received an event for a watch that it had not set.',
        [`${stray.client} at ${stray.at.toFixed(1)} ms: ${stray.what}`],
        { at: stray.at, clients: [stray.client] },
      )
    }

    const tree = new TreeHistory(this.order.transactions())
    const replies = answersBySession(history)
    let fired = 0
    let missed = 0
    for (const watch of watches) {
      const { read, event } = watch
      const path = pathOf(watch)
      const change = tree.firstChange(path, changesFor(read), read.zxid)
      const seen = lastBefore(
        replies.get(read.sessionId) ?? [],
        Math.min(event?.place ?? Number.POSITIVE_INFINITY, watch.forgottenAt),
      )

      if (event !== null) {
        fired++
        if (change === undefined || event.path !== path) return this.groundless(watch)
      }

      if (
        change === undefined ||
        seen === undefined ||
        seen.place < read.place ||
        seen.zxid < change
      ) {
        continue
      }
      if (isWithoutTrace(read, seen, tree)) missed++
      else return this.late(watch, change, seen)
    }

    const disorder = this.judgeOrder(watches, tree)
    if (disorder !== null) return disorder

    const gap =
      missed > 0 ? `, and ${missed} missed a znode that came and went between two connections` : ''
    return holds(
      this.name,
      `${fired} of ${watches.length} watches fired, ` +
        `each once and before anything newer was seen${gap}.`,
    )
  }

  /** After a move, the new server fires the missed watches in any order. So they are left out. */
  private judgeOrder(watches: readonly WatchRecord[], tree: TreeHistory): Verdict | null {
    const last = new Map<SessionId, { readonly watch: WatchRecord; readonly change: Zxid }>()
    const fired = watches.filter(({ read, event }) => event?.connection === read.connection)
    for (const watch of fired.sort((a, b) => a.event!.place - b.event!.place)) {
      const { read } = watch
      const change = tree.firstChange(pathOf(watch), changesFor(read), read.zxid)!
      const before = last.get(read.sessionId)
      if (before !== undefined && change < before.change) {
        const evidence = [before.watch, watch].map(formatWatch)
        return violated(
          this.name,
          'Two events came in another order than their changes.',
          evidence,
          { ...subjectOf([before.watch.read, read]), at: watch.event!.at },
        )
      }
      last.set(read.sessionId, { watch, change })
    }
    return null
  }

  private groundless(watch: WatchRecord): Verdict {
    const { type, path, at } = watch.event!
    return violated(
      this.name,
      `A watch fired without a change: ${type} of ${path}.`,
      [formatWatch(watch)],
      { ...subjectOf([watch.read]), at },
    )
  }

  private late(watch: WatchRecord, change: Zxid, seen: Operation): Verdict {
    const what = watch.event === null ? 'did not fire' : 'fired too late'
    return violated(
      this.name,
      `A client saw the change ${formatId(change)}, but its watch ${what}.`,
      [formatWatch(watch), seen],
      { names: [pathOf(watch), formatId(change)] },
    )
  }
}

/** The kinds of change that fire the watch that this read has set. */
function changesFor({ request, outcome }: Operation): readonly ChangeKind[] {
  if (request.kind === 'getChildren2') return ['children', 'deleted']
  return outcome === 'failed' ? ['created'] : ['changed', 'deleted']
}

function isWithoutTrace(read: Operation, seen: Operation, tree: TreeHistory): boolean {
  return (
    read.outcome === 'failed' &&
    seen.connection !== read.connection &&
    tree.stateAt(pathOf({ read }), seen.zxid) === null
  )
}

function pathOf({ read: { request } }: Pick<WatchRecord, 'read'>): string {
  return 'path' in request ? request.path : ''
}

/** The answers of each session, in the order in which they came. */
function answersBySession({ operations }: History): Map<SessionId, Operation[]> {
  const replies = new Map<SessionId, Operation[]>()
  for (const operation of operations) {
    if (operation.place < 0) continue
    const answers = replies.get(operation.sessionId)
    if (answers === undefined) replies.set(operation.sessionId, [operation])
    else answers.push(operation)
  }
  for (const answers of replies.values()) answers.sort((a, b) => a.place - b.place)
  return replies
}

/** The last reply that the client received before this position in the history. */
function lastBefore(answers: readonly Operation[], place: number): Operation | undefined {
  let low = 0
  let high = answers.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (answers[middle]!.place < place) low = middle + 1
    else high = middle
  }
  return answers[low - 1]
}

function formatWatch({ read, event }: WatchRecord): string {
  return (
    `set by ${formatOperation(read)}; ` +
    `${event === null ? 'never fired' : `${event.type} at ${event.at.toFixed(1)} ms`}`
  )
}
