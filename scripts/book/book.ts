/** Renews the quotations of the chapters, and checks that they are up to date. */

import {
  type Quotation,
  quotationsOf,
  quoted,
  renewed,
  type Sources,
} from '../../chapters/support/quotations.ts'
import { Progress } from '../../tools/progress.ts'
import { sources as filesIn } from '../../tools/source.ts'
import { linesInSight, tally } from './audit.ts'
import { appendices, chapters, exercisesOf, fileAt, SMALL_ZOOKEEPER } from './library.ts'
import { Outputs } from './outputs.ts'
import { unprintedLines } from './unprinted.ts'

interface Page {
  readonly path: string
  readonly text: string
}

/**
 * The chapters whose numbers are given, or all, with everything that they quote as it is now. A
 * page whose quotation no longer finds its lines is left out, and named in `faults`.
 */
export async function renew(
  numbers: readonly string[] = [],
): Promise<{ pages: Page[]; faults: string[] }> {
  const old = pagesOf(numbers)
  return withSources(old, isRun, (sources) => {
    const pages: Page[] = []
    const faults: string[] = []
    for (const { path, text } of old) {
      try {
        pages.push({ path, text: renewed(text, sources) })
      } catch (error) {
        faults.push(`${path} is not renewed: ${(error as Error).message}`)
      }
    }
    return { pages, faults }
  })
}

/**
 * Runs all that these chapters quote, or all chapters. Returns the counts, and the stale
 * quotations.
 */
export async function check(
  numbers: readonly string[] = [],
): Promise<{ report: string; faults: string[] }> {
  const pages = pagesOf(numbers)
  return withSources(pages, isRun, (sources) => {
    const faults = pages.flatMap((page) => faultsOf(page, sources, isQuoted))
    return { report: reportOf(pages, faults), faults: faults.map(({ text }) => text) }
  })
}

/** The stale quotations of all chapters, except the slow live runs. */
export async function faultsWithoutLive(): Promise<string[]> {
  const pages = pagesOf()
  const isFast = ({ kind }: Quotation) => kind !== 'live'
  return withSources(pages, isFast, (sources) =>
    pages.flatMap((page) => faultsOf(page, sources, isFast)).map(({ text }) => text),
  )
}

interface Fault {
  readonly kind: Quotation['kind'] | 'stray' | 'unprinted'
  readonly text: string
}

function faultsOf(
  { path, text }: Page,
  sources: Sources,
  isChecked: (quotation: Quotation) => boolean,
): Fault[] {
  const { quotations, stray } = tally(text)
  const faults = [
    ...quotations.filter(isChecked).flatMap((quotation): Fault[] => {
      const wrong = differenceOf(quotation, sources)
      return wrong === null
        ? []
        : [
            {
              kind: quotation.kind,
              text: `${path}: ${quotation.kind}: ${quotation.source}: ${wrong}`,
            },
          ]
    }),
    ...stray.map(
      (line): Fault => ({ kind: 'stray', text: `${path}: this block names no source: ${line}` }),
    ),
  ]

  // A stale listing may no longer find its lines, so it has to be repaired first.
  const hasStaleListing = faults.some(({ kind }) => kind === 'code')
  return path === SMALL_ZOOKEEPER.page && !hasStaleListing
    ? [...faults, ...omissionsOf(text)]
    : faults
}

function omissionsOf(appendix: string): Fault[] {
  return filesIn(SMALL_ZOOKEEPER.folder)
    .flatMap(({ path }) => unprintedLines(appendix, path, fileAt(path)))
    .map((line) => ({ kind: 'unprinted', text: `${SMALL_ZOOKEEPER.page} does not print ${line}` }))
}

/** Returns how a quotation differs from its source, or null. */
function differenceOf(quotation: Quotation, sources: Sources): string | null {
  try {
    const is = quoted(quotation, sources).split('\n')
    const printed = quotation.body.split('\n')
    const at = is.findIndex((line, i) => line !== printed[i])
    if (at < 0 && is.length === printed.length) return null
    return (
      `npm run chapter renew\n  printed: ${printed[Math.max(at, 0)] ?? '(nothing)'}\n  it is: ` +
      `  ${is[Math.max(at, 0)] ?? '(nothing)'}`
    )
  } catch (error) {
    return (error as Error).message
  }
}

function reportOf(pages: readonly Page[], faults: readonly Fault[]): string {
  const quotations = pages.flatMap(({ text }) => quotationsOf(text))
  const stray = faults.filter(({ kind }) => kind === 'stray').length
  const row = (what: string, kind: Quotation['kind'], others = 0) => {
    const all = quotations.filter((quotation) => quotation.kind === kind).length
    const good = all - faults.filter((fault) => fault.kind === kind).length
    return `${what.padEnd(34)} ${String(good).padStart(4)} / ${all + others}`
  }
  return [
    `${'chapters'.padEnd(34)} ${String(pages.length).padStart(4)}`,
    row('blocks replayed / printed', 'output', stray),
    row('snippets traced / printed', 'code'),
    row('diagrams with provenance / shown', 'diagram'),
    row('live blocks as normalised / printed', 'live'),
    `${'lines of output in sight'.padEnd(34)} ` +
      `${String(pages.reduce((lines, { text }) => lines + linesInSight(text), 0)).padStart(4)}`,
  ].join('\n')
}

/** The chapters with these numbers and their appendices; without a number, all. */
function pagesOf(numbers: readonly string[] = []): Page[] {
  const paths = [...chapters('.md').map((name) => `chapters/${name}.md`), ...appendices.keys()]
  const isWanted = (path: string) =>
    numbers.some(
      (number) => path.startsWith(`chapters/${number}-`) || appendices.get(path) === number,
    )
  return paths
    .filter((path) => numbers.length === 0 || isWanted(path))
    .map((path) => ({ path, text: fileAt(path) }))
}

function isQuoted(): boolean {
  return true
}

function isRun({ kind }: Quotation): boolean {
  return kind === 'output' || kind === 'live'
}

/**
 * Runs the commands of the quotations that are wanted; live ones run last and one at a time,
 * because they depend on real time.
 */
async function withSources<T>(
  pages: readonly Page[],
  isWanted: (quotation: Quotation) => boolean,
  use: (sources: Sources) => T,
): Promise<T> {
  const outputs = new Outputs()
  const progress = new Progress()
  try {
    const wanted = pages
      .flatMap(({ text }) => quotationsOf(text))
      .filter((quotation) => isRun(quotation) && isWanted(quotation))
    const commandsOf = (kind: string) =>
      wanted.filter((quotation) => quotation.kind === kind).map(({ source }) => source)
    let done = 0
    const run = async (command: string) => {
      progress.show(
        `${done} of ${wanted.length} commands have been run; now: ${command.slice(0, 60)}`,
      )
      await outputs.run(command)
      done++
    }
    await Promise.all(commandsOf('output').map(run))
    for (const command of commandsOf('live')) await run(command)
    const outputOf = await outputs.of(wanted.map(({ source }) => source))
    return use({ outputOf, fileAt, exercisesOf })
  } finally {
    progress.clear()
    outputs.close()
  }
}
