/** The manual's code blocks, and a shell to type them into. */
import { type ChildProcessWithoutNullStreams, type SpawnOptions, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { root } from '../../tools/root.ts'

/** Returns a code block of a section in `docs/<page>.md`. */
export function codeBlock(page: string, heading: string, index = 0): string {
  const sections = fs.readFileSync(`${root}/docs/${page}.md`, 'utf8').split('\n## ')
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? ''
  const code = [...section.matchAll(/^```\w+\n(.*?)^```/gms)][index]?.[1]
  if (code === undefined) throw new Error(`docs/${page}.md has no code under "${heading}"`)
  return code
}

/** What a block must leave as it is, because the next block depends on it. */
const SHELL_STATE = '$PWD $(umask) $SHELLOPTS $BASHOPTS'
const END = /\nEND OF BLOCK (\d) (.*) -> (.*)\n$/

/** One bash for all blocks. Like a person's shell, it goes on after an error. */
export class OperatorShell {
  private readonly bash: ChildProcessWithoutNullStreams
  private readonly ended: Promise<unknown>

  /** @param command starts bash */
  constructor(
    [program, ...args]: readonly [string, ...string[]],
    options: Pick<SpawnOptions, 'cwd' | 'env'> = {},
  ) {
    this.bash = spawn(program, args, options)
    this.ended = once(this.bash, 'exit')
    this.bash.stdout.setEncoding('utf8')
    this.bash.stdin.write(`exec 2>&1; trap 'has_failed=1' ERR\n`)
  }

  /**
   * Returns what the block prints. Throws if one of its commands fails, if it ends the shell, or if
   * it changes the shell's folder, umask or options.
   */
  async type(block: string): Promise<string> {
    this.bash.stdin.write(`
      has_failed=0 state_before="${SHELL_STATE}"
      { ${block}\n} < /dev/null
      printf '\\nEND OF BLOCK %s\\n' "$has_failed $state_before -> ${SHELL_STATE}"\n`)

    let printed = ''
    for await (const text of this.bash.stdout.iterator({ destroyOnReturn: false })) {
      printed += text
      if (END.test(printed)) break
    }

    const [, hasFailed, before, after] = END.exec(printed) ?? []
    const output = printed.replace(END, '')
    if (hasFailed === undefined) throw new Error(`the shell has ended:\n${output}`)
    if (before !== after) throw new Error(`the shell has changed from ${before} to ${after}`)
    if (hasFailed === '1') throw new Error(`a command has failed:\n${output}`)
    return output
  }

  async close(): Promise<void> {
    this.bash.stdin.end()
    await this.ended
  }
}
