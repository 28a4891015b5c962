/**
 * What a chapter quotes is never typed by hand. A comment above each quotation names its source,
 * and `npm run chapter renew` fills the quotation in:
 *
 *     <!-- code: src/zab/sync-decision.ts decideSync -->   declarations (see excerpt.ts)
 *     <!-- output: npx tsx chapters/04-zab.ts --late -->   what a command prints
 *     <!-- live: npx tsx chapters/10-ensemble.ts -->       output of real processes (see live.ts)
 *     <!-- diagram: diagrams/03-election.mmd -->           a picture, with a caption below it
 *     <!-- exercises: 04 -->                               the exercises of a chapter
 *
 * Selectors follow the source, each after "; ". They must not contain clock times, which change
 * whenever a timeout does.
 *
 *     scenes 0-3         these scenes of the output; scene 0 comes before the first heading
 *     lines /a/ - /b/    from the first line that matches a to the next one that matches b
 *     line /a/           the first line that matches, with its continuation lines
 *     table /a/          from the first line that matches up to the next empty line
 *     of 8-9             picks the selected lines from these scenes, under their column titles
 *     exit 1             the command is expected to end with this status
 *
 * A listing may have several `line` and `lines` selectors. A comment marks the gaps between them.
 * Code, output and live blocks are fenced, and a link to the file follows each listing. A diagram
 * or a list of exercises ends at an empty line.
 */
import { excerpt, type Line } from './excerpt.ts'
import { normalised } from './live.ts'

/** Where quotations come from. */
export interface Sources {
  /** The output of a command, which must exit with this status. */
  readonly outputOf: (command: string, exit: number) => string
  /** The text of a file, by its path in the checkout. */
  readonly fileAt: (path: string) => string
  /** The exercises whose names begin with this, such as `04`. */
  readonly exercisesOf?: (chapter: string) => readonly Exercise[]
}

export interface Exercise {
  /** The name of its folder. */
  readonly id: string
  readonly title: string
  readonly minutes: number
}

export type QuotationKind = 'code' | 'output' | 'live' | 'diagram' | 'exercises'

/** The first line, and the last: a pattern, the end of the table, or null for a single line. */
type Range = readonly [first: RegExp, last: RegExp | 'table' | null]

export interface Quotation {
  readonly kind: QuotationKind
  /** The command or file in the comment, without the selectors. */
  readonly source: string
  readonly scenes: readonly [first: number, last: number] | null
  /** The selected lines. Empty with the selector `of`. */
  readonly ranges: readonly Range[]
  /** The scenes to pick lines from, and the lines to pick. Null without the selector `of`. */
  readonly picked: {
    readonly of: readonly [first: number, last: number]
    readonly ranges: readonly Range[]
  } | null
  /** The status with which the command ends. */
  readonly exit: number
  /** The fence's language; empty without a fence. */
  readonly language: string
  /** The quoted text: inside the fence, or up to the next empty line. */
  readonly body: string
}

/** A file longer than this is not quoted whole. */
const LONGEST_FILE = 100

const QUOTATION =
  /^<!-- (?:(code|output|live): (.+?) -->\n```(\w+)\n((?:(?!```).*\n)*)```$(?:\n\*From \[.*)?|(diagram|exercises): (.+?) -->\n((?:.+\n)*))/gm

/** All quotations of a chapter, in the order of the text. */
export function quotationsOf(text: string): Quotation[] {
  return [...text.matchAll(QUOTATION)].map((match) => parsed(match))
}

/** Refreshes every quotation in a chapter. Throws if a source or a selected line is missing. */
export function renewed(text: string, sources: Sources): string {
  return text.replace(QUOTATION, (...match: string[]) => {
    const quotation = parsed(match)
    const head = (match[0] as string).split('\n', 1)[0]
    const body = quoted(quotation, sources)
    if (quotation.language === '') return `${head}\n${body}`
    const [path] = quotation.source.split(' ')
    const link = quotation.kind === 'code' ? `\n*From [\`${path}\`](../${path})*` : ''
    return `${head}\n\`\`\`${quotation.language}\n${body}\`\`\`${link}`
  })
}

/** The current text of a quotation, including its final line break. */
export function quoted(quotation: Quotation, sources: Sources): string {
  switch (quotation.kind) {
    case 'code':
      return listingOf(quotation, sources.fileAt)
        .map(({ text }) => `${text}\n`)
        .join('')
    case 'output':
      return `${withoutIdleColumns(quotedOutput(quotation, sources))}\n`
    case 'live': {
      const output = `${quotedOutput(quotation, sources)}\n`
      return normalised(output) === normalised(quotation.body) ? quotation.body : output
    }
    case 'diagram':
      return picture(quotation, sources)
    case 'exercises':
      return listed(sources.exercisesOf?.(quotation.source) ?? [])
  }
}

