/**
 * Rejects constructs with which a learner's file could bypass its checks. The website does the
 * same, so this needs no Node.
 */
import ts from 'typescript'
import type { Entry } from './catalogue.ts'

/** A place in the reader's file with what is wrong there. */
export interface Objection {
  /** From 1. */
  readonly line: number
  /** Offsets in the text, if the place is more exact than the line. */
  readonly range?: { readonly from: number; readonly to: number }
  readonly message: string
}

/** Globals through which code could reach its checks, or end them. */
const OUTSIDE = ['process', 'globalThis', 'global', 'eval', 'Function', 'require']

const NO_RECIPES = 'the library’s recipes are not allowed here: write this part yourself'

type Guarded = Pick<Entry, 'source' | 'mine' | 'id' | 'forbidsRecipes'>
type Judge = (node: ts.Node) => string | null

/** Everything in an exercise's file that does not belong there. */
export function objectionsTo(text: string, entry: Guarded): Objection[] {
  const { id, forbidsRecipes } = entry
  if (text.trim() === '') {
    return [
      { line: 1, message: `the file is empty; npm run learn -- reset ${id} gives you a fresh one` },
    ]
  }
  const objections = objectionsIn(text, [...OUTSIDE, 'Date', 'Reflect'], (node) => {
    if (node.kind === ts.SyntaxKind.AnyKeyword) {
      return '`any` switches the compiler’s checks off: write the real type'
    }
    if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) {
      return faultOfImport(node.moduleSpecifier, entry)
    }
    if (isDynamicImport(node)) {
      return faultOfImport(node.arguments[0], entry) === NO_RECIPES ? NO_RECIPES : null
    }
    // This recipe is part of the client.
    if (forbidsRecipes && ts.isIdentifier(node) && node.text === 'createProtected') {
      const isImported = ts.isImportSpecifier(node.parent) || ts.isBindingElement(node.parent)
      if (isImported || ts.isPropertyAccessExpression(node.parent)) return NO_RECIPES
    }
    const isPrototype = ts.isPropertyAccessExpression(node) && node.name.text === 'prototype'
    return isPrototype ? 'do not change prototypes: other code depends on them' : null
  })
  text.split('\n').forEach((line, i) => {
    if (!/@ts-(ignore|nocheck|expect-error)/.test(line)) return
    const message = 'do not switch the compiler off: fix the error that it reports'
    objections.push({ line: i + 1, message })
  })
  return objections
}

/** True if the library does the exercise's work. A type or a forgotten import does none. */
export function usesForbiddenRecipe(text: string, entry: Guarded): boolean {
  // The compiler drops the imports that no code uses.
  const code = ts.transpile(text, { target: ts.ScriptTarget.ES2023 })
  return objectionsTo(code, entry).some(({ message }) => message === NO_RECIPES)
}

/** The objections to a stage's file. Types are not graded there, and the bundler judges imports. */
export function objectionsToStageFile(text: string): Objection[] {
  return objectionsIn(text, OUTSIDE, () => null)
}

function objectionsIn(text: string, globals: readonly string[], judge: Judge): Objection[] {
  const tree = ts.createSourceFile('source.ts', text, ts.ScriptTarget.ES2023, true)
  const nodes: ts.Node[] = []
  const collect = (node: ts.Node): void => {
    nodes.push(node)
    ts.forEachChild(node, collect)
  }
  collect(tree)

  const faultOf: Judge = (node) => {
    if (isDynamicImport(node)) {
      return judge(node) ?? 'import() is not allowed here: import at the top of the file'
    }
    if (ts.isIdentifier(node) && globals.includes(node.text) && isGlobal(node, nodes)) {
      return `${node.text} is not allowed here: this code may use only what it is given`
    }
    return judge(node)
  }

  return nodes.flatMap((node) => {
    const message = faultOf(node)
    if (message === null) return []
    return { line: tree.getLineAndCharacterOfPosition(node.getStart(tree)).line + 1, message }
  })
}

function isDynamicImport(node: ts.Node): node is ts.CallExpression {
  return ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword
}

function faultOfImport(
  specifier: ts.Expression | undefined,
  { source, mine, forbidsRecipes }: Guarded,
): string | null {
  if (specifier === undefined || !ts.isStringLiteral(specifier)) return null
  if (!specifier.text.startsWith('.'))
    return `${specifier.text} is a package: everything that you need is in src/`

  const checkout = 'file:///checkout/'
  const path = new URL(specifier.text, checkout + mine).href.replace(checkout, '')
  if (path === source) return 'this imports the solution'
  if (forbidsRecipes && path.startsWith('src/recipes/')) return NO_RECIPES
  return /^(src\/|exercises\/support\/[^/]+$)/.test(path)
    ? null
    : `${specifier.text} is not a file of src/`
}

/** False for the name of a member or a type, and for a name that an enclosing scope declares. */
function isGlobal(node: ts.Identifier, nodes: readonly ts.Node[]): boolean {
  const { parent } = node
  const isName = 'name' in parent && parent.name === node
  if (isName && !ts.isShorthandPropertyAssignment(parent)) return false
  if (ts.isTypeReferenceNode(parent)) return false
  return !nodes.some((other) => {
    const isDeclaration =
      ts.isVariableDeclaration(other) ||
      ts.isBindingElement(other) ||
      ts.isParameter(other) ||
      ts.isImportSpecifier(other) ||
      (ts.isFunctionDeclaration(other) && other.body !== undefined)
    if (!isDeclaration || other.name?.getText() !== node.text) return false
    if (ts.getCombinedModifierFlags(other) & ts.ModifierFlags.Ambient) return false
    const scope = ts.findAncestor(
      other.parent,
      (each) => ts.isBlock(each) || ts.isFunctionLike(each),
    )
    return scope === undefined || (scope.pos <= node.pos && node.end <= scope.end)
  })
}
