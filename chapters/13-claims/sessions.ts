/** Claims about sessions and watches. */

import { formatId } from '../../src/kernel/index.ts'
import { initialSessionId } from '../../src/sessions/index.ts'
import { outcomeOf } from '../support/story.ts'
import { type Claim, distinct, fateOf, seconds } from './claim.ts'

const sessionId: Claim = {
  number: 10,
  claim: 'To stay in its session, a client has to keep the session id',
  verdict: 'half',
  truth:
    'The client has to keep both the session id and the 16-byte password. ' +
    'If the password is wrong, the server answers as if the session had expired.',
  async script(sim, { found }) {
    const app = await sim.client('app', { servers: [await sim.leader()] })
    await app.create('/hold-7', { mode: 'EPHEMERAL' })
    await sim.serving()
    const session = app.session()
    const servers = sim.followers
    const forged = { ...session, passwd: new Uint8Array(16) }
    const outcome = await outcomeOf(sim.client('forger', { servers, session: forged }))
    found(outcome === 'ok', `a client with the right id but the wrong password gets ${outcome}`)
    sim.process('app').pause()
    const { ephemerals } = await (await sim.client('moved', { servers, session })).getEphemerals()
    found(ephemerals.length > 0, `with the password, a client on another server owns ${ephemerals}`)
  },
}

const connectionLost: Claim = {
  number: 11,
  claim: 'When the connection breaks, the session is over',
  verdict: 'false',
  truth:
    'The session survives a broken connection. The leader ends a session only when no sign of ' +
    'life from the client has reached it for the whole session timeout. ' +
    'A client that is cut off cannot be told. It finds out when it reconnects, unless it has ' +
    'already given the session up by its own clock.',
  async script(sim, { found }) {
    const leader = await sim.leader()
    const app = await sim.client('app', { timeout: 4000 })
    const hold = () => leader.dataOf('/hold-7')
    await app.create('/hold-7', { mode: 'EPHEMERAL' })

    sim.process('app').disconnect()
    await sim.until(() => app.state().session === 'SUSPENDED')
    await app.connected()
    found(hold() === null, `the app reconnects, and its ephemeral znode ${fateOf(hold())}`)

    const since = sim.now
    sim.process('app').partition()
    await sim.until(() => hold() === null)
    const lasted = sim.now - since
    const believed = app.state().session
    found(lasted < 1000, `the session expires ${seconds(lasted)} later (the timeout is 4 s)`)
    found(believed === 'LOST', `at that moment, the app sees the session as ${believed}`)
  },
}

const uniqueIds: Claim = {
  number: 36,
  claim: 'Session ids are unique across all servers',
  verdict: 'half',
  truth:
    'Session ids are unique under two conditions. ' +
    'First, the lowest byte of the server number must be different for each server. ' +
    'Second, a server must never start twice with its clock showing the same time.',
  async script(sim, { found }) {
    const clients = await Promise.all([1, 2, 3, 4, 5, 6].map((i) => sim.client(`c${i}`)))
    const ids = distinct(clients.map((zk) => zk.state().sessionId))
    found(ids.length === 6, `three servers give 6 sessions ${ids.length} different ids`)
    const [one, other, again] = [1n, 257n, 1n].map((sid) => formatId(initialSessionId(sid, 5000)))
    found(one !== other, `at equal clock times, servers 1 and 257 begin with ${one} and ${other}`)
    found(one !== again, `if a reboot repeats that clock time, server 1 begins with ${again}`)
  },
}

const everyChange: Claim = {
  number: 14,
  claim: 'A watcher is notified of every change',
  verdict: 'half',
  truth:
    'A normal watch fires only once. When the client reads the znode again, ' +
    'it gets the current state and sets a new watch. A persistent watch stays in place, ' +
    'but does not report what happened while the connection was broken.',
  async script(sim, { found }) {
    const app = await sim.client('app')
    await app.create('/seat-1')
    const board = await sim.client('board')
    let events = 0
    const sellThreeTimes = async () => {
      events = 0
      for (const owner of ['Ada', 'Ben', 'Cleo']) await app.setData('/seat-1', owner)
      await sim.sleep(50)
    }
    void (await board.getData('/seat-1', { watch: true })).watch.then(() => events++)
    await sellThreeTimes()
    found(events === 3, `with a normal watch, the board is notified of ${events} of 3 changes`)

    const watch = await board.addWatch('/seat-1', { mode: 'PERSISTENT' })
    const listen = async () => {
      for await (const { path } of watch) if (path === '/seat-1') events++
    }
    void listen()
    await sellThreeTimes()
    found(events === 3, `with a persistent watch, it is notified of ${events} of 3 changes`)

    sim.process('board').partition()
    sim.process('board').disconnect()
    await sellThreeTimes()
    sim.heal()
    await sim.sleep(500)
    await board.connected().then(() => board.sync('/'))
    found(events === 3, `the same watch reports ${events} of the 3 changes made in the meantime`)
  },
}

export const sessions = [sessionId, connectionLost, uniqueIds, everyChange]
