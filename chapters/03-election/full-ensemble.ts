/**
 * An election on complete servers: a server that has missed a sale restarts just as the leader
 * fails.
 */

import { fromUtf8 } from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import { type CreateServer, MUSEUM, withBug } from '../../src/simulator/index.ts'
import { AsyncDemo } from '../support/async-demo.ts'

/** How long to wait for a leader, in ms. */
const WAIT_TIMEOUT = 20_000

/**
 * Returns the final leader, how often a follower was rejected, and the owner of the confirmed seat.
 */
export async function saleAfterElection(
  seed: bigint,
  rules: 'all' | 'vote-by-sid-alone' | 'learner-ahead-accepted',
): Promise<string[]> {
  const demo = new AsyncDemo(seed, {})
  await demo.open({}, serversWith(rules))
  let turnedAway = 0
  const { world } = demo.ensemble
  world.onStep = ({ notes }) =>
    (turnedAway += notes.filter(({ name }) => name === 'learner-ahead').length)
  const app = await demo.client('app', ['s1', 's2'])
  await demo.answer(app.create('/seat-1', { data: 'Ada' }))
  await demo.wait(100)
  world.crash('s3', 'power')
  await demo.until(
    's2 leads, and the application is back',
    () => demo.leader === 's2' && app.state().session === 'CONNECTED',
  )
  await demo.answer(app.create('/seat-2', { data: 'Ben' }))
  await demo.wait(100)
  world.crash('s2', 'power')
  world.start('s3')
  await demo.wait(WAIT_TIMEOUT)
  const { leader } = demo
  if (leader === '') return ['none', String(turnedAway), 'no server answers']
  const web = await demo.client('web', ['s1', 's3'])
  const [seat] = await demo.answer(Promise.allSettled([web.getData('/seat-2')]))
  return [
    leader,
    String(turnedAway),
    seat?.status === 'fulfilled'
      ? `is ${fromUtf8(seat.value.data ?? new Uint8Array(0))}'s`
      : 'IS FREE: the sale is lost',
  ]
}

function serversWith(rules: string): CreateServer {
  const exhibit = MUSEUM.find(({ name }) => name === rules)
  return exhibit === undefined ? createPeer : withBug(exhibit)
}
