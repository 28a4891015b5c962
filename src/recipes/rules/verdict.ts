/** A participant's vote. */
export type Vote = 'yes' | 'no'
/** The outcome of a two-phase commit. */
export type Decision = 'commit' | 'abort'

/**
 * A commit needs every yes, and one no is enough for an abort. Returns undefined if votes are
 * missing.
 * @param impatient whether a missing vote counts as no
 * @group Rules (for the course)
 */
export function verdict(
  participants: readonly string[],
  votes: ReadonlyMap<string, Vote>,
  impatient: boolean,
): Decision | undefined {
  const missing = participants.filter((name) => !votes.has(name))
  if (participants.some((name) => votes.get(name) === 'no')) return 'abort'
  if (missing.length === 0) return 'commit'
  return impatient ? 'abort' : undefined
}
