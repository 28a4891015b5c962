/** Inspects one server at the moment at which a recording has halted. */
import { formatId } from '../../src/kernel/index.ts'
import { Peer } from '../../src/peer/index.ts'
import { contentsOf, withNames } from './contents.ts'
import type { Recorder } from './recorder.ts'
import type { Znode } from './run-data.ts'

export interface Inspection {
  readonly tree: readonly Znode[]
  readonly sessions: readonly { readonly id: string; readonly timeout: number }[]
  readonly watches: readonly { readonly path: string; readonly sessions: readonly string[] }[]
  readonly disk: readonly { readonly name: string; readonly size: number }[]
}

export function inspect({ open, camera, now }: Recorder, host: string): Inspection {
  const ensemble = open?.ensemble
  const server = ensemble?.member(host)?.server
  const disk = ensemble?.world.has(host) ? ensemble.world.diskOf(host).list() : []
  if (ensemble === undefined || !(server instanceof Peer))
    return { tree: [], sessions: [], watches: [], disk }

  const { lists } = server.describe()
  return {
    tree: withNames([{ at: now, ...contentsOf(ensemble, host) }], camera.packets)[0]!.znodes,
    sessions: lists.globalSessions().map(([id, timeout]) => ({ id: formatId(id), timeout })),
    watches: lists
      .watches()
      .byPath.map(([path, sessions]) => ({ path, sessions: sessions.map(formatId) })),
    disk,
  }
}
