/** Questions about what happens next. Their answers are not stored: they are read from the run. */
import { ascending, counterOf, listOf } from '../../src/kernel/index.ts'
import { numberOf } from '../world/entries.ts'
import type { Leadership, Playback } from './playback.ts'
import { isInLog, type View } from './views.ts'

export interface Question {
  /** In beats: when it is asked, when it is too late to ask, and when the answer is known. */
  readonly asked: number
  readonly elected: number
  readonly decided: number
  readonly text: string
  /** The question alone, for the verdict. */
  readonly title: string
  readonly choices: readonly string[]
  readonly answer: string
  readonly because: string
}

type Untimed = Omit<Question, 'asked' | 'elected' | 'decided'>

const SURVIVES = 'It survives'
const VANISHES = 'It vanishes'
const ELECTION_RULE = 'The newest log wins, and among equal logs the highest server id.'

/**
 * All questions of a run: whenever a leader fails, which server leads next, and what happens to the
 * writes that it had proposed.
 */
export function questionsOf(playback: Playback): Question[] {
  return playback.leaderships.flatMap((leadership, i) => {
    const next = playback.leaderships[i + 1]
    if (next === undefined || next.from <= leadership.to) return []
    // A chapter that continues with a new ensemble has not lost a leader.
    const restarts = playback.run.stories.map(({ at }) => playback.beatAt(at))
    if (restarts.some((beat) => beat > leadership.from && beat <= next.from)) return []

    const times = {
      asked: leadership.to,
      elected: electedAfter(playback, leadership, next),
      decided: next.from,
    }
    const questions = [
      ...aboutProposals(playback, leadership, next),
      ...aboutCommitted(playback, leadership, next),
      aboutTheLeader(playback, leadership, next),
    ]
    return questions.map((question) => ({ ...question, ...times }))
  })
}

/** The beat at which the first server knows the outcome of the election after this leadership. */
function electedAfter(playback: Playback, { to }: Leadership, next: Leadership): number {
  const roles = new Map<string, string>()
  for (const { host, role, at } of playback.run.snapshots) {
    const isElected = roles.get(host) === 'looking' && role !== 'looking' && role !== 'down'
    roles.set(host, role)
    if (isElected && playback.beatAt(at) > to) return Math.min(playback.beatAt(at), next.from)
  }
  return next.from
}

function aboutTheLeader(playback: Playback, { host, to }: Leadership, next: Leadership): Untimed {
  const voters = snapshotsAt(playback, to).filter(
    (one) => one.role !== 'down' && one.role !== 'observing' && one.host !== host,
  )
  const choices = [...new Set([...voters.map((one) => one.host), next.host])].toSorted(ascending)
  const ends = snapshotsAt(playback, votedFor(playback, next))
    .filter((one) => choices.includes(one.host))
    .map(({ host: name, log }) =>
      log.length === 0
        ? `the log of ${name} was empty`
        : `the log of ${name} ended with ${numberOf(log.at(-1) ?? 0n)}`,
    )
  return {
    text: `${host} is not the leader any more. Which server will lead next?`,
    title: 'Which server will lead next?',
    choices,
    answer: next.host,
    because: `When they voted, ${listOf(ends)}. ${ELECTION_RULE}`,
  }
}

/**
 * The beat at which this leader knew that it had won. Later, the others have copied its log, and
 * all logs look equal.
 */
function votedFor(playback: Playback, { host, from }: Leadership): number {
  const own = playback.run.snapshots.filter(
    (one) => one.host === host && playback.beatAt(one.at) <= from,
  )
  const won = own[own.findLastIndex(({ role }) => role !== 'leading') + 1]
  return won === undefined ? from : playback.beatAt(won.at)
}

/**
 * Asks about the first two transactions that were logged but not committed when the leader failed.
 */
