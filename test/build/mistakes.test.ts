import { expect, it } from 'vitest'
import { allStages } from '../../exercises/build/commands/stages.ts'
import { MISTAKES } from '../../exercises/build/mistakes.ts'
import { failureOf, loadReference } from './support.ts'

it.each(MISTAKES)('stage $stage catches: $name', async ({ stage, edits, caughtBy }) => {
  const failure = await failureOf(await loadReference(stage, edits), stage, { only: caughtBy })
  expect(failure).not.toBeNull()
  // An edit that merely breaks the code would be caught too, and would prove nothing.
  expect(failure?.summary).not.toMatch(/is not defined|is not a function|Cannot read/)
})

it('every stage has at least three planted mistakes', () => {
  for (const { number } of allStages()) {
    expect(MISTAKES.filter(({ stage }) => stage === number).length).toBeGreaterThanOrEqual(3)
  }
})
