/** Checks the installation and the learner's files, and says how to repair what is wrong. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { viteProblem } from '../../tools/vite-check.js'
import { type Entry, root } from './catalogue.ts'
import { changedChecks } from './changed-checks.ts'
import { hasBegun, update } from './workspace.ts'

/** What was found, line by line. */
export interface Examination {
  readonly lines: readonly string[]
  readonly healthy: boolean
}

/** Examines the installation, the exercises, and the reader's files. */
export async function examine(entries: readonly Entry[]): Promise<Examination> {
  const findings = [await node(), packages(), ...entries.flatMap(ofExercise)]
  const faults = findings.filter((finding) => finding.startsWith('✗'))
  const last =
    faults.length === 0
      ? 'Everything is in order.'
      : `${faults.length} ${faults.length === 1 ? 'thing needs' : 'things need'} to be put right.`
  return {
    lines: [...findings.map((finding) => `  ${finding}`), '', `  ${last}`],
    healthy: faults.length === 0,
  }
}

/** `scripts/setup.js` has already refused a Node that is too old for the exercises. */
async function node(): Promise<string> {
  const problem = await viteProblem()
  return problem === null ? `✔ Node ${process.versions.node}` : `✗ ${problem}`
}

function packages(): string {
  const missing = ['tsx', 'typescript'].filter(
    (name) => !existsSync(join(root, 'node_modules', name, 'package.json')),
  )
  return missing.length === 0
    ? '✔ packages are installed'
    : `✗ not installed: ${missing.join(' and ')}. Run npm ci`
}

function ofExercise(entry: Entry): string[] {
  const changed = changedChecks(entry)
  const findings = changed === null ? [] : [`✗ ${changed}`]
  const updated = update(entry).map((line) => `▸ ${line}`)
  return [...findings, ...updated, ...(hasBegun(entry) ? [`✔ ${entry.mine}`] : [])]
}

/** The version of the course that is installed. */
export function courseVersion(): string {
  return (JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string })
    .version
}
