/**
 * Rules that the pages and the kit state, most of them with one mistake that breaks them. A test
 * plants each mistake into the reference solution, and makes sure that the grader catches it with
 * its usual seeds. The mistakes are also good material for a class.
 */
import { STAGE_1 } from './1-tree.ts'
import { STAGE_2 } from './2-disk.ts'
import { STAGE_3 } from './3-sessions.ts'
import { STAGE_4 } from './4-watches.ts'
import { STAGE_5 } from './5-broadcast.ts'
import { STAGE_6 } from './6-election.ts'
import { STAGE_7 } from './7-recovery.ts'
import { STAGE_8 } from './8-real-protocol.ts'
import type { TestedRule } from './rule.ts'

const BY_STAGE = [STAGE_1, STAGE_2, STAGE_3, STAGE_4, STAGE_5, STAGE_6, STAGE_7, STAGE_8]

export type Mistake = TestedRule & { readonly stage: number }

export const RULES = BY_STAGE.flatMap((rules, i) =>
  rules.map((rule) => ({ ...rule, stage: i + 1 })),
)

export const MISTAKES: readonly Mistake[] = RULES.filter((rule) => 'edits' in rule)
