import type { Prng } from '../../src/kernel/index.ts'

/** A copy of the items in a random order. */
export function shuffled<T>(random: Prng, items: readonly T[]): T[] {
  const result: T[] = []
  for (const item of items) result.splice(random.below(result.length + 1), 0, item)
  return result
}
