/** Reads a server's znodes, watches and session deadlines, for the panels below the stage. */
import { ascending, formatId, fromUtf8 } from '../../src/kernel/index.ts'
import { Peer } from '../../src/peer/index.ts'
import type { Ensemble, Packet } from '../../src/simulator/index.ts'
import { numberOf } from './entries.ts'
import type { Contents, Znode } from './run-data.ts'

/** The most znodes that are listed. */
const MAX_ZNODES = 200

/** Clients appear by the ids of their sessions: see {@link withNames}. */
export function contentsOf(ensemble: Ensemble, host: string): Omit<Contents, 'at'> {
  const { world } = ensemble
  const server = ensemble.member(host)?.server
  if (!(server instanceof Peer)) return { host, znodes: [], sessions: [] }

  const { lists } = server.describe()
  const watches = new Map(lists.watches().byPath)
  const znodes: Znode[] = []
  const cursor = server.database.tree.cursor()
  for (let node = cursor.next(); node && znodes.length < MAX_ZNODES; node = cursor.next()) {
    const { path, data, stat } = node
    if (path === '' || path.startsWith('/zookeeper')) continue
    znodes.push({
      path,
      data: fromUtf8(data ?? new Uint8Array(0)),
      version: stat.version,
      owner: stat.ephemeralOwner === 0n ? null : formatId(stat.ephemeralOwner),
      token: /lock-\d{10}$/.test(path) ? numberOf(stat.czxid) : null,
      watchers: (watches.get(path) ?? []).map(formatId),
    })
  }
  znodes.sort((a, b) => ascending(a.path, b.path))

  // Deadlines are on the server's own clock.
  const offset = world.now - world.clockOf(host).now(world.now).elapsed
  const timeouts = new Map(lists.globalSessions())
  const sessions = (lists.sessionExpiry() ?? []).flatMap(([deadline, ids]) =>
    ids.map((id) => ({
      client: formatId(id),
      timeout: timeouts.get(id) ?? 0,
      deadline: Math.round((deadline + offset) / 50) * 50,
    })),
  )

  return { host, znodes, sessions }
}

/** Replaces session ids with clients' names. A server knows a session before its client does. */
export function withNames(all: readonly Contents[], packets: readonly Packet[]): Contents[] {
  const clients = new Map(
    packets.flatMap(({ to, record }) =>
      record?.kind === 'connected' ? [[formatId(record.sessionId), to]] : [],
    ),
  )
  const nameOf = (id: string) => clients.get(id) ?? id
  return all.map(({ znodes, sessions, ...rest }) => ({
    ...rest,
    znodes: znodes.map((znode) => ({
      ...znode,
      owner: znode.owner && nameOf(znode.owner),
      watchers: znode.watchers.map(nameOf),
    })),
    sessions: sessions.map((session) => ({ ...session, client: nameOf(session.client) })),
  }))
}

/**
 * A contender for a lock has a second znode, under the name that kazoo looks for. The stage draws
 * the two as one, and leaves out the contender's watch on its own znodes.
 */
export function withOneZnodePerContender({ znodes, ...rest }: Contents): Contents {
  const stemOf = ({ path }: Znode) => path.replace(/(_c_\w+-)(lock-|__lock__)\d+$/, '$1')
  const merged = znodes.flatMap((znode) => {
    if (stemOf(znode) === znode.path) return znode
    const both = znodes.filter((one) => stemOf(one) === stemOf(znode))
    const watchers = both.flatMap((one) => one.watchers).filter((one) => one !== znode.owner)
    return znode.token === null ? [] : { ...znode, watchers }
  })
  return { ...rest, znodes: merged }
}
