/**
 * A disk with a page cache. Every read sees all earlier writes, but only synced data is sure to
 * survive a power cut. Of the unsynced operations, a power cut keeps either the first few, with the
 * last one torn, or arbitrary pages with holes in between. A killed process loses no written data,
 * because the kernel still has it.
 *
 * Each lane can hang on its own ({@link SimulatedDisk.hang}), to check that a slow snapshot does
 * not hold up the log. As `DiskOperation` specifies, each lane keeps its order, and no lane waits
 * for another.
 */
import { ascending, assert, type Prng } from '../../kernel/index.ts'
import {
  type DiskFile,
  type DiskOperation,
  type DiskResult,
  type Lane,
  laneOf,
  logFiles,
  snapshotFiles,
} from '../../storage/index.ts'
import { type Damage, damaged } from './damage.ts'
import { SimulatedFile } from './file.ts'

/** How fast a disk is, and how it may misbehave. Times in milliseconds. */
export interface DiskOptions {
  /** The shortest and longest time that a read or write takes. */
  readonly accessMin: number
  readonly accessMax: number
  /** The shortest and longest time that a sync takes. */
  readonly syncMin: number
  readonly syncMax: number
  /** Bytes per millisecond. */
  readonly throughput: number
  /** If set, the log has priority: a snapshot's operation waits this long after the log's last. */
  readonly snapshotDelay?: number
  /**
   * `sync` returns at once, but the data becomes durable only this many ms later. With 0, the disk
   * is honest.
   */
  readonly lieFor: number
  /**
   * In this share of the power cuts, pages that were not synced reach the disk in any order, and
   * leave holes: 0 to 1.
   */
  readonly holes: number
}

/** How a host goes down. */
export type Outage =
  /** `kill -9`: the process is gone, but the kernel keeps its page cache. */
  | 'kill'
  /** A power cut: the page cache is lost too. */
  | 'power'

/** Bytes after the last record of a log that no server has written. */
export type TrailingGarbage =
  /** An incomplete record. Recovery treats it as the end of the log, so the server starts. */
  | 'torn'
  /** Random bytes. They look like a corrupt record, so a server usually refuses to start. */
  | 'garbage'

interface Pending {
  readonly operation: DiskOperation
  readonly token: number
  readonly doneAt: number
}

/** The pending operations of one lane, oldest first, and the earliest times for the next one. */
interface Backlog {
  pending: Pending[]
  busyUntil: number
  hangsUntil: number
}

const LANES: readonly Lane[] = ['log', 'snapshot', 'epoch', 'reading']

/**
 * The files of one server. {@link submit} returns the time at which the caller must call
 * {@link finish}.
 */
export class SimulatedDisk {
  /** Everything takes this many times as long as it should. */
  slowness = 1
  /** The next writing operation fails, once. */
  failNext = false
  /** Every operation that needs space fails. */
  full = false
  /** How many operations were finished, ever. */
  finished = 0
  private readonly files = new Map<string, SimulatedFile>()
  private readonly backlogs = LANES.map(
    (): Backlog => ({ pending: [], busyUntil: 0, hangsUntil: 0 }),
  )
  private lies: { readonly file: SimulatedFile; readonly mark: number; readonly trueAt: number }[] =
    []
  /** What {@link corruptTail} has damaged last. */
  private damage: { readonly file: SimulatedFile; readonly from: number } | null = null
  /** The files that {@link damageFile} has changed: their bytes before, and the log after each. */
  private readonly originals = new Map<string, { bytes: Uint8Array; next: string }>()
  private readonly random: Prng
  private readonly options: DiskOptions

  constructor(random: Prng, options: DiskOptions) {
    this.random = random
    this.options = options
  }

  /** Delays new operations of this lane until this time; 0 ends the delay. */
  hang(lane: Lane, until: number): void {
    this.backlogOf(lane).hangsUntil = until
  }

  /** Ends all faults of this disk. */
  heal(): void {
    Object.assign(this, { slowness: 1, full: false, failNext: false })
    for (const lane of LANES) this.hang(lane, 0)
    this.repairFiles()
  }

  /** Queues an operation. Returns the time at which it will be done. */
  submit(operation: DiskOperation, token: number, at: number): number {
    const lane = laneOf(operation)
    const backlog = this.backlogOf(lane)
    let startAt = Math.max(at, backlog.busyUntil, backlog.hangsUntil)
    const { snapshotDelay } = this.options
    if (lane === 'snapshot' && snapshotDelay !== undefined)
      startAt = Math.max(startAt, this.backlogOf('log').busyUntil + snapshotDelay)

    const doneAt = startAt + this.duration(operation) * this.slowness
    backlog.busyUntil = doneAt
    backlog.pending.push({ operation, token, doneAt })
    return doneAt
  }

