import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, describe, expect, it } from 'vitest'
import {
  type Entry,
  findExercise,
  referenceOf,
  root,
  urlOf,
} from '../../exercises/support/catalogue.ts'
import { same, WrongAnswer } from '../../exercises/support/check.ts'
import { noSequenceFails } from '../../exercises/support/check-sequences.ts'
import { objectionsTo, usesForbiddenRecipe } from '../../exercises/support/guard.ts'
import { judge } from '../../exercises/support/judge.ts'
import { mutantsOf } from '../../exercises/support/mutate.ts'
import { formatProgress, parseProgress } from '../../exercises/support/progress.ts'
import { Runner } from '../../exercises/support/runner.ts'
import { fitted } from '../../exercises/support/say.ts'
import { formatVerdict } from '../../exercises/support/verdict.ts'
import { begin, reset, starterFor, update, upToDate } from '../../exercises/support/workspace.ts'
import { bodiesOf, changedSource, starterOf } from '../../tools/cut.ts'
import { Scratch } from '../../tools/scratch.ts'

const majority = (await findExercise('01a')) as Entry
const runner = new Runner()
const scratch = new Scratch()
afterAll(async () => {
  scratch.close()
  await runner.close()
})

/** The verdict on a body of `containsQuorum`. */
async function verdictOn(body: string, timeout = 5000) {
  const text = starterFor(majority).replace("throw new Error('not solved yet')", body)
  return runner.run(majority, scratch.write('majority.ts', text), { timeout })
}

