/** Finds the settings that are in force nowhere, so that the operator hears of them. */
import type { Property } from '../../quorum/index.ts'
import type { ConfigErrors } from './errors.ts'
import { ENDINGS, HEADINGS, KNOWN_SETTINGS, type Setting } from './known-settings.ts'
import { staticKeys } from './schema.ts'
import type { SystemProperties } from './system-properties.ts'

const SETTINGS = KNOWN_SETTINGS.flatMap(({ settings }) => settings)
const BY_NAME: ReadonlyMap<string, Setting> = new Map(
  SETTINGS.map((setting) => [setting.name, setting]),
)
const FAMILIES = SETTINGS.filter(({ name }) => name.endsWith('*')).map((setting) => {
  const stem = setting.name.slice(0, -1)
  return { setting, stem, names: ENDINGS[setting.name]?.map((ending) => stem + ending) }
})
/** All names that can be spelled wrong. */
const NAMES = [...BY_NAME.keys(), ...FAMILIES.flatMap(({ names = [] }) => names)].filter(
  (name) => !name.endsWith('*'),
)

/** Anything may stand in a password, and none may stand in a log. */
const SECRET = /password|digest|superUser/i

/** What people write behind a `=` and a properties file takes for a part of the value; null when there is nothing of the kind. */
function valueMistake(value: string): string | null {
  if (/\s#/.test(value)) return 'the comment counts as part of the value: move it to its own line'
  if (/^(["']).*\1$/.test(value)) return 'the quotes count as part of the value: remove them'
  return null
}

/** The row of the guide for a name as it stands in zoo.cfg. */
export function settingOf(name: string): Setting | undefined {
  const plain = name.replace(/^(server|group|weight)\..*/, '$1.N').replace(/^ssl\.quorum\./, 'ssl.')
  return (
    BY_NAME.get(plain) ??
    FAMILIES.find(({ stem, names }) => names?.includes(plain) ?? plain.startsWith(stem))?.setting
  )
}

/** Adds a fault for each value that is surely more than was meant. */
export function checkValues(lines: readonly Property[], faults: ConfigErrors): void {
  for (const { key, value, line } of lines) {
    const slip = valueMistake(value)
    if (slip !== null && !SECRET.test(key))
      faults.addAt(faults.file, line, `${key}=${value}: ${slip}`)
  }
}

/** Adds a fault for each line whose name is nearly that of a setting: when a setting is missing, that may be why. */
export function checkNames(lines: readonly Property[], faults: ConfigErrors): void {
  for (const { key, line } of lines)
    if (settingOf(key) === undefined && suggestName(key) !== undefined)
      faults.addAt(faults.file, line, unknown(key))
}

/** Warns of letters that may have been read as others. */
function tellOfGuesses(
  lines: readonly Property[],
  faults: ConfigErrors,
  warn: (message: string) => void,
): void {
  if (!faults.isGuessed(faults.file)) return
  const guessed = lines.filter(({ key, value }) => /[^\x20-\x7e]/.test(value) && !SECRET.test(key))
  for (const { key, value, line } of guessed)
    warn(
      `line ${line}: ${key}=${value}: the file is not in UTF-8, so the server read it as Latin-1: save it as UTF-8`,
    )
}

/** Warns of Windows' paths: in a properties file a single backslash disappears, or makes another character of the next one. */
export function tellOfBackslashes(text: string, warn: (message: string) => void): void {
  for (const [index, line] of text.split(/\r\n|\r|\n/).entries()) {
    const [, key = ''] =
      /^\s*([^#!\s=:][^\s=:]*)\s*[=:](?:[^\\]|\\[^\w]|\\u[0-9a-f]{4})*\\(?!u[0-9a-f]{4})\w/i.exec(
        line,
      ) ?? []
    if (key !== '')
      warn(
        `line ${index + 1}: ${key}: a single backslash does not count as one, as in Java: write / or two backslashes`,
      )
  }
}

/** Warns of each line that changes nothing, and adds a fault for each that asks for a protection which is not there. */
export function checkLines(
  lines: readonly Property[],
  faults: ConfigErrors,
  warn: (message: string) => void,
): void {
  tellOfGuesses(lines, faults, warn)
  const seen = new Map<string, Property>()
  for (const property of lines) {
    const { key, value, line } = property
    const setting = settingOf(key)
    const before = seen.get(key)
    seen.set(key, property)
    if (before !== undefined && before.value !== value && !key.startsWith('server.'))
      tellOfTwo(before, property, warn)
    if (setting === undefined) warn(`line ${line}: ${unknown(key)}`)
    else if (setting.property !== undefined)
      warn(
        `line ${line}: ${key} has no effect in this file, as in Java: write JVMFLAGS="-D${setting.property}=${value}" into java.env beside it`,
      )
    else
      checkValue(
        setting,
        key,
        value,
        (message) => faults.addAt(faults.file, line, `${key}=${value}: ${message}`),
        warn,
      )
  }
}

/** The same for `-D` words; others than ZooKeeper's are not our business. */
export function checkProperties(
  properties: SystemProperties,
  faults: ConfigErrors,
  warn: (message: string) => void,
): void {
  for (const [name, value] of properties) {
    const key = name.replace(/^zookeeper\./, '')
    const setting = settingOf(key)
    const place =
      setting?.fate === 'works'
        ? rightPlace(setting, name, key, SECRET.test(key) ? '…' : value)
        : null
    if (place !== null) warn(`-D${name} has no effect: write ${place}`)
    else if (setting !== undefined)
      checkValue(
        setting,
        key,
        value,
        (message) => faults.add(key, `-D${name}=${value}: ${message}`),
        warn,
      )
    else if (key !== name) warn(`-D${name}: ${unknown(key)}`)
  }
}

/** Where a setting belongs that is a `-D` word and does nothing as such; null when it does. */
function rightPlace(
  { property }: Setting,
  name: string,
  key: string,
  value: string,
): string | null {
  if (property !== undefined) return name === property ? null : `-D${property}=${value}`
  if (key in staticKeys.shape || /^(server|group|weight)\./.test(key))
    return `${key}=${value} into zoo.cfg`
  return name === key && !BARE.has(name) ? `-Dzookeeper.${key}=${value}` : null
}

/** Java knows these with and without `zookeeper.`. */
const BARE: ReadonlySet<string> = new Set(['fsync.warningthresholdms'])

/** How the text of the guide begins when a setting is a switch: with the word that changes something. */
const SWITCH = /^`(?:(true|false)|yes|no)`: /

function checkValue(
  { fate, text }: Setting,
  key: string,
  value: string,
  refuse: (message: string) => void,
  warn: (message: string) => void,
): void {
  const [isSwitch, isBoolean] = SWITCH.exec(text) ?? []
  if (isSwitch !== undefined && !(isBoolean ? /^(true|false)$/i : /^(yes|no)$/).test(value))
    warn(
      `${key}=${value} is not what this setting understands: write ${isBoolean ? 'true or false' : 'yes or no'}`,
    )
  if (key === '4lw.commands.whitelist') {
    const strange = value.split(',').find((word) => !/^(\*|[a-z]{4}|)$/.test(word.trim()))
    if (strange !== undefined)
      warn(`${key}: '${strange.trim()}' is not a four-letter word: separate the words by commas`)
  }
  if (fate === 'idle') warn(`${key} has no effect: ${text}`)
  else if (fate === 'refused' && value.toLowerCase() !== 'false') refuse(text)
}

/** The later line counts, as in Java. */
function tellOfTwo(
  before: Property,
  { key, value, line }: Property,
  warn: (message: string) => void,
): void {
  if (SECRET.test(key))
    warn(`${key} is set twice: line ${line} counts, line ${before.line} does not`)
  else
    warn(
      `${key} is set twice: ${value} in line ${line} counts, ${before.value} in line ${before.line} does not`,
    )
}

function unknown(key: string): string {
  const heading = HEADINGS[key]
  if (heading !== undefined)
    return `${key} has no effect, as in Java: the name of this setting is ${heading}`
  const meant = suggestName(key)
  return `${key} is not a setting of ZooKeeper and has no effect${meant === undefined ? '' : `: did you mean ${meant}?`}`
}

/** The name of a setting that is nearly this one. */
function suggestName(key: string): string | undefined {
  if (/^ssl\.quorum\./i.test(key))
    return suggestName(`ssl.${key.slice('ssl.quorum.'.length)}`)?.replace(/^ssl\./, 'ssl.quorum.')
  const bare = key.replace(/^zookeeper\./i, '')
  if (bare !== key && settingOf(bare) !== undefined) return bare
  const family = FAMILIES.find(
    ({ stem, names }) => names === undefined && key.toLowerCase().startsWith(stem.toLowerCase()),
  )
  if (family !== undefined) return family.stem + key.slice(family.stem.length)
  // `sever.3` is nearly `server.N`.
  const [number = ''] = /\d*$/.exec(key) ?? []
  const typed = number === '' ? key : `${key.slice(0, -number.length)}N`
  const name = NAMES.find((each) => isTypoOf(typed, each))
  return number === '' ? name : name?.replace(/N$/, number)
}

/** Whether two names differ by letter case and at most one letter that is wrong, missing or too many. */
function isTypoOf(typed: string, name: string): boolean {
  const [a, b] = [typed.toLowerCase(), name.toLowerCase()]
  let start = 0
  while (start < a.length && a[start] === b[start]) start++
  const rests = [
    [a.slice(start), b.slice(start)],
    [a.slice(start + 1), b.slice(start + 1)],
    [a.slice(start + 1), b.slice(start)],
    [a.slice(start), b.slice(start + 1)],
  ]
  return rests.some(([x, y]) => x === y)
}
