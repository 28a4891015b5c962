/** Runs the text of an example inside a test, so that the simulator can run it too. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { transformSync } from 'esbuild'
import * as client from '../../src/index.ts'
import * as recipes from '../../src/recipes/index.ts'
import { root } from '../../tools/root.ts'

export function sourceOf(file: string): string {
  return readFileSync(join(root, file), 'utf8')
}

/**
 * Turns an example into an async function, whose body ends with `ending`. Instead of its imports,
 * the example sees the package's exports, and the names that you pass to the function.
 */
export function compileExample(source: string, ending = '') {
  const { code } = transformSync(source, { loader: 'ts', target: 'node20' })
  const body = code.replace(/^import [^;]+;/gm, '') + ending

  return (names: object) => {
    const scope = { ...client, ...recipes, ...names }
    const run = new Function(...Object.keys(scope), `return (async () => {${body}})()`)
    return run(...Object.values(scope))
  }
}
