/** The sides of a partition, and what each side can do. */
import type { Moment } from './moment.ts'

type Network = Omit<Moment, 'focus'>

export interface Side {
  readonly servers: readonly string[]
  /** The number of its voters that are neither down nor paused. */
  readonly votes: number
  /** Whether one of these voters can exchange messages with a majority. */
  readonly isQuorum: boolean
}

/** The groups of servers between which no message gets through. A whole network is one side. */
export function sidesOf(moment: Network): Side[] {
  const { playback, at, faults } = moment
  const areLinked = (a: string, b: string) =>
    !faults.cuts.has(`${a}>${b}`) || !faults.cuts.has(`${b}>${a}`)
  const running = playback.serversAt(at).filter((host) => isRunning(moment, host))

  const groups: string[][] = []
  for (const first of running) {
    if (groups.some((group) => group.includes(first))) continue
    // A Set's iterator also visits what is added on the way.
    const reached = new Set([first])
    for (const one of reached)
      for (const other of running) if (areLinked(one, other)) reached.add(other)
    groups.push([...reached])
  }

  // A server that does not run joins no two sides. It stands where it has the most links.
  for (const host of playback.serversAt(at).filter((one) => !running.includes(one))) {
    const linksTo = (group: string[]) => group.filter((one) => areLinked(one, host)).length
    const [best] = groups.toSorted((a, b) => linksTo(b) - linksTo(a))
    if (best !== undefined && linksTo(best) > 0) best.push(host)
    else groups.push([host])
  }

  const byPlace = (a = '', b = '') => playback.servers.indexOf(a) - playback.servers.indexOf(b)
  const voters = playback.votersAt(at).filter((host) => running.includes(host))
  return groups
    .map((group) => group.sort(byPlace))
    .sort(([a], [b]) => byPlace(a, b))
    .map((servers) => {
      const own = servers.filter((host) => voters.includes(host))
      const isQuorum = own.some((host) => reachesMajority(moment, host))
      return { servers, votes: own.length, isQuorum }
    })
}

function isRunning({ playback, at, faults }: Network, host: string): boolean {
  const state = playback.snapshotOf(host, at) ?? playback.captionOf(host, at)
  return state?.role !== 'down' && !faults.paused.has(host)
}

/** A leader needs both directions of a direct link to each follower. */
function reachesMajority(moment: Network, host: string): boolean {
  const { cuts } = moment.faults
  const voters = moment.playback.votersAt(moment.at)
  const reached = voters.filter(
    (one) => isRunning(moment, one) && !cuts.has(`${host}>${one}`) && !cuts.has(`${one}>${host}`),
  )
  return 2 * reached.length > voters.length
}

/** The heading of a side, and its colour. */
export function headingOf(
  { playback, at }: Moment,
  { servers, votes, isQuorum }: Side,
): { readonly text: string; readonly tone: 'plain' | 'one' | 'two' } {
  const { bug } = playback.run
  const voters = playback.votersAt(at).length
  const count = `${votes} of ${voters}`
  const size =
    servers.length === 1
      ? '1 server'
      : `${servers.length} of ${playback.serversAt(at).length} servers`

  if (voters === 0 || playback.isAsking(at)) return { text: size, tone: 'plain' }
  if (isQuorum) return { text: `${count}: quorum`, tone: 'one' }
  // A server with a bug may commit all the same.
  return { text: `${count}: ${bug === '' ? 'cannot commit' : 'minority'}`, tone: 'two' }
}

/** The state of the whole ensemble in a sentence. */
export function statusOf(moment: Network): string {
  const { playback, at } = moment
  const sides = sidesOf(moment)
  const voters = playback.votersAt(at).length
  const up = sides.reduce((sum, { votes }) => sum + votes, 0)
  const count = `${up} of ${voters} servers ${up === 1 ? 'is' : 'are'} up`
  if (2 * up <= voters) return `Only ${count}. Without a majority, no write can commit.`
  if (!sides.some(({ isQuorum }) => isQuorum))
    return `No server can reach a majority of the ${voters} servers, so no write can commit.`

  const leader = playback.leaderAt(at)
  if (leader === undefined) return `There is no leader. ${count}, and they are electing one.`
  if (!isRunning(moment, leader)) return `${leader} is paused. The majority will replace it.`
  if (!reachesMajority(moment, leader))
    return `${leader} is cut off from the majority, so it cannot commit. The majority will replace it.`
  if (sides.length > 1) return `${leader} leads the majority. The other side cannot commit.`
  return `${leader} leads, and ${count}. A write commits when a majority has it on disk.`
}
