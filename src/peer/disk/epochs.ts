import { type Epoch, epochOf, formatId } from '../../kernel/index.ts'
import { REPAIR_EPOCHS, type Recovered } from '../../storage/index.ts'

/**
 * Derives a server's epochs from its epoch files and its history, or explains why they contradict
 * each other.
 *
 * A history with a transaction of epoch e contains everything before e. So a lower currentEpoch may
 * be raised to e if acceptedEpoch allows it. Java refuses to start then, unless a temporary file is
 * left (ZOOKEEPER-4269).
 * Source: `QuorumPeer.loadDataBase`.
 */
export function epochsOf({
  acceptedEpoch,
  currentEpoch,
  currentEpochTmp,
  lastZxid,
}: Recovered): { accepted: Epoch; current: Epoch } | { failure: string } {
  const last = lastZxid < 0n ? 0n : epochOf(lastZxid)
  let current = currentEpoch ?? last
  const accepted = acceptedEpoch ?? last

  if (last > current) {
    const raised = currentEpochTmp === last || accepted >= last
    if (!raised) {
      const zxid = formatId(lastZxid)
      return refusal(
        `The current epoch, ${formatId(current)}, is older than the last zxid, ${zxid}`,
      )
    }
    current = last
  }

  if (accepted < current) {
    return refusal(
      `The accepted epoch, ${formatId(accepted)} is less than the current epoch, ` +
        `${formatId(current)}`,
    )
  }
  return { accepted, current }
}

function refusal(reason: string): { failure: string } {
  return { failure: `${reason}. ${REPAIR_EPOCHS}` }
}
