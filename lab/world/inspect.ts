/** Inspects one server at one moment, by running the scene up to that moment. */
import { formatId } from '../../src/kernel/index.ts'
import { Peer } from '../../src/peer/index.ts'
import { contentsOf } from './contents.ts'
import { record } from './record.ts'
import type { Znode } from './run-data.ts'
import type { Scene } from './scene.ts'

export interface Inspection {
  readonly tree: readonly Znode[]
  readonly sessions: readonly { readonly id: string; readonly timeout: number }[]
  readonly watches: readonly { readonly path: string; readonly sessions: readonly string[] }[]
  readonly disk: readonly { readonly name: string; readonly size: number }[]
}

export async function inspect(scene: Scene, at: number, host: string): Promise<Inspection> {
  const { recorder } = await record(scene, at, at)
  const ensemble = recorder.open?.ensemble
  const server = ensemble?.member(host)?.server
  const disk = ensemble?.world.has(host) ? ensemble.world.diskOf(host).list() : []
  if (ensemble === undefined || !(server instanceof Peer))
    return { tree: [], sessions: [], watches: [], disk }
  const { lists } = server.describe()
  return {
    tree: contentsOf(ensemble, host).znodes,
    sessions: lists.globalSessions().map(([id, timeout]) => ({ id: formatId(id), timeout })),
    watches: lists
      .watches()
      .byPath.map(([path, sessions]) => ({ path, sessions: sessions.map(formatId) })),
    disk,
  }
}
