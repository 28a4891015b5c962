/**
 * Testing: the test that exposes ZOOKEEPER-2845, on servers with that bug and without it.
 * Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/15-testing.ts            in the terminal; try --step and --help
 *     npm run lab -- chapters/15-testing.ts     in the lab
 */
import { about } from './15-testing/about.ts'
import { createBuggyPeer } from './15-testing/bug.ts'
import * as explain from './15-testing/explanations.ts'
import { everyOrder, ordinaryTests, randomRuns } from './15-testing/methods.ts'
import { stableLeader } from './support/servers.ts'
import { chapter, outcomeOf, type Script, story } from './support/story.ts'

const missingTest: Script = async (sim, { say, ask, answer, showLogs, quietly }) => {
  const old = await sim.leader()
  const ada = await sim.client('Ada', { servers: [old] })
  const ben = await sim.client('Ben', { servers: sim.followers })
  await ben.create('/seat-1', { data: 'Ben' })
  await sim.sleep(20)
  const aim = 'This test looks for a real bug, and checks that all servers have the same tree.'
  say(`${aim} ${explain.withoutFault(sim, '/seat-1')}`, 'tree * /seat-1')

  // The first fault: the leader is cut off, with a write in flight.
  old.partition()
  const sale = { seat: '/seat-2', buyer: 'Ada' }
  void outcomeOf(ada.create(sale.seat, { data: sale.buyer }))
  await sim.sleep(50)
  say(explain.writeInFlight(sim, sale), `log ${old}`)

  // The other servers elect a leader, and sell another seat.
  await quietly(() => sim.sleep(4000))
  await ben.create('/seat-3', { data: 'Ben' })
  sim.heal()
  old.resume()
  const leader = await stableLeader(sim)
  const state = explain.beforeRestart(sim, old, leader, sale)
  ask(`${state} Will all agree after ${old} restarts?`, ['Yes', 'No'], `log ${old}`)

  // The second fault: a restart, which rebuilds the tree from the log.
  await old.restart()
  await quietly(() => stableLeader(sim))
  const owners = new Set(sim.servers.map((server) => server.dataOf(sale.seat)))
  const reason = explain.afterRestart(sim, old, leader, sale)
  answer(owners.size === 1 ? 'Yes' : 'No', reason, `tree ${old}`)
  showLogs()
}

const buggy = story('A bug that needs two faults', { createServer: createBuggyPeer }, missingTest)
const correct = story('THE SAME TEST, without the bug', missingTest)

const stories = [buggy, correct, ordinaryTests, randomRuns, everyOrder]
export default chapter(import.meta.url, stories, about)
