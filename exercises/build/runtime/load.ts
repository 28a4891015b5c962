/**
 * Compiles a student's bundle into one function, and runs that function again for each process that
 * starts. So simulated servers share no variables, just like real ones, and a crash forgets them.
 */
import { Console } from 'node:console'
import { SourceMap } from 'node:module'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { runInThisContext } from 'node:vm'
import * as kitModule from '../kit.ts'
import { BUNDLE_NAME, type Bundle, bundleProgram } from './bundle.ts'

export interface LoadedProgram {
  /** `random` stands in for `Math.random`, so that a run can be repeated. */
  start(kit: kitModule.Kit, random: () => number): kitModule.Program
  /** The error with a stack that names the student's files and lines, and nothing else. */
  withSourceLines(error: unknown): Error
}

/** Globals that would make a simulated run unrepeatable, and what to use instead. */
const REPLACED: Readonly<Record<string, string>> = {
  Date: 'use kit.now or kit.timeOfDay',
  performance: 'use kit.now',
  setTimeout: 'compare kit.now with a deadline in onTick',
  setInterval: 'use onTick',
  setImmediate: 'use onTick',
  queueMicrotask: 'call the function directly',
  Promise: 'write callbacks instead of async functions',
  process: 'the kit is the only way to the outside',
}

const HANDLERS: readonly (keyof kitModule.Program)[] = [
  'onRequest',
  'onClientClosed',
  'onTick',
  'onLinkMessage',
  'onLinkClosed',
  'onMessage',
]

/** Loads `main.ts` of a folder, with all that it imports. Throws `LoadError`. */
export async function loadProgram(folder: string): Promise<LoadedProgram> {
  return compile(await bundleProgram(folder))
}

export function compile(bundle: Bundle): LoadedProgram {
  const parameters = ['module', 'require', 'Math', 'console', ...Object.keys(REPLACED)]
  // All on the bundle's first line, so that the lines of the source map stay right.
  const opening = `(function (${parameters}) { 'use strict';`
  const script = `${opening}${bundle.code}\n})${bundle.isDebuggable ? mapComment(bundle) : ''}`
  const run = runInThisContext(script, { filename: resolve(BUNDLE_NAME) })

  const replaced = Object.entries(REPLACED).map(([name, advice]) => unavailable(name, advice))
  const framesOf = frameFinder(bundle)
  return {
    start(kit, random) {
      const module: { exports: { start?: unknown } } = { exports: {} }
      const math = Object.create(Math, { random: { value: random } })
      run(module, () => kitModule, math, consoleOf(kit), ...replaced)
      const { start } = module.exports
      return checkHandlers(typeof start === 'function' ? start(kit) : undefined)
    },
    withSourceLines(thrown) {
      const error = thrown instanceof Error ? thrown : new Error(String(thrown))
      error.stack = [error.message, ...framesOf(error).map((frame) => `at ${frame}`)].join('\n')
      return error
    },
  }
}

/** Finds the innermost places of a stack that lie in the student's files, as `file:line`. */
export function frameFinder(bundle: Bundle): (error: Error) => string[] {
  const map = new SourceMap(JSON.parse(bundle.map))
  return ({ stack = '' }) => {
    const frames = [...stack.matchAll(/student-bundle\.js:(\d+):(\d+)/g)]
    const places = frames.flatMap(([, line, column]) => {
      const entry = map.findEntry(Number(line) - 1, Number(column) - 1)
      return 'originalSource' in entry ? `${entry.originalSource}:${entry.originalLine + 1}` : []
    })
    return places.slice(0, 4)
  }
}

/** Lets a debugger show the student's own files, and bind the breakpoints in them. */
function mapComment({ map }: Bundle): string {
  const parsed = JSON.parse(map) as { sources: string[] }
  const sources = parsed.sources.map((source) => new URL(source, pathToFileURL(BUNDLE_NAME)).href)
  const data = Buffer.from(JSON.stringify({ ...parsed, sources })).toString('base64')
  return `\n//# sourceMappingURL=data:application/json;base64,${data}`
}

/** A whole console, `table` included. Most programs never use it, so it is created on demand. */
function consoleOf(kit: kitModule.Kit): Console {
  const write = (text: string) => kit.log(text.replace(/\n$/, ''))
  const stdout = { write } as unknown as NodeJS.WritableStream
  let made: Console | undefined
  return new Proxy({} as Console, {
    get(_, name: keyof Console) {
      made ??= new Console({ stdout, ignoreErrors: false, colorMode: false })
      return made[name]
    },
  })
}

/** A program with type errors runs too, so a misspelt handler would just never be called. */
function checkHandlers(program: Partial<kitModule.Program> | undefined): kitModule.Program {
  const stem = (name: string) => name.toLowerCase().replace(/^on|_|e?[ds]$|e$/g, '')
  const methods = Object.getPrototypeOf(program ?? {}) ?? {}
  const names = [...Object.keys(program ?? {}), ...Object.getOwnPropertyNames(methods)]
  for (const handler of HANDLERS.filter((name) => program?.[name] === undefined)) {
    const isSimilar = (name: string) => /^on/i.test(name) && stem(name) === stem(handler)
    const misspelt = names.find((name) => name !== handler && isSimilar(name))
    if (misspelt === undefined) continue
    throw new Error(`the kit never calls ${misspelt}: name this method ${handler}`)
  }
  if (typeof program?.onRequest === 'function') return program as kitModule.Program
  throw new Error('main.ts must export start(kit), which returns an object with onRequest')
}

function unavailable(name: string, advice: string): unknown {
  function refuse(): never {
    throw new Error(`${name} is not available to your server: ${advice}`)
  }
  return new Proxy(refuse, { get: refuse })
}
