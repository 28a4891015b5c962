/**
 * Raft: the crash of chapter 04, on the small ZooKeeper with Raft in place of Zab.
 * Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/16-raft.ts --story 1    in the terminal; try --step and --help
 *     npm run lab -- chapters/16-raft.ts       in the lab
 */
import { about, customer, raftStory } from './16-raft/about.ts'
import * as explain from './16-raft/explanations.ts'
import { comparisons } from './16-raft/side-by-side.ts'
import { names, stableLeader } from './support/servers.ts'
import { chapter } from './support/story.ts'

const crash = raftStory('What Raft does with an inherited write', async (sim, probe, narration) => {
  const { say, ask, answer, quietly } = narration
  const old = await sim.leader()
  // Of the two followers, s2 has the shorter election timeout.
  const heir = sim.server(2)
  const other = sim.servers.find((server) => server !== old && server !== heir)!
  const ben = await customer('Ben', old, sim, narration)
  const cleo = await customer('Cleo', old, sim, narration)
  await quietly(() => sim.sleep(50))
  const term = `${old} leads term ${probe.termOf(old)}: Raft calls an epoch a term.`
  const entries = 'Each sale becomes an entry in the log, such as 1.4: term 1, index 4.'
  say(`${term} Ben and Cleo each want a seat. ${entries}`, `${old}`)

  // Ben's sale reaches one follower, whose reply never arrives. Cleo's reaches no follower.
  sim.cut(old, other)
  sim.cut(heir, old)
  ben.buy()
  await sim.sleep(50)
  sim.cut(old, heir)
  cleo.buy()
  await sim.sleep(50)
  old.powerOff()
  const holders = names(sim.servers.filter((server) => server.hasLogged(`/${ben.name}`)))
  const question = 'How is it committed: by itself, once a majority has it, or with a newer entry?'
  const choices = ['By itself', 'With a newer entry']
  ask(`Ben’s entry is on ${holders}. ${question}`, choices, `log ${heir}`)

  const committed = () => probe.logOf(heir).filter(({ isCommitted }) => isCommitted)
  await sim.until(() => committed().some(({ name }) => name === ben.name))
  const last = committed().at(-1)!
  const leader = await stableLeader(sim)
  const { choice, reason } = explain.commit(last, probe.hasCountedEarlierTerm, old, leader)
  answer(choice, reason, `log ${leader}`, 'advanceCommit')

  sim.heal()
  old.start()
  old.resume()
  await stableLeader(sim)
  await sim.sleep(50)
  say(explain.cleosSale(sim, old, cleo.name), `log ${old}`, 'onAppendEntries')
})

export default chapter(import.meta.url, [crash, ...comparisons], about)
