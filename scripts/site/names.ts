/** Asks the TypeScript compiler where each name of the published source is defined. */
import { join, relative, sep } from 'node:path'
import ts from 'typescript'
import { root } from '../book/library.ts'
import type { CodeIndex, Definition, Name, Place } from './code-index.ts'
import { entryOf } from './places.ts'

/** Type inference is slow, so other files, such as tests, link only what they import. */
const FULLY_LINKED = /^(src|chapters|examples|exercises\/build\/reference)\//
/** A longer type or comment is cut off, in characters. */
const MAX_LENGTH = 600

export class Names {
  /** The given files and all published files that they import, by their paths. */
  readonly files = new Map<string, ts.SourceFile>()
  /** The functions and methods of `src/`. */
  readonly functions: (Place & { readonly name: string })[] = []
  private readonly paths = new Map<ts.SourceFile, string>()
  private readonly checker: ts.TypeChecker
  private readonly definitions = new Map<ts.Node, Definition>()
  private readonly implementations = new Map<ts.Node, Place[]>()

  constructor(paths: readonly string[]) {
    const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile)
    const { options } = ts.parseJsonConfigFileContent(config, ts.sys, root)
    const scripts = paths.filter((path) => /\.[mc]?[jt]sx?$/.test(path))
    const program = ts.createProgram(
      scripts.map((path) => join(root, path)),
      { ...options, jsx: ts.JsxEmit.Preserve },
    )
    this.checker = program.getTypeChecker()

    for (const file of program.getSourceFiles()) {
      const path = relative(root, file.fileName).replaceAll(sep, '/')
      if (entryOf(path) === null) continue
      this.files.set(path, file)
      this.paths.set(file, path)
    }

