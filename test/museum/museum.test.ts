import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { createPeer } from '../../src/peer/index.ts'
import {
  allCheckers,
  type Finding,
  firstExposing,
  MUSEUM,
  replay,
  runEnsemble,
  searchOptions,
  violations,
} from '../../src/simulator/index.ts'
import { guaranteeOf } from '../../tools/guarantees.ts'
import { root } from '../../tools/root.ts'

/** Written by `npm run regenerate`. */
const findings: Record<string, Finding> = JSON.parse(
  readFileSync(new URL('../../src/simulator/museum/found.json', import.meta.url), 'utf8'),
)

const found = MUSEUM.flatMap((exhibit) => {
  const finding = findings[exhibit.name]
  return finding === undefined ? [] : ([[exhibit.name, exhibit, finding]] as const)
})

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0
}

describe('the museum', { timeout: 120_000 }, () => {
  it('has unique names, and names only existing checkers', () => {
    const names = MUSEUM.map(({ name }) => name)
    expect(new Set(names).size).toBe(names.length)
    const known = new Set(allCheckers().map(({ name }) => name))
    expect(
      MUSEUM.flatMap(({ checkers }) => checkers).filter((checker) => !known.has(checker)),
    ).toEqual([])
    expect(Object.keys(findings).filter((name) => !names.includes(name))).toEqual([])
  })

  it('has a recorded seed for every exhibit', () => {
    expect(found.map(([name]) => name)).toEqual(MUSEUM.map(({ name }) => name))
  })

  it('has at least 25 exhibits, most with an early seed and a small run', () => {
    expect(found.length).toBeGreaterThanOrEqual(25)
    const seeds = found.map(([, , { seed }]) => Number(seed))
    expect(Math.max(...seeds)).toBeLessThanOrEqual(20_000)
    expect(median(seeds)).toBeLessThan(1000)
    expect(median(found.map(([, , { small }]) => small.events))).toBeLessThan(40)
  })

  it.each(found)('%s is caught within 1,000 seeds', (_, exhibit, finding) => {
    // The recorded seed comes first, because it usually still exposes the bug.
    const seeds = [BigInt(finding.seed), ...Array.from({ length: 1000 }, (_, i) => BigInt(i + 1))]
    expect(firstExposing(exhibit, seeds)).toBeDefined()
  })

  it.each(found)(
    '%s is caught by its checker in the run that the lab shows',
    (_, exhibit, finding) => {
      expect(replay(exhibit, finding, 'small'), 'npm run regenerate').toMatchObject({
        checker: finding.checker,
        error: null,
      })
    },
  )

  it('explains a bug and its harm with --only', () => {
    const [name, exhibit, finding] = found.find(([name]) => name === 'session-ids-again')!

    const args = ['--import', 'tsx', 'scripts/museum.ts', '--only', name]
    const printed = execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' })

    expect(printed).toContain(exhibit.description)
    expect(printed).toContain('was given out twice')
    expect(printed).toContain(guaranteeOf(finding.checker))
  })

  it('does not take an error of the patch for a catch', () => {
    const [, exhibit, finding] = found.find(([name]) => name === 'commit-out-of-order')!
    const begin = () => {
      throw new TypeError('renamed')
    }
    const stale = { ...exhibit, bugs: { learner: { begin } } }
    expect(stale.checkers).toContain('no-crash')
    expect(replay(stale, finding, 'small')).toMatchObject({
      checker: null,
      error: 'TypeError: renamed',
    })
    expect(firstExposing(stale, [BigInt(finding.seed)])).toBeUndefined()
  })

  it.each([
    'all-answers-at-once',
    'cut-to-the-start-of-an-epoch',
    'unknown-transaction-is-fatal',
    'election-overrules-stop',
  ])('finds no violation in the real server in the run that exposes %s', (wanted) => {
    const [, exhibit, { seed }] = found.find(([name]) => name === wanted) as (typeof found)[number]
    expect(violations(runEnsemble(searchOptions(exhibit, BigInt(seed)), createPeer))).toEqual([])
  })

  it('finds no violation in the real server in the first ten shrunk runs', () => {
    for (const [name, exhibit, finding] of found.slice(0, 10))
      expect(replay(exhibit, finding, 'small', createPeer).checker, name).toBeNull()
  })
})
