/** Claims about running servers. */

import { answerWord, type HostFacts } from '../../src/operations/index.ts'
import { outcomeOf } from '../support/story.ts'
import type { Claim } from './claim.ts'

const imok: Claim = {
  number: 48,
  claim: 'If a server answers ruok with imok, the cluster works',
  verdict: 'false',
  truth:
    'The answer "imok" only means that the server’s process is running. ' +
    'Use the command "srvr" or "mntr" instead. ' +
    'Also, a server answers "ruok" only if this command is listed in 4lw.commands.whitelist.',
  async script(sim, { found, table }) {
    const last = sim.server(1)
    for (const server of sim.servers.slice(1)) server.kill()
    await sim.until(() => last.mode === null)
    // These answers use no facts about the host.
    const host = {} as HostFacts
    const send = (word: string, whitelist = '*') =>
      answerWord(word, new Uint8Array(0), whitelist, last.peer.describe(), host).text.trim()
    table(['ruok', 'srvr'].map((word) => [word, send(word)]))
    const outcome = await outcomeOf(sim.newClient('app', { servers: [last] }).create('/seat-1'))
    found(outcome === 'ok', `${last} says ${send('ruok')}, and a write ends with ${outcome}`)
    const usual = send('ruok', 'srvr')
    found(usual === 'imok', `by default, only "srvr" is allowed, so the server answers: ${usual}`)
  },
}

const noFirewall: Claim = {
  number: 26,
  claim: 'The firewall must be off',
  verdict: 'false',
  truth:
    'Three ports must be open: one for clients, one for the quorum and one for elections. ' +
    'The ensemble and its clients need no other ports.',
  async script(sim, { found, table, quietly }) {
    const { network } = sim.ensemble.world
    const connect = network.connect.bind(network)
    const used = new Set<number>()

    const restartWithout = async (closed: number | 'none') => {
      const open = [2181, 2888, 3888].filter((port) => port !== closed)
      network.connect = (host, id, address, port, timeout) => {
        used.add(port)
        connect(host, id, open.includes(port) ? address : 'no way through', port, timeout)
      }

      for (const server of sim.servers) server.kill()
      for (const server of sim.servers) server.start()
      await sim.sleep(5000)

      const serving = sim.servers.filter(({ mode }) => mode !== null).length
      const app = sim.newClient(`app-${closed}`, { timeout: 4000 })
      return [open.join(' '), serving, await outcomeOf(app.create(`/${closed}`))]
    }

    const rows = [await quietly(() => restartWithout('none'))]
    for (const port of [3888, 2888, 2181]) rows.push(await quietly(() => restartWithout(port)))
    table([['open ports', 'servers serving', 'result of a write'], ...rows])

    found(rows[0]![2] !== 'ok', `with only three ports open, a write returns ${rows[0]![2]}`)
    found(used.size > 3, `the servers and clients used these ports: ${[...used].join(', ')}`)
  },
}

const fiveServers: Claim = {
  number: 27,
  claim: 'An ensemble needs only server.N lines and myid files',
  verdict: 'half',
  truth:
    'The server.N lines and the myid files are all that the servers need to find each other. ' +
    'But zoo.cfg must also have dataDir, initLimit and syncLimit, and clients need a port.',
  live: 'fiveServers',
}

const confidential: Claim = {
  number: 24,
  claim: 'TCP keeps the data confidential',
  verdict: 'false',
  truth:
    'TCP does not encrypt the data, so anyone along the way can read it. ' +
    'TLS encrypts the connection: use secureClientPort for clients, ' +
    'and sslQuorum for the connections between servers.',
  live: 'confidential',
}

export const operations = [imok, noFirewall, fiveServers, confidential]
