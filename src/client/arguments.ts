/**
 * Checks the caller's arguments before anything is sent. JavaScript lets a caller pass anything,
 * and a malformed ACL or `undefined` as data would otherwise fail in the middle of encoding a
 * packet. Each function throws a TypeError that names the argument.
 */
import { utf8 } from '../kernel/index.ts'
import { type ACL, CreateMode, type CreateModeName } from '../wire/index.ts'

/**
 * The data of a znode: bytes (a Buffer works too), a string (stored as UTF-8), or null, which
 * ZooKeeper distinguishes from empty data. Reads always return bytes or null.
 */
export type Data = Uint8Array | string | null

/** The longest delay that a timer supports, in ms: 24.8 days. */
const MAX_DELAY = 2 ** 31 - 1

/** Throws a TypeError that describes the expected value, unless `fits` is true. */
export function expectArgument(
  fits: boolean,
  name: string,
  expected: string,
  value: unknown,
): asserts fits {
  if (!fits) throw new TypeError(`${name}: ${expected} is expected, not ${formatValue(value)}`)
}

export function expectList(name: string, value: readonly unknown[]): void {
  expectArgument(Array.isArray(value), name, 'an array', value)
}

/** Converts a caller's data to bytes. */
export function bytesOf(data: Data, name = 'data'): Uint8Array | null {
  if (typeof data === 'string') return utf8(data)
  expectArgument(data === null || isBytes(data), name, 'a string, a Uint8Array or null', data)
  return data
}

/** Checks the tag, not `instanceof`: Jest gives each test file its own Uint8Array class. */
function isBytes(value: unknown): value is Uint8Array {
  return Object.prototype.toString.call(value) === '[object Uint8Array]'
}

/** Option names from other clients and likely typos, each with the correct name. */
const MISTAKEN: ReadonlyMap<string, string> = new Map([
  ['ephemeral', "mode: 'EPHEMERAL'"],
  ['sequential', "mode: 'PERSISTENT_SEQUENTIAL' or mode: 'EPHEMERAL_SEQUENTIAL'"],
  ['sequence', "mode: 'PERSISTENT_SEQUENTIAL' or mode: 'EPHEMERAL_SEQUENTIAL'"],
  ['container', "mode: 'CONTAINER'"],
  ['acls', 'acl'],
  ['defaultACL', 'defaultAcl'],
  ['makepath', 'parents: true'],
  ['watcher', 'watch: true'],
  ['timeOut', 'timeout'],
  ['sessionTimeout', 'timeout'],
  ['server', 'servers'],
  ['hosts', 'servers'],
  ['connectString', 'servers'],
  ['chroot', "servers: 'host:port/path'"],
  ['readOnly', 'canBeReadOnly'],
])

/** Throws a TypeError for a misnamed option, which would otherwise be silently ignored. */
export function refuseMistakes(options: object): void {
  for (const [name, value] of Object.entries(options)) {
    const meant = MISTAKEN.get(name)
    if (meant !== undefined && value !== undefined)
      throw new TypeError(`there is no option '${name}': write ${meant}`)
  }
}

/** Checks the options of a call. This catches mistakes such as `create('/a', 'data')`. */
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

/** Checks an expected version. -1 matches any version. */
export function versionOf(version = -1): number {
  return integer('version', version, -(2 ** 31), 2 ** 31 - 1)
}

export function integer(name: string, value: number, least: number, greatest: number): number {
  expectArgument(
    Number.isInteger(value) && value >= least && value <= greatest,
    name,
    `a whole number from ${least} to ${greatest}`,
    value,
  )
  return value
}

/** Checks a duration in ms. */
export function duration(name: string, value: number, least = 0): number {
  expectArgument(
    typeof value === 'number' && value >= least && value <= MAX_DELAY,
    name,
    `a number of milliseconds from ${least} to ${MAX_DELAY}`,
    value,
  )
  return value
}

export function text(name: string, value: string): string {
  expectArgument(typeof value === 'string', name, 'a string', value)
  return value
}

export function oneOf<Word extends string>(
  name: string,
  value: Word,
  words: readonly Word[],
): Word {
  expectArgument(words.includes(value), name, `one of ${words.join(', ')}`, value)
  return value
}

export function modeOf(mode: CreateModeName = 'PERSISTENT'): CreateModeName {
  return oneOf('mode', mode, Object.keys(CreateMode) as CreateModeName[])
}

/**
 * Checks an ACL. Other clients write an entry as `{ perms, scheme, id }`. Here the scheme and the
 * id are nested in `id`.
 */
export function aclOf(acl: readonly ACL[], name = 'acl'): ACL[] {
  expectList(name, acl)
  for (const entry of acl as readonly (ACL | null | undefined)[]) {
    const fits =
      Number.isInteger(entry?.perms) &&
      typeof entry?.id?.scheme === 'string' &&
      typeof entry.id.id === 'string'
    expectArgument(
      fits,
      name,
      "an array of entries such as { perms: Perms.READ, id: { scheme: 'world', id: 'anyone' } }",
      entry,
    )
  }
  return [...acl]
}

/** Formats a value for an error message: briefly, and without calling any of its methods. */
function formatValue(value: unknown): string {
  if (typeof value === 'string') return `'${value.length > 40 ? `${value.slice(0, 40)}…` : value}'`
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  const kind = Object.prototype.toString.call(value).slice(8, -1)
  return kind === 'Object'
    ? `an object with ${Object.keys(value).join(', ') || 'no fields'}`
    : `${/^[AEIOU]/.test(kind) ? 'an' : 'a'} ${kind}`
}
