import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { allStages } from '../../exercises/build/commands/stages.ts'
import { checksOf } from '../../exercises/build/grader/grade.ts'
import { MISTAKES, RULES } from '../../exercises/build/mistakes/index.ts'
import { root } from '../../tools/root.ts'
import { failureOf, loadReference } from './support.ts'

it.each(MISTAKES)('stage $stage tests the rule: $rule', async ({ stage, edits, caughtBy }) => {
  const failure = failureOf(await loadReference(stage, edits), stage, { only: caughtBy })
  expect(failure).not.toBeNull()
  // An edit that merely breaks the code would be caught too, and would prove nothing.
  expect(failure?.summary).not.toMatch(/is not defined|is not a function|Cannot read/)
})

it.each(RULES.filter((rule) => 'pageSays' in rule))(
  'the page of stage $stage says that nothing checks the rule: $rule',
  ({ stage, pageSays }) => {
    const { page } = allStages().find(({ number }) => number === stage)!
    expect(readFileSync(join(root, page), 'utf8')).toContain(pageSays)
  },
)

it("a check's whole name selects only that check", () => {
  for (const stage of [4, 6, 8]) {
    const names = checksOf(stage).map(({ name }) => name)
    for (const name of names) expect(names.filter((other) => other.includes(name))).toEqual([name])
  }
})
