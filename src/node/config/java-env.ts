/** `java.env` and `zookeeper-env.sh` beside zoo.cfg: where operators keep the flags of a server. */
import fs from 'node:fs'
import path from 'node:path'
import { decodeText } from './text-file.ts'

type Environment = Readonly<Record<string, string | undefined>>

/**
 * What the environment is once the files have been read, and what of them could not be followed.
 */
export interface AmendedEnvironment {
  readonly environment: Environment
  readonly warnings: readonly string[]
}

/**
 * Adds what `zookeeper-env.sh` and `java.env` in the folder of `zoo.cfg` say to the environment.
 * For ZooKeeper's scripts they are pieces of shell; here their assignments count, `NAME=value` with
 * or without `export`, and any other line is named in a warning. Source: `zkEnv.sh`.
 */
export function withJavaEnv(zooCfg: string, environment: Environment): AmendedEnvironment {
  const amended: Record<string, string | undefined> = { ...environment }
  const files = ['zookeeper-env.sh', 'java.env']
    .map((name) => path.join(path.dirname(zooCfg), name))
    .filter((file) => fs.existsSync(file))
  return { environment: amended, warnings: files.flatMap((file) => follow(file, amended)) }
}

/** Carries out the assignments of a file; returns the warnings. */
function follow(file: string, amended: Record<string, string | undefined>): readonly string[] {
  const warnings: string[] = []
  for (const [index, line] of decodeText(fs.readFileSync(file)).split(/\r?\n/).entries()) {
    if (/^\s*(#.*|export\s+\w+)?$/.test(line)) continue
    const [, name, word] =
      /^\s*(?:export\s+)?(\w+)=("(?:\\.|[^"\\])*"|'[^']*'|[^\s"';|&`]*)\s*;?\s*(?:#.*)?$/.exec(
        line,
      ) ?? []
    if (name === undefined || word === undefined || /[`]|\$\(/.test(word))
      warnings.push(
        `${file}: line ${index + 1} is not a plain NAME=value and is not followed: ${line.trim()}`,
      )
    else amended[name] = valueOf(word, amended)
  }
  return warnings
}

/** Without its quotes, and with other variables put in where a shell would. */
function valueOf(word: string, known: Environment): string {
  if (word.startsWith("'")) return word.slice(1, -1)
  const text = word.startsWith('"') ? word.slice(1, -1).replace(/\\(["\\$])/g, '$1') : word
  return text.replace(
    /\$(?:\{(\w+)\}|(\w+))/g,
    (_, braced: string | undefined, bare: string | undefined) => known[braced ?? bare ?? ''] ?? '',
  )
}
