/**
 * Operations: the servers stand in two data centres, and the link between them fails. Change a
 * line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/11-operations.ts --story 1
 */
import { listOf } from '../src/simulator/index.ts'
import { about } from './11-operations/about.ts'
import * as explain from './11-operations/explanations.ts'
import { halfChanged, leaderReplaced } from './11-operations/members.ts'
import { readOnly, twoLeaders } from './11-operations/partitions.ts'
import { restarts } from './11-operations/restarts.ts'
import { stableLeader } from './support/servers.ts'
import { chapter, story } from './support/story.ts'

const size = { servers: 4 }

const twoSites = story('Servers in two data centres', size, async (sim, narration) => {
  const { say, ask, answer, table, highlight, quietly } = narration
  const old = await sim.leader()
  const app = await quietly(() => sim.client('app', { servers: [old] }))
  await quietly(() => app.create('/seat-1', { data: 'Ada' }).then(() => sim.sleep(20)))
  const a = sim.servers.slice(0, 2)
  const b = sim.servers.slice(2)
  highlight({ 'data centre A': a, 'data centre B': b })
  say(`Data centre A has ${listOf(a)}, and B has ${listOf(b)}. ${old} leads.`, `${old}`)

  sim.partition(...a)
  const cutAt = sim.now
  ask('Which data centre will keep serving?', ['Neither', 'A', 'B', 'Both'], 'side *')
  await sim.sleep(4000)
  const reason = explain.votes(sim, a, b, cutAt)
  answer(explain.whichServes(sim, a, b, cutAt), reason, 'side *', 'containsQuorum')
  table(explain.roleTable(sim))

  sim.heal()
  const leader = await quietly(() => stableLeader(sim))
  say(`${leader} leads, and seat 1 belongs to ${leader.dataOf('/seat-1')}.`, 'log * Ada')
})

const others = [twoLeaders, restarts, readOnly, leaderReplaced, halfChanged]
export default chapter(import.meta.url, [twoSites, ...others], about)
