/**
 * The ensemble behaves like one server. Every reply and every watch event is the one that the
 * specification gives. So is each server's tree, whenever it begins to serve, and at the end.
 */
import { JuteError } from '../../jute/index.ts'
import type { Millis } from '../../kernel/index.ts'
import type { Peer } from '../../peer/index.ts'
import { copyStat } from '../../tree/index.ts'
import type { Member } from '../ensemble.ts'
import { decodeTranscript } from '../workload/transcript.ts'
import type { CommittedOrder } from './committed-order.ts'
import { compareWithSpecification, isReserved, Mismatch, type TreeCopy } from './comparison.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  type Observed,
  unknown,
  type Verdict,
  violated,
} from './verdict.ts'

export class Specification implements Checker {
  readonly name = 'specification'
  private readonly order: CommittedOrder
  private readonly members: readonly Member[]
  private readonly trees: TreeCopy[] = []

  /** @param members the servers whose trees it compares */
  constructor(order: CommittedOrder, members: readonly Member[]) {
    this.order = order
    this.members = members
  }

  observe({ at, host, fact }: Observed): void {
    if (fact.kind !== 'serving') return
    for (const member of this.members) if (member.name === host) this.copyTree(member, at)
  }

  judge({ history }: FinishedRun): Verdict {
    const { name, order, trees } = this
    if (order.violation !== null)
      return unknown(name, 'The servers do not agree on one order of the writes.')
    for (const member of this.members) if (member.serving) this.copyTree(member, null)

    try {
      const connections = history.transcripts.flatMap((one) => decodeTranscript(one) ?? [])
      const { replies, events } = compareWithSpecification(connections, order.transactions(), trees)
      const counts = `${replies} replies, ${events} events and ${trees.length} trees`
      return holds(name, `${counts} were those of one sequential ZooKeeper.`)
    } catch (error) {
      if (error instanceof Mismatch) return violated(name, error.message, [], error.about)
      if (!(error instanceof JuteError)) throw error
      return violated(name, `A server has broken the protocol: ${error.message}.`, [])
    }
  }

  private copyTree({ name, server }: Member, at: Millis | null): void {
    const { tree, lastProcessedZxid } = (server as Peer).database
    const znodes: TreeCopy['znodes'] = new Map()
    for (const node of tree.allNodes()) {
      if (isReserved(node.path)) continue
      znodes.set(node.path, { data: node.data, acl: tree.getAcl(node), stat: copyStat(node) })
    }
    this.trees.push({ server: name, at, zxid: lastProcessedZxid, znodes })
  }
}