describe('the judge of exercises', () => {
  it('accepts the reference, and finds the starter unsolved', async () => {
    const { results } = await runner.run(majority, urlOf(majority.source))
    expect(new Set(results.map(({ outcome }) => outcome.kind))).toEqual(new Set(['passed']))
    const starter = await runner.run(majority, scratch.write('starter.ts', starterFor(majority)))
    expect(new Set(starter.results.map(({ outcome }) => outcome.kind))).toEqual(
      new Set(['unsolved']),
    )
  })

  it("describes a wrong answer's case, without a stack trace", async () => {
    const verdict = formatVerdict(majority, await verdictOn('return sids.size > half')).join('\n')
    expect(verdict).toContain(
      '✗ servers without a vote do not count\n\n      given     servers with a vote: s1; ' +
        'servers that agree: s7\n      expected  no quorum\n      seen      a quorum\n',
    )
    expect(verdict).not.toMatch(/^ *at /m)
  })

  it('shows the last prints with the failing case, and marks where that case begins', async () => {
    const body = `console.log('agreeing:', sids.size)
      return sids.size < 3 && [...sids].filter((sid) => votingMembers.has(sid)).length > half`
    const verdict = formatVerdict(majority, await verdictOn(body)).join('\n')

    expect(verdict).toMatch(/printed +── earlier lines: \d+ ──\n/)
    expect(verdict).toMatch(/right up to here ──\n +agreeing: 3\n\n +print all npm run learn/)
    expect(verdict.match(/agreeing:/g)).toHaveLength(4)
  })

  it.each([
    "throw new Error('not solved yet')",
    "throw new Error('oops')",
    'while (true) {}',
    'return [...sids].filter((sid) => votingMembers.has(sid)).length > half',
  ])('shows the prints of one check before: %s', async (rest) => {
    const timeout = rest.startsWith('while') ? 300 : undefined
    const result = await verdictOn(`console.error({ a: 1n }); ${rest}`, timeout)
    const verdict = formatVerdict({ ...majority, mine: majority.source }, result).join('\n')

    expect(verdict).toContain('{ a: 1n }')
    expect(verdict.match(/printed/g)).toHaveLength(1)
  })

  it("reports an exception with its line in the learner's file", async () => {
    const { results } = await verdictOn(
      'let nobody: Set<bigint> | undefined\n      return (nobody as unknown as ' +
        'Set<bigint>).size > 0',
    )
    const line =
      starterFor(majority)
        .split('\n')
        .findIndex((text) => text.includes("throw new Error('not solved yet')")) + 2
    expect(results[0]?.outcome).toEqual({
      kind: 'threw',
      message: "Cannot read properties of undefined (reading 'size')",
      line,
    })
  })

  it('stops an endless loop, and can judge the next file', async () => {
    const { results } = await verdictOn('while (sids.size < Infinity) {}\n      return true', 300)
    expect(results).toHaveLength(1)
    expect(results[0]?.outcome).toMatchObject({
      kind: 'endless',
      text: 'stopped after 0.3 s',
      frames: [expect.stringMatching(/majority\.ts:\d+$/)],
    })
    expect((await verdictOn('return sids.size > half')).results).toHaveLength(5)
  })

  it('explains an empty file, a syntax error and a missing function', async () => {
    const broken = async (text: string) =>
      (await runner.run(majority, scratch.write('broken.ts', text))).broken
    expect(await broken('')).toEqual({ message: 'it no longer exports majority', line: null })
    expect(await broken('export const majority = 1\nexport function (')).toMatchObject({
      message: 'Expected identifier but found "("',
      line: 2,
    })
  })

  it('rejects a file that could tamper with its checks', () => {
    const objections = (text: string) =>
      objectionsTo(text, majority).map(({ line, message }) => `${line}: ${message}`)
    expect(objections(starterFor(majority))).toEqual([])
    expect(objections('')).toHaveLength(1)
    expect(objections('const a: any = 1')).toEqual([expect.stringContaining('1: `any`')])
    expect(objections("import { majority } from '../../src/quorum/majority.ts'")).toEqual([
      '1: this imports the solution',
    ])
    expect(objections("import { checks } from '../../exercises/01a/checks.ts'")).toEqual([
      expect.stringContaining('is not a file of src/'),
    ])
    expect(objections("import fs from 'node:fs'")).toHaveLength(1)
    expect(objections(`\n// @ts-${'nocheck'}`)).toHaveLength(1)
    expect(objections('declare const process: { exit(): void }\nprocess.exit()')).toHaveLength(1)
    expect(objections('globalThis.x = 1')).toHaveLength(1)
    expect(objections('Set.prototype.has = () => true')).toHaveLength(1)
    expect(objections("const checks = await import('../../exercises/01a/checks.ts')")).toHaveLength(
      1,
    )
  })

  it('rejects the library’s recipes only where the task is to write one', () => {
    const text = [
      "import { Lock } from '../../src/recipes/index.ts'",
      "import { createProtected as join } from '../../src/client/index.ts'",
      "import { retryOnConnectionLoss } from '../../src/client/index.ts'",
    ].join('\n')

    const objections = objectionsTo(text, { ...majority, forbidsRecipes: true })

    expect(objections.map(({ line }) => line)).toEqual([1, 2])
    expect(objectionsTo(text, majority)).toEqual([])
  })

  it.each([
    [true, "import { Lock } from '../../src/recipes/index.ts'; new Lock()"],
    [true, "const { Lock } = await import('../../src/recipes/index.ts')"],
    [true, 'const { createProtected } = client'],
    [false, "import { Lock } from '../../src/recipes/index.ts'"],
    [false, 'function createProtected() {}; createProtected()'],
  ])('tells whether a forbidden recipe is used (%s): %s', (isUsed, text) => {
    expect(usesForbiddenRecipe(text, { ...majority, forbidsRecipes: true })).toBe(isUsed)
  })
})

