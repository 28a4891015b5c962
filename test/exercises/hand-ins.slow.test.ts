/** `learn grade` on hand-ins as students send them. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { zipSync } from 'fflate'
import { expect, it, onTestFinished } from 'vitest'
import { referenceOf as stageReference } from '../../exercises/build/commands/stages.ts'
import { flatten } from '../../exercises/build/commands/workspace.ts'
import { carryOver } from '../../exercises/support/carry-over.ts'
import { findExercise, referenceOf, root } from '../../exercises/support/catalogue.ts'
import { grade } from '../../exercises/support/grade.ts'
import { formatGrades, formatJson } from '../../exercises/support/grade-formats.ts'
import type { Grade } from '../../exercises/support/points.ts'
import { starterFor } from '../../exercises/support/workspace.ts'
import { changedSource } from '../../tools/cut.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

const entry = (await findExercise('08c'))!
const STARTER = starterFor(entry)
const RIGHT = carryOver(referenceOf(entry), STARTER, entry.cut)
const ILL_TYPED = `export const seats: number = 'two'\n${RIGHT}`
const MAYBE_A_CLASS = expect.stringContaining('If it is from several students')
const TAKEN = expect.stringContaining('(100 %) are also in the reference solutions')
const MAC_METADATA = '\0\x05\x16\x07Mac OS X'

function handIn(files: Record<string, string | Buffer>): string {
  const folder = tempFolder('zk-hand-in-')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

function zipOf(files: Record<string, string | Buffer>): Buffer {
  const entries = Object.entries(files).map(([name, content]) => [name, Buffer.from(content)])
  return Buffer.from(zipSync(Object.fromEntries(entries)))
}

async function solutionOf(id: string, bodies: Record<string, string>): Promise<string> {
  return changedSource(starterFor((await findExercise(id))!), { name: id, bodies })
}

function gradeIn({ exercises }: { exercises: Grade[] }, id: string): Grade {
  return exercises.find((one) => one.id === id)!
}

function runGrade(...args: string[]) {
  const command = ['--import', 'tsx', 'scripts/learn.ts', 'grade', ...args]
  return spawnSync(process.execPath, command, { cwd: root, encoding: 'utf8' })
}

/** The hand-in's JSON, and the lines below its rows. */
async function graded(path: string) {
  const report = await grade([path], undefined, { stage: 1 })
  const remarks = formatGrades(report)
    .filter((line) => /^ {2}\S/.test(line))
    .map((line) => line.trim().replaceAll('\\', '/'))
  return { json: JSON.parse(formatJson(report)).folders[0], remarks }
}

