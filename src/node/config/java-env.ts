/**
 * `zookeeper-env.sh` and `java.env` beside zoo.cfg hold a server's flags. ZooKeeper's scripts run
 * them in a shell. This server also starts without a shell, so it evaluates their assignments
 * itself. A lost `-D` flag could leave the server unprotected, so it refuses to start if a command
 * that it cannot evaluate might set one. Source: `zkEnv.sh`.
 */
import fs from 'node:fs'
import path from 'node:path'
import { InvalidConfiguration } from './errors.ts'
import { type Command, ShellReader, UNKNOWN } from './shell-reader.ts'
import type { Environment } from './system-properties.ts'
import { decodeText } from './text-file.ts'

export interface AmendedEnvironment {
  readonly environment: Environment
  /** Commands that were skipped, and cannot have set a `-D` flag. */
  readonly warnings: readonly string[]
  /** Commands that were skipped, and might have set one. */
  readonly errors: readonly string[]
}

/** Adds the variables from the files in the folder of `zooCfg` to the environment. */
export function withJavaEnv(zooCfg: string, environment: Environment): AmendedEnvironment {
  const folder = path.dirname(zooCfg)
  const script = new Script({ ZOOCFGDIR: path.resolve(folder), ...environment })
  for (const name of ['zookeeper-env.sh', 'java.env']) script.run(path.join(folder, name))
  const known = Object.entries(script.variables).filter(([, value]) => !value?.includes(UNKNOWN))
  const { warnings, errors } = script
  return { environment: Object.fromEntries(known), warnings, errors }
}

const FLAG_VARIABLES = ['JVMFLAGS', 'SERVER_JVMFLAGS']
const ASSIGNMENT = /^(\w+)(\+?)=(.*)$/s
/** These words only add attributes to the assignments that follow them. */
const DECLARATIONS = /^(export|readonly|declare|typeset|-x|-r)$/

/** The result of a command. `unsafe` means that it was skipped and might have set a flag. */
type Outcome = 'done' | 'skipped' | 'unsafe'

class Script {
  readonly variables: Record<string, string | undefined>
  readonly warnings: string[] = []
  readonly errors: string[] = []
  /** The files that are being read. This stops the recursion if a file sources itself. */
  private readonly open = new Set<string>()

  constructor(variables: Record<string, string | undefined>) {
    this.variables = variables
  }

  /** A missing file is not an error. */
  run(file: string, isConditional = false): void {
    if (!fs.existsSync(file) || this.open.has(file)) return
    this.open.add(file)
    const text = readText(file).replaceAll('\r\n', '\n')
    const outcomes = new Map<number, Outcome>()
    for (const command of new ShellReader(text, this.variables).commands()) {
      const outcome = this.execute(command, isConditional || command.isConditional)
      if (outcome !== 'done' && outcomes.get(command.line) !== 'unsafe')
        outcomes.set(command.line, outcome)
    }
    // The messages do not quote the line, because it may contain a password.
    for (const [line, outcome] of outcomes) {
      const problem = `${file}:${line}: this server does not run a shell, and cannot evaluate this`
      if (outcome === 'skipped') this.warnings.push(`${problem}: it is skipped`)
      else this.errors.push(`${problem}: it may set -D flags, so write those as NAME="-D… -D…"`)
    }
    this.open.delete(file)
  }

  private execute({ words, isMalformed }: Command, isConditional: boolean): Outcome {
    const [first, second = ''] = words
    if (isMalformed || first === 'eval') return 'unsafe'
    if (first === '.' || first === 'source') {
      if (second.includes(UNKNOWN)) return 'unsafe'
      this.run(second, isConditional)
      return 'done'
    }
    const isDeclaration = DECLARATIONS.test(first ?? '')
    const assignments = words.filter((word) => ASSIGNMENT.test(word))
    const isPlain = isDeclaration || assignments.length === words.length
    const unused = words.filter((word) => !(isPlain && ASSIGNMENT.test(word)))
    if (unused.some((word) => flagsIn(word) !== '')) return 'unsafe'
    if (!isPlain) return 'skipped'
    const outcomes = assignments.map((word) => this.assign(word, isConditional))
    if (outcomes.includes('unsafe')) return 'unsafe'
    return outcomes.includes('skipped') ? 'skipped' : 'done'
  }

  private assign(word: string, isConditional: boolean): Outcome {
    const [, name = '', plus, text = ''] = ASSIGNMENT.exec(word) ?? []
    const before = this.variables[name] ?? ''
    const value = plus ? before + text : text
    if (!FLAG_VARIABLES.includes(name)) {
      this.variables[name] = isConditional ? UNKNOWN : value
      return isConditional || value.includes(UNKNOWN) ? 'skipped' : 'done'
    }
    // Options of the JVM such as `-Xloggc:gc-$(date +%F).log` do not matter here.
    const kept = value.replace(/(?<!\S)-X\S*/g, (flag) => (flag.includes(UNKNOWN) ? '' : flag))
    if (kept.includes(UNKNOWN)) return 'unsafe'
    if (isConditional) return flagsIn(kept) === flagsIn(before) ? 'skipped' : 'unsafe'
    this.variables[name] = kept
    return 'done'
  }
}

function flagsIn(text: string): string {
  return text.match(/(?<![^\s=\0])-D\S+/g)?.join(' ') ?? ''
}

function readText(file: string): string {
  try {
    return decodeText(fs.readFileSync(file))
  } catch (error) {
    throw new InvalidConfiguration([`${file} cannot be read: ${(error as Error).message}`])
  }
}
