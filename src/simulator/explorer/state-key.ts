/** Copies the state of a machine, and serializes it so that equal states have equal keys. */
import { ascending, hexOf, type Sid } from '../../kernel/index.ts'

/**
 * The names of servers and connections in a key. Swapping two names gives a symmetric state's key.
 */
export interface Naming {
  sid(sid: Sid): string
  /** The name of a connection at the leader. */
  connection(connection: number): string
}

/** Immutable fields, which copies may share. */
const SHARED: ReadonlySet<string> = new Set([
  'configuration',
  'configurationData',
  'verifiers',
  'bytes',
])

/**
 * Fields that cannot affect the next step in a world without time: the settings, which are the same
 * everywhere, and the leader's clocks.
 */
const LEFT_OUT: ReadonlySet<string> = new Set([
  'settings',
  'configurationData',
  'verifiers',
  'syncLimitCheck',
])

/** A deep copy of everything mutable. It preserves classes and shared references. */
export function copyState<T>(value: T, copies = new Map<object, unknown>()): T {
  if (typeof value !== 'object' || value === null) return value
  const known = copies.get(value)
  if (known !== undefined) return known as T

  const copy = emptyLike(value)
  copies.set(value, copy)

  if (value instanceof Map) {
    for (const [key, item] of value)
      (copy as Map<unknown, unknown>).set(key, copyState(item, copies))
  } else if (value instanceof Set) {
    for (const item of value) (copy as Set<unknown>).add(item)
  } else {
    for (const [key, item] of Object.entries(value))
      (copy as Record<string, unknown>)[key] = SHARED.has(key) ? item : copyState(item, copies)
  }
  return copy as T
}

/** Serializes a state, ignoring the order of sets and the internal offset of queues. */
export function textOf(value: unknown, naming: Naming, key = ''): string {
  if (typeof value === 'bigint') {
    return key === 'leader' || key === 'sid' || key === 'acks'
      ? naming.sid(value as Sid)
      : value.toString(16)
  }
  if (typeof value === 'number') {
    return key === 'connection' || key.endsWith('Followers') || key.endsWith('Learners')
      ? naming.connection(value)
      : `${value}`
  }
  if (typeof value !== 'object' || value === null)
    return typeof value === 'function' ? '' : String(value)

  if (value instanceof Uint8Array) return hexOf(value)
  if (value instanceof Map) {
    const entries = [...value].map(([name, item]) => naming.connection(name) + textOf(item, naming))
    return `{${entries.sort(ascending)}}`
  }
  if (value instanceof Set)
    return `{${[...value].map((item) => textOf(item, naming, key)).sort(ascending)}}`
  if (Array.isArray(value)) return `[${value.map((item) => textOf(item, naming, key))}]`
  if ('toArray' in value) return textOf((value as { toArray(): unknown[] }).toArray(), naming, key)

  const fields = Object.entries(value).filter(([name]) => !LEFT_OUT.has(name))
  return `(${fields.map(([name, item]) => textOf(item, naming, name)).join(' ')})`
}

function emptyLike(value: object): object {
  if (Array.isArray(value)) return []
  if (value instanceof Map) return new Map()
  return value instanceof Set ? new Set() : Object.create(Object.getPrototypeOf(value))
}
