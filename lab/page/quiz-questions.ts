/**
 * Questions about what comes next, asked before it does. The answers are not written down anywhere: what the servers then do decides.
 */
import { counterOf } from '../../src/kernel/index.ts'
import { listed, numberOf } from './labels.ts'
import type { Playback, Reign, View } from './playback.ts'

export interface Question {
  /** When it is asked, when it is too late to ask because the servers have voted, and when the answer is certain, in beats. */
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

/** All questions of a run: whenever a leader fails, which server leads next, and what happens to the writes that it had proposed. */
export function questionsOf(show: Playback): Question[] {
  return show.reigns.flatMap((reign, i) => {
    const next = show.reigns[i + 1]
    if (next === undefined || next.from <= reign.to) return []
    const times = { asked: reign.to, elected: electedAfter(show, reign, next), decided: next.from }
    const questions = [
      ...aboutProposals(show, reign, next),
      ...aboutCommitted(show, reign, next),
      aboutTheLeader(show, reign, next),
    ]
    return questions.map((question) => ({ ...question, ...times }))
  })
}

/** When the first server knows the outcome of an election that followed this reign. */
function electedAfter(show: Playback, { to }: Reign, next: Reign): number {
  const roles = new Map<string, string>()
  for (const { host, role, at } of show.reel.pictures) {
    const isElected = roles.get(host) === 'looking' && role !== 'looking' && role !== 'down'
    roles.set(host, role)
    if (isElected && show.beatAt(at) > to) return Math.min(show.beatAt(at), next.from)
  }
  return next.from
}

function aboutTheLeader(show: Playback, { host, to }: Reign, next: Reign): Untimed {
  const voters = picturesAt(show, to).filter(
    (one) => one.role !== 'down' && one.role !== 'observing' && one.host !== host,
  )
  const choices = [...new Set([...voters.map((one) => one.host), next.host])].toSorted((a, b) =>
    a < b ? -1 : 1,
  )
  const ends = picturesAt(show, votedFor(show, next))
    .filter((one) => choices.includes(one.host))
    .map(({ host: name, log }) =>
      log.length === 0
        ? `the log of ${name} was empty`
        : `the log of ${name} ended with ${numberOf(log.at(-1) ?? 0n)}`,
    )
  return {
    text: `${host} is not the leader any more. Which server will lead next? The server whose log reaches furthest wins. If the logs are equal, the highest server number wins.`,
    title: 'Which server will lead next?',
    choices,
    answer: next.host,
    because: `When they voted, ${listed(ends)}.`,
  }
}

/** When the leader of this reign knew that it had won. Before it serves, the others copy its log, and then all logs look equal. */
function votedFor(show: Playback, { host, from }: Reign): number {
  const own = show.reel.pictures.filter((one) => one.host === host && show.beatAt(one.at) <= from)
  const won = own[own.findLastIndex(({ role }) => role !== 'leading') + 1]
  return won === undefined ? from : show.beatAt(won.at)
}

/** The first transaction that is in a log and was not committed when the leader fell, and one that has another fate. */
function aboutProposals(show: Playback, reign: Reign, next: Reign): Untimed[] {
  const { host, to } = reign
  const before = picturesAt(show, to)
  const committed = lastCommitted(before)
  const open = [...new Set(before.flatMap(({ log }) => log))]
    .filter((zxid) => zxid > committed)
    .toSorted((a, b) => (a < b ? -1 : 1))
  const heir = show.pictureOf(next.host, show.timeAt(next.from))
  const voters = before.filter(
    (one) => one.role !== 'observing' && !show.reel.observers.includes(one.host),
  ).length
  return open.slice(0, 2).map((zxid) => {
    const holders = before.filter(({ log }) => log.includes(zxid)).map((one) => one.host)
    const isHeldByMost = 2 * holders.length > voters
    const reason = isHeldByMost
      ? whyNotCommitted(show, reign, zxid, holders, voters)
      : 'That is not a majority, so the write was not committed.'
    const survives = heir?.log.includes(zxid) === true
    const what = `${numberOf(zxid)} (${show.reel.transactions.get(zxid) ?? 'a transaction'})`
    return {
      text: `The leader ${host} is gone. It had proposed ${what}, which ${isHeldByMost ? '' : 'only '}${listed(holders)} ${holders.length === 1 ? 'has' : 'have'} in the log. ${reason} What happens to it?`,
      title: `What happens to ${what}?`,
      choices: [SURVIVES, VANISHES],
      answer: survives ? SURVIVES : VANISHES,
      because: survives
        ? `${next.host} leads now and has the write in its log, and all servers copy the leader's log. The client was not told whether the write is done: it has to read, and see.`
        : `${next.host} leads now and has never heard of the write. No client was told that the write is done, so no promise is broken. A committed write is safe: a majority has it in the log, and any two majorities share a server.`,
    }
  })
}

/** Why a leader did not commit a write that most servers have in their logs. Not every scene shows its acknowledgements. */
function whyNotCommitted(
  { flights }: Playback,
  { host, to }: Reign,
  zxid: bigint,
  holders: readonly string[],
  voters: number,
): string {
  const acks = flights.filter(
    (one) => one.name === 'ACK' && one.to === host && BigInt(one.fields?.['zxid'] ?? 0) === zxid,
  )
  const isHeard = (holder: string) =>
    acks.some(({ from, arrived, arrival }) => from === holder && arrived !== null && arrival <= to)
  const unheard = holders.filter((holder) => holder !== host && !isHeard(holder))
  if (acks.length === 0 || 2 * (holders.length - unheard.length) > voters)
    return 'But the leader was gone before it could commit the write.'
  const what = unheard.length === 1 ? 'acknowledgement' : 'acknowledgements'
  return `But the ${what} of ${listed(unheard)} never reached the leader, so the write was not committed.`
}

/** The last committed transaction, if a server that is left has never heard of it. */
function aboutCommitted(show: Playback, { host, to }: Reign, next: Reign): Untimed[] {
  const before = picturesAt(show, to).filter(({ role }) => role !== 'observing')
  const zxid = lastCommitted(before)
  const left = before.filter((one) => one.host !== host && one.role !== 'down')
  const without = left.filter(({ log }) => !log.includes(zxid)).map((one) => one.host)
  const heir = show.pictureOf(next.host, show.timeAt(next.from))
  // Transaction 0 of an epoch is only its beginning: there is no such write.
  if (counterOf(zxid) === 0n || without.length === 0 || heir === undefined) return []
  const survives = heir.log.includes(zxid)
  const what = `${numberOf(zxid)} (${show.reel.transactions.get(zxid) ?? 'a transaction'})`
  return [
    {
      text: `The leader ${host} is gone. It had committed ${what}, but ${listed(without)} ${without.length === 1 ? 'has' : 'have'} never heard of it. What happens to this write?`,
      title: `What happens to ${what}?`,
      choices: [SURVIVES, VANISHES],
      answer: survives ? SURVIVES : VANISHES,
      because: survives
        ? `A majority had the write on disk. A new leader needs the votes of a majority, and any two majorities share a server. So at least one voter had the write, and the voters chose the server whose log reaches furthest: ${next.host}.`
        : 'A committed transaction is lost: that breaks the promise of the ensemble.',
    },
  ]
}

function lastCommitted(views: readonly View[]): bigint {
  return views.reduce((most, { settled }) => (settled > most ? settled : most), 0n)
}

function picturesAt(show: Playback, beat: number): View[] {
  return show.servers.flatMap((host) => show.pictureOf(host, show.timeAt(beat)) ?? [])
}
