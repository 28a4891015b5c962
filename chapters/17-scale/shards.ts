/**
 * A flag in one shard announces data in another. Two sessions on one ensemble stand for the two
 * shards: a session keeps its client from going back in time, but not across sessions.
 */
import type { ZooKeeper } from '../../src/client/index.ts'
import { type Story, story, type View } from '../support/story.ts'

/** Only the clients' messages. */
const view: View = {
  messages: ({ name, from, to }) =>
    name !== 'ping' && ![from, to].every((host) => /^s\d/.test(host)),
}

export const shards = [
  readyFlag('TWO SHARDS: a flag in one, and a price in the other', { sessions: 2, syncs: false }),
  readyFlag('TWO SHARDS, and a sync between them', { sessions: 2, syncs: true }),
  readyFlag('ONE SESSION, on the server that lags', { sessions: 1, syncs: false }),
]

async function readPrice(flags: ZooKeeper, prices: ZooKeeper, syncs: boolean) {
  const { stat, watch } = await flags.exists('/ready', { watch: true })
  if (stat === null) await watch
  if (syncs) await prices.sync('/price')
  return (await prices.getData('/price')).data
}

function readyFlag(title: string, board: { sessions: 1 | 2; syncs: boolean }): Story {
  return story(title, view, async (sim, { say, quietly }) => {
    const leader = await sim.leader()
    const far = sim.followers[0]!
    const near = sim.followers[1]!
    const { app, flags, prices } = await quietly(async () => {
      const app = await sim.client('app', { servers: [leader] })
      await app.create('/price', { data: '20' })
      const prices = await sim.client('prices', { servers: [far] })
      const flags = board.sessions === 1 ? prices : await sim.client('flags', { servers: [near] })
      return { app, flags, prices }
    })
    sim.setLatency(leader, far, 100)
    const sessions = board.sessions === 1 ? 'one session, prices' : 'two sessions, flags and prices'
    say(`The price is 20. The board has ${sessions}. ${far} gets each write 100 ms late.`)

    const reading = readPrice(flags, prices, board.syncs)
    await sim.sleep(20)
    await app.setData('/price', '30')
    await app.create('/ready')
    say(`The board has seen /ready, and shows a price of ${await reading}.`)
  })
}
