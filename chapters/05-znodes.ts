/**
 * Znodes: customers take numbers in a queue, and two sales lower the same counter. Change a line,
 * predict the outcome, and run it again:
 *
 *     npx tsx chapters/05-znodes.ts --story 1
 */
import { about } from './05-znodes/about.ts'
import * as explain from './05-znodes/explanations.ts'
import { kinds, permissions, stat } from './05-znodes/metadata.ts'
import { outstanding } from './05-znodes/outstanding.ts'
import { replayRequests, replayTransactions } from './05-znodes/replay.ts'
import { chapter, outcomeOf, story } from './support/story.ts'

const queue = story('The leader works out names and versions', async (sim, narration) => {
  const { say, ask, answer, quietly } = narration
  const leader = await sim.leader()
  const app = await quietly(() => sim.client('app', { servers: [leader] }))
  const enqueue = async (data: string) => {
    const { path } = await app.create('/queue/n-', { data, mode: 'PERSISTENT_SEQUENTIAL' })
    await sim.serving()
    return path
  }
  await quietly(() => app.create('/queue').then(() => sim.serving()))
  say(
    'The data is a tree of znodes. A waiting customer creates a sequential znode in /queue, and ' +
      'the leader adds a number to its name.',
    'tree * /queue',
  )

  const ada = await enqueue('Ada')
  const ben = await enqueue('Ben')
  say(`Ada has ${ada}, and Ben has ${ben}.`, `tree * ${ben}`, 'prepareCreate')

  await app.delete(ben)
  await sim.serving()
  const left = explain.whoWaits(leader, [ada, ben])
  ask(`${left} Which number will Cleo get?`, ['0', '1', '2'], 'tree * /queue')
  const cleo = await enqueue('Cleo')
  const number = Number(cleo.slice(-10))
  answer(`${number}`, explain.cleosNumber(cleo, ben), `tree * ${cleo}`, 'prepareCreate')

  // Both sales have read 40, at version 0.
  await quietly(() => app.create('/free', { data: '40' }).then(() => sim.serving()))
  const lower = () => outcomeOf(app.setData('/free', '39', { version: 0 }))
  const outcomes = await Promise.all([lower(), lower()])
  await sim.serving()
  say(explain.race(leader, outcomes, '/free'), 'tree * /free', 'nextVersion')
})

const others = [replayRequests, replayTransactions, stat, kinds, outstanding, permissions]
export default chapter(import.meta.url, [queue, ...others], about)
