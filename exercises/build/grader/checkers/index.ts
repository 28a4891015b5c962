/**
 * The simulator compares replies with a specification of all of ZooKeeper, down to the root's Stat.
 * The stages ask for less, so the grader has three checkers that demand only that.
 */
import { allCheckers, type Checker, CommittedOrder } from '../../../../src/simulator/index.ts'
import { Reads } from './reads.ts'
import { Sequence } from './sequence.ts'
import { WriteReplies } from './write-replies.ts'

/** The simulator's checkers and the grader's own. */
export function availableCheckers(): Checker[] {
  const checkers = allCheckers().filter(({ name }) => name !== 'write-order')
  const order = checkers.find((checker) => checker instanceof CommittedOrder)!
  return [...checkers, new WriteReplies(), new Reads(order), new Sequence()]
}
