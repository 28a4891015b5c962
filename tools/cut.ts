/**
 * Cuts exercises out of the source: a starter or a variant is the source file with some bodies
 * replaced.
 */
import { posix } from 'node:path'
import ts from 'typescript'
import { versionLine } from '../src/cli/source-version.ts'

/** What an exercise takes out of a source file. */
export interface Cut {
  /**
   * The file that the reader's file replaces, from the root of the checkout. It contains the
   * reference solution.
   */
  readonly source: string
  /**
   * The functions whose bodies are cut out: `supersedes`, `ExpiryQueue.update`,
   * `majority.containsQuorum` (a function inside another).
   */
  readonly cut: readonly string[]
  /** Declarations that are left out of the starter: helpers that would give the answer away. */
  readonly hide?: readonly string[]
  /** Flawed bodies for the functions in `cut`, if the reader is to repair them. */
  readonly draft?: Readonly<Record<string, string>>
}

/** Another solution, as a change of the reference. */
export interface Variant {
  readonly name: string
  /** Each text must occur exactly once in the source; it is replaced by the second one. */
  readonly edits?: readonly (readonly [from: string, to: string])[]
  /**
   * New bodies of functions, without the braces, by the name under which {@link Cut.cut} would
   * list them.
   */
  readonly bodies?: Readonly<Record<string, string>>
}

/** What a body that the reader has to write throws. */
export const NOT_SOLVED = 'not solved yet'

/** A pattern for the white space and the comments between two tokens. */
const GAP = String.raw`(?:\s|//.*\n|/\*(?:(?!\*/)[^])*\*/)*`

/** A range of offsets in a text. */
export interface Range {
  readonly start: number
  readonly end: number
}

/** Replaces a range of a text. */
export interface Edit extends Range {
  readonly text: string
  /** The order of insertions at the same position. */
  readonly order?: number
}

/**
 * The learner's initial file: the source without the cut bodies and hidden helpers, with imports
 * that work from `my/`, and with a header that says what to do.
 *
 * @param text the source
 * @param id the exercise's id
 * @param importsFrom turns a path from the repository's root into an import specifier
 */
export function starterOf(
  text: string,
  id: string,
  exercise: Cut,
  importsFrom: (path: string) => string,
): string {
  const { source, cut, hide = [], draft } = exercise
  const tree = parse(text)
  const bodies = cut.map((name) =>
    replaceBody(text, tree, name, draft?.[name]?.trim() ?? `throw new Error('${NOT_SOLVED}')`),
  )
  const hidden = hide.map((name): Edit => ({ ...declarationOf(tree, name), text: '' }))

  const task = draft ? 'Repair these functions' : `Write the bodies that throw '${NOT_SOLVED}'`
  const head = [
    `// Exercise ${id}. It takes the place of: ${source}`,
    `// ${task}. The task: exercises/${id}/README.md`,
    `// The verdict, at each save: npm run learn -- ${id}`,
    versionLine(text),
    '',
  ]

  const edits = [...bodies, ...hidden, ...relocate(text, tree, source, importsFrom)]
  return `${head.join('\n')}\n${apply(text, edits)}`
}

/**
 * Applies a variant, and adjusts the imports for another folder. Throws if an edit does not match.
 */
export function variantOf(
  text: string,
  source: string,
  variant: Variant,
  importsFrom: (path: string) => string,
): string {
  const changed = changedSource(text, variant, source)
  return apply(changed, relocate(changed, parse(changed), source, importsFrom))
}

/** Applies a variant to the source. Throws if an edit does not match. */
export function changedSource(
  text: string,
  { name, edits = [], bodies = {} }: Variant,
  source = 'the source',
): string {
  let changed = text
  for (const [from, to] of edits) {
    const places = occurrencesOf(from, changed)
    const times = places.length
    if (times !== 1) {
      throw new Error(
        `The edit of ${name} no longer fits. Its text occurs ${times} times in ${source}, ` +
          `not once:\n${from}\n` +
          "Undo the change to these lines, or update the edit. It is in the exercise's " +
          "variants.ts, in the chapter's broken.ts, or in exercises/build/mistakes/.",
      )
    }
    changed = apply(changed, [{ ...places[0]!, text: to }])
  }
  for (const [path, body] of Object.entries(bodies))
    changed = apply(changed, [replaceBody(changed, parse(changed), path, body.trim())])
  return changed
}

/**
 * Finds a piece of code in a source. If the exact text is not there, line breaks, comments and
 * trailing commas are ignored, so that an edit still fits after a line was wrapped or explained.
 */
