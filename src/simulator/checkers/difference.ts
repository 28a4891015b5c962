/** Compares replies and znodes field by field, and describes the first difference. */
import { equalBytes, formatId, fromUtf8 } from '../../kernel/index.ts'
import { keeperErrorName } from '../../wire/index.ts'

/** Returns a phrase such as `stat.version 3 instead of 4`, or null if the values are equal. */
export function differenceOf(seen: unknown, expected: unknown, field = ''): string | null {
  if (seen === expected) return null
  if (seen instanceof Uint8Array && expected instanceof Uint8Array && equalBytes(seen, expected))
    return null

  if (!isRecord(seen) || !isRecord(expected)) {
    const values = `${format(seen, field)} instead of ${format(expected, field)}`
    return field === 'err' ? values : `${field} ${values}`
  }
  if (field === 'children') return differenceOfNames(Object.values(seen), Object.values(expected))

  const extra = Object.keys(seen).filter((key) => !(key in expected))
  for (const key of Object.keys(expected).concat(extra)) {
    if (seen[key] === expected[key]) continue
    const difference = differenceOf(seen[key], expected[key], field ? `${field}.${key}` : key)
    if (difference !== null) return difference
  }
  return null
}

/** The children of a znode have no order. */
function differenceOfNames(seen: readonly unknown[], expected: readonly unknown[]): string | null {
  const missing = new Set(expected)
  for (const name of seen) if (!missing.delete(name)) return `the extra child ${name}`
  return missing.size > 0 ? `no child ${[...missing][0]}` : null
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !(value instanceof Uint8Array)
}

function format(value: unknown, field: string): string {
  if (value instanceof Uint8Array) return `‘${fromUtf8(value).trimEnd()}’`
  if (typeof value === 'bigint' && !field.endsWith('time')) return formatId(value)
  if (typeof value === 'number' && field.endsWith('err'))
    return keeperErrorName(value) ?? `${value}`
  return isRecord(value) ? 'present' : String(value ?? 'missing')
}
