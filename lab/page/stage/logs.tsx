/** The log below each server. A transaction has the same row in every log. */
import { ascending, type Zxid } from '../../../src/kernel/index.ts'
import { numberOf } from '../../world/entries.ts'
import type { EntryState } from '../../world/run-data.ts'
import type { Playback } from '../playback.ts'
import { Terms } from '../terms.tsx'
import { stateOf } from '../views.ts'
import { HEIGHTS } from './layout.ts'
import { type Moment, markOf } from './moment.ts'

const MEANINGS: Readonly<Record<EntryState, string>> = {
  written: 'not on disk yet',
  durable: 'on disk, no commit seen',
  applied: 'committed',
  cut: 'dropped',
  lost: 'lost here, although committed',
  diverged: 'kept, but never committed',
}

const USUAL_STATES = ['written', 'durable', 'applied', 'cut'] as const

/** A truncated entry stays in view until this many newer entries exist. */
const CUT_SHOWN = 14

/**
 * The transactions that fit into this height: the latest ones, but first what the step points at,
 * and the end of every log, so that a server that has fallen behind does not look empty.
 */
export function logRowsOf(moment: Moment, height: number): Zxid[] {
  const { playback, at } = moment
  const views = playback.servers.flatMap((host) => playback.snapshotOf(host, at) ?? [])
  const all = [...new Set(views.flatMap(({ log, cut }) => [...log, ...cut]))].sort(ascending)

  const recent = all.slice(-CUT_SHOWN)
  const ends = views.flatMap(({ log, cut }) => [
    ...log.slice(-1),
    ...cut.slice(-1).filter((zxid) => recent.includes(zxid)),
  ])
  const marked = all.filter((zxid) =>
    views.some(({ host }) => markOf(moment, 'log', host, playback.entryOf(zxid, at).label)),
  )
  // A directed scene is about its writes, so the sessions give way first.
  const writes =
    playback.run.steps.length === 0 || playback.run.endless
      ? []
      : recent.filter((zxid) => playback.entryOf(zxid, at).isWrite)

  let room = height
  return [...new Set([...marked, ...writes.slice(-3), ...ends, ...all.toReversed()])]
    .filter((zxid) => {
      room -= HEIGHTS[kindOf(playback, zxid, at)]
      return room >= 0
    })
    .sort(ascending)
}

interface RowsProps {
  readonly moment: Moment
  readonly rows: readonly Zxid[]
}

export function Zxids({ moment: { playback, at }, rows }: RowsProps) {
  return rows.map((zxid) => (
    <span key={String(zxid)} class={kindOf(playback, zxid, at)}>
      {numberOf(zxid)}
    </span>
  ))
}

export function Log(props: RowsProps & { readonly host: string; readonly height: number }) {
  const { moment, rows, host, height } = props
  const { playback, at } = moment
  const view = playback.snapshotOf(host, at)
  return (
    <div class={`log${markOf(moment, 'log', host)}`} data-log={host} style={{ height }}>
      {playback.captionOf(host, at)?.log?.map(({ label, state }, i) => (
        <Cell key={i} {...{ moment, host, label, state }} kind="write" />
      ))}
      {rows.map((zxid) => {
        const state = view && stateOf(view, zxid)
        const kind = kindOf(playback, zxid, at)
        if (state === undefined) return <div key={String(zxid)} class={kind} />
        const { label } = playback.entryOf(zxid, at)
        const isCopied = kind === 'write' && view?.copied.includes(zxid) === true
        return <Cell key={String(zxid)} {...{ moment, host, label, state, kind, isCopied }} />
      })}
    </div>
  )
}

interface CellProps {
  readonly moment: Moment
  readonly host: string
  readonly label: string
  readonly state: EntryState
  readonly kind: string
  /** True if the server got the entry from a leader's history, not as a proposal. */
  readonly isCopied?: boolean
}

function Cell({ moment, host, label, state, kind, isCopied }: CellProps) {
  const meaning = `${label}: ${MEANINGS[state]}`
  return (
    <div class={`cell ${kind} ${state}${markOf(moment, 'log', host, label)}`} title={meaning}>
      <span role="img" aria-label={meaning}>
        {label}
      </span>
      {isCopied && <small>copied</small>}
    </div>
  )
}

export function Legend({ playback: { run } }: { readonly playback: Playback }) {
  const hasLogs = run.panels.includes('logs') || run.captions.some(({ log }) => log)
  return (
    <p class="legend">
      {hasLogs &&
        USUAL_STATES.map((state) => (
          <span key={state}>
            <i class={`cell ${state}`}>
              <span>Ada</span>
            </i>{' '}
            {MEANINGS[state]}
          </span>
        ))}
      {hasLogs && run.bug !== '' && (
        <span>
          <i class="cell diverged">Ada</i> {MEANINGS.diverged}
        </span>
      )}
      {(run.panels.includes('logs') || run.steps.length === 0) && (
        <span class="notation">
          <b>1.2</b> <Terms text="is a zxid: epoch 1, write 2" />
        </span>
      )}
      <a href="../chapters/glossary.html">Glossary</a>
    </p>
  )
}

function kindOf(playback: Playback, zxid: Zxid, at: number): 'write' | 'session' {
  return playback.entryOf(zxid, at).isWrite ? 'write' : 'session'
}
