/** An operator who follows `docs/backup.md` and `docs/recovery.md`. */
import {
  ascending,
  type Epoch,
  epochOf,
  fromUtf8,
  makeZxid,
  utf8,
  type Zxid,
} from '../../kernel/index.ts'
import type { Peer } from '../../peer/index.ts'
import { formatConfiguration } from '../../quorum/index.ts'
import { SnapshotSerializer, snapshotFile, ZKDatabase } from '../../storage/index.ts'
import { type Ensemble, type Member, settingsAsWritten } from '../ensemble.ts'
import type { Fault, RebuildSource } from './fault.ts'

/** The contents of a server's data files, by name. */
type Folder = Map<string, Uint8Array>

interface Backup {
  readonly zxid: Zxid
  readonly bytes: Uint8Array
}

const ACCEPTED_EPOCH = 'snap/acceptedEpoch'
/** Added to acceptedEpoch, because lost servers may have begun later epochs. */
const EPOCH_LEAD = 100n

export class Operator {
  private readonly ensemble: Ensemble
  private lastBackup: Backup | null = null

  constructor(ensemble: Ensemble) {
    this.ensemble = ensemble
  }

  /** Makes a backup, if this server serves. */
  backUp({ server, serving }: Member): void {
    if (serving !== null) this.lastBackup = backupOf((server as Peer).database.clone())
  }

  /**
   * Empties a server, so that the leader sends it the data. An emptied voter can lose a write that
   * only a bare quorum has, so the operator does this only while no server lags behind.
   */
  empty({ name }: Member): void {
    const { world } = this.ensemble
    if (!this.areAllInSync()) return

    world.crash(name, 'kill')
    world.diskOf(name).wipe()
    world.start(name)
  }

  /** Stops all servers, gives each the same folder, and starts them in any order. */
  rebuild(survivor: Member, { from, lasts }: Extract<Fault, { kind: 'rebuild' }>): void {
    const { world, members, random } = this.ensemble
    for (const { name } of members) world.crash(name, 'kill')

    const folder = withRaisedEpoch(this.prepareFolder(from, survivor))
    for (const { name } of members) {
      const disk = world.diskOf(name)
      disk.wipe()
      for (const [file, bytes] of folder) disk.plant(file, bytes.slice())
    }
    this.copyConfiguration(from === 'survivor' ? [survivor] : members)
    this.ensemble.rebuilt(folder.has(ACCEPTED_EPOCH))

    for (const { name } of members)
      world.plan(world.now + random.below(lasts), () => world.start(name))
  }

  private areAllInSync(): boolean {
    const { ensemble } = this
    const leader = ensemble.leader()
    if (leader === null || !ensemble.isWhole()) return false
    if ((leader.server as Peer).describe().lists.proposals().length > 0) return false

    // Until an epoch's first write, some servers are at its start, and others at an earlier write.
    const start = makeZxid(leader.serving!.epoch, 0n)
    if (leader.lastZxid === start) return true
    return ensemble.members.every(({ lastZxid }) => lastZxid === leader.lastZxid)
  }

  private prepareFolder(from: RebuildSource, survivor: Member): Folder {
    const backup = this.lastBackup
    if (from === 'survivor') return this.folderOf(survivor)
    if (from === 'foreignBackup') return folderWith(this.foreignBackup())
    if (from === 'nothing' || backup === null) return new Map()
    if (from === 'backup') return folderWith(backup)
    return new Map([...folderWith(backup), ...this.epochFilesFor(backup)])
  }

  /** The epoch files of the server with the highest acceptedEpoch, unless older than the backup. */
  private epochFilesFor({ zxid }: Backup): Folder {
    const folders = this.ensemble.members.map((member) => this.folderOf(member))
    folders.sort((a, b) => ascending(acceptedEpochIn(a), acceptedEpochIn(b)))
    const highest = folders.at(-1)!

    const files = [...highest].filter(([file]) => file.endsWith('Epoch'))
    return new Map(files.filter(([, bytes]) => BigInt(fromUtf8(bytes)) >= epochOf(zxid)))
  }

  /** The backup of an ensemble on other hosts, whose last transaction has changed its members. */
  private foreignBackup(): Backup {
    const zxid = makeZxid(BigInt(1 + this.ensemble.random.below(20)), 1n)
    const servers = [1, 2, 3].map((sid) => `server.${sid}=other${sid}.invalid:2888:3888`)
    const configuration = [...servers, `version=${zxid.toString(16)}`].join('\n')

    const database = new ZKDatabase()
    database.tree.setConfigData(utf8(configuration), zxid, 0n)
    database.lastProcessedZxid = zxid
    return backupOf(database)
  }

  /**
   * Gives every server the newest dynamic file of these hosts. With different members, two groups
   * could each elect a leader. With different versions, a leader would keep a newer server out.
   */
  private copyConfiguration(hosts: readonly Member[]): void {
    const known = hosts.map((host) => settingsAsWritten(host).ensemble!)
    const newest = known.toSorted((a, b) => ascending(a.version, b.version)).at(-1)!
    const configuration = formatConfiguration(newest)

    for (const member of this.ensemble.members) {
      const next = hosts.includes(member) ? (member.written?.next ?? null) : null
      member.written = { kind: 'configure', configuration, next }
    }
  }

  private folderOf({ name }: Member): Folder {
    const disk = this.ensemble.world.diskOf(name)
    return new Map(disk.list().map((file) => [file.name, disk.peek(file.name)!]))
  }
}

function backupOf(database: ZKDatabase): Backup {
  const serializer = new SnapshotSerializer(database, 'file', Number.POSITIVE_INFINITY)
  return { zxid: database.lastProcessedZxid, bytes: serializer.next()! }
}

function folderWith({ zxid, bytes }: Backup): Folder {
  return new Map([[snapshotFile(zxid), bytes]])
}

function withRaisedEpoch(folder: Folder): Folder {
  if (!folder.has(ACCEPTED_EPOCH)) return folder
  return folder.set(ACCEPTED_EPOCH, utf8(String(acceptedEpochIn(folder) + EPOCH_LEAD)))
}

/** -1 if the file is missing. */
function acceptedEpochIn(folder: Folder): Epoch {
  const bytes = folder.get(ACCEPTED_EPOCH)
  return bytes === undefined ? -1n : BigInt(fromUtf8(bytes))
}