describe('the reader’s file', () => {
  const entry: Entry = { ...majority, mine: `${scratch.folder.slice(root.length)}/mine.ts` }

  it('equals the starter after a reset, which keeps a backup', () => {
    expect(begin(entry)).toBe(true)
    expect(readFileSync(join(root, entry.mine), 'utf8')).toBe(starterFor(entry))
    expect(reset(entry)).toBeNull()
    for (const number of [1, 2]) {
      writeFileSync(join(root, entry.mine), `attempt ${number}\r\n`)
      expect(begin(entry)).toBe(false)
      expect(reset(entry)).toBe(`${entry.mine}.${number}.old`)
      expect(readFileSync(join(root, entry.mine))).toEqual(Buffer.from(starterFor(entry)))
      expect(readFileSync(join(root, `${entry.mine}.${number}.old`), 'utf8')).toBe(
        `attempt ${number}\r\n`,
      )
    }
  })

  it("stays as it is without the starter's comments, unless it no longer compiles", () => {
    const file = join(root, entry.mine)
    const tidied = `${starterFor(entry).replace(/^(\/\/.*\n)+/, '')}export const own = 1\n`
    const local = { ...entry, mine: entry.mine.replaceAll('\\', '/') }

    writeFileSync(file, tidied)
    expect(update(local)).toEqual([])
    expect(readFileSync(file, 'utf8')).toBe(tidied)

    writeFileSync(file, `import { former } from '../../src/former.ts'\n${tidied}`)
    expect(update(local)).toHaveLength(1)
    expect(readFileSync(file, 'utf8')).toBe(starterFor(entry))
  })

  it('keeps the changed helpers of a program to repair after an update', async () => {
    const lock = (await findExercise('09d'))!
    const saved = starterFor(lock)
      .replace(/(?<=Version of the source: )\w+/, 'earlier')
      .replace('function join(', 'function join(mark: string, ')

    expect(upToDate(saved, lock)).toBe(saved)
  })

  it('is told its type errors before a lesson, and no more once they are repaired', async () => {
    const linesOn = async (body: string) => {
      const text = starterFor(entry).replace("throw new Error('not solved yet')", body)
      writeFileSync(join(root, entry.mine), text)
      return (await judge(entry, runner)).lines.join('\n')
    }
    expect(await linesOn('return sids.length > half')).toMatch(
      /Property 'length' does not exist.*\n.*mine\.ts:\d+\n +return sids\.length[\s\S]*given/,
    )
    expect(await linesOn('return sids.size > half')).not.toContain('compiler')
  })

  it('is judged only up to its first failure if the checks are slow', async () => {
    const text = starterFor(entry).replace("throw new Error('not solved yet')", 'return false')
    writeFileSync(join(root, entry.mine), text)
    const { lines } = await judge({ ...entry, isSlow: true }, runner)
    expect(lines.filter((line) => line.includes('✗'))).toHaveLength(1)
    expect(lines.at(-1)).toMatch(/of 5 checks pass, \d not tried yet/)
  })

  it('gets advice on a fresh starter if it is empty or missing', async () => {
    writeFileSync(join(root, entry.mine), '\n')
    expect(await judge(entry, runner)).toMatchObject({
      passed: false,
      lines: [expect.stringContaining('the file is empty')],
    })
    rmSync(join(root, entry.mine))
    expect(await judge(entry, runner)).toEqual({
      passed: false,
      lines: [expect.stringContaining(`is gone: leave with q, and npm run learn -- ${entry.id}`)],
    })
  })
})

describe('a line in a terminal', () => {
  it('wraps with a hanging indent, but keeps commands and long words whole', () => {
    expect(fitted('  ✗ a promise of many words', 16)).toEqual([
      '  ✗ a promise of',
      '    many words',
    ])
    expect(fitted('      given     servers 1 2 3 vote', 26)).toEqual([
      '      given     servers 1',
      '                2 3 vote',
    ])
    expect(fitted('  again  npm run learn -- check 01a', 16)).toEqual([
      '  again  npm run learn -- check 01a',
    ])
    expect(fitted('my/01a-majority/majority.ts:12 is long', 16)).toEqual([
      'my/01a-majority/majority.ts:12',
      'is long',
    ])
    expect(fitted('short', 16)).toEqual(['short'])
  })
})

describe('cutting', () => {
  const exercise = {
    name: 'a',
    source: 'src/zab/a.ts',
    cut: ['Class.method', 'outer.inner'],
    hide: ['helper'],
  }
  const text = `import { b } from './b.ts'
import { c } from "../kernel/index.ts"

class Class {
  method(): number {
    return b + helper()
  }
}

/** Gone. */
function helper(): number {
  return 1
}

const outer = () => ({ inner: () => c })
`

  it('replaces bodies, leaves out helpers, and moves imports', () => {
    expect(
      starterOf(text, '99a', exercise, fromHere).split('\n').slice(5).join('\n'),
    ).toBe(`import { b } from '../../src/zab/b.ts'
import { c } from "../../src/kernel/index.ts"

class Class {
  method(): number {
    throw new Error('not solved yet')
  }
}

const outer = () => ({ inner: () => {
  throw new Error('not solved yet')
} })
`)
  })

  it('finds a function by its path, and rejects a missing name or a class', () => {
    expect(bodiesOf(text, ['helper']).map(({ start, end }) => text.slice(start, end))).toEqual([
      '{\n  return 1\n}',
    ])
    expect(() => bodiesOf(text, ['nobody'])).toThrow('0 declarations are called nobody')
    expect(() => bodiesOf(text, ['Class'])).toThrow('Class is not a function')
  })

  it('applies an edit only if its text occurs exactly once', () => {
    expect(changedSource(text, { name: 'v', edits: [['return 1', 'return 2']] })).toContain(
      'return 2',
    )
    expect(() => changedSource(text, { name: 'v', edits: [['return', 'x']] })).toThrow(
      'occurs 2 times',
    )
  })
})

