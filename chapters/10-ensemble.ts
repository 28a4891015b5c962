/**
 * The ensemble: one sale passes through three voters and an observer. Change a line, predict the
 * outcome, and run it again:
 *
 *     npx tsx chapters/10-ensemble.ts --story 1
 */
import { serverOf } from './06-sessions/hold.ts'
import { about, showDisksAndTrees, withBugs } from './10-ensemble/about.ts'
import * as explain from './10-ensemble/explanations.ts'
import { race, readAfterWrite } from './10-ensemble/order.ts'
import { cost } from './10-ensemble/packets.ts'
import { names, stableLeader } from './support/servers.ts'
import { chapter, outcomeOf, story } from './support/story.ts'

const sale = story('One write, from socket to socket', { observers: 1 }, async (sim, narration) => {
  const { say, ask, answer, quietly } = narration
  const leader = await sim.leader()
  const home = sim.followers[1]!
  const app = await quietly(() => sim.client('app', { servers: [home] }))
  const appServer = sim.servers.find(({ name }) => name === serverOf(app))!
  await quietly(() => sim.sleep(20))
  const disks = () => sim.servers.filter((server) => server.hasLogged('/seat-1'))
  const trees = () => sim.servers.filter((server) => server.dataOf('/seat-1') !== null)
  showDisksAndTrees(sim, narration)

  const observers = sim.servers.filter(({ mode }) => mode === 'observer')
  say(
    `The app is connected to the ${appServer.mode} ${appServer}, and sends it a write. ` +
      `Only the leader, ${leader}, can put a write in order. An observer (${names(observers)}) ` +
      'gets every write, but is not one of the voters.',
    'app',
  )
  const reply = outcomeOf(app.create('/seat-1', { data: 'Ada' }))
  await sim.until(() => disks().length > 0)
  const progress = `The sale is on the disk of ${disks()[0]}, and in ${trees().length} trees.`
  const rule = 'A server applies a write to its tree only after the commit.'
  say(`${progress} ${rule}`, 'log * Ada', 'narrated')

  await sim.until(() => trees().includes(leader))
  const choices = [...new Set([appServer.name, leader.name, 'None'])]
  const commit = `A majority of the voters has the sale on disk, so ${leader} has committed it.`
  ask(`${commit} Which server will reply to the app?`, choices, `count ${leader}`, 'narrated')

  const outcome = await reply
  if (outcome !== 'ok') await stableLeader(sim)
  const { choice, reason, focus } = explain.reply(appServer, outcome, trees().length, '/seat-1')
  answer(choice, reason, focus, 'commit')
  await sim.sleep(20)
})

export default chapter(import.meta.url, withBugs([sale, readAfterWrite, race, cost]), about)
