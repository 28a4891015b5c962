/**
 * Claims: what people say about ZooKeeper, tested by experiment. This file has one such experiment,
 * and the folder has the numbered ones.
 *
 *     npx tsx chapters/13-claims.ts            this story, and the list of claims
 *     npx tsx chapters/13-claims.ts 28         the experiment for claim 28
 *     npm run lab -- chapters/13-claims.ts     in the lab
 */
import { about } from './13-claims/about.ts'
import { claimOf, list } from './13-claims/catalogue.ts'
import { storiesOf } from './13-claims/claim.ts'
import * as explain from './13-claims/explanations.ts'
import { type Choices, chapter, outcomeOf, story } from './support/story.ts'

const lostReply = story('A write that ends with an error', async (sim, narration) => {
  const { say, ask, answer, quietly } = narration
  const leader = await sim.leader()
  const app = await quietly(() => sim.client('app', { servers: [leader], timeout: 4000 }))
  const board = await quietly(() => sim.client('board', { servers: sim.followers }))
  say('A claim to test: “If my write ends with an error, it did not happen.”', 'app')

  sim.cut(leader, sim.process('app'))
  const question = `The app sends ${leader} a request to create /seat-1. Will the znode exist?`
  ask(question, ['Yes', 'No'], `link app ${leader}`)
  const outcome = await outcomeOf(app.create('/seat-1', { data: 'Ada' }))

  await board.sync('/seat-1')
  const { stat } = await board.exists('/seat-1')
  answer(stat ? 'Yes' : 'No', explain.verdict(outcome, stat !== null), 'app', 'narrated')
})

function stories({ argument }: Choices) {
  const claim = claimOf(argument)
  return claim ? storiesOf(claim) : [lostReply, list]
}

export default chapter(import.meta.url, stories, about)
