import { expect, it } from 'vitest'
import { decidingLines, RULES } from '../../lab/deciding-lines.ts'
import { stepLinks } from '../../lab/source-links.ts'
import { record } from '../../lab/world/record.ts'
import { sceneAt } from '../../lab/world/scene.ts'
import { fileAt, root } from '../../scripts/book/library.ts'
import { filesBelow } from '../../scripts/site/places.ts'
import * as paxos from '../../src/paxos/notes.ts'
import * as zab from '../../src/zab/notes.ts'

const all = decidingLines(root)
const sync = (method: string, count: number) =>
  zab.syncDecided({ sid: 3, position: 5n } as never, method, 4n, count)

it.each([
  [sync('TRUNC', 0), 'decideSync', /^ +if .*\n +return \{ kind: 'TRUNC'.*$/],
  [sync('SNAP', 0), 'decideSync', /kind: 'SNAP'/],
  [sync('DIFF', 2), 'decideSync', /kind: 'DIFF', zxid: max/],
  [zab.committed(1n), 'commitInOrder', /hasAllQuorums/],
  // Zab and Paxos both have a note of this name.
  [zab.proposed({ settings: { myid: 1 } } as never, 1n), 'onPropose', /outstandingProposals/],
  [paxos.proposed(1n, 1, 'Ada'), expect.any(String), /slot, value/],
])('leads from %j to its decision', ({ name, text }, inFunction, code) => {
  const found = all.find(({ note, pattern }) => note === name && new RegExp(pattern).test(text))!
  expect(found.function).toEqual(inFunction)
  expect(
    fileAt(found.path)
      .split('\n')
      .slice(found.first - 1, found.last)
      .join('\n'),
  ).toMatch(code)
})

it('finds the lines of every rule and every note, and never in a notes.ts', () => {
  expect(all.filter(({ rank }) => rank > 0)).toHaveLength(RULES.length)
  const names = filesBelow('src').flatMap(
    (path) => fileAt(path).match(/(?<=\bnote\(\s*')[\w-]+/g) ?? [],
  )
  expect(names.filter((name) => !all.some(({ note }) => note === name))).toEqual([])
  expect(all.filter((one) => one.path.endsWith('/notes.ts') || one.function === '')).toEqual([])
})

it('finds each function that a sentence can name', () => {
  expect(Object.entries(stepLinks(root)).filter(([, url]) => url === null)).toEqual([])
})

it('keeps the code with the sentence that names it', async () => {
  const { steps } = (await record(sceneAt('play=scene-05'), 0)).run
  expect(steps.find(({ code }) => code === 'nextVersion')?.text).toContain('BADVERSION')
})
