/**
 * Storage: the power fails on all servers, after one sale and in the middle of another. Change a
 * line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/08-storage.ts --story 1
 */
import { about } from './08-storage/about.ts'
import { bytes, damage } from './08-storage/damage.ts'
import * as explain from './08-storage/explanations.ts'
import { catchingUp, snapshots } from './08-storage/snapshots.ts'
import { groupCommit, withoutSync, withSync } from './08-storage/syncs.ts'
import { stableLeader } from './support/servers.ts'
import { chapter, outcomeOf, story } from './support/story.ts'

const view = { messages: ['create2', 'reply', 'PROPOSAL', 'ACK'], notes: ['recovered'] }

const blackout = story('The power fails everywhere', view, async (sim, narration) => {
  const { say, ask, answer, quietly } = narration
  const servers = [await sim.leader(), ...sim.followers]
  const app = await quietly(() => sim.client('app', { servers, timeout: 4000 }))
  const sell = (seat: string, buyer: string) => outcomeOf(app.create(seat, { data: buyer }))
  const disksWith = (seat: string) => servers.filter((server) => server.hasLogged(seat)).length
  say(
    'Each server keeps its tree in memory. It first appends a write to its log, and a sync ' +
      'makes the log safe on its disk.',
    'log *',
  )

  const ada = await sell('/seat-1', 'Ada')
  await sim.sleep(20)
  const first = `Ada’s sale has ended with ${ada}, and is synced on ${disksWith('/seat-1')} disks.`
  say(first, 'log * Ada', 'onDisk')

  // Ben's sale reaches only the leader, so no quorum has it before the power fails.
  servers[0]!.partition()
  const ben = sell('/seat-2', 'Ben')
  await sim.until(() => disksWith('/seat-2') > 0)
  const choices = ['Neither', 'Only Ada’s', 'Both']
  const synced = `Ben’s sale was synced on ${disksWith('/seat-2')} of ${servers.length} disks.`
  for (const server of servers) server.powerOff()
  const outcome = await ben

  // The servers return, whether they were dead, frozen or cut off.
  const down = servers.filter((server) => !server.isRunning)
  sim.heal()
  for (const server of servers) server.start()
  for (const server of servers) server.resume()
  await sim.sleep(100)
  ask(`${synced} Which sales will survive?`, choices, 'log * Ben')

  const leader = await stableLeader(sim)
  const kept = ['/seat-1', '/seat-2'].filter((seat) => leader.dataOf(seat) !== null)
  const reason = explain.recovery(leader, down, outcome, '/seat-2')
  answer(choices[kept.length]!, reason, 'tree *', 'supersedes')
})

const others = [withoutSync, withSync, groupCommit, bytes, damage, snapshots, ...catchingUp]
export default chapter(import.meta.url, [blackout, ...others], about)