  /** Carries out the operation with this token that is due at this time, the oldest first. */
  finish(token: number, at: number): DiskResult {
    const due = this.backlogs.find(({ pending }) => isDue(pending[0], token, at))?.pending.shift()
    assert(due, () => `no operation ${token} is due`)
    const { operation } = due
    this.finished++
    this.settleLies(at)
    if (needsRoom(operation) && (this.failNext || this.full)) {
      const message = this.full ? 'No space left on device' : 'Input/output error'
      this.failNext = false
      return { kind: 'failed', message: `${operation.kind} ${operation.file}: ${message}` }
    }
    return this.carryOut(operation, at)
  }

  /** The host goes down now. Pending operations take effect partly, or not at all. */
  crash(outage: Outage, at: number): void {
    this.settleLies(at)
    for (const backlog of this.backlogs) {
      const [next] = backlog.pending
      if (next !== undefined) this.interrupt(next.operation)
      backlog.pending = []
      backlog.busyUntil = at
    }
    this.lies = []
    for (const [name, file] of [...this.files]) {
      if (outage === 'power' && !file.losePower(this.random, this.options.holes))
        this.files.delete(name)
    }
  }

  /** The files as a `list` would show them. */
  list(): readonly DiskFile[] {
    return [...this.files]
      .map(([name, file]) => ({ name, size: file.size }))
      .sort((a, b) => ascending(a.name, b.name))
  }

  /** A file's bytes, or null if it is missing. For tests and deliberate damage. */
  peek(name: string): Uint8Array | null {
    return this.files.get(name)?.read(0, Number.POSITIVE_INFINITY) ?? null
  }

  /** Damages the last log file, after all that was written. */
  corruptTail(remains: TrailingGarbage): void {
    const { random } = this
    const last = logFiles(this.list()).at(-1)
    if (last === undefined) return
    const file = this.open(last.name)
    const noise = Uint8Array.from({ length: 13 + random.below(500) }, () => random.below(256))
    // A torn record has a plausible length, but its end is missing.
    if (remains === 'torn') new DataView(noise.buffer).setInt32(8, noise.length + random.below(500))
    if (this.damage?.file !== file) this.damage = { file, from: file.end() }
    file.write(file.end(), noise)
    file.sync(file.mark())
  }

  /** Removes what {@link corruptTail} has appended. */
  repairTail(): void {
    if (this.damage === null) return
    const { file, from } = this.damage
    if (file.size > from) file.resize(from)
    file.sync(file.mark())
    this.damage = null
  }

  /**
   * Damages a file that the server has finished; `age` 0 is the most recent one. The newest log is
   * spared, because some damage to it looks like a shorter history, which no server can notice.
   */
  damageFile(damage: Damage, age: number): void {
    const isSnapshot = damage === 'snapshotBit'
    const files = isSnapshot ? snapshotFiles(this.list()) : logFiles(this.list())
    const index = files.length - age - (isSnapshot ? 1 : 2)
    const name = files[index]?.name
    const bytes = name === undefined ? null : this.peek(name)
    if (name === undefined || bytes === null || this.originals.has(name)) return
    this.originals.set(name, { bytes, next: isSnapshot ? name : (files[index + 1]?.name ?? name) })
    this.plant(name, damaged(bytes, damage, this.random))
  }

  /** Undoes {@link damageFile}, as an administrator with a backup would. */
  repairFiles(): void {
    for (const [name, { bytes, next }] of this.originals) {
      // If the next log is gone, this one may have been truncated, and the backup is out of date.
      if (this.files.has(name) && this.files.has(next)) this.plant(name, bytes)
    }
    this.originals.clear()
  }

  /** Puts a file there, durably, as an administrator would. */
  plant(name: string, bytes: Uint8Array): void {
    this.files.set(name, SimulatedFile.of(bytes))
  }

  /** Removes all files. The process must not be running. */
  wipe(): void {
    this.files.clear()
  }

  private backlogOf(lane: Lane): Backlog {
    return this.backlogs[LANES.indexOf(lane)]!
  }

