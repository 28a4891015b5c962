/** A rolling restart, once in each order. */
import { story } from '../support/story.ts'

export const restarts = story(
  'RESTARTING ALL SERVERS, one by one',
  async (sim, { table, quietly }) => {
    const restartAll = async (first: 'leader' | 'follower') => {
      const { currentEpoch } = await sim.leader()
      let due = sim.servers
      let longest = 0
      while (due.length > 0) {
        const next = due.find(({ mode }) => mode === first) ?? due[0]!
        due = due.filter((server) => server !== next)

        const since = sim.now
        next.kill()
        await sim.leader()
        longest = Math.max(longest, sim.now - since)

        next.start()
        await sim.serving()
        await sim.sleep(500)
      }
      return [(await sim.leader()).currentEpoch - currentEpoch, `${(longest / 1000).toFixed(1)} s`]
    }
    table([
      ['order', 'elections', 'longest time without a leader'],
      ['the leader first, each time', ...(await quietly(() => restartAll('leader')))],
      ['the leader last', ...(await quietly(() => restartAll('follower')))],
    ])
  },
)
