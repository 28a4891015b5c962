/**
 * Bundles a student's files into one function, and runs that function again for each process that
 * starts. So simulated servers share no variables, just like real ones, and a crash forgets them.
 */
import { existsSync } from 'node:fs'
import { SourceMap } from 'node:module'
import { join, resolve } from 'node:path'
import { format } from 'node:util'
import { compileFunction } from 'node:vm'
import { type BuildFailure, build, type Plugin } from 'esbuild'
import * as kitModule from '../kit.ts'

/** The program cannot be loaded. The message says where and why. */
export class LoadError extends Error {}

export interface LoadedProgram {
  /** `random` stands in for `Math.random`, so that a run can be repeated. */
  start(kit: kitModule.Kit, random: () => number): kitModule.Program
  /** The error with a stack that names the student's files and lines, and nothing else. */
  withSourceLines(error: unknown): Error
}

const BUNDLE = 'student-bundle.js'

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

const onlyOwnFiles: Plugin = {
  name: 'only-own-files',
  setup(plugin) {
    plugin.onResolve({ filter: /(\.\.|build)\/kit(\.[tj]s)?$/ }, () => ({
      path: 'kit',
      external: true,
    }))
    plugin.onResolve({ filter: /^[^.]|(^|\/)\.\.\/src\// }, ({ path, kind }) => {
      if (kind === 'entry-point') return null
      return { errors: [{ text: `cannot import ${path}: import only your own files and kit.ts` }] }
    })
  },
}

/** Loads `main.ts` of a folder, with all that it imports. Throws `LoadError`. */
export async function loadProgram(folder: string): Promise<LoadedProgram> {
  const main = join(folder, 'main.ts')
  if (!existsSync(main)) throw new LoadError(`${main} does not exist`)
  const { code, map } = await bundle(resolve(main))
  const parameters = ['module', 'require', 'Math', 'console', ...Object.keys(REPLACED)]
  const run = compileFunction(`'use strict';${code}`, parameters, { filename: BUNDLE })
  const replaced = Object.entries(REPLACED).map(([name, advice]) => unavailable(name, advice))
  return {
    start(kit, random) {
      const module: { exports: { start?: unknown } } = { exports: {} }
      const math = Object.create(Math, { random: { value: random } })
      const log = (...values: unknown[]) => kit.log(format(...values))
      const console = { log, info: log, debug: log, warn: log, error: log }
      run(module, () => kitModule, math, console, ...replaced)
      const { start } = module.exports
      const program = typeof start === 'function' ? start(kit) : undefined
      if (typeof program?.onRequest === 'function') return program
      throw new Error('main.ts must export start(kit), which returns an object with onRequest')
    },
    withSourceLines(thrown) {
      const error = thrown instanceof Error ? thrown : new Error(String(thrown))
      const frames = [...(error.stack ?? '').matchAll(/student-bundle\.js:(\d+):(\d+)/g)]
      const places = frames.flatMap(([, line, column]) => {
        const entry = map.findEntry(Number(line) - 1, Number(column) - 1)
        return 'originalSource' in entry ? `${entry.originalSource}:${entry.originalLine + 1}` : []
      })
      error.stack = [error.message, ...places.slice(0, 4).map((at) => `at ${at}`)].join('\n')
      return error
    },
  }
}

async function bundle(main: string): Promise<{ code: string; map: SourceMap }> {
  try {
    const { outputFiles } = await build({
      entryPoints: [main],
      absWorkingDir: process.cwd(),
      outfile: BUNDLE,
      bundle: true,
      write: false,
      format: 'cjs',
      platform: 'node',
      sourcemap: 'external',
      logLevel: 'silent',
      // The same settings wherever the folder lies.
      tsconfigRaw: { compilerOptions: { useDefineForClassFields: true } },
      // An async function becomes a use of `Promise`, which explains why it is not available.
      supported: { 'async-await': false },
      plugins: [onlyOwnFiles],
    })
    const text = (ending: string) => outputFiles.find(({ path }) => path.endsWith(ending))?.text
    const map = new SourceMap(JSON.parse(text('.map') ?? ''))
    return { code: text('.js') ?? '', map }
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>
    if (errors === undefined) throw error
    const lines = errors.map(({ location, text }) =>
      location === null ? text : `${location.file}:${location.line}: ${text}`,
    )
    throw new LoadError(lines.join('\n'))
  }
}

function unavailable(name: string, advice: string): unknown {
  function refuse(): never {
    throw new Error(`${name} is not available to your server: ${advice}`)
  }
  return new Proxy(refuse, { get: refuse })
}
