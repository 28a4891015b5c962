/**
 * One lane of the disk: a queue that runs its operations in order, independently of other lanes.
 *
 * Blocking calls run in libuv's thread pool, which has four threads: one for each lane.
 */
import fs from 'node:fs'
import path from 'node:path'
import { ascending, unreachable } from '../../kernel/index.ts'
import {
  type DiskFile,
  type DiskOperation,
  type DiskResult,
  isLogFile,
} from '../../storage/index.ts'
import { deleteFile, renameFile, syncFolder } from '../platform.ts'
import type { NodeCallback, OpenFile } from './open-file.ts'

/** Receives an operation's result, possibly before the call that started the operation returns. */
export type DiskCallback = (result: DiskResult) => void
/** The folders of the files named `log/…` and `snap/…`. They may be the same folder. */
export type DataFolders = { readonly log: string; readonly snap: string }

const DONE: DiskResult = { kind: 'done' }

export class Lane {
  private readonly folders: DataFolders
  private readonly openFile: (path: string) => OpenFile
  private readonly queue: (() => void)[] = []
  private busy = false
  /** The file that was written to last stays open. */
  private current: OpenFile | null = null
  /** Files that this lane has created, and whose directory entries are not durable yet. */
  private readonly unnamed = new Set<string>()
  /** Caches the last path, because the log uses the same one for every batch. */
  private last = { file: '', path: '' }

  constructor(folders: DataFolders, openFile: (path: string) => OpenFile) {
    this.folders = folders
    this.openFile = openFile
  }

  add(operation: DiskOperation, done: DiskCallback): void {
    this.enqueue(() => {
      const finish = (result: DiskResult) => {
        done(result)
        this.next()
      }
      try {
        this.perform(operation, finish)
      } catch (error) {
        finish(failed(error as Error))
      }
    })
  }

  /** Whether an operation is in flight. */
  get isBusy(): boolean {
    return this.busy
  }

  /** Queues a pause of this many ms. */
  rest(duration: number): void {
    this.enqueue(() => setTimeout(() => this.next(), duration))
  }

  /**
   * Drops the queued operations. Calls back once the one in flight has ended and the file is
   * closed.
   */
  abandon(done: () => void): void {
    this.queue.length = 0
    this.enqueue(() => {
      this.close()
      done()
    })
  }

  close(): void {
    this.current?.close()
    this.current = null
  }

  private enqueue(job: () => void): void {
    this.queue.push(job)
    if (!this.busy) this.next()
  }

  private next(): void {
    const job = this.queue.shift()
    this.busy = job !== undefined
    job?.()
  }

  private perform(operation: DiskOperation, finish: DiskCallback): void {
    if (operation.kind === 'list') return list(this.folders, finish)
    const settle: NodeCallback = (error) => finish(error === null ? DONE : failed(error))
    const file = this.pathOf(operation.file)
    switch (operation.kind) {
      case 'write':
        return this.opened(file).write(operation.bytes, operation.position, settle)
      case 'resize':
        return this.opened(file).resize(operation.size, settle)
      case 'sync':
        return this.opened(file).sync((error) =>
          error === null ? this.makeNameDurable(file, settle) : settle(error),
        )
      case 'read':
        return read(file, operation.offset ?? 0, operation.length, finish)
      case 'replace':
        return this.replace(file, operation.bytes, settle)
      case 'rename':
        return this.rename(file, this.pathOf(operation.to), operation.former, settle)
      case 'setAside':
        this.forget(file)
        return renameFile(file, this.pathOf(operation.to), (error) =>
          isMissing(error) ? settle(null) : thenSyncFolder(file, settle)(error),
        )
      case 'delete':
        this.forget(file)
        return deleteFile(file, (error) =>
          isMissing(error) ? settle(null) : thenSyncFolder(file, settle)(error),
        )
      default:
        return unreachable(operation)
    }
  }

  private replace(file: string, bytes: Uint8Array, settle: NodeCallback): void {
    this.forget(file)
    // `flush` makes writeFile fsync before it closes.
    fs.writeFile(`${file}.tmp`, bytes, { flush: true }, (error) => {
      if (error !== null) settle(error)
      else renameFile(`${file}.tmp`, file, thenSyncFolder(file, settle))
    })
  }

  private rename(file: string, to: string, former: string | undefined, settle: NodeCallback): void {
    this.forget(file)
    this.forget(to)
    const rename = () => renameFile(file, to, thenSyncFolder(file, settle))
    // Errors of link() are ignored: either there is no file to keep, or the file system has no hard
    // links and the file is overwritten, as in Java.
    if (former === undefined) rename()
    else fs.link(to, this.pathOf(former), rename)
  }

