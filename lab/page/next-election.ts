/** The election that follows a leader's failure, and whether a reader can predict its result. */
import { ascending, type Millis, type Zxid } from '../../src/kernel/index.ts'
import type { Leadership, Playback } from './playback.ts'
import type { View } from './views.ts'

/** A server that votes for the next leader. */
export interface Elector {
  readonly host: string
  /** The latest epoch that it has entered. */
  readonly epoch: number
  /** The end of its log when the old leader fails, which is what the reader sees. */
  readonly shown: Zxid
  /** The end of its log in the election. A late proposal or a power failure may have moved it. */
  readonly last: Zxid
}

export interface Election {
  /** In the order of their ids. */
  readonly electors: readonly Elector[]
  /** All servers when the winner knows its result. Later, the others have copied its log. */
  readonly views: readonly View[]
}

/** The election that `next` wins. Null if the electors' histories do not show who wins it. */
export function predictableElection(
  playback: Playback,
  failed: Leadership,
  next: Leadership,
): Election | null {
  // A server may win, and fail before it serves. What it has changed by then cannot be foreseen.
  const [won, ...others] = winsBetween(playback, failed.to, next.from)
  if (won === undefined || others.length > 0) return null

  const before = snapshotsAt(playback, failed.to)
  const views = playback.servers.flatMap((host) => playback.snapshotOf(host, won) ?? [])
  const supporters = supportersOf(playback, next.host, won)
  const electors = views
    .filter(({ host, role }) => role !== 'down' && supporters.includes(host))
    .map((view) => ({
      host: view.host,
      epoch: view.epochs.current,
      shown: before.find(({ host }) => host === view.host)?.log.at(-1) ?? 0n,
      last: view.log.at(-1) ?? 0n,
    }))

  // After a reconfig, the old leader may name a successor whose history is not the best.
  const best = electors.toSorted((a, b) => a.epoch - b.epoch || ascending(a.last, b.last)).at(-1)
  return electors.length > 1 && best?.host === next.host ? { electors, views } : null
}

/** The servers that have voted for the winner since it began to look, and kept that vote. */
function supportersOf({ run, servers }: Playback, winner: string, won: Millis): string[] {
  const earlier = run.snapshots.filter(({ host, at }) => host === winner && at < won)
  const since = earlier.findLast(({ role }) => role !== 'looking')?.at ?? 0
  const votes = run.votes.filter(({ at }) => at >= since && at <= won)
  return servers.filter((host) => votes.findLast((vote) => vote.host === host)?.leader === winner)
}

/** The times at which any server becomes LEADING, between two beats. */
function winsBetween(playback: Playback, from: number, to: number): Millis[] {
  const roles = new Map<string, string>()
  const wins: Millis[] = []
  for (const { host, role, at } of playback.run.snapshots) {
    if (role === 'leading' && roles.get(host) !== 'leading') wins.push(at)
    roles.set(host, role)
  }
  return wins.filter((at) => playback.beatAt(at) > from && playback.beatAt(at) <= to)
}

export function snapshotsAt(playback: Playback, beat: number): View[] {
  return playback.servers.flatMap((host) => playback.snapshotOf(host, playback.timeAt(beat)) ?? [])
}
