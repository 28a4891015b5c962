import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const ROLL_BACK = 'context.changes.rollBack(mark)'
const RETHROW = 'if (!(error instanceof Refusal)) throw error'
const SKIP =
  "txns.push({ kind: 'error', err: KeeperErrorCode.RUNTIMEINCONSISTENCY })\n      continue"

export const wrong: readonly WrongSolution[] = [
  {
    name: 'what-could-be-done',
    tempts:
      'You carry out every operation that is possible. ' +
      'But that is only a batch, which separate requests already give you.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [
      [ROLL_BACK, ''],
      ['if (failure !== 0) {', 'if (failure > 1) {'],
    ],
  },
  {
    name: 'no-roll-back',
    tempts:
      'The transaction contains an error, so none of it is applied. ' +
      'But the leader still relies on the changes that it recorded.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [[ROLL_BACK, '']],
  },
  {
    name: 'back-to-the-tree',
    tempts:
      'Rolling back seems to mean returning to the tree. ' +
      'But that also discards the outstanding changes of other requests.',
    caughtBy: 'a refused multi does not undo earlier requests',
    edits: [[ROLL_BACK, 'context.changes.rollBack(0)']],
  },
  {
    name: 'back-to-the-last-one',
    tempts:
      'You roll back only the refused operation, as with a savepoint. ' +
      'But that operation has not changed anything.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [[ROLL_BACK, 'context.changes.rollBack(context.changes.mark())']],
  },
  {
    name: 'each-against-the-same-state',
    tempts:
      'All the operations happen at the same moment, ' +
      'so you check each one against the state before the multi.',
    caughtBy: 'each operation is checked as if the operations before it had already taken effect',
    edits: [
      [
        'txns.push(prepareOne(context, operation))',
        'txns.push(prepareOne(context, operation))\n      context.changes.rollBack(mark)',
      ],
    ],
  },
  {
    name: 'ends-at-the-refusal',
    tempts:
      'After a refusal, there seems to be nothing more to say. ' +
      'But then a client sends five operations and gets three results.',
    caughtBy: 'once an operation is refused, the remaining operations are not tried',
    edits: [[SKIP, 'break']],
  },
  {
    name: 'each-has-its-own-code',
    tempts:
      'The client may want to know what else is wrong. ' +
      'But later operations are checked against a state that will never exist.',
    caughtBy: 'once an operation is refused, the remaining operations are not tried',
    edits: [['if (failure !== 0) {', 'if (failure === 1) {']],
  },
  {
    name: 'one-code-for-all',
    tempts:
      'The multi failed for one reason, so every operation gets that code. ' +
      'But then the client cannot tell which one was refused.',
    caughtBy: 'once an operation is refused, the remaining operations are not tried',
    edits: [
      [
        "txns.push({ kind: 'error', err: KeeperErrorCode.RUNTIMEINCONSISTENCY })",
        "txns.push({ kind: 'error', err: failure })",
      ],
    ],
  },
  {
    name: 'refused-as-a-whole',
    tempts:
      'A refused request becomes an error transaction, so you do not catch the refusal. ' +
      'The client never learns which operation failed.',
    caughtBy: 'if one operation is refused, the whole multi is undone',
    edits: [["txns.push({ kind: 'error', err: failure })", 'throw error']],
  },
  {
    name: 'everything-is-a-refusal',
    tempts:
      'All errors look alike. But only a refusal has an error code, ' +
      'and catching other errors hides a bug in the client or the server.',
    caughtBy: 'an error that is not a Refusal is rethrown',
    edits: [
      [RETHROW, ''],
      [
        'failure = error.code',
        'failure = error instanceof Refusal ? error.code : KeeperErrorCode.BADARGUMENTS',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'two-passes',
    how:
      'It goes on until an operation is refused, ' +
      'and then fills up the results for the remaining ones.',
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
        while (txns.length < operations.length)
          txns.push({ kind: 'error', err: KeeperErrorCode.RUNTIMEINCONSISTENCY })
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