/** Splits a demo's output at its headings. Scene 0 is the text before the first heading. */
export function scenesOf(output: string): string[] {
  return output.split(/\n+(?=── )/).map((scene) => scene.trimEnd())
}

/** The command or file that a diagram names as its source. */
export function provenanceOf(diagram: string): string | null {
  return /^(?:%% |<desc>)from (.+?)(?:<\/desc>)?$/m.exec(diagram)?.[1] ?? null
}

function parsed(match: readonly (string | undefined)[]): Quotation {
  const kind = (match[1] ?? match[5]) as QuotationKind
  const [source = '', ...parts] = (match[2] ?? match[6] ?? '').split('; ')
  const part = (pattern: RegExp) =>
    parts.map((text) => pattern.exec(text)).find((found) => found !== null)

  const unknown = parts.find(
    (text) =>
      !/^((scenes|of) \d+(-\d+)?|lines \/.+\/ - \/.+\/|(line|table) \/.+\/|exit \d+)$/.test(text),
  )
  if (unknown !== undefined) {
    throw new Error(
      `${kind}: ${source}: "${unknown}" is neither "scenes 1-2", "lines /a/ - /b/" nor "exit 1"`,
    )
  }

  const scenes = part(/^scenes (\d+)(?:-(\d+))?$/)
  const of = part(/^of (\d+)(?:-(\d+))?$/)
  const ranges = parts.flatMap((text): Range[] => {
    const [, title] = /^table \/(.+)\/$/.exec(text) ?? []
    if (title !== undefined) return [[new RegExp(title), 'table']]
    const [, first, last] = /^lines? \/(.+?)\/(?: - \/(.+)\/)?$/.exec(text) ?? []
    return first === undefined
      ? []
      : [[new RegExp(first), last === undefined ? null : new RegExp(last)]]
  })

  return {
    kind,
    source,
    scenes: scenes ? [Number(scenes[1]), Number(scenes[2] ?? scenes[1])] : null,
    ranges: of ? [] : ranges,
    picked: of ? { of: [Number(of[1]), Number(of[2] ?? of[1])], ranges } : null,
    exit: Number(part(/^exit (\d+)$/)?.[1] ?? 0),
    language: match[3] ?? '',
    body: match[4] ?? match[7] ?? '',
  }
}

/** The lines that a quotation of code selects. */
export function listingOf({ source, ranges }: Quotation, fileAt: Sources['fileAt']): Line[] {
  const [path = '', ...names] = source.split(' ')
  let rest = excerpt(path, fileAt(path), names)
  if (ranges.length === 0) {
    if (names.length === 0 && rest.length > LONGEST_FILE)
      throw new Error(`${path} has ${rest.length} lines: name the piece to quote`)
    return rest
  }

  return ranges.flatMap((range, i) => {
    const texts = rest.map(({ text }) => text)
    const { lines, first } = slice(texts, range, source)
    const selected = rest.slice(first, first + lines.length)
    rest = rest.slice(first + lines.length)

    const hasGap = i > 0 && texts.slice(0, first).some((text) => text !== '')
    const gap = { text: lines[0]!.replace(/\S.*/, '// …'), number: null }
    return hasGap ? [gap, ...selected] : selected
  })
}

function quotedOutput(
  { source, scenes, ranges, picked, exit }: Quotation,
  { outputOf }: Sources,
): string {
  const output = outputOf(source, exit).trimEnd()
  const lines = ranges[0] ?? null
  if (picked !== null) {
    return pick(
      someScenes(output, picked.of, source, false).split('\n'),
      picked.ranges,
      source,
    ).join('\n')
  }

  if (scenes === null && lines === null) return `$ ${source}\n${output}`
  const before = scenes === null ? `$ ${source}` : someScenes(output, scenes, source)
  if (lines === null) return before

  const all = output.split('\n')
  const part = slice(all, lines, source)

  const names = titlesAbove(all, part.first)
  const titles = names >= 0 && isDrawn(part.lines[0]) ? [all[names]] : []
  const gap = part.fromStart ? [] : ['…']
  return [before, ...gap, ...titles, ...part.lines].join('\n')
}

function someScenes(
  output: string,
  [first, last]: readonly [number, number],
  source: string,
  withCommand = true,
): string {
  const all = scenesOf(output)
  if (last >= all.length || first > last)
    throw new Error(`${source} has the scenes 0 to ${all.length - 1}, not ${first}-${last}`)
  return (
    (first === 0 && withCommand ? `$ ${source}\n` : '') + all.slice(first, last + 1).join('\n\n')
  )
}

/**
 * The lines of these ranges, in order. Only rows that are missing from a table or a paragraph are
 * marked with …, because a selection of messages reads better without the marks.
 */
