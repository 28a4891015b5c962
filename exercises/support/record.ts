/**
 * The measurements in `exercises/record.json`: which checks each wrong solution fails, and how many
 * mutants the checks notice. Each record has a digest of its inputs, so that only changed exercises
 * are measured again.
 */
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Entry, root } from './catalogue.ts'

/** The measurements of one exercise. */
export interface Measured {
  /** A digest of `checks.ts`, to detect that a learner has edited it. */
  readonly checks: string
  /** A digest of everything that the measurement depends on. */
  readonly inputs: string
  /** For each wrong solution the checks that fail on it, as numbers in the order of the checks. */
  readonly caught: Readonly<Record<string, readonly number[]>>
  readonly mutants: number
  readonly killed: number
  readonly equivalent: number
}

const FILE = join(root, 'exercises/record.json')

/** All that was recorded, by id. */
export function loadRecord(): Readonly<Record<string, Measured>> {
  return existsSync(FILE)
    ? (JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, Measured>)
    : {}
}

/** The share of non-equivalent mutants that the checks notice; 1 if there are none. */
export function scoreOf({ mutants, killed, equivalent }: Measured): number {
  return mutants === equivalent ? 1 : killed / (mutants - equivalent)
}

/** A digest of the checks of an exercise. */
export function checksDigest({ folder }: Entry): string {
  return digestOf([`${folder}/checks.ts`])
}

/** A digest of all that a measurement depends on: the exercise, its source, and the runner. */
export function inputsDigest({ folder, source }: Entry): string {
  const support = readdirSync(join(root, 'exercises/support')).map(
    (name) => `exercises/support/${name}`,
  )
  const judging = support.filter((path) =>
    /\/(check|cut|mutate|run-checks|worlds?)[^/]*\.ts$/.test(path),
  )
  return digestOf([
    source,
    `${folder}/exercise.ts`,
    `${folder}/checks.ts`,
    `${folder}/variants.ts`,
    ...judging,
  ])
}

/** Returns a message if the checks differ from the published ones, and null otherwise. */
export function changedChecks(entry: Entry): string | null {
  const recorded = loadRecord()[entry.id]
  if (recorded === undefined || recorded.checks === checksDigest(entry)) return null
  return `${entry.folder}/checks.ts was changed: git checkout ${entry.folder} restores it`
}

function digestOf(paths: readonly string[]): string {
  const hash = createHash('sha256')
  for (const path of [...paths].sort((a, b) => (a < b ? -1 : 1)))
    hash.update(`${path}\n`).update(readFileSync(join(root, path), 'utf8').replaceAll('\r\n', '\n'))
  return hash.digest('hex').slice(0, 16)
}
