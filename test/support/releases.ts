/** The tests of old programs, data and solutions take these releases from the Git history. */
import { execFileSync, spawnSync } from 'node:child_process'
import { beforeEach } from 'vitest'
import { root } from '../../tools/root.ts'

/** The commit of each version, oldest first. Two version numbers were released twice. */
export const RELEASES = {
  '0.1.0': '8e5b1520',
  '0.1.0, second release': '16fdb9ab',
  '0.2.0': '02d144a1',
  '0.2.0, second release': 'ad39b7ec',
  '0.3.0': '69c468e4',
  '0.4.0': 'a8a566a6',
  '0.5.0': '6c478be6',
  '0.6.0': '094da6b1',
  '0.7.0': 'f23e4d21',
  '0.8.0': '4a917c07',
  '1.0.0': '2d6419e6',
  '1.0.1': '5bc5783a',
  '1.0.2': '74f62b98',
  '1.0.3': 'c5fbc6e1',
  '1.0.4': '047fab91',
  '1.1.0': 'c8b97b71',
  '1.1.1': '5dec0a37',
  '1.1.2': '738468bc',
  '1.1.3': 'b11a75ae',
  '1.1.4': '38df60c8',
  '1.1.5': 'c55da087',
}

export type Version = keyof typeof RELEASES

/** The first release of each format of data. */
const FIRST_OF_A_FORMAT: readonly Version[] = [
  '0.1.0', // data folders, learners' files in my/, and the recipes' znodes
  '0.1.0, second release', // the recipes' znodes, format 2
  '0.2.0', // my/build/ and its kit
  '0.4.0', // the mark of a standalone member, and a reader's edits in the browser
  '0.5.0', // format 2 of both, and solutions in the browser
  '0.6.0', // the book's ZIP file
]

const ALL = Object.keys(RELEASES) as Version[]
const SAMPLE = ALL.filter((one) => FIRST_OF_A_FORMAT.includes(one) || one === ALL.at(-1))

/** The releases to try. Plain `.ci/run` takes the sample, which a new release does not enlarge. */
export const VERSIONS = process.env['ZK_RELEASES'] === 'sample' ? SAMPLE : ALL

/** Only the oldest release is looked up, so that a mistyped later commit still fails. */
export const HAS_HISTORY =
  spawnSync('git', ['cat-file', '-e', RELEASES['0.1.0']], { cwd: root }).status === 0

/** Skips the tests of the calling file or group in a shallow or squashed clone. */
export function skipWithoutHistory(): void {
  if (HAS_HISTORY) return

  // Vitest's default reporter does not print the reason of a skip.
  const reason = "this clone's Git history lacks the oldest release"
  console.warn(`Skipping tests: ${reason}`)
  beforeEach(({ skip }) => skip(reason))
}

export function versionsBefore(version: Version): Version[] {
  return ALL.slice(0, ALL.indexOf(version))
}

export function git(...args: string[]): string {
  return execFileSync('git', args, { cwd: root, encoding: 'utf8' })
}

/** The text of a file in a release. For a folder, it has a line for each entry. */
export function fileAt(version: Version, path: string): string {
  return git('show', `${RELEASES[version]}:${path}`)
}