function aboutProposals(playback: Playback, leadership: Leadership, next: Leadership): Untimed[] {
  const { host, to } = leadership
  const before = snapshotsAt(playback, to)
  const { observers, transactions } = playback.storyAt(playback.timeAt(to))
  const committed = lastCommitted(before)
  const open = [...new Set(before.flatMap(({ log }) => log))]
    .filter((zxid) => zxid > committed)
    .toSorted(ascending)

  const successor = playback.snapshotOf(next.host, playback.timeAt(next.from))
  const voters = before.filter(
    (one) => one.role !== 'observing' && !observers.includes(one.host),
  ).length

  return open.slice(0, 2).map((zxid) => {
    const holders = before.filter((one) => isInLog(one, zxid)).map((one) => one.host)
    const isHeldByMost = 2 * holders.length > voters
    const reason = isHeldByMost
      ? whyNotCommitted(playback, leadership, zxid, holders, voters)
      : 'That is not a majority, so the write was not committed.'
    const survives = successor !== undefined && isInLog(successor, zxid)
    const what = `${numberOf(zxid)} (${transactions.get(zxid) ?? 'a transaction'})`

    return {
      text:
        `${host} is not the leader any more. It had proposed ${what}, which is in the log of ` +
        `${listOf(holders)}. ${reason} What happens to it?`,
      title: `What happens to ${what}?`,
      choices: [SURVIVES, VANISHES],
      answer: survives ? SURVIVES : VANISHES,
      because: survives
        ? `${next.host} leads now and has the write in its log, and all servers copy that log. ` +
          'The client got no reply, so it has to read to find out.'
        : `${next.host} leads now and never received the write. No client was told that the ` +
          'write succeeded, so no guarantee is violated.',
    }
  })
}

/** Explains why a write in most logs was not committed. Some scenes hide their ACKs. */
function whyNotCommitted(
  { flights }: Playback,
  { host, to }: Leadership,
  zxid: bigint,
  holders: readonly string[],
  voters: number,
): string {
  const acks = flights.filter(
    (one) =>
      one.name === 'ACK' &&
      one.to === host &&
      one.record?.kind === 'quorum' &&
      one.record.zxid === zxid,
  )
  const isHeard = (holder: string) =>
    acks.some(({ from, arrived, arrival }) => from === holder && arrived !== null && arrival <= to)
  const unheard = holders.filter((holder) => holder !== host && !isHeard(holder))

  if (acks.length === 0 || 2 * (holders.length - unheard.length) > voters)
    return 'But the leader was gone before it could commit the write.'
  const what = unheard.length === 1 ? 'acknowledgement' : 'acknowledgements'
  return `But the ${what} of ${listOf(unheard)} never reached the leader, so it could not commit.`
}

/** Asks about the last committed transaction, if a surviving server lacks it. */
function aboutCommitted(playback: Playback, { host, to }: Leadership, next: Leadership): Untimed[] {
  const before = snapshotsAt(playback, to).filter(({ role }) => role !== 'observing')
  const zxid = lastCommitted(before)
  const left = before.filter((one) => one.host !== host && one.role !== 'down')
  const without = left.filter((one) => !isInLog(one, zxid)).map((one) => one.host)
  const successor = playback.snapshotOf(next.host, playback.timeAt(next.from))
  // Counter 0 only marks the start of an epoch.
  if (counterOf(zxid) === 0n || without.length === 0 || successor === undefined) return []

  const { transactions } = playback.storyAt(playback.timeAt(to))
  const survives = isInLog(successor, zxid)
  const what = `${numberOf(zxid)} (${transactions.get(zxid) ?? 'a transaction'})`
  return [
    {
      text:
        `${host} is not the leader any more. It had committed ${what}, which never reached ` +
        `${listOf(without)}. What happens to this write?`,
      title: `What happens to ${what}?`,
      choices: [SURVIVES, VANISHES],
      answer: survives ? SURVIVES : VANISHES,
      because: survives
        ? 'A majority had the write on disk, and any two majorities share a server. So at least ' +
          `one voter had the write, and the voters chose the newest log: that of ${next.host}.`
        : 'A committed transaction is lost, which violates the guarantee of the ensemble.',
    },
  ]
}

function lastCommitted(views: readonly View[]): bigint {
  return views.reduce((most, { settled }) => (settled > most ? settled : most), 0n)
}

function snapshotsAt(playback: Playback, beat: number): View[] {
  return playback.servers.flatMap((host) => playback.snapshotOf(host, playback.timeAt(beat)) ?? [])
}
