/** What a program of this folder is told, and how it ends. */
import { parseArgs } from 'node:util'
import { UnusableFile } from './pieces.ts'

/** Words that make no sense: the text says why. */
export class UsageError extends Error {
  override name = 'Misuse'
}

type Options = Readonly<Record<string, { readonly type: 'string' | 'boolean' }>>

/** What was typed behind the program's name. */
export interface ParsedArgs {
  readonly command: string
  readonly names: readonly string[]
  readonly options: Readonly<Record<string, string | boolean | undefined>>
}

/**
 * Runs a program with several commands, of which the first needs no name. Prints the usage for `--help`; what was typed wrong is
 * one sentence and code 2, a file that cannot be used one sentence and code 1.
 */
export async function runProgram(
  usage: string,
  options: Options,
  commands: Readonly<Record<string, (typed: ParsedArgs) => void | Promise<void>>>,
) {
  // A reader such as `head` may have seen enough.
  process.stdout.on('error', () => process.exit())
  try {
    const { values, positionals } = parseArgs({
      options: { ...options, help: { type: 'boolean' } },
      allowPositionals: true,
    })
    const first = positionals[0] ?? ''
    const command = Object.hasOwn(commands, first) ? first : (Object.keys(commands)[0] as string)
    const names = command === first ? positionals.slice(1) : positionals
    if (values['help']) return console.log(usage)
    if (names.length === 0) throw new UsageError('no file is named')
    await commands[command]?.({ command, names, options: values as ParsedArgs['options'] })
  } catch (error) {
    if (error instanceof UnusableFile) {
      console.error(error.message)
      process.exitCode = 1
    } else if (
      error instanceof UsageError ||
      (error as NodeJS.ErrnoException).code?.startsWith('ERR_PARSE_ARGS')
    ) {
      console.error(`${(error as Error).message} (--help tells what there is)`)
      process.exitCode = 2
    } else throw error
  }
}

/** Exactly so many names. Throws {@link UsageError}. */
export function exactly<T extends readonly string[]>(
  typed: ParsedArgs,
  ...wanted: { readonly [K in keyof T]: string }
): T {
  if (typed.names.length !== wanted.length)
    throw new UsageError(`${typed.command} wants ${wanted.map((name) => `<${name}>`).join(' ')}`)
  return typed.names as unknown as T
}
