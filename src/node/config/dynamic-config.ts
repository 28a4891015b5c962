/**
 * The files in which a server keeps the configuration of its ensemble when that can change: `zoo.cfg.dynamic.<version>` holds the one
 * in force, `zoo.cfg.dynamic.next` one that is proposed, and `zoo.cfg` names the first. They are as Java writes and reads them, but
 * comments in zoo.cfg stay. Source: `QuorumPeerConfig.writeDynamicConfig`, `editStaticConfig`, `backupOldConfig`.
 */
import fs from 'node:fs/promises'
import path from 'node:path'
import type { Sid } from '../../kernel/index.ts'
import { compareTexts, parseConfiguration } from '../../quorum/index.ts'
import type { Log } from '../log.ts'
import { decodeText } from './text-file.ts'

/** How a server that was taken out remembers its own line, which its configuration no longer has: a comment for everybody else. */
const OWN_LINE = /^#own (server\.\d+)=(.*)$/m

/** The line of this server in a dynamic file that says nothing of it otherwise; null when there is none. */
export function ownLineIn(text: string): { readonly key: string; readonly value: string } | null {
  const [, key, value] = OWN_LINE.exec(text) ?? []
  return key === undefined || value === undefined ? null : { key, value }
}

/** The file for a configuration that is proposed. */
export function nextFileOf(file: string): string {
  return `${file}.dynamic.next`
}

/** Writes the files of one server. */
export class DynamicFiles {
  readonly #file: string
  readonly #key: string
  readonly #log: Log
  /** The last line that this server had. */
  #ownLine: string
  #version: bigint | null = null
  #last: Promise<void> = Promise.resolve()

  /** @param file its zoo.cfg @param ownLine the value of its own `server.N` */
  constructor(file: string, myid: Sid, ownLine: string, log: Log) {
    this.#file = path.resolve(file)
    this.#key = `server.${myid}`
    this.#ownLine = ownLine
    this.#log = log
  }

  /** Writes both configurations, one call after the other. A folder that cannot be written to is told, and the server goes on, as in Java. */
  write(configuration: string, next: string | null): Promise<void> {
    this.#last = this.#last
      .then(() => this.#write(configuration, next))
      .catch((error: Error) =>
        this.#log(
          'error',
          `The new configuration cannot be written down, and the next start begins with the former one: ${error.message}`,
        ),
      )
    return this.#last
  }

  async #write(configuration: string, next: string | null): Promise<void> {
    const nextFile = nextFileOf(this.#file)
    if (next !== null) await replace(nextFile, linesOf(next, true).join('\n'))
    const { version } = parseConfiguration(configuration)
    if (version !== this.#version && version !== 0n)
      await this.#putInForce(version, linesOf(configuration, false))
    this.#version = version
    if (next === null) await fs.rm(nextFile, { force: true })
  }

  async #putInForce(version: bigint, lines: readonly string[]): Promise<void> {
    const file = `${this.#file}.dynamic.${version.toString(16)}`
    const own = lines.find((line) => line.startsWith(`${this.#key}=`))
    if (own !== undefined) this.#ownLine = own.slice(this.#key.length + 1)
    const comment = own === undefined ? [`#own ${this.#key}=${this.#ownLine}`] : []
    await replace(file, [...comment, ...lines].join('\n'))
    const bytes = await fs.readFile(this.#file)
    const text = decodeText(bytes)
    if (!/^\s*dynamicConfigFile\b/m.test(text)) await replace(`${this.#file}.bak`, bytes)
    await replace(this.#file, pointedAt(text, file, this.#ownLine.includes(';')))
  }
}

/** Sorted, as Java has them. */
function linesOf(configuration: string, withVersion: boolean): string[] {
  return configuration
    .split('\n')
    .filter((line) => withVersion || !line.startsWith('version='))
    .sort(compareTexts)
}

/** The static file without what the dynamic one says, and with its name. */
function pointedAt(text: string, file: string, hasClientAddress: boolean): string {
  const moved = hasClientAddress
    ? /^\s*(server\.|group|weight|dynamicConfigFile|peerType|clientPort(Address)?\b)/
    : /^\s*(server\.|group|weight|dynamicConfigFile|peerType)/
  const kept = text.split('\n').filter((line) => !moved.test(line))
  while (kept.at(-1)?.trim() === '') kept.pop()
  return [...kept, `dynamicConfigFile=${file}`, ''].join('\n')
}

async function replace(file: string, text: string | Uint8Array): Promise<void> {
  await fs.writeFile(`${file}.tmp`, text, { flush: true })
  await fs.rename(`${file}.tmp`, file)
}
