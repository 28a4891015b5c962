/** Solutions that were saved with a released version must pass today. Needs the Git history. */
import { fileURLToPath } from 'node:url'
import { afterAll, describe, expect, it } from 'vitest'
import { allExercises } from '../../exercises/support/catalogue.ts'
import { objectionsTo } from '../../exercises/support/guard.ts'
import { Runner } from '../../exercises/support/runner.ts'
import { typeErrors } from '../../exercises/support/types.ts'
import { upToDate } from '../../exercises/support/workspace.ts'
import { variantOf } from '../../tools/cut.ts'
import { fromWorkspace, Scratch } from '../../tools/scratch.ts'
import {
  fileAt,
  HAS_HISTORY,
  RELEASES,
  skipWithoutHistory,
  VERSIONS,
  type Version,
} from '../support/releases.ts'

const entries = await allExercises()
const runner = new Runner()
const scratch = new Scratch()

skipWithoutHistory()
afterAll(async () => {
  scratch.close()
  await runner.close()
})

const KEEP_THE_NAME =
  "Learners' files use this name. Keep it, with its type, where their functions can reach it"

/** Most solutions are the same in several releases, and need to run only once. */
const passed = new Set<string>()

function exercisesOf(version: Version) {
  const folders = fileAt(version, 'exercises').split('\n')
  return entries.filter(({ id }) => folders.includes(`${id}/`))
}

for (const version of VERSIONS) {
  const release = version === VERSIONS.at(-1) ? `${version}, the latest release,` : version
  const released = HAS_HISTORY ? exercisesOf(version) : entries

  describe(`a solution that was saved with ${release}`, () => {
    it.each(released.map((entry) => [entry.id, entry] as const))('passes %s', async (id, entry) => {
      const [, source = ''] =
        /source: '(.+)'/.exec(fileAt(version, `${entry.folder}/exercise.ts`)) ?? []
      const saved = variantOf(fileAt(version, source), source, { name: id }, fromWorkspace)
      const updated = upToDate(saved, entry)
      // A program to repair is never carried over, so it must pass as it was saved.
      const isUsable = updated !== saved || entry.draft !== undefined
      expect(isUsable, `Keep the names that learners' files have for ${entry.cut}`).toBe(true)
      if (passed.has(updated)) return

      // The compiler comes first, because it says which name is missing.
      const file = scratch.write(`${RELEASES[version]}-${id}.ts`, updated)
      const errors = typeErrors(fileURLToPath(file)).map(({ message }) => message)
      expect(errors, `${errors[0]}\n${KEEP_THE_NAME}`).toEqual([])
      expect(objectionsTo(updated, entry)).toEqual([])

      const { results, broken } = await runner.run(entry, file)
      expect(broken).toBeNull()
      expect(results.filter(({ outcome }) => outcome.kind !== 'passed')).toEqual([])
      passed.add(updated)
    })
  })
}