function pick(lines: readonly string[], ranges: readonly Range[], source: string): string[] {
  const picked: string[] = []
  let end = 0
  let named = false
  for (const range of ranges) {
    const { lines: found, first } = slice(lines.slice(end), range, source)
    const start = end + first
    const names = titlesAbove(lines, start)
    const between = lines.slice(end, start)
    const areMessages = isDrawn(picked.at(-1)) && isDrawn(found[0])
    if (picked.length > 0 && between.length > 0 && !areMessages)
      picked.push(between.includes('') || between.some(isDrawn) || names >= end ? '' : '…')
    if (!named && names >= 0 && isDrawn(found[0])) picked.push(lines[names] as string)
    named ||= isDrawn(found[0])
    picked.push(...found)
    end = start + found.length
  }
  return picked
}

/** Removes the columns of the hosts that do nothing in these lines. */
function withoutIdleColumns(text: string): string {
  const lines = text.split('\n')
  const titles = lines.find((line, i) => isNames(line, lines[i + 1])) ?? ''
  const starts = [...titles.matchAll(/\S+/g)].map(({ index }) => index)
  const [first = 0, second = 0] = starts

  const isInColumns = (line: string) => line === titles || isDrawn(line)
  const isBusy = (at: number) =>
    lines.some((line) => /^(?:[►✗]│.|.●|.│[◄✗])/.test(line.slice(at - 1)))
  const idle = starts.filter((at) => !isBusy(at))

  const narrowed = (line: string) =>
    idle.reduceRight(
      (rest, at) => rest.slice(0, at - 1) + rest.slice(at - 1 + second - first),
      line,
    )
  return lines.map((line) => (isInColumns(line) ? narrowed(line).trimEnd() : line)).join('\n')
}

/** The index of the last column titles before this line, or -1. */
function titlesAbove(lines: readonly string[], index: number): number {
  return lines.findLastIndex((line, i) => i < index && isNames(line, lines[i + 1]))
}

/** True for the line of column titles above a block of messages. */
function isNames(line: string, next: string | undefined): boolean {
  return line.trim() !== '' && !isDrawn(line) && isDrawn(next) && /^ /.test(line)
}

function isDrawn(line: string | undefined): boolean {
  return line !== undefined && /[│●]/.test(line)
}

/**
 * From the first line that matches `from` to the next one that matches `to` (perhaps the same
 * line).
 */
function slice(lines: readonly string[], [from, to]: Range, source: string) {
  const first = lines.findIndex((line) => from.test(line))
  const endOfRun = (continues: (line: string) => boolean) => {
    const next = lines.findIndex((line, i) => i > first && !continues(line))
    return (next < 0 ? lines.length : next) - 1
  }
  const last =
    to instanceof RegExp
      ? lines.findIndex((line, i) => i >= first && to.test(line))
      : endOfRun(to === 'table' ? (line) => line.trim() !== '' : isContinuation)
  if (first < 0 || last < 0) {
    const selector = to instanceof RegExp ? `lines ${from} - ${to}` : `${to ?? 'line'} ${from}`
    throw new Error(
      `${source} has no ${selector}. On the page, correct ${first < 0 ? from : to} in the ` +
        'comment above the quotation. Then type: npm run chapter renew',
    )
  }

  return {
    lines: lines.slice(first, last + 1),
    first,
    fromStart: first === 0,
  }
}

/** True for the continuation of a wrapped note, which has no sender's mark. */
function isContinuation(line: string): boolean {
  return line.includes('│') && !/[●►◄✗]/.test(line)
}

/** The image of a diagram, with the author's alt text, or else its title. */
function picture({ source, body }: Quotation, { fileAt }: Sources): string {
  const text = fileAt(source)
  const from = provenanceOf(text)
  if (from === null) throw new Error(`${source} does not say from what it was made`)
  const description =
    /^!\[(.*?)\]/.exec(body)?.[1] ?? /<title>(.*)<\/title>/.exec(text)?.[1] ?? from
  return `![${description}](../${source.replace(/\.mmd$/, '.svg')})\n`
}

/** The sentences that introduce a chapter's exercises. */
export function wayIn(id: string): string {
  return `Type \`npm run learn -- ${id}\` to begin. Your file is checked each time you save it.`
}

function listed(exercises: readonly Exercise[]): string {
  const items = exercises.map(
    ({ id, title, minutes }) =>
      `- [${id} · ${title}](../exercises/${id}/README.md) (about ${minutes} minutes)\n`,
  )
  if (items.length === 0) return 'This chapter has no exercises of its own.\n'
  return [`${wayIn(exercises[0]?.id ?? '')}\n`, ...items].join('')
}
