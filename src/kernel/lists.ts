/**
 * The comparator for `sort`. It orders bigints and numbers by value, and strings by their code
 * units, as Java does, whatever the locale is.
 */
export function ascending<T extends bigint | number | string>(a: T, b: T): number {
  if (a === b) return 0
  return a < b ? -1 : 1
}

/** Such as "s1, s2 and s3". */
export function listOf(items: readonly unknown[], conjunction = 'and'): string {
  return items.join(', ').replace(/, (?=[^,]*$)/, ` ${conjunction} `)
}
