/**
 * One lane of the disk: its operations happen one after the other, whatever other lanes wait for.
 *
 * What waits for the device is left to libuv's thread pool. It has four threads, one for each lane.
 */
import fs from 'node:fs'
import path from 'node:path'
import { unreachable } from '../../kernel/index.ts'
import {
  type DiskFile,
  type DiskOperation,
  type DiskResult,
  isLogFile,
} from '../../storage/index.ts'
import type { NodeCallback, OpenFile } from './open-file.ts'

/** Takes how an operation ended; may be called before the operation's call returns. */
export type DiskCallback = (result: DiskResult) => void
/** Where the files are whose names begin with `log/` and `snap/`; may be one folder for both. */
export type DataFolders = { readonly log: string; readonly snap: string }

const DONE: DiskResult = { kind: 'done' }

export class Lane {
  readonly #folders: DataFolders
  readonly #openFile: (path: string) => OpenFile
  readonly #queue: (() => void)[] = []
  #busy = false
  /** The file that was written to last stays open. */
  #open: OpenFile | null = null
  /** Files that this lane has made and whose names are not durable yet. */
  readonly #unnamed = new Set<string>()
  /** The name that was asked for last, with its path: the log asks for the same one with every batch. */
  #last = { file: '', path: '' }

  constructor(folders: DataFolders, openFile: (path: string) => OpenFile) {
    this.#folders = folders
    this.#openFile = openFile
  }

  add(operation: DiskOperation, done: DiskCallback): void {
    this.#enqueue(() => {
      const finish = (result: DiskResult) => {
        done(result)
        this.#next()
      }
      try {
        this.#perform(operation, finish)
      } catch (error) {
        finish(failed(error as Error))
      }
    })
  }

  /** Whether an operation is under way. */
  get isBusy(): boolean {
    return this.#busy
  }

  /** Does nothing for this many ms, after what has been added so far. */
  rest(duration: number): void {
    this.#enqueue(() => setTimeout(() => this.#next(), duration))
  }

  /** Forgets what is still waiting, and calls back when nothing is under way and no file is open any more. */
  abandon(done: () => void): void {
    this.#queue.length = 0
    this.#enqueue(() => {
      this.close()
      done()
    })
  }

  close(): void {
    this.#open?.close()
    this.#open = null
  }

  #enqueue(job: () => void): void {
    this.#queue.push(job)
    if (!this.#busy) this.#next()
  }

  #next(): void {
    const job = this.#queue.shift()
    this.#busy = job !== undefined
    job?.()
  }

  #perform(operation: DiskOperation, finish: DiskCallback): void {
    if (operation.kind === 'list') return list(this.#folders, finish)
    const settle: NodeCallback = (error) => finish(error === null ? DONE : failed(error))
    const file = this.#pathOf(operation.file)
    switch (operation.kind) {
      case 'write':
        return this.#opened(file).write(operation.bytes, operation.position, settle)
      case 'resize':
        return this.#opened(file).resize(operation.size, settle)
      case 'sync':
        return this.#opened(file).sync((error) =>
          error === null ? this.#makeNameDurable(file, settle) : settle(error),
        )
      case 'read':
        return read(file, operation.offset ?? 0, operation.length, finish)
      case 'replace':
        return this.#replace(file, operation.bytes, settle)
      case 'rename':
        return this.#rename(file, this.#pathOf(operation.to), operation.former, settle)
      case 'setAside':
        this.#forget(file)
        return fs.rename(file, this.#pathOf(operation.to), (error) =>
          isMissing(error) ? settle(null) : thenSyncFolder(file, settle)(error),
        )
      case 'delete':
        this.#forget(file)
        return fs.unlink(file, (error) =>
          isMissing(error) ? settle(null) : thenSyncFolder(file, settle)(error),
        )
      default:
        return unreachable(operation)
    }
  }

  #replace(file: string, bytes: Uint8Array, settle: NodeCallback): void {
    this.#forget(file)
    // `flush` makes writeFile fsync before it closes.
    fs.writeFile(`${file}.tmp`, bytes, { flush: true }, (error) => {
      if (error !== null) settle(error)
      else fs.rename(`${file}.tmp`, file, thenSyncFolder(file, settle))
    })
  }

  #rename(file: string, to: string, former: string | undefined, settle: NodeCallback): void {
    this.#forget(file)
    this.#forget(to)
    const rename = () => fs.rename(file, to, thenSyncFolder(file, settle))
    // Where there is no such file, nothing is to be kept. Where a file cannot have two names, nothing can be, as with Java.
    if (former === undefined) rename()
    else fs.link(to, this.#pathOf(former), rename)
  }

  /** The open file of this name, made when there is none. */
  #opened(file: string): OpenFile {
    if (this.#open?.path === file) return this.#open
    this.close()
    if (!fs.existsSync(file)) this.#unnamed.add(file)
    this.#open = this.#openFile(file)
    return this.#open
  }

  #forget(file: string): void {
    this.#unnamed.delete(file)
    if (this.#open?.path === file) this.close()
  }

  /** Names live in the folder: a new file may be gone after a power cut although its contents were synced. */
  #makeNameDurable(file: string, settle: NodeCallback): void {
    if (this.#unnamed.delete(file)) thenSyncFolder(file, settle)(null)
    else settle(null)
  }

  #pathOf(file: string): string {
    if (file === this.#last.file) return this.#last.path
    const [kind, name] = file.split('/') as ['log' | 'snap', string]
    this.#last = { file, path: path.join(this.#folders[kind], name) }
    return this.#last.path
  }
}

/** Goes on with the folder of a file, unless what was done to the file has failed. */
function thenSyncFolder(file: string, settle: NodeCallback): NodeCallback {
  return (error) => {
    if (error !== null) return settle(error)
    fs.open(path.dirname(file), 'r', (failure, fd) => {
      if (failure !== null) return settle(failure)
      fs.fsync(fd, (trouble) => fs.close(fd, () => settle(trouble)))
    })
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
  for (const entry of await fs.promises.readdir(folder, { withFileTypes: true })) {
    if (!entry.isFile() || !belongs(entry.name)) continue
    // A file may go while the others are looked at.
    const size = await fs.promises
      .stat(path.join(folder, entry.name))
      .then(({ size }) => size, ignoreMissing)
    if (size !== null) files.push({ name: `${kind}/${entry.name}`, size })
  }
  return files.sort((a, b) => (a.name < b.name ? -1 : 1))
}

function ignoreMissing(error: NodeJS.ErrnoException): null {
  if (isMissing(error)) return null
  throw error
}

/** Reads as much of a stretch of a file as there is. */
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
  const piece = Math.min(bytes.length - at, 1 << 30)
  fs.read(fd, bytes, at, piece, offset + at, (error, count) => {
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
