/**
 * Sequence numbers are unique and follow the order of their transactions. Every write to a znode
 * increases its version.
 * Source: `PrepRequestProcessor` (the parent's cversion, and `checkAndIncVersion`).
 */

import { ascending } from '../../../../src/kernel/index.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  type Operation,
  type Verdict,
  violated,
} from '../../../../src/simulator/index.ts'
import { CreateMode, KeeperErrorCode } from '../../../../src/wire/index.ts'

export class Sequence implements Checker {
  readonly name = 'sequence'

  judge({ history }: FinishedRun): Verdict {
    const sequential = history.operations.filter(isSequential)
    const taken = sequential.find(({ error }) => error === KeeperErrorCode.NODEEXISTS)
    if (taken !== undefined) {
      return violated(this.name, 'A sequential znode got a name that was taken.', [taken])
    }

    const given = inOrder(sequential)
    for (let i = 1; i < given.length; i++) {
      const a = given[i - 1]!
      const b = given[i]!
      if (numberOf(a) >= numberOf(b)) {
        return violated(this.name, 'A later sequential znode did not get the higher number.', [
          a,
          b,
        ])
      }
    }

    const written = new Map<string, Operation>()
    for (const write of inOrder(
      history.operations.filter(({ request }) => request.kind === 'setData'),
    )) {
      const { czxid = 0n, version = 0 } = write.answer.stat ?? {}
      const key = `${'path' in write.request ? write.request.path : ''} ${czxid}`
      const before = written.get(key)
      if (before !== undefined && (before.answer.stat?.version ?? 0) >= version) {
        return violated(this.name, `Two writes of a znode made it version ${version}.`, [
          before,
          write,
        ])
      }
      written.set(key, write)
    }

    return holds(
      this.name,
      `${given.length} sequential names were given in order, and versions only went up.`,
    )
  }
}

function isSequential({ request }: Operation): boolean {
  return (
    request.kind === 'create' &&
    (request.mode === CreateMode.PERSISTENT_SEQUENTIAL ||
      request.mode === CreateMode.EPHEMERAL_SEQUENTIAL)
  )
}

/** The acknowledged operations, in zxid order. */
function inOrder(operations: readonly Operation[]): Operation[] {
  return operations
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => ascending(a.zxid, b.zxid))
}

function numberOf({ answer }: Operation): number {
  return Number((answer.path ?? '').slice(-10))
}
