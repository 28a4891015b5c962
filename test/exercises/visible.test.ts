import { describe, expect, it } from 'vitest'
import { allExercises, variantsOf } from '../../exercises/support/catalogue.ts'
import { firstSeedThatShows } from '../../exercises/support/visible.ts'

const entries = await allExercises()
const declared = (
  await Promise.all(
    entries.map(async (entry) =>
      (
        await variantsOf(entry)
      ).wrong.flatMap((wrong) => (wrong.visibleIn === undefined ? [] : [{ entry, wrong }])),
    ),
  )
).flat()

describe.concurrent('the simulator exposes a wrong solution', () => {
  it.each(declared.map((one) => [one.entry.id, one.wrong.name, one.wrong.visibleIn, one] as const))(
    '%s %s, in %s',
    async (_id, _name, visibleIn, { entry, wrong }) => {
      // A change of timing moves the first seed that fails, so the limit is generous.
      const seeds = visibleIn === 'own worlds' ? 0 : 100
      expect((await firstSeedThatShows(entry, wrong, seeds)) ?? Infinity).toBeLessThanOrEqual(seeds)
    },
  )
})
