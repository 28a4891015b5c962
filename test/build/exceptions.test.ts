/** Which rule a student reads if the program throws in a focused scene. */
import { expect, it } from 'vitest'
import type { Edit } from '../../exercises/build/mistakes/rule.ts'
import { failureOf, loadReference } from './support.ts'

/** Makes the program throw before this statement, if the condition holds. */
function throwBefore(file: string, statement: string, condition = 'true'): Edit {
  return [file, statement, `if (${condition}) throw new Error('planted')\n${statement}`]
}

async function ruleAfterException(stage: number, only: string, edits: readonly Edit[]) {
  const failure = failureOf(await loadReference(stage, edits), stage, { only })

  expect(failure?.summary).toContain('threw: planted')
  return failure?.explain().rule
}

it.each<{ stage: number; scene: string; edits: Edit[]; rule: string }>([
  {
    stage: 4,
    scene: 'every silent session expires',
    edits: [throwBefore('preparer.ts', 'this.order(session, EXPIRY_XID')],
    rule: 'At each tick, end all the sessions',
  },
  {
    stage: 4,
    scene: 'setWatches keeps the watches',
    edits: [throwBefore('service.ts', 'watches.restore(')],
    rule: 'A client with many watches',
  },
  {
    stage: 5,
    scene: 'not ready before its leader',
    edits: [
      ['leader.ts', 'if (this.service !== null) link.send(', 'link.send('],
      ['leader.ts', 'zxid: this.service.tree.zxid', 'zxid: this.service?.tree.zxid ?? 0n'],
      throwBefore('leader.ts', 'return this.preparer?.submit', '!this.preparer'),
    ],
    rule: 'The leader says that only once it is ready itself',
  },
  {
    stage: 5,
    scene: 'an old connection can neither',
    edits: [throwBefore('preparer.ts', 'return this.order(session, request.xid')],
    rule: 'with SESSIONMOVED',
  },
  {
    stage: 6,
    scene: 'from one role to the next',
    edits: [throwBefore('follower.ts', 'this.service?.stop()', 'this.service')],
    rule: 'keeps its whole log when it gives up',
  },
  {
    stage: 7,
    scene: 'a leader that gives up commits nothing more',
    edits: [throwBefore('leader.ts', 'this.service?.stop()', 'this.service')],
    rule: 'Only the next leader can decide',
  },
  {
    stage: 8,
    scene: 'TRUNC reaches the disk',
    edits: [throwBefore('follower.ts', 'this.committed = disk.', "packet.kind === 'TRUNC'")],
    rule: 'truncates its log first',
  },
  {
    stage: 8,
    scene: 'a follower forgets its open requests',
    edits: [throwBefore('follower.ts', 'this.service?.stop()', 'this.syncs.length > 0')],
    rule: 'forgets its open syncs',
  },
])('an exception that $scene provokes gets its rule', async ({ stage, scene, edits, rule }) => {
  expect(await ruleAfterException(stage, scene, edits)).toContain(rule)
})

it('an exception before the provoking step is a failure of the set-up', async () => {
  const edit = throwBefore('service.ts', 'this.tree.apply(txn)', "txn.kind === 'create'")

  const rule = await ruleAfterException(4, 'setWatches keeps the watches', [edit])

  expect(rule).toContain('during its set-up')
})
