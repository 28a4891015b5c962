/** Picks the clients to disconnect when watches or unread replies take too much memory. */
import type { Watches } from '../../watches/index.ts'
import type { ClientCnxn } from './client-cnxn.ts'

/** The connections with the most watches, as few as it takes to free `excess` bytes. */
export function heaviestWatchers(
  connections: Iterable<ClientCnxn>,
  watches: Watches,
  excess: number,
): ClientCnxn[] {
  return heaviest([...connections], ({ id }) => watches.footprintOf(id), excess)
}

/** The slow clients with the most unread bytes, as few as it takes to get down to `limit`. */
export function slowestReaders(connections: Iterable<ClientCnxn>, limit: number): ClientCnxn[] {
  const slow = [...connections].filter(({ fullFor }) => fullFor > 1)
  const total = slow.reduce((sum, { unsentBytes }) => sum + unsentBytes, 0)
  return heaviest(slow, ({ unsentBytes }) => unsentBytes, total - limit)
}

function heaviest(
  connections: ClientCnxn[],
  bytesOf: (cnxn: ClientCnxn) => number,
  excess: number,
): ClientCnxn[] {
  const chosen: ClientCnxn[] = []
  let freed = 0
  for (const cnxn of connections.sort((a, b) => bytesOf(b) - bytesOf(a))) {
    if (freed >= excess) break
    chosen.push(cnxn)
    freed += bytesOf(cnxn)
  }
  return chosen
}
