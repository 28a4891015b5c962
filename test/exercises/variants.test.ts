/** Wrong and right solutions quote source lines. This names a solution that no longer fits. */
import { expect, it } from 'vitest'
import { allExercises, referenceOf, variantsOf } from '../../exercises/support/catalogue.ts'
import { variantOf } from '../../tools/cut.ts'
import { fromWorkspace } from '../../tools/scratch.ts'

it.each(await allExercises())('the variants of exercise $id fit the source', async (entry) => {
  const { wrong, right } = await variantsOf(entry)
  for (const variant of [...wrong, ...right])
    expect(variantOf(referenceOf(entry), entry.source, variant, fromWorkspace)).not.toBe('')
})
