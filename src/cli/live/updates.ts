/**
 * Keeps a page fresh: reads what the page shows whenever a watch fires, and yields what changed.
 */
import { setTimeout } from 'node:timers/promises'
import { InvalidPathError, isKeeperError, Perms, type Stat } from '../../index.ts'
import { formatId } from '../../kernel/index.ts'
import type { FolderUpdate, StatView, Update, View, ZnodeUpdate } from './protocol.ts'
import type { LiveSession } from './session.ts'

/** The number of children on one page of the tree. */
const PAGE_SIZE = 100
/** The shortest pause between two rounds of reads, in ms. */
const MIN_PAUSE = 100
/** No watch reports a new ACL, so the selected znode is also read this often, in ms. */
const POLL_INTERVAL = 2000

const PERMISSIONS = Object.entries({
  c: Perms.CREATE,
  d: Perms.DELETE,
  r: Perms.READ,
  w: Perms.WRITE,
  a: Perms.ADMIN,
})

/** Yields everything in the view, and then each change, until the signal is aborted. */
export async function* updatesOf(
  session: LiveSession,
  view: View,
  signal: AbortSignal,
): AsyncGenerator<Update> {
  const sent = new Map<string, string>()
  let znode: ZnodeUpdate | undefined
  // The client that read `znode`. Its successor may have another user, who may not read it.
  let reader = session.zk

  while (!signal.aborted) {
    const { changes } = session
    const start = performance.now()
    const updates: Update[] = []
    if (session.describe().status !== 'connecting') {
      const known = reader === session.zk ? znode : undefined
      reader = session.zk
      const reads = await Promise.all([
        readZnode(session, view.selected, known),
        ...view.folders.map((folder) => readFolder(session, folder, view.selected)),
      ])
      znode = reads[0]
      updates.push(...reads.filter((read) => read !== undefined))
    }

    for (const update of [session.describe(), ...updates]) {
      const key = update.kind === 'session' ? 'session' : `${update.kind} ${update.path}`
      const json = JSON.stringify(update)
      if (sent.get(key) !== json) yield update
      sent.set(key, json)
    }

    // Pause longer after slow reads, so that a large, busy znode does not overload the server.
    await setTimeout(Math.min(POLL_INTERVAL, Math.max(MIN_PAUSE, 4 * (performance.now() - start))))
    await session.untilChanged(changes, POLL_INTERVAL)
  }
}

async function readFolder(
  session: LiveSession,
  { path, filter, page: chosen }: View['folders'][number],
  selected: string,
): Promise<FolderUpdate | undefined> {
  try {
    const all = await session.children(path)
    const needle = filter.toLowerCase()
    const matching = all.filter((name) => name.toLowerCase().includes(needle))
    const prefix = path === '/' ? '/' : `${path}/`
    const [next = ''] = selected.startsWith(prefix) ? selected.slice(prefix.length).split('/') : []
    const pages = Math.max(1, Math.ceil(matching.length / PAGE_SIZE))
    const wanted = chosen ?? Math.floor(Math.max(0, matching.indexOf(next)) / PAGE_SIZE)
    const page = Math.min(wanted, pages - 1)
    const names = matching.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE)
    return {
      kind: 'folder',
      path,
      names,
      total: all.length,
      matching: matching.length,
      page,
      pages,
    }
  } catch (failure) {
    const error = explain(failure)
    if (error === undefined) return undefined
    return { kind: 'folder', path, names: [], total: 0, matching: 0, page: 0, pages: 1, error }
  }
}

/** Reads the data and the ACL only if the Stat differs from that of `known`. */
async function readZnode(
  session: LiveSession,
  path: string,
  known: ZnodeUpdate | undefined,
): Promise<ZnodeUpdate | undefined> {
  const { zk } = session
  let znode: ZnodeUpdate = { kind: 'znode', path }
  try {
    const { stat, watch } = await zk.exists(path, { watch: true })
    session.countChange(watch)
    if (stat === null) return { ...znode, error: 'This znode does not exist.' }

    znode = { ...znode, stat: statView(stat) }
    if (known !== undefined && JSON.stringify(known.stat) === JSON.stringify(znode.stat))
      return known

    const acl = (await zk.getACL(path)).acl.map(({ id, perms }) => {
      const letters = PERMISSIONS.flatMap(([letter, bit]) => (perms & bit ? letter : []))
      return { scheme: id.scheme ?? '', id: id.id ?? '', perms: letters.join('') }
    })
    znode = { ...znode, acl }

    // The page writes with this Stat's version, so the Stat must come from the same read as the
    // data.
    const { data, stat: statOfData } = await zk.getData(path)
    const base64 = data === null ? null : Buffer.from(data).toString('base64')
    return { ...znode, stat: statView(statOfData), base64 }
  } catch (failure) {
    const error = explain(failure)
    return error === undefined ? undefined : { ...znode, error }
  }
}

/**
 * A message for a failed read. Undefined if the page should keep what it has until the next read.
 */
function explain(error: unknown): string | undefined {
  if (isKeeperError(error, 'CONNECTIONLOSS', 'SESSIONEXPIRED')) return undefined
  if (isKeeperError(error, 'NOAUTH'))
    return 'You may not read this znode. Log in as a user who may.'
  if (isKeeperError(error, 'NONODE')) return 'This znode does not exist.'
  if (isKeeperError(error) || error instanceof InvalidPathError) return error.message
  throw error
}

function statView(stat: Stat): StatView {
  const { version, cversion, aversion, dataLength, numChildren } = stat
  return {
    czxid: formatId(stat.czxid),
    mzxid: formatId(stat.mzxid),
    pzxid: formatId(stat.pzxid),
    ctime: Number(stat.ctime),
    mtime: Number(stat.mtime),
    version,
    cversion,
    aversion,
    dataLength,
    numChildren,
    ephemeralOwner: stat.ephemeralOwner === 0n ? null : formatId(stat.ephemeralOwner),
  }
}
