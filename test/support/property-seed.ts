/** Parses `ZK_PROPERTY_SEED`. The default is 1. */
export function propertySeed(text: string | undefined): number {
  if (text === undefined || text.trim() === '') return 1
  const seed = Number(text)
  if (!Number.isSafeInteger(seed))
    throw new Error(`ZK_PROPERTY_SEED=${text}: the seed must be a whole number, such as 7`)
  return seed
}
