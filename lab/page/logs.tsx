/** The logs of all servers as a table: one row per server, one column per transaction. */
import { useMemo } from 'preact/hooks'
import type { Zxid } from '../../src/kernel/index.ts'
import { numberOf } from './labels.ts'
import type { Playback, View } from './playback.ts'
import { Terms } from './terms.tsx'

/** The state of a transaction on one server. */
type State = 'none' | 'written' | 'durable' | 'applied' | 'cut'

const MEANINGS: Readonly<Record<State, string>> = {
  none: 'not there',
  written: 'written, not on disk yet',
  durable: 'on disk, not known to be committed',
  applied: 'committed and applied',
  cut: 'truncated',
}
/** So that colour is not the only signal. */
const SIGNS: Readonly<Record<State, string>> = {
  none: '',
  written: '…',
  durable: 'disk',
  applied: '✓',
  cut: '✕',
}

const SHORT: Readonly<Record<string, string>> = {
  'a session begins': 'session',
  'a session ends': 'session ✕',
  'a refused request': 'refused',
}

/** The widths of a column and of the names before them, in px. */
const [COLUMN, NAMES] = [60, 40]

function Logs({
  playback,
  at,
  width,
}: {
  readonly playback: Playback
  readonly at: number
  readonly width: number
}) {
  const { observers } = playback.run
  const rows = playback.servers
    .flatMap((host) => playback.snapshotOf(host, at) ?? [])
    .filter(({ host, log }) => log.length > 0 || !observers.includes(host))
  const all = new Set(rows.flatMap(({ log, cut }) => [...log, ...cut]))
  const shown = [...all]
    .toSorted((a, b) => (a < b ? -1 : 1))
    .slice(-Math.max(4, Math.floor((width - NAMES) / COLUMN)))
  const { transactions } = playback.run
  return (
    <table class="logs">
      <thead>
        <tr>
          <th class="corner">Logs</th>
          {shown.map((zxid) => (
            <th key={String(zxid)} scope="col" title={transactions.get(zxid)}>
              <b>{numberOf(zxid)}</b>
              {shortOf(transactions.get(zxid) ?? '')}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((snapshot) => (
          <tr key={snapshot.host} class={snapshot.role} data-log={snapshot.host}>
            <th scope="row">{snapshot.host}</th>
            {shown.map((zxid) => {
              const state = stateOf(snapshot, zxid)
              const what = `${numberOf(zxid)}, ${transactions.get(zxid) ?? 'a transaction'}`
              return (
                <td
                  key={String(zxid)}
                  class={state}
                  title={`${snapshot.host}: ${what}: ${MEANINGS[state]}`}
                >
                  {SIGNS[state]}
                </td>
              )
            })}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

/** Renders the logs only when a snapshot changes, not in every frame. */
export function MemoizedLogs({
  playback,
  at,
  width,
}: {
  readonly playback: Playback
  readonly at: number
  readonly width: number
}) {
  const key = playback.servers.map((host) => playback.snapshotOf(host, at)?.at).join()
  return useMemo(() => <Logs playback={playback} at={at} width={width} />, [playback, key, width])
}

const LEGEND = {
  written: 'being written',
  durable: 'not committed',
  applied: 'committed',
  cut: 'truncated',
} as const

export function Legend({ playback: { run } }: { readonly playback: Playback }) {
  const hasZxids = useMemo(
    () => run.live || run.packets.some(({ text }) => text.includes('0x')),
    [run],
  )
  const states = run.panels.includes('logs')
    ? (['written', 'durable', 'applied', 'cut'] as const)
    : []
  return (
    <p class="legend">
      {states.map((state) => (
        <span key={state}>
          <i class={state}>{SIGNS[state]}</i> {LEGEND[state]}
        </span>
      ))}
      {hasZxids && (
        <span>
          <b>1.2</b> <Terms text="is zxid 0x100000002: epoch 1, write 2" />
        </span>
      )}
      <a href="../chapters/glossary.html">Glossary</a>
    </p>
  )
}

/** A column's heading: the znode's name, or the kind of the transaction. */
function shortOf(text: string): string {
  return SHORT[text] ?? text.replace(/^\w+ /, '').replace(/^.+\//, '')
}

function stateOf({ log, cut, durable, settled }: View, zxid: Zxid): State {
  if (!log.includes(zxid)) return cut.includes(zxid) ? 'cut' : 'none'
  // A follower may apply a commit before its own disk has the transaction.
  if (zxid > durable) return 'written'
  return zxid <= settled ? 'applied' : 'durable'
}
