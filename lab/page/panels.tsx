/** The views below the stage: logs, trees, session timers, and the queue at a lock. */
import type { Contents, Znode } from '../world/run-data.ts'
import { MemoizedLogs } from './logs.tsx'
import type { Playback } from './playback.ts'

interface Moment {
  readonly playback: Playback
  readonly at: number
}

/** The path of the lock in the scenes that show one. */
const LOCK = '/lock/'

export function Panels({ playback, at, width }: Moment & { readonly width: number }) {
  const { panels } = playback.run
  return (
    <div class="panels">
      {panels.includes('logs') && (
        <MemoizedLogs {...{ playback, at }} width={width / panels.length} />
      )}
      {panels.includes('lock') && <LockQueue {...{ playback, at }} />}
      {panels.includes('sessions') && <Sessions {...{ playback, at }} />}
      {panels.includes('tree') && <Trees {...{ playback, at }} />}
    </div>
  )
}

/** Each server's own copy of the tree, side by side. */
function Trees({ playback, at }: Moment) {
  // Reserve room for the largest tree, so that the stage keeps its size.
  const rows = Math.max(1, ...playback.run.contents.map(({ znodes }) => znodes.length))
  return (
    <div class="trees">
      {playback.servers.map((host) => {
        const contents = playback.contentsOf(host, at)
        const isServing = playback.snapshotOf(host, at)?.serving
        return (
          <div key={host} class={isServing ? 'box' : 'box off'} data-tree={host}>
            <h2>
              Tree of {host}
              {contents && !isServing && ' (not serving)'}
            </h2>
            <ul style={{ minHeight: `${rows * 1.75}em` }}>
              {contents?.znodes.map((znode) => (
                <ZnodeRow key={znode.path} {...znode} />
              ))}
              {!contents?.znodes.length && <li class="faint">{contents ? 'empty' : 'down'}</li>}
            </ul>
          </div>
        )
      })}
    </div>
  )
}

function ZnodeRow({ path, data, version, owner, watchers }: Znode) {
  const isChild = path.lastIndexOf('/') > 0
  return (
    <li class={isChild ? 'child' : undefined}>
      <code>{isChild ? path.slice(path.lastIndexOf('/') + 1) : path}</code>
      {/* A new key restarts the animation that draws the eye to a change. */}
      <b key={version}>{data}</b>
      {version > 0 && <small>version {version}</small>}
      {owner !== null && <small class="tag">ephemeral</small>}
      {watchers.length > 0 && <small class="tag watch">watched by {watchers.join(', ')}</small>}
    </li>
  )
}

/** The leader's timer for each client's session. */
function Sessions({ playback, at }: Moment) {
  const sessions = leaderContents(playback, at)?.sessions ?? []
  return (
    <div class="box sessions">
      <h2>Session timers at the leader</h2>
      {playback.clients.map((client) => {
        const session = sessions.find((one) => one.client === client)
        const left = Math.max(0, (session?.deadline ?? 0) - at)
        const share = Math.min(1, left / (session?.timeout || 1))
        return (
          <p key={client} data-session={client}>
            <b>{client}</b>
            <span class={share < 0.4 ? 'timer low' : 'timer'}>
              <i style={{ width: `${100 * share}%` }} />
            </span>
            <small>{session ? `${(left / 1000).toFixed(1)} s` : 'ended'}</small>
          </p>
        )
      })}
    </div>
  )
}

function LockQueue({ playback, at }: Moment) {
  const numberOf = ({ path }: Znode) => Number(path.slice(-10))
  const queue = (leaderContents(playback, at)?.znodes ?? [])
    .filter(({ path }) => path.startsWith(LOCK))
    .sort((a, b) => numberOf(a) - numberOf(b))
  // A watch is known only to the server of its client.
  const everywhere = playback.servers.flatMap((host) => playback.contentsOf(host, at)?.znodes ?? [])
  return (
    <div class="box queue">
      <h2>The queue at /lock</h2>
      <ol>
        {queue.map((znode, i) => {
          const watched = everywhere.find(({ watchers }) => watchers.includes(znode.owner ?? ''))
          return (
            <li key={znode.path} class={i === 0 ? 'holder' : undefined}>
              <b>{znode.owner}</b>
              <code>number {numberOf(znode)}</code>
              <small>
                {i === 0 ? 'holds the lock' : watched ? `← watches ${watched.owner}` : 'waits'}
              </small>
            </li>
          )
        })}
      </ol>
    </div>
  )
}

function leaderContents(playback: Playback, at: number): Contents | undefined {
  const leader = playback.leaderAt(at)
  return leader === undefined ? undefined : playback.contentsOf(leader, at)
}
