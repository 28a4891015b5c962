/**
 * Quorums: three of five servers store a sale, and another three get a request for the same seat.
 * Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/01-quorums.ts --story 1    in the terminal; try --step and --help
 *     npm run lab -- chapters/01-quorums.ts       in the lab
 */
import { about } from './01-quorums/about.ts'
import * as explain from './01-quorums/explanations.ts'
import { tables } from './01-quorums/tables.ts'
import { observers, rules } from './01-quorums/toy-replicas.ts'
import { awake, names, stableLeader } from './support/servers.ts'
import { chapter, outcomeOf, story } from './support/story.ts'

const overlap = story('Two quorums of five servers', { servers: 5 }, async (sim, narration) => {
  const { say, ask, answer, highlight, quietly } = narration
  const servers = (...ids: number[]) => ids.map((id) => sim.server(id))
  const seat = '/seat-1'
  const ada = await quietly(() => sim.client('Ada', { servers: servers(5) }))
  await quietly(() => sim.sleep(20))

  // The first quorum stores Ada's sale.
  sim.partition(...servers(1, 2))
  say('Ada asks for seat 1. A sale needs a quorum: more than half of the servers.', 'Ada')
  const first = await outcomeOf(ada.create(seat, { data: 'Ada' }))
  await sim.sleep(20)
  const stored = sim.servers.filter((server) => server.hasLogged(seat))
  highlight({ 'stored the sale': stored })
  const sale = `The sale is stored on ${names(stored)}, and Ada hears "${first}".`
  say(sale, 'log * Ada', 'containsQuorum')

  // The second quorum is what a power cut leaves.
  for (const server of servers(4, 5)) server.powerOff()
  await quietly(() => sim.sleep(3000))
  sim.heal()
  const running = awake(sim)
  highlight({ 'stored the sale': stored, 'still running': running })
  const question = `${names(running)} are running. Ben wants the same seat. Does he get it?`
  ask(question, ['Yes', 'No'], 'group still running')

  const leader = await quietly(() => stableLeader(sim))
  const ben = await quietly(() => sim.client('Ben', { servers: running }))
  const second = await outcomeOf(ben.create(seat, { data: 'Ben' }))
  const shared = running.filter((server) => stored.includes(server))
  const reason = explain.overlap(second, shared, leader)
  answer(second === 'ok' ? 'Yes' : 'No', reason, `${shared[0] ?? 'Ben'}`, 'containsQuorum')
})

export default chapter(import.meta.url, [overlap, ...rules, ...tables, observers], about)
