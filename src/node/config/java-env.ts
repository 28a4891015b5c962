/**
 * `zookeeper-env.sh` and `java.env` hold a server's flags. They are shell scripts, so bash runs
 * them: see `bin/read-env.sh`. Source: `zkEnv.sh`.
 */
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { packageRoot } from '../package-root.ts'
import { readAssignments } from './assignments.ts'
import type { Environment } from './system-properties.ts'

const FILES = ['zookeeper-env.sh', 'java.env']
/** Lists with one entry on each line. `bin/read-env.sh` explains them. */
const FOLDERS = 'ZOO_ENV_FOLDERS'
const ERRORS = 'ZOO_ENV_ERRORS'
/** The variables that hold flags. */
const FLAGS = [
  ...['JVMFLAGS', 'SERVER_JVMFLAGS', 'CLIENT_JVMFLAGS'],
  ...['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS'],
]
/** The variables that are taken from the files. */
const NAMES = [
  ...[FOLDERS, ERRORS, ...FLAGS],
  ...['ZOOCFGDIR', 'ZOOCFG', 'ZOOPIDFILE', 'ZOO_LOG_DIR', 'ZOO_DATADIR_AUTOCREATE_DISABLE'],
  ...['ZK_SERVER_HEAP', 'NODE_OPTIONS'],
]

/**
 * Returns the environment with the variables from the files in `folder`, unless it has them
 * already. A caller that must not lose a flag has to check {@link javaEnvErrors}.
 */
export function withJavaEnv(folder: string, environment: Environment): Environment {
  if (!FILES.some((name) => fs.existsSync(path.join(folder, name)))) return environment
  const done = environment[FOLDERS] ?? ''
  if (done.split('\n').includes(fs.realpathSync(folder))) return environment

  const before = { ...environment, ZOOCFGDIR: path.resolve(folder) }
  const after = runBash(before) ?? readWithoutBash(before)
  const result: Record<string, string | undefined> = { ...environment }
  for (const name of NAMES) if (after[name] || result[name]) result[name] = after[name] ?? ''

  // The files of a second folder add to those of the first, and cannot drop a flag or an error.
  for (const name of done === '' ? [] : [FOLDERS, ERRORS, ...FLAGS]) {
    const earlier = environment[name]
    const later = result[name] ?? ''
    if (earlier && !later.includes(earlier)) result[name] = `${earlier}\n${later}`
  }
  return result
}

/** The problems in the files that may have lost a flag. */
export function javaEnvErrors(environment: Environment): readonly string[] {
  return (environment[ERRORS] ?? '').split('\n').filter((line) => line !== '')
}

/** Prints the variables whose names are its arguments. What the files print goes to stderr. */
const SCRIPT = `
  zk_names=("$@"); set --
  . "$ZOOBINDIR/read-env.sh" >&2
  for zk_name in "\${zk_names[@]}"; do printf '%s\\0' "\${!zk_name-}"; done`

/** Null if there is no bash. On Windows, `bash` may belong to a Linux with other paths. */
function runBash(environment: Environment): Environment | null {
  if (process.platform === 'win32') return null

  const ZOOBINDIR = path.join(packageRoot(), 'bin')
  const script = path.join(ZOOBINDIR, 'zkServer.sh')
  const { stdout, error } = spawnSync('bash', ['--norc', '-c', SCRIPT, script, ...NAMES], {
    env: { ...environment, ZOOBINDIR },
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
  })

  // A missing program is reported as EACCES if this user cannot search a folder of the PATH.
  const code = (error as NodeJS.ErrnoException | undefined)?.code
  if (code === 'ENOENT' || code === 'EACCES') return null

  const values = error === undefined ? stdout.split('\0') : []
  const after = Object.fromEntries(NAMES.map((name, i) => [name, values[i]]))
  if (values.length > NAMES.length && after[FOLDERS]) return after

  const folder = environment['ZOOCFGDIR']!
  const cause = error?.message ?? 'look for `exit` or `set -e` in them'
  return {
    ...environment,
    [FOLDERS]: `${fs.realpathSync(folder)}\n`,
    [ERRORS]: `bash has not finished ${FILES.join(' and ')} in ${folder}: ${cause}\n`,
  }
}

/** Reads the files in the same order as bash does. */
function readWithoutBash(environment: Environment): Environment {
  const variables: Record<string, string | undefined> = { ...environment }
  let folders = ''
  let errors = ''
  for (const name of FILES) {
    const folder = variables['ZOOCFGDIR'] ?? ''
    const file = path.join(folder, name)
    if (!fs.existsSync(file)) continue
    folders += `${fs.realpathSync(folder)}\n`
    const error = readAssignments(file, variables)
    if (error !== null) errors += `${error}\n`
  }
  return { ...variables, [FOLDERS]: folders, [ERRORS]: errors }
}