export function occurrencesOf(code: string, text: string): Range[] {
  const quote = (literal: string) => literal.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&')
  const find = (pattern: string) =>
    [...text.matchAll(new RegExp(pattern, 'g'))].map(({ index, 0: found }) => ({
      start: index,
      end: index + found.length,
    }))

  const exact = find(quote(code))
  if (exact.length > 0) return exact

  const tokens = (code.match(/\w+|\S/g) ?? []).map(quote)
  const spaced = tokens.map((token, i) => {
    if (i === 0) return token
    return /[)\]}]/.test(token) ? `,?${GAP}${token}` : `${GAP}${token}`
  })
  return find(
    `${code.startsWith(' ') ? ' *' : ''}${spaced.join('')}${code.endsWith('\n') ? '\n' : ''}`,
  )
}

/** The bodies of the functions with these names. */
export function bodiesOf(text: string, names: readonly string[]): Range[] {
  const tree = parse(text)
  return names
    .map((name) => functionNamed(tree, name).body)
    .map((body) => ({ start: body.getStart(tree), end: body.end }))
}

/** The source as a syntax tree with parents. */
export function parse(text: string): ts.SourceFile {
  return ts.createSourceFile('source.ts', text, ts.ScriptTarget.ES2023, true)
}

/** Applies edits that do not overlap. */
export function apply(text: string, edits: readonly Edit[]): string {
  const backwards = edits.toSorted((a, b) => b.start - a.start || (b.order ?? 0) - (a.order ?? 0))
  let changed = text
  for (const { start, end, text: put } of backwards)
    changed = changed.slice(0, start) + put + changed.slice(end)
  return changed
}

function replaceBody(text: string, tree: ts.SourceFile, name: string, statements: string): Edit {
  const body = functionNamed(tree, name).body
  const start = body.getStart(tree)
  const lineStart = text.lastIndexOf('\n', start) + 1
  const indent = /^ */.exec(text.slice(lineStart))?.[0] ?? ''
  const lines = statements
    .split('\n')
    .map((line) => (line.trim() === '' ? '' : `${indent}  ${line}`))
  return { start, end: body.end, text: `{\n${lines.join('\n')}\n${indent}}` }
}

/** The function that a path of names, such as `ExpiryQueue.poll`, leads to. */
export function functionNamed(
  tree: ts.SourceFile,
  path: string,
): ts.SignatureDeclaration & { readonly body: ts.Node } {
  let node: ts.Node = tree
  for (const name of path.split('.')) node = nodeNamed(node, name, path)
  const value =
    ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node) ? node.initializer : node
  if (value === undefined || !ts.isFunctionLike(value) || !('body' in value) || !value.body)
    throw new Error(`${path} is not a function with a body`)
  return value as ts.SignatureDeclaration & { readonly body: ts.Node }
}

/** From the start of its comment to the end of its last line. */
function declarationOf(tree: ts.SourceFile, path: string): Range {
  let place: ts.Node = tree
  for (const name of path.split('.')) place = nodeNamed(place, name, path)
  return { start: place.getFullStart(), end: place.end }
}

function nodeNamed(within: ts.Node, name: string, path: string): ts.Node {
  const found: ts.Node[] = []
  const visit = (node: ts.Node): void => {
    if (node !== within && isNamed(node, name)) found.push(node)
    else ts.forEachChild(node, visit)
  }
  ts.forEachChild(within, visit)
  const [only] = found
  if (only === undefined || found.length > 1)
    throw new Error(`${found.length} declarations are called ${name} (${path}), not one`)
  return only
}

function isNamed(node: ts.Node, name: string): boolean {
  const declares =
    ts.isFunctionDeclaration(node) ||
    ts.isClassDeclaration(node) ||
    ts.isMethodDeclaration(node) ||
    ts.isPropertyAssignment(node) ||
    ts.isVariableDeclaration(node) ||
    ts.isGetAccessorDeclaration(node)
  return declares && node.name !== undefined && node.name.getText() === name
}

/** Rewrites the relative imports so that they work from another folder. */
function relocate(
  text: string,
  tree: ts.SourceFile,
  source: string,
  importsFrom: (path: string) => string,
): Edit[] {
  const edits: Edit[] = []
  for (const statement of tree.statements) {
    if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) continue
    const specifier = statement.moduleSpecifier
    if (
      specifier === undefined ||
      !ts.isStringLiteral(specifier) ||
      !specifier.text.startsWith('.')
    )
      continue
    const path = posix.join(posix.dirname(source), specifier.text)
    const quote = text[specifier.getStart(tree)] ?? "'"
    edits.push({
      start: specifier.getStart(tree),
      end: specifier.end,
      text: `${quote}${importsFrom(path)}${quote}`,
    })
  }
  return edits
}
