/**
 * Sends a learner the committed transactions that are only in the leader's log files. The files are
 * read in chunks, while the leader keeps serving. Source: `ZKDatabase.getProposalsFromTxnLog`,
 * `LearnerHandler.queueCommittedProposals`. Java holds a lock the whole time.
 */
import { follows, formatId } from '../kernel/index.ts'
import { catchUp, sendCommitted, waitForDrain } from './catch-up.ts'
import type { EncodedTxn, LeaderEffect, LearnerConnection } from './events.ts'
import { closeLearner, type LeaderState } from './leader-state.ts'
import type { LearnerHandler } from './learner-handler.ts'
import * as notes from './notes.ts'
import { quorumPacket } from './packets.ts'
import { synchronize } from './synchronization.ts'

/** Sends the next chunk. */
export function onLogRead(
  state: LeaderState,
  out: LeaderEffect[],
  connection: LearnerConnection,
  txns: readonly EncodedTxn[],
): void {
  const learner = state.learners.get(connection)
  if (learner?.transfer?.kind !== 'log') return
  const { transfer } = learner

  for (const txn of txns) {
    // DIFF is right only if the learner's last transaction is part of the leader's history, so the
    // files must begin with that very transaction.
    if (txn.zxid === transfer.from) {
      transfer.isFromKnown = true
      continue
    }
    if (!transfer.isFromKnown || !follows(learner.position, txn.zxid)) {
      const reason = `${formatId(txn.zxid)} does not follow ${formatId(learner.position)}`
      return onLogUnusable(state, out, connection, reason)
    }

    if (learner.method === null)
      out.push({ kind: 'send', connection, packet: quorumPacket('DIFF', txn.zxid) })
    learner.method ??= 'DIFF'
    sendCommitted(out, learner, txn)
  }

  waitForDrain(state, out, learner)
}

/** The range has been read. It may end early, if the leader's own disk lags behind the quorum. */
export function onLogEnd(
  state: LeaderState,
  out: LeaderEffect[],
  connection: LearnerConnection,
): void {
  const learner = state.learners.get(connection)
  if (learner?.transfer?.kind !== 'log') return
  if (learner.position > learner.transfer.from) catchUp(state, out, learner)
  else giveUpLog(state, out, learner, `it ends with ${formatId(learner.position)}`)
}

export function onLogUnusable(
  state: LeaderState,
  out: LeaderEffect[],
  connection: LearnerConnection,
  reason: string,
): void {
  const learner = state.learners.get(connection)
  if (learner?.transfer?.kind !== 'log') return
  // The learner will reconnect, and must not run into the same damage again.
  if (learner.method === 'DIFF') state.logFrom = null
  giveUpLog(state, out, learner, reason)
}

/** A learner that has received nothing yet gets a snapshot instead. Any other must reconnect. */
function giveUpLog(
  state: LeaderState,
  out: LeaderEffect[],
  learner: LearnerHandler,
  reason: string,
): void {
  out.push(notes.logUnusable(learner, reason))
  if (learner.method === null) synchronize(state, out, learner, null)
  else closeLearner(state, out, learner, `its history cannot be read: ${reason}`)
}