  private carryOut(operation: DiskOperation, at: number): DiskResult {
    switch (operation.kind) {
      case 'list':
        return { kind: 'listing', files: this.list() }
      case 'read': {
        const bytes = this.files
          .get(operation.file)
          ?.read(operation.offset ?? 0, operation.length ?? Number.POSITIVE_INFINITY)
        return { kind: 'content', bytes: bytes ?? null }
      }
      case 'write':
        this.open(operation.file).write(operation.position, operation.bytes)
        break
      case 'resize':
        this.open(operation.file).resize(operation.size)
        break
      case 'sync':
        this.sync(this.open(operation.file), at)
        break
      case 'replace':
        this.files.delete(`${operation.file}.tmp`)
        this.files.set(operation.file, SimulatedFile.of(operation.bytes))
        break
      case 'rename': {
        const file = this.files.get(operation.file)
        const former = this.files.get(operation.to)
        if (file === undefined)
          return { kind: 'failed', message: `rename ${operation.file}: no such file` }
        if (former !== undefined && operation.former !== undefined)
          this.files.set(operation.former, former)
        this.files.delete(operation.file)
        this.files.set(operation.to, file)
        break
      }
      case 'setAside': {
        const file = this.files.get(operation.file)
        this.files.delete(operation.file)
        if (file !== undefined) this.files.set(operation.to, file)
        break
      }
      case 'delete':
        this.files.delete(operation.file)
        break
    }
    return { kind: 'done' }
  }

  /** An operation that was in flight during a crash is done, not done, or half done. */
  private interrupt(operation: DiskOperation): void {
    const outcome = this.random.below(3)
    if (outcome === 0) return
    // A partial sync leaves holes, which the power cut already models.
    if (operation.kind === 'sync' && this.options.holes > 0) return
    if (operation.kind === 'write') {
      const length =
        outcome === 1 ? operation.bytes.length : this.random.below(operation.bytes.length + 1)
      this.open(operation.file).write(operation.position, operation.bytes.subarray(0, length))
    } else if (operation.kind === 'replace' && outcome === 2) {
      // The temporary file is there, the rename has not happened.
      this.files.set(
        `${operation.file}.tmp`,
        SimulatedFile.of(operation.bytes.slice(0, this.random.below(operation.bytes.length + 1))),
      )
    } else if (operation.kind !== 'read' && operation.kind !== 'list') {
      this.carryOut(operation, Number.NEGATIVE_INFINITY)
    }
  }

  private sync(file: SimulatedFile, at: number): void {
    if (this.options.lieFor > 0)
      this.lies.push({ file, mark: file.mark(), trueAt: at + this.options.lieFor })
    else file.sync(file.mark())
  }

  private settleLies(at: number): void {
    if (this.lies.length === 0) return
    const due = this.lies.filter((lie) => lie.trueAt <= at)
    for (const { file, mark } of due) file.sync(mark)
    if (due.length > 0) this.lies = this.lies.filter((lie) => lie.trueAt > at)
  }

  private open(name: string): SimulatedFile {
    let file = this.files.get(name)
    if (file === undefined) {
      file = new SimulatedFile()
      this.files.set(name, file)
    }
    return file
  }

  private duration(operation: DiskOperation): number {
    const { accessMin, accessMax, syncMin, syncMax, throughput } = this.options
    const access = accessMin + this.random.float() * (accessMax - accessMin)
    const durably = syncMin + this.random.float() * (syncMax - syncMin)
    switch (operation.kind) {
      case 'write':
        return access + operation.bytes.length / throughput
      case 'read': {
        const rest = (this.files.get(operation.file)?.size ?? 0) - (operation.offset ?? 0)
        return access + Math.max(0, Math.min(rest, operation.length ?? rest)) / throughput
      }
      case 'replace':
        return durably + operation.bytes.length / throughput
      case 'sync':
        return this.options.lieFor > 0 ? access : durably
      case 'rename':
      case 'setAside':
      case 'delete':
        return durably
      default:
        return access
    }
  }
}

function isDue(pending: Pending | undefined, token: number, at: number): boolean {
  return pending !== undefined && pending.token === token && pending.doneAt <= at
}

function needsRoom(
  operation: DiskOperation,
): operation is Extract<DiskOperation, { kind: 'write' | 'resize' | 'sync' | 'replace' }> {
  return (
    operation.kind === 'write' ||
    operation.kind === 'resize' ||
    operation.kind === 'sync' ||
    operation.kind === 'replace'
  )
}
