/** Extracts declarations from source files, for chapters to quote. */
import ts from 'typescript'

export interface Line {
  readonly text: string
  /** Its number in the file, from 1. Null for a line that only separates two parts of a listing. */
  readonly number: number | null
}

/**
 * The lines of these declarations, without their doc comments. A name is a top-level name,
 * `Class.member` or `default`. Without names, returns the whole file. Throws if a declaration does
 * not exist.
 */
export function excerpt(path: string, source: string, names: readonly string[]): Line[] {
  const texts = source.trimEnd().split('\n')
  const lines = texts.map((text, i) => ({ text, number: i + 1 }))
  if (names.length === 0) return lines

  const file = ts.createSourceFile(path, source, ts.ScriptTarget.Latest, true)
  return names.flatMap((name, i) => {
    const declaration = outdented(lines.slice(...rangeOf(file, name)))
    return i === 0 ? declaration : [{ text: '', number: null }, ...declaration]
  })
}

/** The index of a declaration's first line, and that of the line after its last. */
function rangeOf(file: ts.SourceFile, name: string): [start: number, end: number] {
  const [outer = '', inner] = name.split('.')
  const found = declarations(file.statements, outer).flatMap((node) =>
    inner === undefined ? [node] : members(node, inner),
  )
  const first = found[0]
  const last = found.at(-1)
  if (!first || !last) throw new Error(`${file.fileName} has no ${name}`)

  const lineAt = (position: number) => file.getLineAndCharacterOfPosition(position).line
  return [lineAt(first.getStart(file)), lineAt(last.end) + 1]
}

/** The statements that declare a name: several, if it is overloaded. */
function declarations(statements: readonly ts.Statement[], name: string): ts.Node[] {
  return statements.filter((statement) => {
    if (name === 'default')
      return (
        ts.isExportAssignment(statement) ||
        modifiersOf(statement).includes(ts.SyntaxKind.DefaultKeyword)
      )
    if (ts.isVariableStatement(statement))
      return statement.declarationList.declarations.some((one) => one.name.getText() === name)
    return 'name' in statement && (statement.name as ts.Node | undefined)?.getText() === name
  })
}

function members(node: ts.Node, name: string): ts.Node[] {
  if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return []
  return [...node.members].filter(
    (member) =>
      (ts.isConstructorDeclaration(member) ? 'constructor' : member.name?.getText()) === name,
  )
}

function modifiersOf(node: ts.Node): ts.SyntaxKind[] {
  return ts.canHaveModifiers(node) ? (ts.getModifiers(node) ?? []).map(({ kind }) => kind) : []
}

function outdented(lines: readonly Line[]): Line[] {
  const indents = lines.filter(({ text }) => text !== '').map(({ text }) => text.search(/\S/))
  const margin = Math.min(...indents)
  return lines.map(({ text, number }) => ({ text: text.slice(margin), number }))
}
