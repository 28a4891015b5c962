/**
 * Adds to the order of the writes that their replies are those of a single znode ({@link explain}).
 * A write without a reply may have taken effect at any time after it was sent, or never.
 * Linearizability is local, so each znode is checked on its own.
 */
import {
  type FinishedRun,
  type History,
  holds,
  isWrite,
  type Operation,
  unknown,
  type Verdict,
  violated,
  WriteOrder,
} from '../../../../src/simulator/index.ts'
import { CreateMode } from '../../../../src/wire/index.ts'
import { explain, isDecided } from './write-results.ts'

export class WriteReplies extends WriteOrder {
  override judge(run: FinishedRun): Verdict {
    const verdict = super.judge(run)
    return verdict.outcome === 'holds' ? this.judgeResults(run.history) : verdict
  }

  /** Checks the replies against a model of a single znode. */
  private judgeResults(history: History): Verdict {
    let count = 0
    let undecided = 0
    for (const [path, { answered, unanswered }] of writesByPath(history)) {
      answered.sort(byOrder)
      count += answered.length
      const explanation = explain(answered, unanswered)
      if (explanation === 'unknown') undecided++
      if (explanation === 'unexplained') {
        return violated(
          this.name,
          `No order explains the answers to the writes of ${path}.`,
          shortest(answered, unanswered),
        )
      }
    }
    if (undecided > 0) {
      return unknown(
        this.name,
        `The answers to the writes of ${undecided} znodes have too many explanations to try.`,
      )
    }
    return holds(
      this.name,
      `${count} answered writes are in one order that agrees with real time and ` +
        'explains every answer.',
    )
  }
}

interface Writes {
  readonly answered: Operation[]
  readonly unanswered: Operation[]
}

/** The writes of each znode. Ephemeral znodes are left out, because they vanish without a write. */
function writesByPath({ operations }: History): Map<string, Writes> {
  const writes = new Map<string, Writes>()
  const ephemerals = new Set<string>()
  for (const operation of operations) {
    const { request, outcome, answer } = operation
    if (!isWrite(operation) || !('path' in request)) continue
    const mode = request.kind === 'create' ? request.mode : CreateMode.PERSISTENT
    const isNamed =
      mode === CreateMode.PERSISTENT || mode === CreateMode.EPHEMERAL || answer.path !== undefined
    if (!isNamed) continue
    const path = answer.path ?? request.path
    if (mode === CreateMode.EPHEMERAL || mode === CreateMode.EPHEMERAL_SEQUENTIAL)
      ephemerals.add(path)
    const group = writes.get(path) ?? { answered: [], unanswered: [] }
    writes.set(path, group)
    if (isDecided(operation)) group.answered.push(operation)
    else if (outcome !== 'failed') group.unanswered.push(operation)
  }
  for (const path of ephemerals) writes.delete(path)
  return writes
}

/** Finds the shortest prefix of the writes that cannot be linearized. */
function shortest(
  answered: readonly Operation[],
  unanswered: readonly Operation[],
): readonly Operation[] {
  const count =
    answered.findIndex((_, i) => explain(answered.slice(0, i + 1), unanswered) === 'unexplained') +
    1
  return answered.slice(Math.max(0, count - 3), count)
}

function byOrder(a: Operation, b: Operation): number {
  return Number(a.zxid - b.zxid)
}
