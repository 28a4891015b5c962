/** A server on the stage. Below it stand its role, and a leader's count or a voter's vote. */

import { numberOf } from '../../world/entries.ts'
import { roleOf } from '../labels.ts'
import { type Count, countOf } from './count.ts'
import { type Moment, markOf } from './moment.ts'

interface ServerProps {
  readonly moment: Moment
  readonly host: string
  readonly isSelected: boolean
  readonly onClick: () => void
}

export function Server({ moment, host, isSelected, onClick }: ServerProps) {
  const { playback, at, faults } = moment
  const snapshot = playback.snapshotOf(host, at)
  const caption = playback.captionOf(host, at)
  const leads = snapshot?.role === 'leading' && snapshot.serving
  const mark = markOf(moment, host) || (leads ? markOf(moment, 'leaders') : '')
  const term = snapshot?.epochs.current ? `epoch ${snapshot.epochs.current}` : caption?.term

  const count = playback.run.panels.includes('logs') ? countOf(moment, host) : null
  // Otherwise a write that a majority has on disk would seem to wait for no reason.
  const acks = count?.acks ?? count?.disks
  const known = acks === count?.disks ? '' : `, ${acks}\u00a0${acks === 1 ? 'ACK' : 'ACKs'}`

  const classes = [
    'server',
    snapshot?.role ?? caption?.role,
    (snapshot?.serving ?? (caption?.role ?? 'down') !== 'down') && 'serving',
    playback.storyAt(at).observers.includes(host) && 'observer',
    faults.paused.has(host) && 'paused',
    isSelected && 'chosen',
  ]

  return (
    <button
      type="button"
      class={classes.filter(Boolean).join(' ')}
      data-host={host}
      onClick={onClick}
    >
      <span class={`body${mark}`}>
        <b class="name">{host}</b>
        {term && <small>{term}</small>}
      </span>
      {linesOf(moment, host).map((line) => (
        <span key={line} class="role">
          {line}
          {known}
        </span>
      ))}
      {count && <Disks {...{ moment, host, count }} />}
    </button>
  )
}

function linesOf({ playback, at, faults }: Moment, host: string): readonly string[] {
  if (faults.paused.has(host)) return ['is paused']
  const vote = playback.voteOf(host, at)
  if (vote !== undefined) {
    const line = `votes for ${vote.leader === host ? 'itself' : vote.leader}`
    return vote.zxid === undefined ? [line] : [line, `${vote.leader} has ${numberOf(vote.zxid)}`]
  }
  const snapshot = playback.snapshotOf(host, at)
  if (snapshot === undefined) return playback.captionOf(host, at)?.lines ?? []
  const isSpare = snapshot.role === 'down' && snapshot.epochs.accepted === 0
  if (isSpare && playback.storyAt(at).observers.includes(host)) return ['spare observer']
  return [`${roleOf(snapshot)}${faults.slow.has(host) ? ', slow disk' : ''}`]
}

function Disks({ moment, host, count }: Pick<ServerProps, 'moment' | 'host'> & { count: Count }) {
  const { playback, at } = moment
  const { label } = playback.entryOf(count.zxid, at)
  const state = count.acks === null ? ' applied' : ''
  return (
    <span class={`count${state}${markOf(moment, 'count', host)}`}>
      {label.length <= 5 && <span class="subject">{label}: </span>}
      {count.disks} of {playback.votersAt(at).length} disks
    </span>
  )
}
