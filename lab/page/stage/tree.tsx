/** What a server holds in memory: its tree, and on a leader the timers of the sessions. */
import { shortPath } from '../../world/entries.ts'
import type { Znode } from '../../world/run-data.ts'
import { sessionHoldersOf } from './layout.ts'
import { type Moment, markOf } from './moment.ts'

interface ColumnProps {
  readonly moment: Moment
  readonly host: string
}

/** A znode with its past on one server. */
interface Row {
  znode: Znode
  /** Its data by version. */
  readonly values: Map<number, string>
  isGone: boolean
}

/** How many earlier values of a znode are shown. */
const EARLIER_VALUES = 2

/** Deleted znodes and earlier values are struck out, so that one picture shows what changed. */
export function Tree({ moment, host, height }: ColumnProps & { readonly height: number }) {
  const rows = rowsOf(moment, host)
  const isDown = moment.playback.contentsOf(host, moment.at) === undefined
  return (
    <div class="tree" data-tree={host} style={{ height }}>
      <h2>tree</h2>
      <ul class={markOf(moment, 'tree', host)}>
        {rows.map(({ znode: { path, version, data, owner, token, watchers }, values, isGone }) => (
          <li
            key={`${path} ${owner}`}
            class={isGone ? 'gone' : `there${markOf(moment, 'tree', host, path)}`}
          >
            <p>
              <code title={path}>{shortPath(path).replace(/^.+\//, '└ ')}</code>
              {[...values]
                .filter(([one]) => one < version)
                .slice(-EARLIER_VALUES)
                .map(([one, value]) => (
                  <s key={one}>{value}</s>
                ))}
              <b>{data}</b>
              {version > 0 && <small title={`version ${version}`}>v{version}</small>}
            </p>
            {owner !== null && (
              <small>{token ? `${owner}, token ${token}` : ephemeralLabelOf(isGone)}</small>
            )}
            {!isGone && watchers.length > 0 && (
              <small class="watch">watch: {watchers.join(', ')}</small>
            )}
          </li>
        ))}
        {rows.length === 0 && <li class="faint">{isDown ? 'not in memory' : 'empty'}</li>}
      </ul>
    </div>
  )
}

function rowsOf({ playback, at }: Moment, host: string): Row[] {
  const now = playback.contentsOf(host, at)
  if (now === undefined) return []

  const rows = new Map<string, Row>()
  for (const contents of playback.run.contents) {
    if (contents.host !== host || contents.at > at) continue
    for (const znode of contents.znodes) {
      const key = `${znode.path} ${znode.owner}`
      const values = (rows.get(key)?.values ?? new Map()).set(znode.version, znode.data)
      rows.set(key, { znode, values, isGone: contents !== now })
    }
  }

  // A server that is still reading its disk has not lost the znodes that it lacks.
  const isServing = playback.snapshotOf(host, at)?.serving
  return [...rows.values()].filter(({ isGone }) => isServing || !isGone)
}

function ephemeralLabelOf(isGone: boolean): string {
  return isGone ? 'was ephemeral' : 'ephemeral'
}

export function Timers({ moment, host }: ColumnProps) {
  const { playback, at } = moment
  if (playback.leaderAt(at) !== host) return null

  const sessions = playback.contentsOf(host, at)?.sessions ?? []
  const clients = sessionHoldersOf(playback.run, at)
  return (
    <div class="timers">
      <h2>session timers</h2>
      {clients.map((client) => {
        const session = sessions.find((one) => one.client === client)
        const left = Math.max(0, (session?.deadline ?? 0) - at)
        const share = Math.min(1, left / (session?.timeout || 1))
        return (
          <p key={client} data-session={client} class={markOf(moment, 'timer', client)}>
            <b>{client}</b>
            <span class={share < 0.4 ? 'timer low' : 'timer'}>
              <i style={{ width: `${100 * share}%` }} />
            </span>
            <small class={session ? '' : 'error'}>
              {session ? `${(left / 1000).toFixed(1)} s` : 'ended'}
            </small>
          </p>
        )
      })}
    </div>
  )
}
