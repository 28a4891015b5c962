/**
 * The commands of the AdminServer for operators who have all rights on the root: backups, and
 * sending clients to other servers. Source: `Commands.SnapshotCommand`, `Commands.RestoreCommand`;
 * ZooKeeper 3.10 for `shed_connections`.
 */
import fs from 'node:fs'
import path from 'node:path'
import { setImmediate as nextTurn, setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { toHex, type Zxid } from '../../kernel/index.ts'
import { failedCommand, finishedCommand } from '../../operations/index.ts'
import type { AdminAction, AdminVerdict, Backup, ServerView } from '../../peer/index.ts'
import { SnapshotReader, SnapshotSerializer, ZKDatabase } from '../../storage/index.ts'
import type { Log } from '../log.ts'
import { renameFile } from '../platform.ts'
import type { HttpRequest, HttpResponse } from './http.ts'

/** `admin.snapshot.enabled`, `admin.restore.enabled`, `admin.rateLimiterIntervalInMS` */
export interface BackupSettings {
  readonly snapshotEnabled: boolean
  readonly restoreEnabled: boolean
  /** Between two commands of a kind, in ms. */
  readonly interval: number
}

/** The server that is backed up. */
export interface BackedUpServer {
  /** How the server stands now. */
  describe(): ServerView
  /** Whether somebody with these credentials may use the commands. */
  authorize(authorization: string | undefined, remoteAddress: string): AdminVerdict
  /** A snapshot of the whole database, as it is now. */
  backUp(): Backup
  /** Whether a backup is on its way to the disk. */
  readonly isRestoring: boolean
}

type Command = 'snapshot' | 'restore' | 'shed_connections'

const NAMES: ReadonlyMap<string, Command> = new Map([
  ...(['snapshot', 'snap'] as const).map((name) => [name, 'snapshot'] as const),
  ...(['restore', 'rest'] as const).map((name) => [name, 'restore'] as const),
  ...(['shed_connections', 'shed'] as const).map((name) => [name, 'shed_connections'] as const),
])

/** The commands that need rights. */
export class BackupCommands {
  private readonly server: BackedUpServer
  private readonly administer: (action: AdminAction) => void
  private readonly folder: string
  private readonly settings: BackupSettings
  private readonly log: Log
  private readonly lastRun = new Map<string, number>()
  private readonly running = new Set<Command>()

  /** @param folder where the snapshots of this server are */
  constructor(
    server: BackedUpServer,
    administer: (action: AdminAction) => void,
    folder: string,
    settings: BackupSettings,
    log: Log,
  ) {
    this.server = server
    this.administer = administer
    this.folder = folder
    this.settings = settings
    this.log = log
  }

  /** The answer to one of them; null when another command is meant. */
  async answer(name: string, question: HttpRequest): Promise<HttpResponse | null> {
    const command = NAMES.get(name)
    if (command === undefined) return null
    const refusal = this.refusalOf(command, question)
    if (refusal !== null) return json(refusal.status, failedCommand(command, refusal.error))
    this.running.add(command)
    try {
      if (command === 'shed_connections') return await this.shed(question.body)
      return command === 'snapshot'
        ? await this.snapshot(question.url)
        : await this.restore(question.body)
    } catch (error) {
      const { message } = error as Error
      this.log('warn', `The command ${command} has failed: ${message}`)
      return json(500, failedCommand(command, message))
    } finally {
      this.running.delete(command)
    }
  }

  private refusalOf(
    command: Command,
    { method, authorization, remoteAddress }: HttpRequest,
  ): { status: number; error: string } | null {
    const wanted = command === 'snapshot' ? 'GET' : 'POST'
    if (method !== wanted) return { status: 405, error: `${command} wants ${wanted}` }
    const { mode } = this.server.describe()
    if (mode === null || (mode === 'read-only' && command === 'restore'))
      return { status: 200, error: NOT_SERVING }
    if (mode === 'observer' && command === 'restore')
      return {
        status: 409,
        error: 'An observer gets the backup from the leader: send it to the voting servers',
      }
    const { status, error } = this.server.authorize(authorization, remoteAddress)
    if (error !== null) return { status, error }
    if (command === 'shed_connections') return null
    const isEnabled =
      command === 'snapshot' ? this.settings.snapshotEnabled : this.settings.restoreEnabled
    if (!isEnabled)
      return { status: 503, error: `admin.${command}.enabled is not true: set it in zoo.cfg` }
    if (this.running.has(command))
      return { status: 429, error: `${command} is still running: wait until it is done` }
    const last = this.lastRun.get(command)
    if (last !== undefined && performance.now() - last < this.settings.interval)
      return {
        status: 429,
        error:
          `${command} was run less than ${this.settings.interval} ms ago ` +
          '(admin.rateLimiterIntervalInMS)',
      }
    this.lastRun.set(command, performance.now())
    return null
  }

  /** The file stays in the folder, where it is one snapshot more. */
  private async snapshot(url: URL): Promise<HttpResponse> {
    const backup = this.server.backUp()
    const unfinished = path.join(this.folder, `unfinished.backup-${process.pid}`)
    try {
      await write(backup, unfinished)
    } catch (error) {
      // Until it is told, the server keeps every write for this backup.
      backup.giveUp('it could not be written')
      // A full disk is the usual reason, and half a backup must not keep it full.
      await fs.promises.rm(unfinished, { force: true })
      throw error
    }
    const { size } = await fs.promises.stat(unfinished)
    const file = path.join(this.folder, `snapshot.${toHex(backup.zxid)}`)
    await promisify(renameFile)(unfinished, file)
    this.log('info', `Backup taken: ${file}, ${size} bytes`)
    const headers = {
      last_zxid: `0x${toHex(backup.zxid).padStart(16, '0')}`,
      snapshot_size: String(size),
    }
    if (url.searchParams.get('streaming') === 'false')
      return { ...json(200, finishedCommand('snapshot', {})), headers }
    return { status: 200, type: 'application/octet-stream', body: { file, size }, headers }
  }

  /**
   * Clients that are disconnected go to another server of their list. Those that have been here for
   * the longest time go first.
   */
  private async shed(body: AsyncIterable<Uint8Array>): Promise<HttpResponse> {
    let text = ''
    for await (const piece of body)
      if (text.length < LONGEST_QUESTION) text += Buffer.from(piece).toString('latin1')
    const percentage = percentageIn(text)
    if (percentage === null)
      return json(
        400,
        failedCommand(
          'shed_connections',
          'Send {"percentage": n}, with a whole number from 0 to 100',
        ),
      )
    const clients = this.server
      .describe()
      .connections.filter(({ session }) => session !== null).length
    const count = Math.ceil((clients * percentage) / 100)
    this.administer({ kind: 'shedConnections', count })
    this.log('info', `The AdminServer has disconnected ${count} of ${clients} clients`)
    return json(
      200,
      finishedCommand('shed_connections', {
        connections_shed: count,
        percentage_requested: percentage,
      }),
    )
  }

  /** The whole backup is read and checked before anything is replaced. */
  private async restore(body: AsyncIterable<Uint8Array>): Promise<HttpResponse> {
    const database = new ZKDatabase()
    const reader = new SnapshotReader(database, 'file', LONGEST)
    let isDone = false
    for await (const piece of body) {
      if (isDone) continue
      const reading = reader.push(piece)
      if (reading.kind === 'failed')
        return json(400, failedCommand('restore', `This is no snapshot: ${reading.message}`))
      isDone = reading.kind === 'done'
    }
    const end = isDone ? null : reader.finish()
    if (end?.kind === 'failed')
      return json(400, failedCommand('restore', `This is not a whole snapshot: ${end.message}`))
    const zxid = reader.digest?.zxid ?? (await lastZxidIn(database))
    const stream: Uint8Array[] = []
    const serializer = new SnapshotSerializer(database, 'stream')
    for (let piece = serializer.next(); piece !== null; piece = serializer.next()) {
      stream.push(piece)
      await nextTurn()
    }
    this.administer({ kind: 'restore', history: { zxid, stream } })
    // While the backup was being read, the server may have lost its leader.
    if (!this.server.isRestoring) return json(200, failedCommand('restore', NOT_SERVING))
    while (this.server.isRestoring) await setTimeout(GLANCE)
    return json(200, finishedCommand('restore', { last_zxid: zxid }))
  }
}

/** Writes a backup to a file, piece by piece between the other work of the server. */
async function write(backup: Backup, file: string): Promise<void> {
  const handle = await fs.promises.open(file, 'w')
  try {
    for (let piece = backup.next(); piece !== null; piece = backup.next()) {
      if (piece.length > 0) await handle.writeFile(piece)
      await nextTurn()
    }
    await handle.sync()
  } finally {
    await handle.close()
  }
}

/**
 * The last transaction that has left a trace in the tree. A snapshot names its last one only beside
 * a digest, and most have none.
 */
async function lastZxidIn({ tree }: ZKDatabase): Promise<Zxid> {
  const cursor = tree.cursor()
  let last = 0n
  let count = 0
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) {
    const { czxid, mzxid, pzxid } = entry.stat
    for (const zxid of [czxid, mzxid, pzxid]) if (zxid > last) last = zxid
    if (++count % ZNODES_AT_ONCE === 0) await nextTurn()
  }
  return last
}

/** So many are looked at between the other work of the server. */
const ZNODES_AT_ONCE = 1000

const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests'
/** The longest question for `shed_connections`, in bytes. */
const LONGEST_QUESTION = 1000

/** The number in `{"percentage": 25}`; null for anything else. */
function percentageIn(text: string): number | null {
  try {
    const { percentage } = JSON.parse(text) as { readonly percentage?: unknown }
    return Number.isInteger(percentage) &&
      (percentage as number) >= 0 &&
      (percentage as number) <= 100
      ? (percentage as number)
      : null
  } catch {
    return null
  }
}

/** How often the server is looked at while it restores, in ms. */
const GLANCE = 10
/** The longest path or data to believe in, in bytes: more than any server is told to take. */
const LONGEST = 1 << 30

function json(status: number, body: string): HttpResponse {
  return { status, type: 'application/json', body }
}
