/** Checks a page that promises to print every line of a program. */
import ts from 'typescript'
import { listingOf, quotationsOf } from '../../chapters/support/quotations.ts'
import { parse } from '../../tools/source.ts'

/** The lines of code of a file that none of the page's listings has, each as `FILE:LINE: CODE`. */
export function unprintedLines(page: string, path: string, text: string): string[] {
  const printed = quotationsOf(page)
    .filter(({ kind, source }) => kind === 'code' && source.split(' ')[0] === path)
    .flatMap((quotation) => listingOf(quotation, () => text))
    .map(({ number }) => number)

  const lines = text.split('\n')
  return [...new Set(linesOfCode(parse(path, text).tree))]
    .filter((number) => !printed.includes(number))
    .map((number) => `${path}:${number}: ${lines[number - 1]!.trim()}`)
}

/** The numbers of the lines that have a token, except for imports. */
function linesOfCode(node: ts.Node): number[] {
  if (ts.isImportDeclaration(node) || ts.isJSDoc(node) || node.getWidth() === 0) return []

  // A class is printed member by member, so no listing has its closing brace.
  if (ts.isClassDeclaration(node)) return node.getChildren().slice(0, -1).flatMap(linesOfCode)
  if (!ts.isToken(node)) return node.getChildren().flatMap(linesOfCode)

  const { line } = node.getSourceFile().getLineAndCharacterOfPosition(node.getStart())
  const lines = node.getText().split('\n')
  return lines.map((_, i) => line + 1 + i)
}
