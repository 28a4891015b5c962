/** Elections vote by vote, on servers that consist of the election's machines alone. */
import { makeZxid } from '../../src/kernel/index.ts'
import { ElectionWorld, type WorldOptions } from '../support/election-world.ts'
import type { Narration } from '../support/narration.ts'
import { plainStory } from '../support/story.ts'
import { voters } from './counting.ts'
import { hearsay, withoutRounds } from './mistakes.ts'

/** Followers check their leader so seldom that they still report one that has died. In ms. */
const SLOW_CHECK = 2000
const CALLS = { messages: () => true, notes: ['challenge-lost', 'called-back'] }

const bestStartsLast = plainStory('AN ELECTION in which the best server is last', (narration) => {
  const world = narrated(narration, 3, { delay: [2, 12] })
  for (const server of world.servers.values()) {
    server.currentEpoch = 1n
    server.zxid = makeZxid(1n, server.sid === 1n ? 3n : 2n)
  }
  world.start(2n)
  world.start(3n)
  world.sleep(100)
  world.start(1n)
  world.until(() => world.settled)
  world.sleep(100)

  narration.heading('A LATE SERVER finds an ensemble that already has a leader')
  narration.fault('s3 is restarted.')
  world.kill(3n)
  world.sleep(20)
  world.start(3n)
  if (!world.until(() => world.decided)) narration.remark('A minute later, s3 has no leader yet.')
})

/** s2 repeats its last vote on a new connection, after the winner has died. */
const oldVote = (title: string, rules: Partial<WorldOptions>) =>
  plainStory(title, async (narration) => {
    const world = narrated(narration, 3, { glance: SLOW_CHECK, ...rules })
    await narration.quietly(() => {
      world.start(1n)
      world.sleep(100)
      world.start(2n)
      world.start(3n)
      world.until(() => world.decided)
      world.kill(3n)
      world.sleep(SLOW_CHECK - 10 - world.now)
    })

    narration.fault('s3 is killed after round 1, and the connection between s1 and s2 breaks.')
    world.partition(1n, 2n)
    world.heal()
    world.sleep(160)
    world.until(() => world.decided)
  })

const deadLeader = (title: string, rules: Partial<WorldOptions>) =>
  plainStory(title, async (narration) => {
    const world = narrated(narration, 5, { glance: SLOW_CHECK, ...rules })
    await narration.quietly(() => {
      for (const sid of world.servers.keys()) world.start(sid)
      world.until(() => world.settled)
      world.sleep(100)
    })
    narration.fault('The leader, s5, is killed. Before the others notice, s1 is restarted.')
    world.kill(5n)
    world.kill(1n)
    world.start(1n)
    world.sleep(100)
  })

const connections = plainStory('ONE CONNECTION for each pair of servers', CALLS, (narration) => {
  const world = narrated(narration, 2)
  world.start(1n)
  world.start(2n)
  world.until(() => world.decided)
})

export const voteStories = [
  bestStartsLast,
  oldVote('WITHOUT ROUNDS: every vote counts, however late it comes', { mistake: withoutRounds }),
  oldVote('WITH ROUNDS: the same story', {}),
  deadLeader('"IF A QUORUM SAYS THAT A SERVER LEADS, IT DOES"', { mistake: hearsay }),
  deadLeader('THE SAME AGAIN, but the leader itself must say that it leads', {}),
  connections,
]

function narrated({ seed, trace }: Narration, servers: number, options?: Partial<WorldOptions>) {
  const configuration = voters(servers)
  const world = new ElectionWorld({ seed, configuration, delay: [2, 5], ...options })
  trace.clock = () => world.now
  world.onStep = ({ host, machine, event, effects }) => {
    // The views would mistake this event for that of a real socket.
    if (event.kind !== 'accepted') trace.step(host, machine, event, effects)
  }
  return world
}
