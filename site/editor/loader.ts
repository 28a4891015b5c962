/**
 * Loads the course's TypeScript as modules, with the reader's edits in place of their files.
 * Sucrase keeps each statement on its line, so a stack trace names the lines that the reader sees.
 */

import { transform } from 'sucrase'
import type { Edits } from '../../lab/world/edits.ts'
import * as hashes from '../../src/kernel/hashes.ts'

/** The texts of the files that scenes and checks can import, by their paths. */
export type Sources = Readonly<Record<string, string>>

type Factory = (require: (name: string) => unknown, exports: object) => void

const LIBRARIES = new Map<string, unknown>([['#hashes', hashes]])

const PLACE = /\b((?:src|chapters|my)\/[\w./-]+):(\d+)/g

/** The latest version of each file. Only an edited file is compiled again for the next run. */
const compiled = new Map<string, { readonly text: string; readonly factory: Factory }>()

/** One instance of each module. A run gets its own, so that no state survives an edit. */
export class Loader {
  readonly edited = { applied: [] as string[], outdated: [] as string[] }
  private readonly modules = new Map<string, object>()
  private readonly sources: Sources
  private readonly edits: Edits
  private readonly onLoad: () => void

  constructor(sources: Sources, edits: Edits, onLoad: () => void) {
    this.sources = sources
    this.edits = edits
    this.onLoad = onLoad
  }

  load<Module extends object>(path: string): Module {
    if (!this.modules.has(path)) {
      this.onLoad()
      const file = this.fileOf(path)
      const text = this.textOf(path)
      const isJson = path.endsWith('.json')
      const exports = isJson ? JSON.parse(text) : {}
      this.modules.set(path, exports)
      if (!isJson) factoryOf(file, text)((name) => this.require(name, file), exports)
    }
    return this.modules.get(path) as Module
  }

  /** The innermost line of an edited file that an error names, or has passed through. */
  placeOf(error: unknown): { path: string; line: number } | null {
    if (!(error instanceof Error)) return null
    const edited = this.edited.applied.map((path) => this.fileOf(path))
    const places = [...`${error.message} ${error.stack}`.matchAll(PLACE)]
    const [, path, line] = places.find(([, file]) => edited.includes(file!)) ?? []
    return path === undefined ? null : { path, line: Number(line) }
  }

  /** The message of an error, with its place. */
  messageOf(error: unknown): string {
    if (!(error instanceof Error)) return String(error)
    const place = this.placeOf(error)
    if (error instanceof SyntaxError || place === null) return error.message
    return `Error at ${place.path}:${place.line}: ${error.message}`
  }

  private fileOf(path: string): string {
    return this.edits[path]?.solution ?? path
  }

  private require(name: string, importer: string): unknown {
    if (LIBRARIES.has(name)) return LIBRARIES.get(name)
    const path = new URL(name, `file:///${importer}`).pathname.slice(1)
    if (Object.hasOwn(this.sources, path)) return this.load(path)
    throw new Error(`${name} cannot be imported: the book has only the files that it runs`)
  }

  private textOf(path: string): string {
    const text = this.sources[path]!
    const edit = this.edits[path]
    if (edit !== undefined && (edit.solution !== undefined || edit.base === text)) {
      this.edited.applied.push(path)
      return edit.text
    }
    if (edit !== undefined) this.edited.outdated.push(path)
    return text
  }
}

function factoryOf(path: string, text: string): Factory {
  if (compiled.get(path)?.text !== text) compiled.set(path, { text, factory: compile(path, text) })
  return compiled.get(path)!.factory
}

function compile(path: string, text: string): Factory {
  try {
    const { code } = transform(text, {
      transforms: ['typescript', 'imports'],
      disableESTransforms: true,
    })
    const body = code.replaceAll('import.meta.url', JSON.stringify(`file:///${path}`))
    // biome-ignore lint/security/noGlobalEval: running the reader's own code is this file's job
    return globalThis.eval(`(function (require, exports) {${body}\n})\n//# sourceURL=/${path}`)
  } catch (error) {
    const message = (error as Error).message.replace(/ \(\d+:\d+\)$/, '')
    const line = Math.min(lineOf(error), text.split('\n').length)
    throw new SyntaxError(`Syntax error at ${path}:${line}: ${message}`)
  }
}

/**
 * Sucrase says where it has stopped. It accepts some mistakes, such as a name that is declared
 * twice, and the browser gives their line only to a listener for uncaught errors.
 */
function lineOf(error: unknown): number {
  let { line } = (error as { loc?: { line: number } }).loc ?? { line: 0 }
  if (line > 0) return line
  const listener = (event: ErrorEvent) => {
    event.preventDefault()
    line = event.lineno
  }
  addEventListener('error', listener, { once: true })
  reportError(error)
  return line
}
