import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import {
  allExercises,
  type Entry,
  referenceOf,
  root,
  urlOf,
  variantsOf,
} from '../../exercises/support/catalogue.ts'
import type { Checks } from '../../exercises/support/exercise.ts'
import { mutantsOf } from '../../exercises/support/mutate.ts'
import { formatList, nextOnShortPath } from '../../exercises/support/pages.ts'
import { starterFor } from '../../exercises/support/workspace.ts'

const entries = await allExercises()

describe.each(entries.map((entry) => [entry.id, entry] as const))('exercise %s', (_id, entry) => {
  it('has a title, a time, a task and three hints', () => {
    expect(entry.title).not.toBe('')
    expect(entry.minutes).toBeGreaterThan(0)
    expect(entry.task.length).toBeGreaterThan(100)
    expect(hintsOf(entry)).toHaveLength(3)
  })

  it('has a starter that differs from the reference only in the cut bodies', () => {
    const starter = starterFor(entry)
    const empty = entry.cut.filter((name) => entry.draft?.[name] === undefined)
    expect(starter.split("throw new Error('not solved yet')")).toHaveLength(empty.length + 1)
    expect(starterFor(entry)).toBe(starter)
    expect(starter).toContain(`takes the place of: ${entry.source}`)
  })

  it('names only mutants that exist, and each wrong solution once', async () => {
    const { wrong, equivalent = {} } = await variantsOf(entry)
    const mutants = mutantsOf(referenceOf(entry), entry.cut).map(({ name }) => name)
    expect(Object.keys(equivalent).filter((name) => !mutants.includes(name))).toEqual([])
    expect(new Set(wrong.map(({ name }) => name)).size).toBe(wrong.length)
  })

  it('is passed by the reference', async () => {
    const { checks } = (await import(urlOf(`${entry.folder}/checks.ts`))) as { checks: Checks }
    // The search for a draft's faults takes seconds, so it is left to `table.test.ts`.
    const names = entry.draft ? entry.greenAtStart! : Object.keys(checks)
    for (const name of names) await checks[name]!(() => {})
  })
})

it('marks the same short path in the terminal as in the README', () => {
  const readme = readFileSync(join(root, 'exercises/README.md'), 'utf8')
  const list = formatList(entries, { standings: new Map(), others: [] }).join('\n')

  const inReadme = readme.match(/(?<=^\| \[)\d\d[a-z]/gm)
  const inTerminal = list.match(/\d\d[a-z](?=\*)/g)

  expect(inTerminal).toHaveLength(8)
  expect(inTerminal).toEqual(inReadme)
})

it('gives the time of each exercise of the short path, and says if it needs a clone', () => {
  const readme = readFileSync(join(root, 'exercises/README.md'), 'utf8')

  for (const [row, id] of readme.matchAll(/^\| \[(\d\d[a-z]).*/gm)) {
    const { minutes, source } = entries.find((entry) => entry.id === id)!
    const where = source.startsWith('src/') ? 'book or clone' : 'clone'
    expect(row).toContain(`| ${minutes} | ${where} |`)
  }
})

it('leads from an exercise of the short path to its next one, and from no other', () => {
  expect(nextOnShortPath('02b')).toBe('03d')
  expect(nextOnShortPath('02a')).toBeUndefined()
  expect(nextOnShortPath('09d')).toBeUndefined()
})

function hintsOf({ folder }: Entry): string[] {
  return readFileSync(join(root, folder, 'hints.md'), 'utf8').split(/\n+---\n+/)
}
