/** The types of the table of settings, and its parser. */
import * as z from 'zod'
import { listOf } from '../../kernel/index.ts'

/** The type of a setting: how its text is parsed, and how the manual describes it. */
export class ValueType<T> {
  readonly label: string
  readonly schema: z.ZodType<T>
  /** The default, as the manual shows it. */
  readonly defaultText: string

  constructor(label: string, schema: z.ZodType<T>, defaultText = 'required') {
    this.label = label
    this.schema = schema
    this.defaultText = defaultText
  }

  /** The same type with a default, which is written as in zoo.cfg. */
  default(value: string | number | boolean): ValueType<T> {
    return new ValueType(this.label, this.schema.prefault(String(value)), `\`${value}\``)
  }

  /** The same type without a fixed default. `meaning` says what applies instead. */
  optional(meaning = 'none'): ValueType<T | undefined> {
    return new ValueType(this.label, this.schema.optional(), meaning)
  }
}

const digits = z
  .string()
  .min(1, {
    error: 'the value is missing: write a number after the =, or remove the line',
    abort: true,
  })
  .regex(/^([+-]?\d{1,15}|0x[0-9a-f]{1,8})$/i, 'not a whole number')
  .transform(Number)
const int32 = digits.refine((n) => (n | 0) === n, 'not a number from -2147483648 to 2147483647')

/** Java's `int`. */
export const integer = new ValueType('integer', int32)
/** Java's `long`, as far as a JavaScript number is exact. */
export const long = new ValueType('integer', digits)
export const decimal = new ValueType(
  'number',
  z
    .string()
    .regex(/^[+-]?(\d+\.?\d*|\.\d+)$/, 'not a number')
    .transform(Number),
)
export const port = integerWhere(
  'port',
  (n) => n >= 0 && n <= 65535,
  'port out of range: choose one from 0 to 65535',
)
export const text = new ValueType('text', z.string())
export const filePath = new ValueType('path', z.string())
export const flag = new ValueType(
  '`true`, `false`',
  z
    .string()
    .regex(/^(true|false)$/i, "choose 'true' or 'false'")
    .transform((word) => word.toLowerCase() === 'true'),
)
/** Java compares these two words exactly, so `No` and `false` are invalid. */
export const yesOrNo = new ValueType(
  '`yes`, `no`',
  z.enum(['yes', 'no'], "choose 'yes' or 'no'").transform((word) => word === 'yes'),
)
/** Words that are separated by commas. */
export const list = new ValueType(
  'list',
  z.string().transform((words) => words.split(',').flatMap((word) => word.trim() || [])),
)

/** An integer that has to pass a test. */
export function integerWhere(label: string, test: (n: number) => boolean, error: string) {
  return new ValueType(label, int32.refine(test, error))
}

/** An integer with a lower limit. Smaller values are raised to the limit, as in Java. */
export function atLeast(least: number, type = integer): ValueType<number> {
  const raised = type.schema.transform((n) => Math.max(least, n))
  return new ValueType(least > 0 ? `integer ≥ ${least}` : 'integer', raised)
}

/** One of these lower-case words, in any letter case. */
export function oneOf<const Word extends string>(...words: [Word, ...Word[]]): ValueType<Word> {
  const choices = words.map((word) => `'${word}'`)
  const error = `choose ${listOf(choices, 'or')}`
  const label = words.map((word) => `\`${word}\``).join(', ')
  return new ValueType(label, z.string().toLowerCase().pipe(z.enum(words, error)))
}

/** One row of the table. */
export interface Setting<T = unknown> {
  /**
   * - `works`: as in ZooKeeper.
   * - `ignored`: it has no effect, and the server logs a warning.
   * - `refused`: it asks for a protection that this server lacks, so the server does not start.
   */
  readonly support: 'works' | 'ignored' | 'refused'
  /**
   * Where Java reads it.
   * - `file`: only in zoo.cfg.
   * - `property`: only as `-DNAME`.
   * - `both`: in zoo.cfg, or as `-Dzookeeper.NAME`.
   */
  readonly source: 'file' | 'property' | 'both'
  /** An invalid value stops the start. Otherwise the server warns and uses the default. */
  readonly isStrict: boolean
  readonly type: ValueType<T>
  /** What the setting does, or why it has no effect. */
  readonly text: string
}

/** Settings by name. A `*` at the end of a name stands for any ending. */
export type SettingsTable = Readonly<Record<string, Setting>>
/** The parsed values of a table. */
export type ValuesOf<Table extends SettingsTable> = {
  readonly [Name in keyof Table]: Table[Name] extends Setting<infer T> ? T : never
}

/** A key that `QuorumPeerConfig` reads from zoo.cfg. */
export function key<T>(type: ValueType<T>, text: string): Setting<T> {
  return { support: 'works', source: 'file', isStrict: true, type, text }
}

/** A system property `zookeeper.NAME`, which a line of zoo.cfg can set too. */
export function option<T>(type: ValueType<T>, text: string): Setting<T> {
  return { support: 'works', source: 'both', isStrict: false, type, text }
}

/** An {@link option} whose default would leave the server less protected than intended. */
export function protection<T>(type: ValueType<T>, text: string): Setting<T> {
  return { ...option(type, text), isStrict: true }
}

/** A system property without the prefix `zookeeper.`, which zoo.cfg cannot set. */
export function property<T>(type: ValueType<T>, text: string): Setting<T> {
  return { ...option(type, text), source: 'property' }
}

export function ignored(reason: string): Setting {
  return { ...option(text.optional(), reason), support: 'ignored' }
}

/** Only the value that turns the feature off is accepted. */
export function refused(reason: string, off = 'false'): Setting {
  const isOff = z.string().refine((value) => ['', off].includes(value.toLowerCase()), reason)
  return { ...protection(new ValueType('', isOff).optional(), reason), support: 'refused' }
}

/**
 * Parses all settings of a table. After an invalid value it calls `onInvalid` and uses the default.
 * @param textOf the text that the operator gave for a setting, if any
 */
export function parseSettings<Table extends SettingsTable>(
  table: Table,
  textOf: (name: string, setting: Setting) => string | undefined,
  onInvalid: (name: string, setting: Setting, message: string) => void,
): ValuesOf<Table> {
  const values = Object.entries(table).map(([name, setting]) => {
    const { schema } = setting.type
    const result = schema.safeParse(textOf(name, setting))
    if (result.success) return [name, result.data]
    onInvalid(name, setting, result.error.issues[0]?.message ?? 'invalid')
    return [name, schema.safeParse(undefined).data]
  })
  return Object.fromEntries(values)
}

export const positive = integerWhere('integer ≥ 1', (n) => n > 0, 'not greater than 0')
