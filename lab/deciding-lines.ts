/** Finds the lines that make a decision: for each note of a machine, and for a scene's step. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, posix, sep } from 'node:path'
import ts from 'typescript'
import type { CodeLocation } from '../chapters/support/deciding-code.ts'
import { nodesOf, parse, type Source } from '../tools/source.ts'

export interface DecidingLines {
  readonly note: string
  /** A regular expression for the note's sentence, because a name alone can be ambiguous. */
  readonly pattern: string
  readonly path: string
  readonly function: string
  readonly first: number
  readonly last: number
  /** Of several decisions in one step, that with the highest rank is shown first. */
  readonly rank: number
}

const SYNC = 'src/zab/sync-decision.ts'

/**
 * Most notes are emitted where the decision is made. These are emitted by a function that only
 * carries the decision out. A row has the note, its sentence, and the file and the text of the
 * deciding statements. The rarest decisions come first.
 */
export const RULES = [
  ['sync-decided', 'sends TRUNC', SYNC, "return { kind: 'TRUNC'"],
  ['sync-decided', 'sends SNAP', SYNC, "return { kind: 'SNAP'"],
  ['sync-decided', 'sends DIFF.* and ', SYNC, "return { kind: 'DIFF', zxid: max"],
  ['log-read', 'reads its log files', SYNC, "return { kind: 'LOG'"],
  ['committed', 'the leader commits', 'src/zab/broadcast.ts', 'while (state.outstandingProposals'],
  ['vote-adopted', 'adopts the vote', 'src/election/supersedes.ts', 'return candidate.'],
  ['sync-decided', 'sends DIFF', SYNC, "return { kind: 'DIFF'"],
] as const

/** Of the entries that match a note, the first is the right one. */
export function decidingLines(root: string): DecidingLines[] {
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .flatMap((name) => {
      const path = `src/${name.replaceAll(sep, '/')}`
      const text = readFileSync(join(root, path), 'utf8')
      const matters = /\bnote(\(|s\.\w+\()/.test(text) || RULES.some((rule) => rule[2] === path)
      return matters ? parse(path, text) : []
    })
  const ruled = RULES.flatMap(([note, pattern, path, start], i) => {
    const file = files.find((one) => one.path === path)
    const found = [...(file ? nodesOf(file.tree) : [])]
      .filter((node) => ts.isStatement(node) && node.getText().startsWith(start))
      .map(linesAround)
    // A reader may have edited the rule. Then the note leads to where it is emitted.
    if (found[0] === undefined) return []
    return { note, pattern, ...found[0], last: found.at(-1)!.last, rank: RULES.length - i }
  })
  const emitted = files.flatMap((file) =>
    callsOf(/^(note|warning)$/, file).flatMap((call) => {
      const [name, sentence] = call.arguments
      const emitter = emitterOf(call, files)
      if (!name || !sentence || !emitter) return []
      const lines = { pattern: patternOf(sentence), ...linesAround(emitter), rank: 0 }
      const names = [...nodesOf(name)].filter(ts.isStringLiteral)
      return names.map(({ text }) => ({ note: text, ...lines }))
    }),
  )
  return [...ruled, ...emitted.sort((a, b) => b.pattern.length - a.pattern.length)]
}

/** Null if a reader has edited the file so that it no longer has this function or statement. */
export function linesOfFunction(root: string, name: string, [path, start]: CodeLocation) {
  const { tree } = parse(path, readFileSync(join(root, path), 'utf8'))
  const node = [...nodesOf(tree)].find(
    (one) =>
      functionOf(one) === name &&
      (start === undefined || (ts.isStatement(one) && one.getText().startsWith(start))),
  )
  if (node === undefined) return null
  const lineAt = (position: number) => tree.getLineAndCharacterOfPosition(position).line + 1
  return { path, function: name, first: lineAt(node.getStart()), last: lineAt(node.end) }
}

function callsOf(callee: RegExp, { tree }: Source): ts.CallExpression[] {
  const calls = [...nodesOf(tree)].filter(ts.isCallExpression)
  return calls.filter(({ expression }) => callee.test(expression.getText()))
}

/** A `notes.ts` only words the sentence. Another file of its folder emits it. */
function emitterOf(call: ts.Node, files: readonly Source[]): ts.Node | undefined {
  const { dir, base } = posix.parse(call.getSourceFile().fileName)
  if (base !== 'notes.ts') return call
  const callee = `notes.${functionOf(call)}`
  return files
    .filter(({ path, text }) => path.startsWith(`${dir}/`) && text.includes(`${callee}(`))
    .flatMap((file) => callsOf(new RegExp(`^${callee}$`), file))[0]
}

/** The name of the method or top-level function that contains a node. */
function functionOf(node: ts.Node): string {
  const owner = ts.findAncestor(
    node,
    (one): one is ts.NamedDeclaration =>
      ts.isFunctionDeclaration(one) ||
      ts.isMethodDeclaration(one) ||
      (ts.isVariableDeclaration(one) && ts.isSourceFile(one.parent.parent.parent)),
  )
  return owner?.name?.getText() ?? ''
}

/** The branch that contains a node, with its condition, or else the node's paragraph. */
function linesAround(node: ts.Node) {
  const file = node.getSourceFile()
  const lineAt = (position: number) => file.getLineAndCharacterOfPosition(position).line + 1
  const scope =
    ts.findAncestor(
      node,
      (one) => ts.isIfStatement(one) || ts.isCaseOrDefaultClause(one) || ts.isFunctionLike(one),
    ) ?? file
  const end = ts.isIfStatement(scope) ? Math.max(scope.thenStatement.end, node.end) : scope.end

  const lines = file.text.split('\n').map((line) => line.trim())
  let first = lineAt(node.getStart())
  let last = lineAt(node.end)
  while (first > lineAt(scope.getStart()) && lines[first - 2] !== '') first--
  while (last < lineAt(end) && lines[last] !== '') last++
  return { path: file.fileName, function: functionOf(node), first, last }
}

function patternOf(sentence: ts.Node): string {
  const escaped = (text: string) => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
  if (ts.isStringLiteralLike(sentence)) return escaped(sentence.text)
  if (ts.isBinaryExpression(sentence)) return patternOf(sentence.left) + patternOf(sentence.right)
  if (!ts.isTemplateExpression(sentence)) return '.*'
  const parts = [sentence.head, ...sentence.templateSpans.map(({ literal }) => literal)]
  return parts.map(({ text }) => escaped(text)).join('.*')
}
