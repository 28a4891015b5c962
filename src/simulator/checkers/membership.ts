/**
 * A reconfiguration is as durable as a write: after the last restart, every server has the latest
 * committed configuration.
 * Source: `Leader.tryToCommit`, `QuorumPeer.processReconfig`.
 */
import { fromUtf8 } from '../../kernel/index.ts'
import type { CommittedOrder } from './committed-order.ts'
import { type Checker, type FinishedRun, holds, type Verdict, violated } from './verdict.ts'

/** The znode in which each server publishes its configuration. */
export const MEMBERS = '/zookeeper/config'

export class Membership implements Checker {
  readonly name = 'membership'
  private readonly order: CommittedOrder

  constructor(order: CommittedOrder) {
    this.order = order
  }

  judge({ audits }: FinishedRun): Verdict {
    const changes = this.order
      .transactions()
      .flatMap(({ txn }) => (txn.kind === 'reconfig' ? [versionIn(txn.data)] : []))
    const last = changes.at(-1)
    if (last === undefined) return holds(this.name, 'The members have not changed.')

    const wrong: string[] = []
    for (const [server, answers] of audits) {
      const answer = answers.find(({ request }) => 'path' in request && request.path === MEMBERS)
      const known = versionIn(answer?.answer.data)
      if (answer !== undefined && known !== last)
        wrong.push(`${server} knows configuration ${known}, and ${last} was committed last`)
    }
    if (wrong.length > 0) {
      return violated(
        this.name,
        `${wrong.length} servers have a wrong configuration after the last restart.`,
        wrong,
      )
    }

    return holds(
      this.name,
      `All servers know the last of ${changes.length} changes of the members.`,
    )
  }
}

function versionIn(data: Uint8Array | null | undefined): string {
  return /^version=(.*)$/m.exec(fromUtf8(data ?? new Uint8Array(0)))?.[1] ?? 'none'
}
