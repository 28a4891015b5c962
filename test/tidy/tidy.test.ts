import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import ts from 'typescript'
import { describe, expect, it } from 'vitest'
import { folderOf } from '../../tools/import-rules.ts'
import { root } from '../../tools/root.ts'
import { allSources, nodesOf, parse, place, type Source, sources } from '../../tools/source.ts'

/** The longest function that a reader has to keep in mind, in lines. */
const longestFunction = 100
/** The shortest comment that can be called a page of theory, in lines. */
const shortestTheory = 20

const src = sources('src')
const everything = allSources()

describe('the source', () => {
  it('has an index.ts in every folder of src/, which opens with a page of theory', () => {
    const folders = [...new Set(src.map((file) => folderOf(file.path)))].filter(
      (folder) => folder !== '' && folder !== 'cli',
    )
    expect(folders.flatMap((folder) => indexErrors(folder, src))).toEqual([])
  })

  it(`no function in src/ is longer than ${longestFunction} lines`, () => {
    expect(src.flatMap(longFunctions)).toEqual([])
  })

  it('has at most 36 files in a folder of src/', () => {
    const counts = new Map<string, number>()
    for (const { path } of src) counts.set(dirname(path), (counts.get(dirname(path)) ?? 0) + 1)
    expect([...counts].filter(([, count]) => count > 36)).toEqual([])
  })

  it('has no line over 100 columns, unless one string literal makes it so', () => {
    expect(everything.flatMap(wideLines)).toEqual([])
  })

  it('has no unfinished work, and no file without type checks', () => {
    expect(
      everything.filter((file) => !file.path.startsWith('test/tidy/')).flatMap(leftovers),
    ).toEqual([])
  })

  it('the lockfiles name no registry', () => {
    const lockfiles = ['package-lock.json', 'diagrams/package-lock.json', 'site/package-lock.json']
    expect(
      lockfiles.filter((path) => /"resolved"/.test(readFileSync(join(root, path), 'utf8'))),
    ).toEqual([])
  })
})

describe('the checks of the source', () => {
  it('detect a missing index.ts, and one without theory', () => {
    const theory = `/**\n${' * A line.\n'.repeat(shortestTheory)} */\nexport * from './a.ts'`
    expect(indexErrors('zab', [parse('src/zab/a.ts', '')])).toEqual(['src/zab: no index.ts'])
    expect(
      indexErrors('zab', [parse('src/zab/index.ts', `/** Zab. */\nexport * from './a.ts'`)]),
    ).toEqual(['src/zab/index.ts: no page of theory'])
    expect(
      indexErrors('zab', [parse('src/zab/index.ts', `export const a = 1\n${theory}`)]),
    ).toEqual(['src/zab/index.ts: no page of theory'])
    expect(indexErrors('zab', [parse('src/zab/index.ts', theory)])).toEqual([])
  })

  it('detect a long function', () => {
    const body = (lines: number) =>
      parse('src/a.ts', `class A {\n  method() {\n${'    f()\n'.repeat(lines)}  }\n}`)
    expect(longFunctions(body(longestFunction - 2))).toEqual([])
    expect(longFunctions(body(longestFunction - 1))).toEqual(['src/a.ts:2: 101 lines'])
  })

  it('detect a wide comment, and accept a long string', () => {
    const long = 'x'.repeat(100)
    expect(wideLines(parse('a.ts', `f('${long}')\n// ${long}`))).toEqual(['a.ts:2'])
  })
})

function indexErrors(folder: string, files: readonly Source[]): string[] {
  const index = files.find((file) => file.path === `src/${folder}/index.ts`)
  if (!index) return [`src/${folder}: no index.ts`]
  const theory = /^\/\*\*[\s\S]*?\*\//.exec(index.text)?.[0] ?? ''
  return theory.split('\n').length < shortestTheory ? [`${index.path}: no page of theory`] : []
}

function longFunctions(file: Source): string[] {
  const lineAt = (position: number) => file.tree.getLineAndCharacterOfPosition(position).line
  return [...nodesOf(file.tree)]
    .filter((node) => ts.isFunctionLike(node) && 'body' in node)
    .map((node) => ({ node, lines: lineAt(node.end) - lineAt(node.getStart(file.tree)) + 1 }))
    .filter(({ lines }) => lines > longestFunction)
    .map(({ node, lines }) => `${place(file, node)}: ${lines} lines`)
}

function wideLines({ path, text, tree }: Source): string[] {
  const wide = text.split(/\r?\n/).flatMap((line, i) => ([...line].length > 100 ? [i] : []))
  if (wide.length === 0) return []
  const literals = [...nodesOf(tree)].filter(
    (node) =>
      ts.isStringLiteralLike(node) ||
      ts.isRegularExpressionLiteral(node) ||
      ts.isTemplateLiteralToken(node),
  )
  const starts = tree.getLineStarts()
  return wide
    .filter((i) => {
      const [start, end] = [starts[i] as number, tree.getLineEndOfPosition(starts[i] as number)]
      const overlap = (node: ts.Node) => Math.min(end, node.end) - Math.max(start, node.getStart())
      // A literal that is shorter than half a line is not the cause.
      return !literals.some((node) => overlap(node) >= Math.max(50, end - start - 100))
    })
    .map((i) => `${path}:${i + 1}`)
}

function leftovers(file: Source): string[] {
  const undone = /\b(TODO|FIXME|XXX|HACK)\b|@ts-nocheck/
  return file.text
    .split('\n')
    .flatMap((line, i) => (undone.test(line) ? [`${file.path}:${i + 1}: ${line.trim()}`] : []))
}
