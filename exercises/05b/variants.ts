import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const ROLL_BACK = 'context.changes.rollBack(mark)'
const RETHROW = 'if (!(error instanceof Refusal)) throw error'
const SKIP = "txns.push({ kind: 'error', err: KeeperErrorCode.RUNTIMEINCONSISTENCY })\n      continue"

export const wrong: readonly WrongSolution[] = [
  {
    name: 'what-could-be-done',
    tempts: 'Each operation that can be carried out is. That is a batch, and what a pipeline of requests does anyway.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [
      [ROLL_BACK, ''],
      ['if (failure !== 0) {', 'if (failure > 1) {'],
    ],
  },
  {
    name: 'no-roll-back',
    tempts: 'The transaction says error, so nothing of it is applied. But the changes that were noted are still believed.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [[ROLL_BACK, '']],
  },
  {
    name: 'back-to-the-tree',
    tempts: 'Taking back seems to mean: to what is applied. With it goes what others have asked for and what is on its way.',
    caughtBy: 'a refused multi does not undo earlier requests',
    edits: [[ROLL_BACK, 'context.changes.rollBack(0)']],
  },
  {
    name: 'back-to-the-last-one',
    tempts: 'Only the operation that was refused is taken back, as a savepoint would do. It has changed nothing.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [[ROLL_BACK, 'context.changes.rollBack(context.changes.mark())']],
  },
  {
    name: 'each-against-the-same-state',
    tempts: 'All of them happen at one moment, so all are checked against the state before it.',
    caughtBy: 'each operation is checked as if the operations before it had already taken effect',
    edits: [['txns.push(prepareOne(context, operation))', 'txns.push(prepareOne(context, operation))\n      context.changes.rollBack(mark)']],
  },
  {
    name: 'ends-at-the-refusal',
    tempts: 'Once it has failed there is nothing more to say. The client has asked for five things and gets three answers.',
    caughtBy: 'once an operation is refused, the remaining operations are not tried',
    edits: [[SKIP, 'break']],
  },
  {
    name: 'each-has-its-own-code',
    tempts: 'The client may like to know what else is wrong. It is checked against a state that will never be.',
    caughtBy: 'once an operation is refused, the remaining operations are not tried',
    edits: [['if (failure !== 0) {', 'if (failure === 1) {']],
  },
  {
    name: 'one-code-for-all',
    tempts: 'The multi has failed, for this reason; so each part of it has. Then nobody knows which one was refused.',
    caughtBy: 'once an operation is refused, the remaining operations are not tried',
    edits: [["txns.push({ kind: 'error', err: KeeperErrorCode.RUNTIMEINCONSISTENCY })", "txns.push({ kind: 'error', err: failure })"]],
  },
  {
    name: 'refused-as-a-whole',
    tempts: 'A refused request becomes an error transaction, so the refusal is let through. Then the client does not learn which operation it was.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [["txns.push({ kind: 'error', err: failure })", 'throw error']],
  },
  {
    name: 'everything-is-a-refusal',
    tempts: 'An error is an error. One that is none of the protocol’s has no code, and hides a fault of the client, or of ours.',
    caughtBy: 'an error that is not a Refusal is rethrown',
    edits: [
      [RETHROW, ''],
      ['failure = error.code', 'failure = error instanceof Refusal ? error.code : KeeperErrorCode.BADARGUMENTS'],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'two-passes',
    how: 'It goes on until an operation is refused, and then fills up the results for the remaining ones.',
    bodies: {
      prepareMulti: `
        const operations = decodeMulti(payload)
        const mark = context.changes.mark()
        const txns: Txn[] = []
        try {
          for (const operation of operations) txns.push(prepareOne(context, operation))
        } catch (error) {
          if (!(error instanceof Refusal)) throw error
          context.changes.rollBack(mark)
          txns.push({ kind: 'error', err: error.code })
        }
        while (txns.length < operations.length) txns.push({ kind: 'error', err: KeeperErrorCode.RUNTIMEINCONSISTENCY })
        return { kind: 'multi', txns }`,
    },
  },
  {
    name: 'by-attempts',
    how: 'A function tries each operation, and always returns a result.',
    bodies: {
      prepareMulti: `
        const mark = context.changes.mark()
        let refused = false
        const attempt = (operation: SubOperation): Txn => {
          if (refused) return { kind: 'error', err: KeeperErrorCode.RUNTIMEINCONSISTENCY }
          try {
            return prepareOne(context, operation)
          } catch (error) {
            refused = true
            if (error instanceof Refusal) return { kind: 'error', err: error.code }
            throw error
          }
        }
        const txns = decodeMulti(payload).map(attempt)
        if (refused) context.changes.rollBack(mark)
        return { kind: 'multi', txns }`,
    },
  },
]
