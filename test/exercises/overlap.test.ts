/** A program from the reference solutions gets a remark, and a student's own gets none. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { filesOfProgram, noteOnOverlap } from '../../exercises/build/commands/overlap.ts'
import { allStages, referenceOf } from '../../exercises/build/commands/stages.ts'
import { flatten } from '../../exercises/build/commands/workspace.ts'
import { root } from '../../tools/root.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

const APPENDIX = 'chapters/small-zookeeper.md'
const STARTER = flatten('exercises/build/starter').get('main.ts')!
const OWN_PROGRAM = flatten('test/build/second-solution')
const TAKEN_TREE = flatten(referenceOf(1)).get('tree.ts')!

function folderWith(files: Iterable<readonly [string, string]>): string {
  const folder = tempFolder('zk-overlap-')
  onTestFinished(() => rmSync(folder, { recursive: true }))

  for (const [name, text] of files) writeFileSync(join(folder, name), text)
  return folder
}

async function notesOnProgram(files: Iterable<readonly [string, string]>): Promise<string[]> {
  const used = await filesOfProgram(folderWith(files))
  expect(used, 'the program must load').not.toEqual([])
  return noteOnOverlap(used)
}

/** For pasted text, which need not compile. */
function notesOnText(text: string): string[] {
  const folder = folderWith([['main.ts', text]])
  return noteOnOverlap([join(folder, 'main.ts')])
}

/** The fenced and the indented blocks of a page. */
function listingsOf(page: string): string {
  const text = readFileSync(join(root, page), 'utf8')
  const blocks = text.match(/^```[\s\S]*?^```|^ {4}.*/gm) ?? []
  return blocks.join('\n')
}

function percentIn(notes: string[]): number {
  return Number(/\((\d+) %\)/.exec(notes.join())?.[1])
}

describe('the teacher gets a remark', () => {
  it.each(allStages())('on the taken stage $number', async ({ reference }) => {
    expect(percentIn(await notesOnProgram(flatten(reference)))).toBe(100)
  })

  it('on the pasted appendix', () => {
    expect(percentIn(notesOnText(listingsOf(APPENDIX)))).toBeGreaterThan(90)
  })

  it('on a taken file that a formatter has changed', () => {
    const quoted = TAKEN_TREE.replaceAll("'", '"')
    const wrapped = quoted.replaceAll(/^(?!\s*(?:\/|\*|import))(.{40,}?,) /gm, '$1\r\n\t')

    expect(percentIn(notesOnText(wrapped.replaceAll(/\)$/gm, ');')))).toBe(100)
  })

  it("on one taken file among many of the student's own, and it names only that file", async () => {
    const main = `import './taken.ts'\n${OWN_PROGRAM.get('main.ts')}`
    const notes = await notesOnProgram([
      ...OWN_PROGRAM,
      ['main.ts', main],
      ['taken.ts', TAKEN_TREE],
    ])

    expect(notes).toEqual([expect.stringMatching(/ look at taken\.ts$/)])
    expect(percentIn(notes)).toBeLessThan(50)
  })

  it('on a copy that is spread over many small files', () => {
    const parts = TAKEN_TREE.match(/(.*\n){1,15}/g)!
    const folder = folderWith(parts.map((text, i) => [`${i}.ts`, text]))
    const files = readdirSync(folder).map((name) => join(folder, name))

    expect(percentIn(noteOnOverlap(files))).toBe(100)
  })
})

describe('the teacher gets no remark', () => {
  it('on the starter', async () => {
    expect(await notesOnProgram([['main.ts', STARTER]])).toEqual([])
  })

  it('on a program that was written from the pages alone', async () => {
    expect(await notesOnProgram(OWN_PROGRAM)).toEqual([])
  })

  it('on the listings of the stages, and those of the reference in the chapters', () => {
    const chapters = readdirSync(join(root, 'chapters'))
      .map((name) => `chapters/${name}`)
      .filter((page) => page.endsWith('.md') && page !== APPENDIX)
      .map((page) => readFileSync(join(root, page), 'utf8'))

    // The chapters' other listings would only lower the share.
    const ofReference = /^<!-- code: exercises\/build\/.*\s+```[\s\S]*?^```/gm
    const fromChapters = chapters.flatMap((text) => text.match(ofReference) ?? [])
    const fromStages = allStages().map(({ page }) => listingsOf(page))

    expect(fromChapters).not.toEqual([])
    for (const listings of [fromChapters, fromStages, [...fromChapters, ...fromStages]])
      expect(notesOnText([STARTER, ...listings].join('\n'))).toEqual([])
  })

  it('on a taken file that the program does not use', async () => {
    expect(await notesOnProgram([...OWN_PROGRAM, ['taken.ts', TAKEN_TREE]])).toEqual([])
  })
})