it.each([
  ['in its place, without the first line', '08c-purge/purge.ts', RIGHT.replace(/.*\n/, '')],
  ['in an unpacked my/', 'week 8/Zoë/my/08c-purge/purge.ts', RIGHT],
  ['as a renamed download', 'ada_4711.ts.txt', RIGHT],
  ['in UTF-16', 'purge.ts', Buffer.from(`\uFEFF${RIGHT.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['in a ZIP', 'my (1).zip', zipOf({ [entry.mine]: RIGHT, '__MACOSX/my/._a.ts': MAC_METADATA })],
  ['in a ZIP with backslashes', 'MY.ZIP', zipOf({ 'ada\\my\\08c-purge\\purge.ts': RIGHT })],
])('passes a solution %s', async (_, name, content) => {
  const extras = { '.DS_Store': '', '__MACOSX/._purge.ts': MAC_METADATA, 'progress.txt': '' }
  const { json, remarks } = await graded(handIn({ [name]: content, ...extras }))

  expect(json.passed).toBe(1)
  expect(Object.keys(json)).toEqual(['folder', 'passed', 'exercises', 'stages'])
  expect(remarks).toEqual([])
})

it('counts the best of several files, and names each different text once', async () => {
  const folder = handIn({ 'a.ts': STARTER, 'b.ts': ILL_TYPED, 'c.ts': RIGHT, 'd.ts': STARTER })
  const { json, remarks } = await graded(folder)

  expect(json.passed).toBe(1)
  expect(remarks).toEqual([MAYBE_A_CLASS, '08c: counted c.ts, and not b.ts, a.ts'])
})

it('finds build/ at any depth, and counts the best program', async () => {
  const files = [...flatten(stageReference(1)), ['._main.ts', MAC_METADATA]]
  const program = Object.fromEntries(files.map(([name, text]) => [`new/my/build/${name}`, text]))
  const { json, remarks } = await graded(handIn({ 'build/main.ts': '', ...program }))

  expect(json.stages[0].status).toBe('passed')
  expect(remarks).toEqual([TAKEN, MAYBE_A_CLASS, 'build: counted new/my/build, and not build'])
})

it('says why a solution fails although it passes every check', async () => {
  const { remarks } = await graded(handIn({ 'purge.ts': ILL_TYPED }))

  expect(remarks).toEqual([
    "08c passes its checks, but has an error in line 1: Type 'string' is not assignable to type 'number'.",
  ])
})

it("names what it ignores, and counts neither a backup nor the course's own source", async () => {
  const folder = handIn({
    '08c-purge/purge.ts.1.old': RIGHT,
    'late/my.7z': '7z',
    'src/storage/index.ts': '',
    'src/storage/purge.ts': referenceOf(entry),
    'video.ts': Buffer.alloc(1_000_001),
  })

  expect((await graded(folder)).remarks).toEqual([
    'no points: the hand-in has no solution of an exercise',
    'ignored 08c-purge/purge.ts.1.old, src/storage (not recognised as a solution)',
    'ignored late/my.7z (an archive: unpack it first)',
    'ignored video.ts (larger than 1 MB)',
    'no points: the hand-in has no build/main.ts',
  ])
})

it('follows a link, but not in a circle', async () => {
  const folder = handIn({})
  const target = handIn({ 'purge.ts': RIGHT })
  symlinkSync(target, join(folder, '08c-purge'), 'junction')
  symlinkSync(folder, join(target, 'back'), 'junction')
  const { json, remarks } = await graded(folder)

  expect(json.passed).toBe(1)
  expect(remarks).toEqual(['ignored 08c-purge/back (below a link)'])
})

it('says nothing about a ZIP that lies beside its own contents', async () => {
  const files = { [entry.mine]: RIGHT }
  const { json, remarks } = await graded(handIn({ ...files, 'my.zip': zipOf(files) }))

  expect(json.passed).toBe(1)
  expect(remarks).toEqual([])
})

it('grades build/ in a ZIP, and names its files by their place there', async () => {
  const program = Object.fromEntries(flatten(stageReference(1)))
  const right = await graded(handIn({ 'build.zip': zipOf(program) }))
  expect(right.json.stages[0].status).toBe('passed')
  expect(right.remarks).toEqual([TAKEN])

  const folder = handIn({ 'my.zip': zipOf({ 'my/build/main.ts': "import 'node:fs'" }) })
  const wrong = await graded(folder)
  expect(wrong.remarks[0]).toContain(`no points: ${folder}/my.zip/my/build/main.ts:1: cannot`)
})

it('says what to do with the folder or the ZIP of a whole class', async () => {
  const files = { 'ada.zip': zipOf({ 'a.pdf': '' }), 'ben.zip': zipOf({ 'b.pdf': '' }) }
  const folder = handIn(files)

  expect((await graded(folder)).remarks).toContain(
    `all of this counts as one hand-in. If it is from several students, grade "${folder}/*"`,
  )
  expect((await graded(handIn({ 'all.zip': zipOf(files) }))).remarks).toContain(
    'ignored all.zip/ada.zip, all.zip/ben.zip (an archive: unpack it first)',
  )
})

it.each([
  ['ZIP files', { 'ada/my.zip': zipOf({}), 'ben/my.zip': zipOf({}) }],
  ['loose files', { 'ada_purge.ts': RIGHT, 'ben_purge.ts': RIGHT }],
])("advises to unpack a portal's ZIP of %s", async (_, files) => {
  const { remarks } = await graded(join(handIn({ 'class.zip': zipOf(files) }), 'class.zip'))

  expect(remarks.join('\n')).toContain('unpack it into handed-in/, and grade "handed-in/*"')
})

/** The files of a clone, whose tests hold solutions, and whose history exceeds a ZIP's limit. */
function cloneAt(top: string, work: Record<string, string> = {}) {
  const files = {
    'scripts/learn.ts': '',
    'test/my.zip': readFileSync(join(root, 'test/exercises/my-0.6.0.zip')),
    'test/starter.ts': STARTER,
    '.git/pack': Buffer.alloc(21 * 2 ** 20),
    ...work,
  }
  return Object.fromEntries(Object.entries(files).map(([name, content]) => [top + name, content]))
}

it.each([
  ['a folder', '', false],
  ['inside another folder', 'week 8/course/', false],
  ['a ZIP', '', true],
  ['a folder in a ZIP', 'course-main/', true],
])('counts only my/ of a clone that is %s', async (_, top, isZipped) => {
  const gradedClone = (files: Record<string, string | Buffer>) =>
    graded(handIn(isZipped ? { 'ada.zip': zipOf(files) } : files))

  const untouched = await gradedClone(cloneAt(top))
  expect(untouched.remarks).toContain('no points: the hand-in has no solution of an exercise')
  expect(untouched.remarks.join('\n')).toContain('a clone without my/')

  const solved = await gradedClone(cloneAt(top, { [entry.mine]: RIGHT }))
  expect(solved.json.passed).toBe(1)
  expect(solved.remarks).toEqual([])
})

it('names every objection, also to a solution that fails checks', async () => {
  const text = `let a: any\nconst b = Date\nconst c: number = ''\n${STARTER}`
  const { remarks } = await graded(handIn({ 'a.ts': text }))

  expect(remarks).toEqual([
    expect.stringContaining('08c has an error in line 1: `any`'),
    expect.stringContaining('08c has an error in line 2: Date'),
    expect.stringContaining("08c has an error in line 3: Type 'string'"),
  ])
})

it('gives no points to a solution that calls a forbidden recipe, and says why', async () => {
  const text = `import { Lock } from '../../src/recipes/index.ts'
    export async function lock(zk, parent) {
      const held = await new Lock(zk, parent).acquire()
      return { token: held.token, unlock: () => held.release() }
    }`
  const { json, remarks } = await graded(handIn({ '09d-whole-lock/lock.ts': text, 'a.ts': RIGHT }))

  expect(gradeIn(json, '09d')).toMatchObject({ status: 'failed', kept: 0 })
  expect(json.passed).toBe(1)
  expect(remarks).toEqual([expect.stringMatching(/^09d gets no points: line 1: .* recipes/)])
})

it("counts changes outside the functions in a file without the starter's comments", async () => {
  const whole = await solutionOf('01a', { 'majority.containsQuorum': 'return isQuorum(sids)' })
  const tidied = whole.replace(/^(\/\/.*\n)+/, '').replace(
    /const half = .*/,
    `$&
      let isQuorum = (_: ReadonlySet<Sid>) => false
      isQuorum = (sids) => [...sids].filter((sid) => votingMembers.has(sid)).length > half`,
  )
  const { json } = await graded(handIn({ '01a-majority/majority.ts': tidied }))

  expect(gradeIn(json, '01a').status).toBe('passed')
})

it("passes a solution that breaks only the project's rules of style", async () => {
  const body = `const count: Record<string, number> = {}
    count.votes = [...sids].filter((sid) => votingMembers.has(sid)).length
    return count.votes > half
    throw new Error('not solved yet')`
  const text = await solutionOf('01a', { 'majority.containsQuorum': body })
  const { json } = await graded(handIn({ 'a.ts': text }))

  expect(gradeIn(json, '01a')).toMatchObject({ status: 'passed', faults: [] })
})

it('takes as many points for an endless loop as for an exception, and names the loop', async () => {
  const withSlip = (slip: string) =>
    solutionOf('02b', {
      highestAccepted: `const list = [...reports].filter((one) => one !== null)
        if (list.length === 0) ${slip}
        return list.reduce((a, b) => (compareBallots(b.ballot, a.ballot) > 0 ? b : a))`,
    })
  const throwing = await graded(handIn({ 'a.ts': await withSlip('throw new Error()') }))
  const looping = await graded(handIn({ 'a.ts': await withSlip('for (;;);') }))

  const { kept, promises } = gradeIn(throwing.json, '02b')
  expect(kept).toBeGreaterThan(0)
  expect(gradeIn(looping.json, '02b')).toMatchObject({ kept, promises })
  expect(looping.remarks).toEqual([
    `02b: ${promises - kept} of ${promises} checks stopped after 5 s`,
  ])
})

it('gives the same maximum to a solution that passes, cannot be loaded or is missing', async () => {
  const passing = await graded(handIn({ 'a.ts': RIGHT }))
  const other = await solutionOf('01a', { 'majority.containsQuorum': 'return false' })
  const broken = await graded(handIn({ 'a.ts': `${RIGHT}}`, 'b.ts': other }))
  const missing = await graded(handIn({}))

  const { kept } = gradeIn(passing.json, entry.id)
  expect(gradeIn(broken.json, entry.id)).toMatchObject({ kept: 0, promises: kept })
  expect(gradeIn(missing.json, entry.id)).toMatchObject({ kept: 0, promises: kept })
  expect(broken.remarks).toEqual(['08c gets no points: it cannot be loaded: Unexpected "}"'])
})

it('grades all that the book of 0.6.0 has saved, also a pass before Reset', async () => {
  const { json } = await graded(join(root, 'test/exercises/my-0.6.0.zip'))
  const handedIn = json.exercises.filter(({ status }: Grade) => status !== 'missing')

  expect(handedIn).toMatchObject([
    { id: '01a', status: 'passed' },
    { id: '02b', status: 'failed', kept: 2 },
    { id: '03a', status: 'passed' },
    { id: '04c', status: 'passed' },
  ])
})

it('turns a class into a spreadsheet with one command, and expands the pattern itself', () => {
  const zip = zipOf({ [entry.mine]: RIGHT })
  const folder = handIn({
    'class/ada_LATE_41_9001_my-1.zip': zip,
    'class/ben_42_9002_my.zip': zip.subarray(0, 500),
    'class/Müller, Zoë_72_assignsubmission_file/my.zip': zip,
  })
  const csv = join(folder, 'grades.csv')

  expect(runGrade(join(folder, 'class/*'), '--csv', csv).status).toBe(0)
  expect(readFileSync(csv, 'utf8').trim().split('\r\n').slice(1)).toEqual([
    expect.stringMatching(/Müller, Zoë_72_assignsubmission_file",+(\d+),+\1,""$/),
    expect.stringMatching(/my-1\.zip",+(\d+),+\1,""$/),
    expect.stringMatching(
      /my\.zip",+0,"0 points for the exercises: .*\(damaged, cut off or encrypted/,
    ),
  ])
})

it('says why it cannot write a report', () => {
  const folder = handIn({})

  const early = runGrade(folder, '--json', join(folder, 'missing/grades.json'))
  expect(early.stderr).toMatch(/^error: cannot write .*: create the folder .*missing first\n$/)
  expect(early.status).toBe(1)

  const late = runGrade(folder, '--csv', folder)
  expect(late.stdout).toContain('0 points')
  expect(late.stderr).toMatch(/^error: cannot write .*another path\.\n$/)
  expect(late.status).toBe(1)
})
