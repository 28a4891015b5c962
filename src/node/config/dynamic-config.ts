/**
 * Persists the members of the ensemble after a reconfig. `zoo.cfg.dynamic.<version>` holds the
 * current configuration, `zoo.cfg.dynamic.next` holds a proposed one, and `zoo.cfg` points to the
 * current file. The format is Java's, but comments in zoo.cfg are kept. Source:
 * `QuorumPeerConfig.writeDynamicConfig`, `editStaticConfig`, `backupOldConfig`.
 */
import fs from 'node:fs/promises'
import path from 'node:path'
import { promisify } from 'node:util'
import { ascending, type Sid } from '../../kernel/index.ts'
import {
  formatPlace,
  parseConfiguration,
  parseProperties,
  parseServerLine,
} from '../../quorum/index.ts'
import type { Log } from '../log.ts'
import { propertyPath, renameFile, syncFolder } from '../platform.ts'
import { listenAddress } from './listen-address.ts'
import { decodeText } from './text-file.ts'

/**
 * A removed server keeps its own line in a comment, so that it can still open its ports. Readiness
 * probes search this file for `server.N=` and `participant`, so the comment contains neither.
 */
const REMOVED = /^#removed (\d+) (.*)$/m
/** The same comment as version 0.1.0 wrote it. */
const OLD_REMOVED = /^#own server\.(\d+)=(.*)$/m

/** Returns the line that a removed server has kept in its dynamic file, if any. */
export function ownLineIn(text: string): { readonly key: string; readonly value: string } | null {
  const [, id, value] = REMOVED.exec(text) ?? OLD_REMOVED.exec(text) ?? []
  return value === undefined ? null : { key: `server.${id}`, value }
}

/** The warning for a server that is not in its own configuration. */
export function notAMember(myid: Sid): string {
  return (
    `Server ${myid} is not a member of the ensemble, and has no vote. If it was removed, ` +
    `stop it. To make it a member, use reconfig -add`
  )
}

/** The file that holds a proposed configuration. */
export function nextFileOf(file: string): string {
  return `${file}.dynamic.next`
}

/** Writes the files of one server. */
export class DynamicFiles {
  private readonly file: string
  private readonly myid: Sid
  private readonly log: Log
  /** This server's line in the last configuration that had one. */
  private ownLine: string
  private version: bigint | null = null
  private last: Promise<void> = Promise.resolve()

  /** `file` is the server's zoo.cfg, and `ownLine` is the value of its `server.N` line. */
  constructor(file: string, myid: Sid, ownLine: string, log: Log) {
    this.file = path.resolve(file)
    this.myid = myid
    this.ownLine = ownLine
    this.log = log
  }

  /**
   * Writes the current and the proposed configuration, after all earlier writes. If a file cannot
   * be written, the server logs an error and continues, as in Java.
   */
  write(configuration: string, next: string | null): Promise<void> {
    this.last = this.last
      .then(() => this.writeNow(configuration, next))
      .catch((error: Error) =>
        this.log(
          'error',
          'The new configuration cannot be saved, so the next start will use the previous one: ' +
            error.message,
        ),
      )
    return this.last
  }

  private async writeNow(configuration: string, next: string | null): Promise<void> {
    const nextFile = nextFileOf(this.file)
    if (next !== null) await this.replace(nextFile, linesOf(next, true).join('\n'))
    const { version } = parseConfiguration(configuration)
    if (version !== this.version && version !== 0n)
      await this.writeCurrent(version, linesOf(configuration, false))
    this.version = version
    if (next === null) await fs.rm(nextFile, { force: true })
  }

  private async writeCurrent(version: bigint, lines: readonly string[]): Promise<void> {
    const file = `${this.file}.dynamic.${version.toString(16)}`
    const prefix = `server.${this.myid}=`
    const own = lines.find((line) => line.startsWith(prefix))?.slice(prefix.length)
    this.ownLine = own ?? this.ownLine
    const comment = `#removed ${this.myid} ${this.ownLine.replace(':participant', '')}`
    await this.replace(file, (own === undefined ? [comment, ...lines] : lines).join('\n'))
    if (own === undefined) this.log('warn', notAMember(this.myid))
    const bytes = await fs.readFile(this.file)
    const text = decodeText(bytes)
    if (!/^\s*dynamicConfigFile\b/m.test(text)) await this.replace(`${this.file}.bak`, bytes)
    await this.replace(this.file, pointedAt(text, file, this.ownLine.includes(';')))
    this.warnIfPortHasMoved(text)
  }

  /** An operator may rely on `clientPortAddress` to keep the plain port closed. */
  private warnIfPortHasMoved(zooCfg: string): void {
    const setting = parseProperties(zooCfg).findLast(({ key }) => key === 'clientPortAddress')
    const { clientAddress } = parseServerLine(`server.${this.myid}`, this.ownLine)
    if (setting === undefined || clientAddress === null) return

    const before = listenAddress(setting.value)
    const { host, port } = clientAddress
    if (host === before) return
    this.log(
      'warn',
      `The server line has replaced clientPortAddress=${setting.value}: clients can now ` +
        `connect at ${formatPlace(host, port)}. To undo that, use reconfig -add with a line ` +
        `that ends in ;${formatPlace(before, port)}`,
    )
  }

  /** Writes a file atomically, with the mode and owner of zoo.cfg, which may hold passwords. */
  private async replace(file: string, text: string | Uint8Array): Promise<void> {
    const { mode, uid, gid } = await fs.stat(this.file)
    const draft = `${file}.tmp`
    await fs.rm(draft, { force: true })
    await fs.writeFile(draft, text, { mode: 0o600, flush: true })
    // Only root can give a file away, and other users can choose only among their own groups.
    await fs
      .chown(draft, uid, gid)
      .catch(() => fs.chown(draft, -1, gid))
      .catch(() => undefined)
    await fs.chmod(draft, mode)
    await promisify(renameFile)(draft, file)
    await promisify(syncFolder)(path.dirname(file))
  }
}

/** Java sorts the lines too. */
function linesOf(configuration: string, withVersion: boolean): string[] {
  return configuration
    .split('\n')
    .filter((line) => withVersion || !line.startsWith('version='))
    .sort(ascending)
}

/**
 * Returns zoo.cfg without the lines that moved to the dynamic file, and with the path of that file.
 */
function pointedAt(text: string, file: string, hasClientAddress: boolean): string {
  const moved = hasClientAddress
    ? /^\s*(server\.|group|weight|dynamicConfigFile|peerType|clientPort(Address)?\b)/
    : /^\s*(server\.|group|weight|dynamicConfigFile|peerType)/
  const kept = text.split('\n').filter((line) => !moved.test(line))
  while (kept.at(-1)?.trim() === '') kept.pop()
  return [...kept, `dynamicConfigFile=${propertyPath(file)}`, ''].join('\n')
}
