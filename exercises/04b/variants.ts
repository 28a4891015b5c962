import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const TRUNC =
  "if (peerLastZxid > max && !isEpochStart && counterOf(max) !== 0n) return { kind: 'TRUNC', " +
  'zxid: max, from: nothing, continueAfter: max }'
const SEND_AFTER = "return { kind: 'DIFF', zxid: max, from: from + 1, continueAfter: max }"
const KNOWN = 'if (committedLog.at(from).zxid === peerLastZxid)'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'ahead-is-up-to-date',
    tempts:
      'A learner with a larger zxid seems to lack nothing. ' +
      'This is the first version in the chapter.',
    caughtBy: 'the learner must remove transactions that were never committed',
    edits: [
      [
        TRUNC,
        "if (peerLastZxid > max && !isEpochStart && counterOf(max) !== 0n) return { kind: 'DIFF', zxid: max, from: nothing, continueAfter: peerLastZxid }",
      ],
    ],
    visibleIn: 'own worlds',
  },
  {
    name: 'unknown-inside-the-window',
    tempts:
      'P lies between min and max, so it seems to be in the log. ' +
      'But a later epoch may have discarded that transaction (ZOOKEEPER-1154).',
    caughtBy:
      'the learner gets a snapshot if its last transaction falls between two entries in committedLog',
    edits: [
      [
        `${KNOWN} ${SEND_AFTER}`,
        SEND_AFTER.replace(
          'from + 1',
          'committedLog.at(from).zxid === peerLastZxid ? from + 1 : from',
        ),
      ],
    ],
    visibleIn: 'own worlds',
  },
  {
    name: 'own-proposal-cut-off',
    tempts:
      'Java truncates every uncommitted transaction. ' +
      "But the leader still counts the follower's earlier ACK for its own proposal.",
    caughtBy: 'the learner keeps an uncommitted proposal from the current epoch',
    edits: [
      [
        'if (peerLastZxid > max && isProposalOfThisEpoch(peerLastZxid, lastProposed)) {',
        'if (peerLastZxid < 0n && isProposalOfThisEpoch(peerLastZxid, lastProposed)) {',
      ],
    ],
  },
  {
    name: 'sends-the-last-one-again',
    tempts: 'It is easy to send the transactions from P on, instead of those after P.',
    caughtBy: 'a learner that is slightly behind gets exactly the transactions that it is missing',
    edits: [[SEND_AFTER, SEND_AFTER.replace('from + 1', 'from')]],
    visibleIn: 'random worlds',
  },
  {
    name: 'epoch-start-is-cut-off',
    tempts:
      'The position is larger than max, so it looks like an uncommitted transaction. ' +
      'But there is nothing to truncate.',
    caughtBy: 'if a learner is at the start of an epoch, the leader does not send TRUNC',
    edits: [[TRUNC, TRUNC.replace(' && !isEpochStart', '')]],
  },
  {
    name: 'epoch-start-skips-one',
    tempts:
      'The start of an epoch looks like any other position. ' +
      'But it is not a transaction, so skipping it skips a real one.',
    caughtBy:
      'if a learner is at the start of an epoch, it gets all the transactions from that epoch onwards',
    edits: [
      [
        "if (isEpochStart) return { kind: 'DIFF', zxid: max, from, continueAfter: max }",
        "if (isEpochStart) return { kind: 'DIFF', zxid: max, from: from + 1, continueAfter: max }",
      ],
    ],
  },
  {
    name: 'always-a-snapshot',
    tempts:
      'A snapshot is always correct, and it is fast in every test. ' +
      'But with gigabytes of data, each restart becomes very slow.',
    caughtBy: 'a learner that is slightly behind gets exactly the transactions that it is missing',
    edits: [
      [
        'if (min <= peerLastZxid && peerLastZxid <= max && committedLog.size > 0) {',
        'if (peerLastZxid < 0n && min <= peerLastZxid && peerLastZxid <= max && committedLog.size > 0) {',
      ],
    ],
  },
  {
    name: 'old-learner-gets-a-diff',
    tempts:
      '`indexFrom` returns 0 for a zxid below min, which looks like a valid index. ' +
      'The learner then misses the earlier transactions (ZOOKEEPER-2418).',
    caughtBy:
      'the learner gets a snapshot if neither committedLog nor the log files can supply the missing transactions',
    edits: [
      [
        'if (min <= peerLastZxid && peerLastZxid <= max && committedLog.size > 0) {',
        'if (peerLastZxid <= max && committedLog.size > 0) {',
      ],
      ['if (isEpochStart) return', 'if (isEpochStart || peerLastZxid < min) return'],
    ],
    visibleIn: 'own worlds',
  },
  {
    name: 'log-files-believed-to-be-whole',
    tempts:
      'The log files exist, so they seem to be complete. ' +
      'But the learner then misses the transactions that were purged (ZOOKEEPER-2418).',
    caughtBy:
      'the leader uses its log files for transactions that are too old to be in committedLog',
    edits: [['logFrom !== null && logFrom <= peerLastZxid && ', 'logFrom !== null && ']],
  },
  {
    name: 'continues-after-the-learner',
    tempts:
      "The broadcast seems to continue from the learner's position. " +
      'But then the learner receives the DIFF twice.',
    caughtBy: 'a learner that is slightly behind gets exactly the transactions that it is missing',
    edits: [[SEND_AFTER, SEND_AFTER.replace('continueAfter: max', 'continueAfter: peerLastZxid')]],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'cases-by-where-P-lies',
    how:
      'It first finds out whether the last zxid lies above, inside or below the leader’s list, ' +
      'and then decides.',
    bodies: {
      decideSync: `
        const { min, max, size } = committedLog
        const top = max ?? lastProcessed
        const isStart = counterOf(peerLastZxid) === 0n
        const keep = (at: Zxid): SyncDecision => ({
          kind: 'DIFF',
          zxid: at,
          from: size,
          continueAfter: at,
        })
        const snap: SyncDecision = {
          kind: 'SNAP',
          zxid: lastProcessed,
          from: size,
          continueAfter: lastProcessed,
        }
        if (peerLastZxid === lastProcessed) return keep(peerLastZxid)
        if (peerLastZxid > top) {
          if (isStart) return snap
          const mine =
            epochOf(peerLastZxid) === epochOf(lastProposed) && peerLastZxid <= lastProposed
          return mine
            ? keep(peerLastZxid)
            : { kind: 'TRUNC', zxid: top, from: size, continueAfter: top }
        }
        if (
          peerLastZxid < (min ?? top) &&
          logFrom !== null &&
          peerLastZxid >= logFrom &&
          counterOf(min ?? top) > 0n
        )
          return { kind: 'LOG', upTo: min ?? top }
        if (min === null || peerLastZxid < min) return snap
        const place = committedLog.indexFrom(peerLastZxid)
        const known = committedLog.at(place).zxid === peerLastZxid
        if (!known && !isStart) return snap
        return { kind: 'DIFF', zxid: top, from: known ? place + 1 : place, continueAfter: top }`,
    },
  },
  {
    name: 'searches-from-the-end',
    how: 'It goes back through the list until it finds the last zxid or has passed it.',
    bodies: {
      decideSync: `
        const { size } = committedLog
        const at = (place: number) => committedLog.at(place).zxid
        const max = size > 0 ? at(size - 1) : lastProcessed
        const start = counterOf(peerLastZxid) === 0n
        if (peerLastZxid === lastProcessed)
          return { kind: 'DIFF', zxid: max, from: size, continueAfter: peerLastZxid }
        if (peerLastZxid > max && !start) {
          const known =
            peerLastZxid <= lastProposed && peerLastZxid > makeZxid(epochOf(lastProposed), 0n)
          if (known) return { kind: 'DIFF', zxid: max, from: size, continueAfter: peerLastZxid }
          return { kind: 'TRUNC', zxid: max, from: size, continueAfter: max }
        }
        if (size > 0 && peerLastZxid <= max && peerLastZxid >= at(0)) {
          let place = size
          while (place > 0 && at(place - 1) > peerLastZxid) place--
          if (start || (place > 0 && at(place - 1) === peerLastZxid))
            return { kind: 'DIFF', zxid: max, from: place, continueAfter: max }
        }
        const first = size > 0 ? at(0) : lastProcessed
        const files =
          logFrom !== null &&
          logFrom <= peerLastZxid &&
          peerLastZxid < first &&
          counterOf(first) !== 0n
        return files
          ? { kind: 'LOG', upTo: first }
          : { kind: 'SNAP', zxid: lastProcessed, from: size, continueAfter: lastProcessed }`,
    },
  },
]

export const equivalent = {
  '> → >=': 'A P that equals max and is of this epoch is lastProcessed, which was answered before.',
  '> → >= #3': 'With an empty log min and max are lastProcessed, and that P was answered before.',
  '< → <=': 'A P that equals min is found in the log, or is lastProcessed if there is none.',
}
