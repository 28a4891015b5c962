/**
 * HBase: each RegionServer is an ephemeral znode. When one disappears, the master fences its log,
 * splits the log, and reassigns its regions.
 */
import type { ZooKeeper } from '../../src/client/index.ts'
import { ascending } from '../../src/kernel/index.ts'
import { createOwned } from '../../src/recipes/index.ts'
import type { Simulation } from '../../src/simulator/index.ts'
import { type Outcome, start } from './programs.ts'

/** The znode that names the server of our one region. */
const LOCATION = '/meta-region-server'

/** The underlying file system: each RegionServer's write-ahead log, and the recovered edits. */
export class FileSystem {
  readonly logs = new Map<string, string[]>()
  readonly renamed = new Set<string>()
  readonly recovered = new Set<string>()
  onSplit: (() => void) | null = null

  /** Returns false if the server's log has been renamed. */
  append(server: string, booking: string): boolean {
    if (this.renamed.has(server)) return false
    this.logs.get(server)?.push(booking)
    return this.logs.has(server)
  }

  split(server: string): void {
    for (const booking of this.logs.get(server) ?? []) this.recovered.add(booking)
    this.onSplit?.()
  }
}

/** The servers that have a log but no znode. They need recovery, no matter when they died. */
export function leftBehind(logs: Iterable<string>, there: readonly string[]): string[] {
  return [...logs].filter((server) => !there.includes(server))
}

/** Every step is idempotent, because an earlier master may have taken it. */
export class Master {
  private readonly zk: ZooKeeper
  private readonly files: FileSystem
  private readonly openRegionOn: (server: string) => void

  constructor(zk: ZooKeeper, files: FileSystem, openRegionOn: (server: string) => void) {
    this.zk = zk
    this.files = files
    this.openRegionOn = openRegionOn
  }

  async watchOver(): Promise<never> {
    for (;;) {
      const { children: alive, watch } = await this.zk.getChildren('/rs', { watch: true })
      const [heir] = alive.toSorted(ascending)
      for (const dead of this.deadServers(alive)) {
        // If no server can take the region, the log stays until one starts.
        if (heir !== undefined) await this.recover(dead, heir)
      }
      await watch
    }
  }

  private async recover(dead: string, heir: string): Promise<void> {
    this.renameLog(dead)
    this.files.split(dead)

    const { data, stat } = await this.zk.getData(LOCATION)
    if (String(data) === dead) {
      this.openRegionOn(heir)
      await this.zk.setData(LOCATION, heir, { version: stat.version })
    }

    this.files.logs.delete(dead)
  }

  protected deadServers(alive: readonly string[]): string[] {
    return leftBehind(this.files.logs.keys(), alive)
  }

  /** The server can append nothing to a renamed log. */
  protected renameLog(server: string): void {
    this.files.renamed.add(server)
  }
}

/** rs1 holds the region and freezes. The master m1 recovers the region, and m2 stands by. */
export async function script(sim: Simulation, MasterClass = Master): Promise<Outcome> {
  const files = new FileSystem()
  const admin = await sim.client('admin')
  await admin.create('/rs')
  await admin.create(LOCATION, { data: 'rs1' })
  for (const name of ['rs1', 'rs2']) {
    files.logs.set(name, [])
    await start(sim, name, (zk) => createOwned(zk, `/rs/${name}`, null))
  }
  const regions = new Map<string, string[]>()
  const open = (server: string) => regions.set(server, [...files.recovered])
  for (const name of ['m1', 'm2']) {
    await start(sim, name, async (zk) => {
      await createOwned(zk, '/master', name)
      await new MasterClass(zk, files, open).watchOver()
    })
  }

  const confirmed = ['seat-1', 'seat-2'].filter((seat) => files.append('rs1', seat))
  sim.process('rs1').pause()
  // rs1 wakes up at the worst moment, and a client with a stale cache sends it another booking.
  files.onSplit = () => {
    sim.process('rs1').resume()
    const seat = `seat-${confirmed.length + 1}`
    if (files.append('rs1', seat)) confirmed.push(seat)
  }
  await sim.sleep(7000)

  const home = String((await admin.getData(LOCATION)).data)
  const missing = confirmed.filter((seat) => !regions.get(home)?.includes(seat))
  if (home === 'rs1') return { text: 'NOT MOVED: no master recovers rs1', holds: false }
  if (missing.length > 0) return { text: `CONFIRMED AND LOST: ${missing}`, holds: false }
  return { text: `${home} has ${confirmed.join(', ')}`, holds: true }
}
