/**
 * Measures how much of a program is also in the reference solutions, which `build take` and the
 * appendix hand out. It compares the code itself, because a student can edit any record of a take.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { root } from '../../support/catalogue.ts'
import { bundleProgram, LoadError } from '../runtime/bundle.ts'
import { allStages } from './stages.ts'

/** It prints the whole solution of stage 7. */
const APPENDIX = 'small-zookeeper.md'

/** In characters, without layout. Any two programs have shorter lines in common. */
const SHORTEST_LINE = 25
/**
 * An overlap is large from that many lines, and that share. The pages suggest names and steps, so
 * one file of `test/build/second-solution/`, which was written from them alone, shares over 40 %.
 */
const LEAST_LINES = 20
const LEAST_SHARE = 0.6

/** Counts the longer lines of some code, apart from those that every student is given. */
interface Overlap {
  readonly lines: number
  /** How many of the lines are in the references. */
  readonly shared: number
}

/** A remark for the teacher, if much of a program or of one of its files is in the references. */
export function noteOnOverlap(files: readonly string[]): string[] {
  const references = textOf(allStages().flatMap(({ reference }) => filesIn(reference, '.ts')))
  const given = textOf(givenFiles())

  const overlapOf = (some: readonly string[]): Overlap => {
    const lines = some.flatMap(longLinesOf).filter((line) => !given.includes(line))
    const shared = lines.filter((line) => references.includes(line))
    return { lines: lines.length, shared: shared.length }
  }

  // Each file is also judged alone, so that later stages do not hide an early one that was taken.
  const whole = overlapOf(files)
  const names = files.filter((file) => isLarge(overlapOf([file]))).map((file) => basename(file))
  if (!isLarge(whole) && names.length === 0) return []

  const percent = Math.round((100 * whole.shared) / whole.lines)
  const amount = `${whole.shared} of its ${whole.lines} longer lines (${percent} %)`
  const places = names.length > 0 ? `; look at ${names.sort().join(', ')}` : ''
  return [`build: ${amount} are also in the reference solutions${places}`]
}

function isLarge({ lines, shared }: Overlap): boolean {
  return shared >= LEAST_LINES && shared >= LEAST_SHARE * lines
}

/** What every student may copy from: the starter, the kit, the stages' pages and the chapters. */
function givenFiles(): string[] {
  return [
    ...filesIn('exercises/build/starter', '.ts'),
    join(root, 'exercises/build/kit.ts'),
    ...filesIn('exercises/build', '.md'),
    ...filesIn('chapters', '.md').filter((file) => basename(file) !== APPENDIX),
  ]
}

/** A file that `main.ts` does not import earns no points, and neither does a broken program. */
export async function filesOfProgram(folder: string): Promise<string[]> {
  try {
    // The bundler's name for a file can have a suffix, such as the attributes of its import.
    return (await bundleProgram(folder)).files.filter((file) => existsSync(file))
  } catch (error) {
    if (error instanceof LoadError) return []
    throw error
  }
}

function filesIn(folder: string, ending: string): string[] {
  const names = readdirSync(join(root, folder)).filter((name) => name.endsWith(ending))
  return names.map((name) => join(root, folder, name))
}

/** One text without line breaks, so that a line is found wherever a formatter has wrapped it. */
function textOf(files: readonly string[]): string {
  return files.map((file) => withoutLayout(readFileSync(file, 'utf8'))).join('\n')
}

function longLinesOf(file: string): string[] {
  const isCommentOrImport = (line: string) => /^\s*(\/[/*]|\*|import\b|\} from\b)/.test(line)

  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => !isCommentOrImport(line))
    .map(withoutLayout)
    .filter((line) => line.length >= SHORTEST_LINE)
}

/** Removes the characters on which formatters disagree. */
function withoutLayout(code: string): string {
  return code.replaceAll(/[\s;,'"]/g, '')
}