describe('mutants', () => {
  it('each contain one small mistake', () => {
    const text = `function f(a: number) {\n  if (a < 1 && !b) return g()\n  done = true\n  out.push(note('n', \`\${a > 2}\`, 's'))\n  return Math.max(a, 2)\n}`
    expect(mutantsOf(text, ['f']).map(({ name }) => name)).toEqual([
      'a < 1 && !b → true',
      'a < 1 && !b → false',
      '&& → ||',
      '< → <=',
      '1 → 2',
      '!b → b',
      'done = true → nothing',
      'true → false',
      'max → min',
      '2 → 3',
    ])
  })

  it('change only the cut bodies', () => {
    expect(
      mutantsOf(referenceOf(majority), majority.cut).every(({ text }) =>
        text.includes('Math.floor(votingMembers.size / 2)'),
      ),
    ).toBe(true)
  })
})

describe('checks', () => {
  it('show what was expected and seen, also when both look the same', () => {
    const wrong = (act: () => void): string => {
      try {
        act()
      } catch (error) {
        return (error as WrongAnswer).message
      }
      return ''
    }
    expect(wrong(() => same([1n, 2n], [2n, 1n], { given: 'x' }))).toBe(
      'given     x\nexpected  [2, 1]\nseen      [1, 2]',
    )
    expect(wrong(() => same<unknown>('1', 1n, { given: 'x' }))).toContain('seen      1 (string)')
    expect(wrong(() => same(new Set([1]), new Set([1]), { given: 'x' }))).toBe('')
  })

  it('show the shortest sequence that goes wrong', () => {
    const play = (ops: readonly number[]) =>
      ops.includes(3) && ops.indexOf(5) > ops.indexOf(3) ? { expected: 'a', seen: 'b' } : null
    const act = () =>
      noSequenceFails({
        seeds: 10,
        length: 30,
        draw: (random) => random.below(8),
        play,
        format: String,
      })
    expect(act).toThrow(new WrongAnswer('a', 'b', { given: ['1. 3', '2. 5'] }))
  })
})

describe('progress', () => {
  it('reads every earlier format, and keeps unknown lines', () => {
    const text = readFileSync(new URL('./progress-1.txt', import.meta.url), 'utf8')
    const progress = parseProgress(text)
    expect(progress.standings.get('01a')).toEqual({ state: 'passed', day: '2026-11-25', hints: 1 })
    expect(progress.standings.get('04b')).toEqual({ state: 'started', day: '2026-11-26', hints: 0 })
    expect(formatProgress(progress)).toBe(text)
    expect(parseProgress('')).toEqual({ standings: new Map(), others: [] })
  })
})

function fromHere(path: string): string {
  return `../../${path}`
}

it('quitting does not wait for an endless check', async () => {
  const endless = starterFor(majority).replace(
    "throw new Error('not solved yet')",
    'while (sids.size < Infinity) {}\n      return true',
  )
  const mine = relative(root, fileURLToPath(scratch.write('endless.ts', endless)))
  const program = `
    import { findExercise } from './exercises/support/catalogue.ts'
    import { watchExercise } from './exercises/support/judge.ts'
    await watchExercise({ ...(await findExercise('01a')), mine: ${JSON.stringify(mine)} }, () => ['A hint.'])`
  const reader = spawn(
    process.execPath,
    ['--import', 'tsx', '--input-type=module', '--eval', program],
    {
      cwd: root,
      stdio: ['pipe', 'pipe', 'inherit'],
    },
  )
  let seen = ''
  reader.stdout.setEncoding('utf8').on('data', (text: string) => {
    seen += text
    if (seen.includes('you write in')) reader.stdin.write('hq')
  })
  const [code] = await once(reader, 'exit')
  expect([code, seen.includes('A hint.'), seen.includes('checks pass')]).toEqual([0, true, false])
})
