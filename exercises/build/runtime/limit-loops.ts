/** Makes the endless loops of a program throw, so that its other checks can run without delay. */
import ts from 'typescript'
import { BUNDLE_NAME, type Bundle } from './bundle.ts'

/** No log, tree or value in any check comes near this size. */
const MAX_ITERATIONS = 100_000
const COUNT = `if (++$iterations > ${MAX_ITERATIONS}) throw new Error('a loop does not end');`

/** Adds no line, so that the source map stays right. */
export function limitLoops(bundle: Bundle): Bundle {
  const { code } = bundle
  const rewrite = (node: ts.Node): string => {
    let text = ''
    let position = node.pos
    node.forEachChild((child) => {
      const isBody = ts.isIterationStatement(node, false) && child === node.statement
      text += code.slice(position, child.pos)
      text += isBody ? `{${COUNT}${rewrite(child)}}` : rewrite(child)
      position = child.end
    })
    text += code.slice(position, node.end)
    // A label must stay next to its loop.
    const isLoop = ts.isIterationStatement(node, true) && !ts.isLabeledStatement(node.parent)
    return isLoop ? `{let $iterations = 0;${text}}` : text
  }
  const tree = ts.createSourceFile(BUNDLE_NAME, code, ts.ScriptTarget.Latest, true)
  return { ...bundle, code: rewrite(tree) }
}