    for (const [path, file] of this.files)
      if (path.startsWith('src/')) visit(file, (node) => this.collectFunction(node))
  }

  /** A file in another language has no names. */
  of(path: string): Pick<CodeIndex, 'names' | 'definitions' | 'implementations'> {
    const file = this.files.get(path)
    if (file === undefined) return { names: [], definitions: [], implementations: {} }

    const names: Name[] = []
    const indices = new Map<Definition, number>()
    const implementations: Record<number, Place[]> = {}
    const imported = new Set<string>()
    const isFullyLinked = FULLY_LINKED.test(path)

    visit(file, (node) => {
      const places = this.implementations.get(node)
      if (places !== undefined) implementations[this.placeOf(node).last] = places

      if (ts.isImportSpecifier(node)) imported.add(node.name.text)
      const isName = ts.isIdentifier(node) && (isFullyLinked || imported.has(node.text))
      const definition = isName || isModuleName(node) ? this.definitionOf(node) : null
      if (definition === null) return

      if (!indices.has(definition)) indices.set(definition, indices.size)
      const { line, character } = file.getLineAndCharacterOfPosition(node.getStart())
      names.push([line + 1, character, node.getWidth(), indices.get(definition)!])
    })

    return { names, definitions: [...indices.keys()], implementations }
  }

  private collectFunction(node: ts.Node): void {
    const isShorthand =
      ts.isShorthandPropertyAssignment(node) &&
      this.checker.getTypeAtLocation(node).getCallSignatures().length > 0
    if (!isShorthand && !isNamedFunction(node)) return
    const { parent } = node
    const name = node.name.getText()
    const place = this.placeOf(node)
    if (!isShorthand && !isLocal(node) && !ts.isPropertyAssignment(node))
      this.functions.push({ name, ...place })

    // A call through an interface leads to its signature, from where a reader needs a way on.
    const clauses = ts.isClassLike(parent) ? (parent.heritageClauses ?? []) : []
    const types = ts.isObjectLiteralExpression(parent)
      ? [this.checker.getContextualType(parent)]
      : clauses.flatMap(({ types }) => types.map((one) => this.checker.getTypeAtLocation(one)))
    for (const type of types) {
      const [signature] = type?.getNonNullableType().getProperty(name)?.declarations ?? []
      if (signature === undefined || signature.parent === parent) continue
      this.implementations.set(signature, [...(this.implementations.get(signature) ?? []), place])
    }
  }

  /** Null for a name of Node or of a library. */
  private definitionOf(node: ts.Node): Definition | null {
    const symbol = this.symbolOf(node)
    const declaration = symbol?.valueDeclaration ?? symbol?.declarations?.[0]
    if (!symbol || !declaration || !this.paths.has(declaration.getSourceFile())) return null
    const known = this.definitions.get(declaration)
    if (known !== undefined) return known

    // All uses share the definition, so it must not show the type arguments of the first use.
    const name = ts.getNameOfDeclaration(declaration)
    const declared = (name && this.checker.getSymbolAtLocation(name)) ?? symbol
    const comment = ts.displayPartsToString(declared.getDocumentationComment(this.checker))
    const definition = {
      ...this.placeOf(declaration),
      type: shortened(this.typeOf(declared, declaration)),
      comment: shortened(comment.replace(/\{@link\s+([^\s|}]+)[^}]*\}/g, '`$1`')),
      isLocal: isLocal(declaration),
    }
    this.definitions.set(declaration, definition)
    return definition
  }

  private symbolOf(node: ts.Node): ts.Symbol | undefined {
    const { checker } = this
    const { parent } = node
    // In `const { a } = b` and in `{ a: 1 }`, a reader wants the property that has the comment.
    const owner = this.ownerOf(node)
    const symbol = ts.isShorthandPropertyAssignment(parent)
      ? checker.getShorthandAssignmentValueSymbol(parent)
      : (owner?.getProperty(node.getText()) ?? checker.getSymbolAtLocation(node))
    if (symbol === undefined) return undefined

    // A property of a union, such as `kind`, has a different definition in each member.
    if (symbol.flags & ts.SymbolFlags.Property && symbol.declarations?.length !== 1)
      return undefined
    return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol
  }

  /** The type whose property this node names, in an object literal or a binding pattern. */
  private ownerOf(node: ts.Node): ts.Type | undefined {
    const { checker } = this
    const { parent } = node
    const isKey = ts.isPropertyAssignment(parent) && parent.name === node
    if (isKey) return checker.getContextualType(parent.parent)

    const isBound = ts.isBindingElement(parent) && (parent.propertyName ?? parent.name) === node
    if (!isBound || !ts.isObjectBindingPattern(parent.parent)) return undefined
    return checker.getTypeAtLocation(parent.parent)
  }

  private typeOf(symbol: ts.Symbol, declaration: ts.Declaration): string {
    const { checker } = this
    const { name } = symbol
    if (ts.isSourceFile(declaration)) return 'module'
    if (ts.isClassLike(declaration)) return `class ${name}`
    if (ts.isInterfaceDeclaration(declaration)) return `interface ${name}`
    if (!(symbol.flags & ts.SymbolFlags.Value)) return declaration.getText().replace(/^export /, '')

    // The compiler prints `bigint` where the source says `Zxid`, so a written type comes first.
    const written = (declaration as { readonly type?: ts.TypeNode }).type?.getText()
    if (!ts.isFunctionLike(declaration) || ts.isAccessor(declaration))
      return `${name}: ${written ?? checker.typeToString(checker.getTypeOfSymbol(symbol))}`
    const signature = checker.getSignatureFromDeclaration(declaration)!
    if (written === undefined) return name + checker.signatureToString(signature)
    return `${name}(${declaration.parameters.map((one) => one.getText()).join(', ')}): ${written}`
  }

  private placeOf(node: ts.Node): Place {
    const file = node.getSourceFile()
    const lineAt = (position: number) =>
      node === file ? 0 : file.getLineAndCharacterOfPosition(position).line + 1
    return { path: this.paths.get(file)!, first: lineAt(node.getStart()), last: lineAt(node.end) }
  }
}

function visit(node: ts.Node, take: (node: ts.Node) => void): void {
  take(node)
  ts.forEachChild(node, (child) => visit(child, take))
}

function isModuleName(node: ts.Node): boolean {
  return ts.isStringLiteral(node) && node.text.startsWith('.') && /\.[jt]sx?$/.test(node.text)
}

function isNamedFunction(node: ts.Node): node is ts.Node & { readonly name: ts.Node } {
  if (ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node))
    return node.name !== undefined && node.body !== undefined
  const hasValue = ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node)
  return hasValue && ts.isFunctionLike(node.initializer)
}

function isLocal(node: ts.Node): boolean {
  return !ts.isFunctionLike(node) && ts.findAncestor(node, ts.isFunctionLike) !== undefined
}

function shortened(text: string): string {
  const line = text.replace(/\s+/g, ' ')
  return line.length > MAX_LENGTH ? `${line.slice(0, MAX_LENGTH)} …` : line
}