  /** Opens the file unless it is open already, and creates it if necessary. */
  private opened(file: string): OpenFile {
    if (this.current?.path === file) return this.current
    this.close()
    if (!fs.existsSync(file)) this.unnamed.add(file)
    this.current = this.openFile(file)
    return this.current
  }

  private forget(file: string): void {
    this.unnamed.delete(file)
    if (this.current?.path === file) this.close()
  }

  /**
   * Until its folder is synced, a new file may vanish in a power cut, even if its contents were
   * synced.
   */
  private makeNameDurable(file: string, settle: NodeCallback): void {
    if (this.unnamed.delete(file)) thenSyncFolder(file, settle)(null)
    else settle(null)
  }

  private pathOf(file: string): string {
    if (file === this.last.file) return this.last.path
    const [kind, name] = file.split('/') as ['log' | 'snap', string]
    this.last = { file, path: path.join(this.folders[kind], name) }
    return this.last.path
  }
}

/** A callback that syncs the file's folder, unless the operation has failed. */
function thenSyncFolder(file: string, settle: NodeCallback): NodeCallback {
  return (error) => {
    if (error !== null) return settle(error)
    syncFolder(path.dirname(file), settle)
  }
}

function list({ log, snap }: DataFolders, finish: DiskCallback): void {
  const isShared = path.resolve(log) === path.resolve(snap)
  const logs = filesIn(log, 'log', (name) => !isShared || isLogFile(name))
  const others = filesIn(snap, 'snap', (name) => !isShared || !isLogFile(name))
  Promise.all([logs, others]).then(
    (found) => finish({ kind: 'listing', files: found.flat() }),
    (error: Error) => finish(failed(error)),
  )
}

async function filesIn(
  folder: string,
  kind: 'log' | 'snap',
  belongs: (name: string) => boolean,
): Promise<DiskFile[]> {
  const files: DiskFile[] = []
  for (const name of await fs.promises.readdir(folder)) {
    if (!belongs(name)) continue
    const size = await sizeOf(path.join(folder, name))
    if (size !== null) files.push({ name: `${kind}/${name}`, size })
  }
  return files.sort((a, b) => ascending(a.name, b.name))
}

/** The names of the files that make up the database. */
const DATABASE_FILE = /^((log|snapshot)\.[0-9a-f]{1,16}(\..*)?|(accepted|current)Epoch)$/i

/**
 * The size of a file, or of the file that a link leads to. Null for anything else, unless it has
 * the name of a part of the database: a server that overlooked that would start with less data.
 */
async function sizeOf(file: string): Promise<number | null> {
  const isNeeded = DATABASE_FILE.test(path.basename(file))
  const target = await fs.promises.stat(file).catch((error: NodeJS.ErrnoException) => {
    if (isNeeded && !isMissing(error)) throw error
    return null
  })
  if (target?.isFile()) return target.size
  if (!isNeeded) return null
  if (target !== null)
    throw new Error(`${file} is not a file. Put the file back, or move this away`)

  // Either the file was deleted during the listing, or it is a link that leads nowhere.
  const link = await fs.promises.readlink(file).catch(() => null)
  if (link === null) return null
  throw new Error(`${file} is a link to ${link}, which does not exist. Is its disk mounted?`)
}

/** Reads a range of a file, or less if the file ends before. */
function read(
  file: string,
  offset: number,
  length: number | undefined,
  finish: DiskCallback,
): void {
  fs.open(file, 'r', (error, fd) => {
    if (error !== null)
      return finish(isMissing(error) ? { kind: 'content', bytes: null } : failed(error))
    const close = (result: DiskResult) => fs.close(fd, () => finish(result))
    fs.fstat(fd, (failure, stats) => {
      if (failure !== null) return close(failed(failure))
      const wanted = Math.max(0, Math.min(length ?? Infinity, stats.size - offset))
      fill(fd, new Uint8Array(wanted), 0, offset, close)
    })
  })
}

function fill(
  fd: number,
  bytes: Uint8Array,
  at: number,
  offset: number,
  close: DiskCallback,
): void {
  if (at === bytes.length) return close({ kind: 'content', bytes })
  // One call reads less than 2 GiB.
  const chunk = Math.min(bytes.length - at, 1 << 30)
  fs.read(fd, bytes, at, chunk, offset + at, (error, count) => {
    if (error !== null) close(failed(error))
    else if (count === 0) close({ kind: 'content', bytes: bytes.subarray(0, at) })
    else fill(fd, bytes, at + count, offset, close)
  })
}

function failed(error: Error): DiskResult {
  return { kind: 'failed', message: error.message }
}

function isMissing(error: NodeJS.ErrnoException | null): boolean {
  return error?.code === 'ENOENT'
}
