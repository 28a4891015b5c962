/** The same sale on a server that delays its events, and on the real one. */
import { createPeer } from '../../src/peer/index.ts'
import type { CreateServer } from '../../src/simulator/index.ts'
import { committerOf, onServing } from '../../src/simulator/museum/patch.ts'
import { type Script, story } from '../support/story.ts'
import { openFoyer } from './foyer.ts'

const sale: Script = async (sim, { remark, quietly }) => {
  const { app, board } = await quietly(() => openFoyer(sim))
  const { data, watch } = await board.getData('/seat-1', { watch: true })
  let seat = `${data}`
  void watch.then(() => {
    seat = '(has changed)'
  })

  await app.setData('/seat-1', 'Ada')
  await app.setData('/free', '38')
  await sim.sleep(30)

  const free = await board.getData('/free')
  const shown = `seat 1: ${seat}, free: ${free.data}`
  await board.exists('/free')
  remark(`After reading /free, the board showed "${shown}".`)
}

/** A follower holds each event back until it has sent two more replies, to any client. */
const createServer: CreateServer = (settings) => {
  const peer = createPeer(settings)
  onServing(peer, 'learner', (role) => {
    const final = committerOf(role)['next']
    const notify = final.notify.bind(final)
    const reply = final['reply'].bind(final)

    const waiting: (() => void)[] = []
    let due: typeof waiting = []
    final.notify = (...event) => {
      waiting.push(() => notify(...event))
    }
    final['reply'] = (request, bytes) => {
      reply(request, bytes)
      for (const send of due) send()
      due = waiting.splice(0)
    }
  })
  return peer
}

export const eventLate = story('A SECOND VERSION: events can wait', { createServer }, sale)
export const eventFirst = story('THE RULE: first the event, then anything newer', sale)
