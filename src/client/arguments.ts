/**
 * What callers pass is looked at before anything is sent: JavaScript lets them pass anything, and an ACL of the wrong shape or
 * `undefined` as data would only be noticed in the middle of a packet. Each function throws a TypeError that names the argument.
 */
import { utf8 } from '../kernel/index.ts'
import { type ACL, CreateMode, type CreateModeName } from '../wire/index.ts'

/**
 * What a program may give as data: bytes, and a Buffer will do; a text, for its UTF-8 bytes; or null, which ZooKeeper tells from empty. What it gets
 * back is always bytes or null.
 */
export type Data = Uint8Array | string | null

/** The longest time that a timer takes, in ms: 24.8 days. */
const LONGEST = 2 ** 31 - 1

/** Throws a TypeError unless `fits`: `name: wanted, not value`. */
export function expectArgument(
  fits: boolean,
  name: string,
  wanted: string,
  value: unknown,
): asserts fits {
  if (!fits) throw new TypeError(`${name}: ${wanted} is wanted, not ${shown(value)}`)
}

/** Throws a TypeError for what is not an array. */
export function expectList(name: string, value: readonly unknown[]): void {
  expectArgument(Array.isArray(value), name, 'an array', value)
}

/** The bytes of data as a caller gives it. */
export function bytesOf(data: Data, name = 'data'): Uint8Array | null {
  if (typeof data === 'string') return utf8(data)
  expectArgument(data === null || isBytes(data), name, 'a string, a Uint8Array or null', data)
  return data
}

/** By its tag and not by `instanceof`: test runners such as Jest give each file a Uint8Array of its own. */
function isBytes(value: unknown): value is Uint8Array {
  return Object.prototype.toString.call(value) === '[object Uint8Array]'
}

/** Names that other clients have for an option, or that are easily written instead, with what is meant. */
const MISTAKEN: ReadonlyMap<string, string> = new Map([
  ['ephemeral', "mode: 'EPHEMERAL'"],
  ['sequential', "mode: 'PERSISTENT_SEQUENTIAL' or mode: 'EPHEMERAL_SEQUENTIAL'"],
  ['sequence', "mode: 'PERSISTENT_SEQUENTIAL' or mode: 'EPHEMERAL_SEQUENTIAL'"],
  ['container', "mode: 'CONTAINER'"],
  ['acls', 'acl'],
  ['watcher', 'watch: true'],
  ['timeOut', 'timeout'],
  ['sessionTimeout', 'timeout'],
  ['server', 'servers'],
  ['hosts', 'servers'],
  ['connectString', 'servers'],
  ['chroot', "servers: 'host:port/path'"],
  ['readOnly', 'canBeReadOnly'],
])

/** Throws a TypeError for an option that would be overlooked although its name says what the caller wants. */
export function refuseMistakes(options: object): void {
  for (const [name, value] of Object.entries(options)) {
    const meant = MISTAKEN.get(name)
    if (meant !== undefined && value !== undefined)
      throw new TypeError(`there is no option '${name}': write ${meant}`)
  }
}

/** The options of a call. A string in their place is a mistake that would otherwise go unnoticed: `create('/a', 'data')`. */
export function optionsOf<Options extends { readonly signal?: AbortSignal | undefined }>(
  options: Options,
  example: string,
): Options {
  expectArgument(
    Object.prototype.toString.call(options) === '[object Object]',
    'options',
    example,
    options,
  )
  refuseMistakes(options)
  if ('timeout' in options && options.timeout !== undefined)
    throw new TypeError("there is no option 'timeout': write signal: AbortSignal.timeout(5000)")
  const { signal } = options
  expectArgument(
    signal === undefined || typeof signal?.addEventListener === 'function',
    'signal',
    'an AbortSignal',
    signal,
  )
  return options
}

/** The version that a node must have; -1 for any. */
export function versionOf(version = -1): number {
  return integer('version', version, -(2 ** 31), 2 ** 31 - 1)
}

/** A whole number within these bounds. */
export function integer(name: string, value: number, least: number, greatest: number): number {
  expectArgument(
    Number.isInteger(value) && value >= least && value <= greatest,
    name,
    `a whole number from ${least} to ${greatest}`,
    value,
  )
  return value
}

/** A time in ms, as a timer takes it. */
export function duration(name: string, value: number, least = 0): number {
  expectArgument(
    typeof value === 'number' && value >= least && value <= LONGEST,
    name,
    `a number of milliseconds from ${least} to ${LONGEST}`,
    value,
  )
  return value
}

/** A text, where the argument is one. */
export function text(name: string, value: string): string {
  expectArgument(typeof value === 'string', name, 'a string', value)
  return value
}

/** One of these words. */
export function oneOf<Word extends string>(
  name: string,
  value: Word,
  words: readonly Word[],
): Word {
  expectArgument(words.includes(value), name, `one of ${words.join(', ')}`, value)
  return value
}

/** The mode of a create. */
export function modeOf(mode: CreateModeName = 'PERSISTENT'): CreateModeName {
  return oneOf('mode', mode, Object.keys(CreateMode) as CreateModeName[])
}

/** A list of permissions. Other clients write an entry flat, as `{ perms, scheme, id }`: here scheme and id are one thing, the identity. */
export function aclOf(acl: readonly ACL[]): ACL[] {
  expectList('acl', acl)
  for (const entry of acl as readonly (ACL | null | undefined)[]) {
    const fits =
      Number.isInteger(entry?.perms) &&
      typeof entry?.id?.scheme === 'string' &&
      typeof entry.id.id === 'string'
    expectArgument(
      fits,
      'acl',
      "an array of entries such as { perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } }",
      entry,
    )
  }
  return [...acl]
}

/** A value as a message shows it: short, and never with the help of the value's own code. */
function shown(value: unknown): string {
  if (typeof value === 'string') return `'${value.length > 40 ? `${value.slice(0, 40)}…` : value}'`
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  const kind = Object.prototype.toString.call(value).slice(8, -1)
  return kind === 'Object'
    ? `an object with ${Object.keys(value).join(', ') || 'no fields'}`
    : `${/^[AEIOU]/.test(kind) ? 'an' : 'a'} ${kind}`
}
