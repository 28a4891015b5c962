/**
 * The pages of rules and the chapters link to code by name, so that they hold no line numbers:
 *
 *     [`onAck`](../src/zab/broadcast.ts)
 *     [`Leader.onTick`](../exercises/build/reference/leader.ts)
 *     ["does not count a repeated promise"](../test/zab/discovery.test.ts)
 */
import ts from 'typescript'
import { nodesOf, parse } from '../../tools/source.ts'

/**
 * A link's text is a name in backticks, or a title in straight quotes. A link to an `index.ts`
 * names its folder.
 */
export const NAMED_LINK = /\[(`(?:[A-Z]\w*\.)?\w+`|"[^"\n]+")\]\(([\w./-]+(?<!\/index)\.ts)\)/g

export function isRulesPage(path: string): boolean {
  return /^chapters[/\\]rules-\w+\.md$/.test(path)
}

/**
 * The anchor of the declaration or test that a link names, such as `#L12-L20`. Null unless the
 * source has exactly one of that name.
 */
export function anchorOfName(linkText: string, source: string): string | null {
  const file = parse('linked.ts', source).tree
  const [node, ...others] = [...nodesOf(file)].filter((one) => linkTextsOf(one).includes(linkText))
  if (node === undefined || others.length > 0) return null

  const lineAt = (position: number) => file.getLineAndCharacterOfPosition(position).line + 1
  return `#L${lineAt(node.getStart())}-L${lineAt(node.end)}`
}

function linkTextsOf(node: ts.Node): string[] {
  const title = titleOf(node)
  return title === null ? namesOf(node).map((name) => `\`${name}\``) : [`"${title}"`]
}

/** The names of a function, a method, a class, a type, or a constant at the top of its file. */
function namesOf(node: ts.Node): string[] {
  if (ts.isMethodDeclaration(node)) {
    const name = node.name.getText()
    return ts.isClassDeclaration(node.parent) ? [name, `${node.parent.name?.text}.${name}`] : [name]
  }
  if (ts.isVariableStatement(node) && ts.isSourceFile(node.parent))
    return node.declarationList.declarations.map(({ name }) => name.getText())

  const isNamed =
    ts.isFunctionDeclaration(node) ||
    ts.isClassDeclaration(node) ||
    ts.isInterfaceDeclaration(node) ||
    ts.isTypeAliasDeclaration(node)
  return isNamed && node.name ? [node.name.text] : []
}

/** A link leaves out the tickets at the end of a test's title. */
function titleOf(node: ts.Node): string | null {
  if (!ts.isCallExpression(node) || !/^(describe|it|test)\b/.test(node.getText())) return null
  const [title] = node.arguments
  if (title === undefined || !ts.isStringLiteral(title)) return null
  return title.text.replace(/ \([^()]*ZOOKEEPER-.*\)$/, '')
}
