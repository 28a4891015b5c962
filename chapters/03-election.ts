/**
 * Election: two leaders die. The first leaves two equal histories, and the second unequal ones.
 * Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/03-election.ts --story 1    in the terminal; try --step and --help
 *     npm run lab -- chapters/03-election.ts       in the lab
 */
import { about } from './03-election/about.ts'
import { finalWait, storm } from './03-election/counting.ts'
import * as explain from './03-election/explanations.ts'
import { highestNumber } from './03-election/full-ensemble.ts'
import { voteStories } from './03-election/votes.ts'
import { connected, stableLeader, workingLeader } from './support/servers.ts'
import { chapter, story } from './support/story.ts'

const twoElections = story('Who votes for whom', { notes: [] }, async (sim, narration) => {
  const { say, ask, answer, quietly } = narration
  const s1 = sim.server(1)
  const s2 = sim.server(2)
  const s3 = sim.server(3)
  const app = await quietly(() => sim.client('app', { servers: [s1, s2] }))

  await sell('/seat-1', 'Ada')
  s3.kill()
  await predictLeader()

  await sell('/seat-2', 'Ben')
  // s3 returns as s2 fails, whether it was dead, frozen or cut off.
  s3.resume()
  s3.heal()
  s2.kill()
  s3.start()
  await predictLeader()

  async function sell(seat: string, buyer: string) {
    const leader = await quietly(async () => {
      await app.connected()
      await app.create(seat, { data: buyer })
      await sim.sleep(20)
      return stableLeader(sim)
    })
    say(explain.sale(sim, leader, seat, buyer), `log * ${buyer}`)
  }

  async function predictLeader() {
    const candidates = connected(sim)
    if (candidates.length === 0) return say('No server can reach a quorum, so none can be elected.')

    await sim.until(() => !!workingLeader(sim) || candidates.every(({ mode }) => mode === null))
    const { start, whyItLeads } = explain.election(sim, candidates)
    ask(`${start} Which server will lead?`, candidates.map(String), 'log *')

    const leader = await stableLeader(sim)
    answer(`${leader}`, whyItLeads(leader), `${leader}`, 'supersedes')
  }
})

const stories = [twoElections, highestNumber, ...voteStories, finalWait, storm]
export default chapter(import.meta.url, stories, about)
