/**
 * Carries a learner's solution over to today's source. A file in `my/` is a whole copy of a source
 * file, so an update of the course makes the code around the learner's functions stale.
 */
import { posix } from 'node:path'
import ts from 'typescript'
import { apply, type Edit, functionNamed, parse } from '../../tools/cut.ts'

/** Folders that a released solution may import from, and where they are today. */
const MOVED: readonly (readonly [from: string, to: string])[] = [
  ['src/hosts/simulation/', 'src/simulator/'],
]

/**
 * Returns `starter` with the learner's bodies of the functions in `cut`, and with every helper,
 * class member and import that these bodies need and `starter` lacks.
 * Throws if one of the functions is missing in `saved`.
 */
export function carryOver(saved: string, starter: string, cut: readonly string[]): string {
  const from = parse(saved)
  const to = parse(starter)
  const pairs = cut.map((name) => ({
    theirs: functionNamed(from, name),
    ours: functionNamed(to, name),
  }))

  return apply(starter, [...pairs.flatMap(copyBody), ...copyHelpers(pairs)])
}

/** One function, in the learner's file (`theirs`) and in today's starter (`ours`). */
type Pair = Readonly<Record<'theirs' | 'ours', ReturnType<typeof functionNamed>>>

function copyBody({ theirs, ours }: Pair): Edit[] {
  const edits = [replace(ours.body, theirs.body)]
  // The body uses the learner's names for the parameters.
  for (const [i, parameter] of ours.parameters.entries()) {
    const own = theirs.parameters[i]
    if (own !== undefined) edits.push(replace(parameter.name, own.name))
  }
  return edits
}

/** Copies each declaration that the learner's bodies need and the starter lacks. */
function copyHelpers(pairs: readonly Pair[]): Edit[] {
  const scopes = matchScopes(pairs)
  const names = new Set(pairs.flatMap(({ theirs }) => identifiersIn(theirs.body)))
  const copied = new Set<ts.Node>()
  const edits: Edit[] = []

  // The loop also visits the names that it adds, so it finds the helpers of helpers.
  for (const name of names) {
    for (const { helper, target } of missingDeclarations(scopes, name)) {
      if (copied.has(helper)) continue
      edits.push(insertion(helper, name, target))

      // An import is copied one name at a time, so another name may need it again.
      if (ts.isImportDeclaration(helper)) continue
      copied.add(helper)
      for (const used of identifiersIn(helper)) names.add(used)
    }
  }
  return edits
}

/** Maps each scope around the learner's functions to the same scope in the starter. */
function matchScopes(pairs: readonly Pair[]): Map<ts.Node, ts.Node> {
  const scopes = new Map<ts.Node, ts.Node>()
  for (const { theirs, ours } of pairs) {
    const ourScopes = scopesAround(ours)
    for (const [i, scope] of scopesAround(theirs).entries()) {
      const same = ourScopes[i]
      if (same !== undefined) scopes.set(scope, same)
    }
  }
  return scopes
}

/** The learner's declarations of a name, each with the starter's scope that lacks it. */
function* missingDeclarations(scopes: ReadonlyMap<ts.Node, ts.Node>, name: string) {
  for (const [scope, target] of scopes) {
    if (declarationsOf(target, name).length > 0) continue
    for (const helper of declarationsOf(scope, name)) yield { helper, target }
  }
}

function replace(ours: ts.Node, theirs: ts.Node): Edit {
  return { start: ours.getStart(), end: ours.end, text: theirs.getText() }
}

/** The file, classes and blocks that contain a node, from the outside in. */
function scopesAround(node: ts.Node): ts.Node[] {
  const { parent } = node
  if (ts.isSourceFile(parent)) return [parent]
  const isScope = ts.isClassDeclaration(parent) || ts.isBlock(parent)
  return isScope ? [...scopesAround(parent), parent] : scopesAround(parent)
}

function childrenOf(scope: ts.Node): readonly ts.Node[] {
  return ts.isClassDeclaration(scope) ? scope.members : (scope as ts.Block).statements
}

function identifiersIn(node: ts.Node, found: string[] = []): string[] {
  if (ts.isMemberName(node)) found.push(node.text)
  ts.forEachChild(node, (child) => void identifiersIn(child, found))
  return found
}

/** The statements or members of a scope that declare a name. */
function declarationsOf(scope: ts.Node, name: string): ts.Node[] {
  return childrenOf(scope).filter((node) => {
    if (ts.isImportDeclaration(node)) return importOf(node, name) !== undefined
    const declared = ts.isVariableStatement(node)
      ? node.declarationList.declarations.map((declaration) => declaration.name)
      : [ts.getNameOfDeclaration(node as ts.Declaration)]
    return declared.some((names) => names !== undefined && identifiersIn(names).includes(name))
  })
}

function importOf({ importClause }: ts.ImportDeclaration, name: string): string | undefined {
  const bindings = importClause?.namedBindings
  if (bindings === undefined) return undefined
  const keyword = importClause?.isTypeOnly ? 'import type' : 'import'
  if (ts.isNamespaceImport(bindings))
    return bindings.name.text === name ? `${keyword} ${bindings.getText()}` : undefined
  const element = bindings.elements.find((each) => each.name.text === name)
  return element && `${keyword} { ${element.getText()} }`
}

/** Adds an import after the other imports, and a helper at the end of its scope. */
function insertion(helper: ts.Node, name: string, scope: ts.Node): Edit {
  const children = childrenOf(scope)
  if (ts.isImportDeclaration(helper)) {
    let path = posix.normalize((helper.moduleSpecifier as ts.StringLiteral).text)
    for (const [from, to] of MOVED) path = path.replace(from, to)
    const at = children.findLast(ts.isImportDeclaration)?.end ?? 0
    const line = `${importOf(helper, name)} from '${path}'`
    return { start: at, end: at, text: at === 0 ? `${line}\n` : `\n${line}` }
  }
  // In a function, the helper must come before the final `return`.
  const last = children.at(-1) as ts.Node
  const at = ts.isReturnStatement(last) ? last.getFullStart() : last.end
  return { start: at, end: at, text: helper.getFullText(), order: helper.pos }
}
