/** The options that every chapter's demo understands. */
import { Command, InvalidArgumentError, Option } from 'commander'
import { listOf } from '../../src/kernel/index.ts'
import type { Broken, BrokenRules } from './broken.ts'

export interface ChapterOptions {
  /** The path of the script, such as `chapters/04-zab.ts`. */
  readonly chapter: string
  /** The seed of all randomness in the run. */
  readonly seed: bigint
  /** How many servers; 0 in a chapter where the reader cannot choose. */
  readonly servers: number
  /**
   * What is printed: the story, one event at a time, a Mermaid sequence diagram, the trace, or a
   * question.
   */
  readonly view: View
  /** The only story to play, counted from 1; null: all. */
  readonly story: number | null
  /** True if the messages and the machines' notes are left out. */
  readonly isBrief: boolean
  /** The answer to the question; null: only ask it. */
  readonly answer: string | null
  readonly colours: boolean
  /** The variants of the story that the reader asked for. */
  readonly variants: ReadonlySet<string>
  /** The argument that is not an option; null: none was given. */
  readonly argument: string | null
  /** The rule of the code to break; null: none. */
  readonly broken: Broken | null
}

/** An argument that is not an option. */
export interface Argument {
  readonly name: string
  readonly meaning: string
  /** Null if the argument is right; otherwise a sentence that says what can be chosen. */
  readonly faultOf: (text: string) => string | null
}

type View = 'story' | 'step' | 'diagram' | 'json' | 'ask'

const VIEWS = ['step', 'diagram', 'json', 'ask'] as const satisfies readonly View[]

/** The parsed options that every demo has. Each variant adds one more. */
interface Given extends Partial<Record<Exclude<View, 'story'>, boolean>> {
  readonly seed: string
  readonly servers?: string
  readonly story?: number
  readonly brief?: boolean
  readonly answer?: string
  readonly broken?: string
  readonly color?: boolean
}

/**
 * Reads the command line. A wrong one, or `--help`, ends the process with a message.
 * @param chapter the path of the script
 * @param description what its demo shows, in one sentence
 * @param variants other versions of the story: each is an option without a value
 * @param servers the numbers of servers to choose from; the first is the default. Empty: there is
 * no such option.
 * @param argument an argument that is not an option; null: none
 * @param broken the rules of the code that the reader can break, by name
 */
export function chapterOptions(
  chapter: string,
  description: string,
  variants: Readonly<Record<string, string>> = {},
  servers: readonly number[] = [3, 5],
  argument: Argument | null = null,
  broken: BrokenRules = {},
): ChapterOptions {
  const command = commandOf(chapter, description, variants, servers)
  if (Object.keys(broken).length > 0) command.addOption(brokenOption(broken))
  if (argument !== null)
    command.argument(`[${argument.name}]`, argument.meaning, (text) => checked(argument, text))
  command.parse()

  const given = command.opts<Given>()
  const seed = seedOf(given.seed)
  if (seed === null) return command.error('--seed: a whole number is needed, such as 7')

  const views = [...VIEWS, 'broken' as const].filter(
    (view) => given[view] || (view === 'ask' && given.answer !== undefined),
  )
  if (views.length > 1) {
    return command.error(
      `${views.map((view) => `--${view}`).join(' and ')} do not go together: choose one of them`,
    )
  }
  const [view = 'story'] = views

  const count = Number(given.servers ?? 0)
  if (servers.length > 0 && !servers.includes(count))
    return command.error(`--servers: choose ${listOf(servers, 'or')}`)

  return {
    chapter,
    seed,
    servers: count,
    view: view === 'broken' ? 'story' : view,
    story: given.story ?? null,
    isBrief: given.brief === true,
    answer: given.answer ?? null,
    colours:
      view !== 'broken' &&
      (given.color === true || (process.stdout.isTTY === true && !process.env['NO_COLOR'])),
    variants: new Set(
      Object.keys(variants).filter((name) => command.getOptionValue(camelCased(name)) === true),
    ),
    argument: command.args[0] ?? null,
    broken: broken[given.broken ?? ''] ?? null,
  }
}

/** Returns null if the text is not a whole number. */
function seedOf(text: string): bigint | null {
  if (!/^-?(\d+|0x[\da-f]+)$/i.test(text)) return null
  return text.startsWith('-') ? -BigInt(text.slice(1)) : BigInt(text)
}

function storyNumberOf(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text)
  throw new InvalidArgumentError('Give the number of a story, such as 1.')
}

function brokenOption(broken: BrokenRules): Option {
  return new Option(
    '--broken <rule>',
    'take a rule out of the code and see how the story ends without it',
  ).choices(Object.keys(broken))
}

function checked({ faultOf }: Argument, text: string): string {
  const fault = faultOf(text)
  if (fault !== null) throw new InvalidArgumentError(fault)
  return text
}

function commandOf(
  chapter: string,
  description: string,
  variants: Readonly<Record<string, string>>,
  servers: readonly number[],
): Command {
  const command = new Command(chapter)
    .description(description)
    .option('--seed <n>', 'play the story with other delays', '1')
  if (servers.length > 0)
    command.option(
      '--servers <n>',
      `how many servers: ${listOf(servers, 'or')}`,
      String(servers[0]),
    )
  for (const [name, meaning] of Object.entries(variants)) command.option(`--${name}`, meaning)

  const others = ['ask', 'answer', 'live']
  return command
    .addOption(
      new Option('--story <n>', 'play only this story; the one to change is number 1')
        .argParser(storyNumberOf)
        .conflicts(others),
    )
    .addOption(
      new Option('--brief', 'leave out the messages').conflicts([...others, 'json', 'diagram']),
    )
    .option('--step', 'go through the story event by event, with what is on the disks')
    .option('--diagram', 'print the story as a Mermaid sequence diagram')
    .option('--json', 'print the trace: one line of JSON for each step of each machine')
    .option('--ask', 'ask a question about this chapter; each seed asks a different one')
    .option(
      '--answer <text>',
      'check this answer to the question, and say why it is right or wrong',
    )
    .option('--color', 'use colours even if the output is not a terminal')
}

/** The parser's name for an option with a dash in it. */
function camelCased(name: string): string {
  return name.replace(/-(\w)/g, (_, initial: string) => initial.toUpperCase())
}
