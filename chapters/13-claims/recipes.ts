/** Claims about what people build from znodes. */

import type { ZooKeeper } from '../../src/client/index.ts'
import { admits, Lock } from '../../src/recipes/index.ts'
import { crowdAt } from '../09-recipes/counting.ts'
import { smallestOf } from '../09-recipes/first-versions.ts'
import { sellReturnedSeats } from '../09-recipes/mistakes.ts'
import { outcomeOf } from '../support/story.ts'
import { type Claim, distinct, fateOf, seconds } from './claim.ts'

const releasedAtOnce: Claim = {
  number: 19,
  claim: 'An ephemeral lock is released when the network breaks',
  verdict: 'half',
  truth:
    'The lock is released when the session expires. ' +
    'Until then, no other client can get the lock. After that, the old holder may still ' +
    'believe that it has the lock, so the protected resource must check a fencing token.',
  async script(sim, { found }) {
    const lock = async (name: string) =>
      new Lock(await sim.client(name, { timeout: 2000 }), '/lock').acquire()

    const { path } = await lock('p1')
    const since = sim.now
    sim.process('p1').partition()
    await sim.sleep(1000)
    const znode = (await sim.leader()).dataOf(path)
    found(znode === null, `one second later, the znode of the holder p1 ${fateOf(znode)}`)

    const second = await lock('p2')
    const believes = second.isHeld
    const waited = seconds(sim.now - since)
    found(believes, `${waited} after the partition (the timeout is 2 s), p2 gets the lock`)

    sim.process('p2').pause()
    const third = await lock('p3')
    const gate = admits(third.token, second.token) ? 'accepts' : 'refuses'
    const seen = `p3 gets the lock, while p2 believes that it is ${believes ? 'still' : 'not'} the holder`
    found(!believes, `${seen}; a gate that has seen p3's token ${gate} that of p2`)
  },
}

const noLivelock: Claim = {
  number: 20,
  claim: 'Locks built from sequential znodes never cause deadlock or livelock',
  verdict: 'half',
  truth:
    'For one lock this holds: clients get it in order of arrival, and if the holder dies, the ' +
    'next client gets it. But two clients that take two locks in opposite orders wait for each ' +
    'other for ever, as with any other lock. Always take locks in the same order.',
  servers: 1,
  async script(sim, { found }) {
    // The crowd's packets stay out of the trace.
    sim.ensemble.world.onStep = null
    const app = await sim.client('app')
    const web = await sim.client('web')
    const { inOrder } = await crowdAt(app, '/line', 100, 'each watches one')
    found(inOrder, `100 waiting clients get a lock ${inOrder ? 'in order' : 'OUT OF ORDER'}`)

    await new Lock(await sim.client('holder'), '/stalls').acquire()
    sim.process('holder').kill()
    const outcome = await outcomeOf(new Lock(app, '/stalls').acquire())
    found(outcome === 'ok', `the next client's request for that lock ends with ${outcome}`)

    await new Lock(web, '/balcony').acquire()
    let waiting = 2
    void new Lock(app, '/balcony').acquire().then(() => waiting--)
    void new Lock(web, '/stalls').acquire().then(() => waiting--)
    await sim.sleep(60_000)
    found(
      waiting === 0,
      `two clients want each other's locks; after a minute, ${waiting} still wait`,
    )
  },
}

const queue: Claim = {
  number: 42,
  claim: 'To get a queue, just process sequential znodes in order',
  verdict: 'half',
  truth:
    'Such a queue works under two conditions. Each consumer must claim an item before working ' +
    'on it, and the list of all items must fit into one packet.',
  async script(sim, { found }) {
    const { naive, careful } = await sellReturnedSeats(sim)
    const report = (how: string, seats: string[]) =>
      found(distinct(seats).length === 4, `two consumers that ${how} get ${seats.join(', ')}`)
    report('just read and delete the first item', naive.flat())
    report('claim each item before they work on it', careful.flat())
    const app = await sim.client('app', { maxFrameLength: 3000 })
    const put = () => app.create('/returned/n-', { mode: 'PERSISTENT_SEQUENTIAL' })
    await Promise.all(Array.from({ length: 200 }, put))
    const outcome = await outcomeOf(app.getChildren('/returned'))
    const listing = outcome === 'ok' ? 'fits' : `does not fit (the error ${outcome})`
    found(outcome === 'ok', `with a packet limit of 3000 bytes, a list of 200 items ${listing}`)
  },
}

const toldElection: Claim = {
  number: 47,
  claim: 'Elect a leader: create a sequential znode, watch the smallest, repeat',
  verdict: 'false',
  truth:
    'In the correct recipe, each candidate creates one znode and keeps it. The candidate then ' +
    'watches the znode with the next lower number. ' +
    'The candidate with the smallest number leads.',
  async script(sim, { found, sent }) {
    const app = await sim.client('app')
    await app.create('/leader-election')

    let leaders = 0
    for (const name of ['p1', 'p2', 'p3']) {
      void electAsTold(await sim.client(name, { timeout: 2000 }), name).then(() => leaders++)
      await sim.sleep(200)
    }
    found(leaders > 0, `${leaders} of 3 candidates find that they are the leader`)

    sim.process('p1').kill()
    await sim.sleep(3000)
    const woken = distinct(sent('notification').map(({ to }) => to)).length
    found(woken <= 1, `${woken} of the 2 remaining candidates wake up and start again`)
    const { children } = await app.getChildren('/leader-election')
    found(children.length <= 2, `they now own ${children.length} znodes: ${children.join(' ')}`)
  },
}

export const recipes = [releasedAtOnce, noLivelock, queue, toldElection]

/** The five steps that chapter 13 quotes from an article. Returns when the candidate leads. */
async function electAsTold(zk: ZooKeeper, address: string): Promise<void> {
  for (;;) {
    await zk.create(`/leader-election/${address}`, { mode: 'EPHEMERAL_SEQUENTIAL' })
    const smallest = smallestOf((await zk.getChildren('/leader-election')).children)
    if (smallest === address) return
    const { stat, watch } = await zk.exists(`/leader-election/${smallest}`, { watch: true })
    await (stat === null ? outcomeOf(zk.delete(`/leader-election/${address}`)) : watch)
  }
}
