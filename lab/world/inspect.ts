/** Inspects one server at one moment, by running the scene up to that moment. */
import { formatId, fromUtf8 } from '../../src/kernel/index.ts'
import { Peer } from '../../src/peer/index.ts'
import { record } from './record.ts'
import type { Scene } from './scene.ts'

export interface Inspection {
  readonly tree: readonly {
    readonly path: string
    readonly data: string
    readonly ephemeral: boolean
  }[]
  readonly sessions: readonly { readonly id: string; readonly timeout: number }[]
  readonly watches: readonly { readonly path: string; readonly sessions: readonly string[] }[]
  readonly disk: readonly { readonly name: string; readonly size: number }[]
}

/** The most znodes that are listed. */
const ZNODES = 200

export async function inspect(scene: Scene, at: number, host: string): Promise<Inspection> {
  const { recorder } = await record(scene, at, at)
  const ensemble = recorder.open?.ensemble
  const server = ensemble?.member(host)?.server
  const disk = ensemble?.world.has(host) ? ensemble.world.diskOf(host).list() : []
  if (!(server instanceof Peer)) return { tree: [], sessions: [], watches: [], disk }
  const { lists } = server.describe()
  return {
    tree: treeOf(server),
    sessions: lists.globalSessions().map(([id, timeout]) => ({ id: formatId(id), timeout })),
    watches: lists
      .watches()
      .byPath.map(([path, sessions]) => ({ path, sessions: sessions.map(formatId) })),
    disk,
  }
}

/** All znodes except the root and `/zookeeper`. */
function treeOf({ database }: Peer): Inspection['tree'] {
  const found: Inspection['tree'][number][] = []
  const cursor = database.tree.cursor()
  for (
    let node = cursor.next();
    node !== undefined && found.length < ZNODES;
    node = cursor.next()
  ) {
    const { path, data, stat } = node
    if (path === '' || path.startsWith('/zookeeper')) continue
    found.push({
      path,
      data: fromUtf8(data ?? new Uint8Array(0)),
      ephemeral: stat.ephemeralOwner !== 0n,
    })
  }
  return found
}
