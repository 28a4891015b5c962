/**
 * Scale: the theatre has servers on three continents, and loses one of them. Change a line, predict
 * the outcome, and run it again:
 *
 *     npx tsx chapters/17-scale.ts --story 1    in the terminal; try --step and --help
 *     npm run lab -- chapters/17-scale.ts       in the lab
 */
import { listOf, type SimulatedServer } from '../src/simulator/index.ts'
import { about } from './17-scale/about.ts'
import { distances } from './17-scale/distance.ts'
import * as explain from './17-scale/explanations.ts'
import { type Layout, nearestQuorum, place, roundTrip, sizeOf, timeOf } from './17-scale/regions.ts'
import { shards } from './17-scale/shards.ts'
import { moreServers } from './17-scale/throughput.ts'
import { chapter, story } from './support/story.ts'

// The regions of s1, s2 and so on. The last voter wins the first election.
const layout: Layout = { voters: ['Asia', 'America', 'Europe'], observers: [] }

const worldwide = story('Servers on three continents', sizeOf(layout), async (sim, narration) => {
  const { say, ask, answer, highlight, quietly } = narration
  const { regions, regionOf, voters } = place(sim, layout)
  const leader = await sim.leader()
  const local = regions.Asia?.[0] ?? leader
  const app = await quietly(() => sim.client('app', { servers: [local] }))
  const sell = (seat: string, data: string) => timeOf(sim, () => app.create(seat, { data }))
  await quietly(() => sim.sleep(200))
  highlight(regions)
  const named = (server: SimulatedServer) => `${server} in ${regionOf(server)}`
  say(`The voters are ${listOf(voters.map(named))}. ${leader} leads.`, `${leader}`)

  const trip = roundTrip(regionOf(local), regionOf(leader))
  const waits = [`About ${trip} ms`, 'Much longer']
  const route = `The app uses ${named(local)}, whose round trip to the leader is ${trip} ms.`
  ask(`${route} How long does a sale take?`, waits, 'app')
  const took = await sell('/seat-1', 'Ada')
  const { size, farthest, wait } = nearestQuorum(regionOf(leader), voters.map(regionOf))
  const reason = `It takes ${took} ms. ${explain.waitForQuorum(farthest, wait)}`
  answer(waits[took < trip + 40 ? 0 : 1]!, reason, 'log * Ada', 'containsQuorum')
  await sim.sleep(200)

  const lost = 'Europe'
  for (const server of regions[lost] ?? []) server.powerOff()
  ask('Can the app still sell seats?', ['Yes', 'No'], `${local}`)
  await quietly(() => sim.sleep(5000))
  const left = voters.filter((server) => regionOf(server) !== lost).length
  const count = `A quorum is ${size} voters, and the regions outside ${lost} have ${left}.`
  if (local.mode === null)
    return answer('No', `${explain.outage(local)} ${count}`, `${local}`, 'containsQuorum')

  await quietly(() => app.connected())
  const again = await sell('/seat-2', 'Ben')
  const next = named(await sim.leader())
  const result = `${next} leads, and a sale takes ${again} ms.`
  answer('Yes', `${count} ${result}`, 'log * Ben', 'containsQuorum')
})

export default chapter(import.meta.url, [worldwide, moreServers, distances, ...shards], about)
