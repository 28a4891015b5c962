/** Extra steps where a role ends. Several stages forbid them. */
import type { Edit } from './rule.ts'

const STOP = 'this.service?.stop()'

/** Adds a step to a leader or a follower that gives up. */
export function onGivingUp(file: 'leader.ts' | 'follower.ts', step: string): Edit {
  return [file, STOP, `${step}\n${STOP}`]
}

export const DROP_UNCOMMITTED = 'if (this.service) this.kit.disk.truncate(this.service.tree.zxid)'

export const DROP_LAST = 'this.kit.disk.truncate(this.kit.disk.log.at(-2)?.zxid ?? 0n)'

export const APPLY_UNCOMMITTED =
  'if (this.service) for (const txn of logAfter(this.kit, this.service.tree.zxid)) ' +
  'this.service.apply(txn)'

export const REFUSE_CREATES =
  'for (const { client, queue } of this.service?.connections.values() ?? []) ' +
  "if (queue[0]?.op === 'create') client.reply(queue[0], 0n, { error: 'BADARGUMENTS' })"

export const CLAIM_PROMISE = 'this.kit.disk.currentEpoch = this.kit.disk.acceptedEpoch'

export const TAKE_BACK_PROMISE = 'this.kit.disk.acceptedEpoch = this.kit.disk.currentEpoch'
