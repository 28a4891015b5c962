/** A truncation destroys nothing: each transaction that it removes is still in a file. */
import { formatId, type Zxid } from '../../kernel/index.ts'
import { LogReader, parseCopiedFile, snapshotFiles } from '../../storage/index.ts'
import type { Ensemble } from '../ensemble.ts'
import type { SimulatedDisk } from '../world/disk.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  type Observed,
  type Verdict,
  violated,
} from './verdict.ts'

export class KeptHistory implements Checker {
  readonly name = 'kept-history'
  private readonly ensemble: Ensemble
  /** The zxids in each server's log. */
  private readonly logs = new Map<string, Zxid[]>()
  private readonly destroyed: {
    readonly host: string
    readonly at: number
    readonly zxid: string
  }[] = []
  private kept = 0

  constructor(ensemble: Ensemble) {
    this.ensemble = ensemble
  }

  observe({ at, host, fact }: Observed): void {
    const log = this.logs.get(host) ?? []
    if (fact.kind === 'appended') log.push(fact.zxid)
    if (fact.kind === 'restored')
      this.logs.set(host, fact.from === 'disk' ? log.filter((zxid) => zxid <= fact.zxid) : [])
    if (fact.kind !== 'truncated') return

    const disk = this.ensemble.world.diskOf(host)
    // A server without a snapshot does not use ZooKeeper's files.
    if (snapshotFiles(disk.list()).length === 0) return
    const copied = new Set(copiedZxids(disk))
    for (const zxid of log.filter((logged) => logged > fact.zxid)) {
      if (copied.has(zxid)) this.kept++
      else this.destroyed.push({ host, at, zxid: formatId(zxid) })
    }
  }

  judge({ faults }: FinishedRun): Verdict {
    // A server cannot keep what a fault has destroyed.
    const lost = this.destroyed.filter(
      ({ host }) => !faults.some((one) => one.kind === 'damage' && one.server === host),
    )
    const [first] = lost
    if (first === undefined)
      return holds(this.name, `${this.kept} truncated transactions were kept in other files.`)

    const lines = lost.map(({ host, at, zxid }) => `${host} at ${at.toFixed(1)} ms: ${zxid}`)
    const about = { at: first.at, names: [first.zxid] }
    return violated(
      this.name,
      `${lost.length} truncated transactions are in no file.`,
      lines,
      about,
    )
  }
}

function* copiedZxids(disk: SimulatedDisk): Iterable<Zxid> {
  for (const { name } of disk.list()) {
    if (parseCopiedFile(name)?.cause !== 'truncated') continue
    const reader = new LogReader(name, false)
    reader.push(disk.peek(name)!)
    for (let item = reader.next(); item.kind === 'record'; item = reader.next()) yield item.zxid
  }
}
