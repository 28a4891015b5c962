/** Claims about running servers. */

import type { HostFacts } from '../../src/operations/index.ts'
import { answerWord } from '../../src/operations/index.ts'
import { replaceMethod } from '../../src/simulator/museum/patch.ts'
import { columns } from '../support/columns.ts'
import type { Claim, Topic } from './claim.ts'
import { confidential, fiveServers } from './live.ts'

const imok: Claim = {
  number: 48,
  claim: 'If a server answers ruok with imok, the cluster works',
  verdict: 'false',
  truth:
    'The answer "imok" only means that the server’s process is running. ' +
    'Use the command "srvr" or "mntr" instead. ' +
    'Also, a server answers "ruok" only if this command is listed in 4lw.commands.whitelist.',
  evidence: async (run) => {
    await run.open()
    const [last = '', ...others] = run.ensemble.members.map(({ name }) => name)
    for (const name of others) run.kill(name)
    await run.until('it serves no longer', () => run.ensemble.member(last)?.serving == null)
    run.fault(`Two of the three servers are killed. We send two commands to the survivor, ${last}:`)
    const ask = (word: string, whitelist: string) =>
      answerWord(word, new Uint8Array(0), whitelist, run.peer(last).describe(), UNKNOWN).text.trim()
    run.show(columns(['ruok', 'srvr'].map((word) => [word, ask(word, '*')])))
    const app = await run.newClient('app', [last], { timeout: 4000 })
    const outcome = await run.outcome(app.create('/seat-1'))
    run.found(
      ask('ruok', '*') === 'imok' && outcome === 'ok',
      `${last} says ${ask('ruok', '*')}, but a write fails with ${outcome}`,
    )
    run.found(
      ask('ruok', 'srvr') === 'imok',
      `by default, only "srvr" is allowed, so the server answers: ${ask('ruok', 'srvr')}`,
    )
  },
}

const noFirewall: Claim = {
  number: 26,
  claim: 'The firewall must be off',
  verdict: 'false',
  truth:
    'Three ports must be open: one for clients, one for the quorum and one for elections. ' +
    'The ensemble and its clients need no other ports.',
  evidence: async (run) => {
    await run.open()
    const names = run.ensemble.members.map(({ name }) => name)
    const open = new Set([2181, 2888, 3888])
    const used = new Set<number>()
    const { network } = run.ensemble.world
    replaceMethod<[string, number, string, number, number], void>(
      network,
      'connect',
      (original) => (host, id, address, port, timeout) => {
        used.add(port)
        original(host, id, open.has(port) ? address : 'no way through', port, timeout)
      },
    )
    const rows: string[][] = []
    for (const closed of [null, 3888, 2888, 2181]) {
      if (closed !== null) open.delete(closed)
      for (const name of names) run.kill(name)
      for (const name of names) run.ensemble.world.start(name)
      await run.wait(5000)
      const serving = run.ensemble.members.filter((member) => member.serving !== null).length
      const app = await run.newClient(`app-${closed}`, names, { timeout: 4000 })
      rows.push([
        closed === null ? '(none of the three)' : String(closed),
        `${serving} of 3`,
        await run.outcome(app.create(`/while-${closed}`)),
      ])
      if (closed !== null) open.add(closed)
    }
    run.show(columns([['port closed', 'servers serving', 'result of a write'], ...rows]))
    run.found(
      rows[0]?.[2] !== 'ok',
      `with only three ports open, ${rows[0]?.[1]} servers are serving, ` +
        `and a write returns ${rows[0]?.[2]}`,
    )
    run.found(
      used.size > 3,
      'throughout the run, the servers and clients used only these ports: ' +
        `${[...used].sort((a, b) => a - b).join(', ')}`,
    )
  },
}

export const operations: Topic = {
  name: 'Operations',
  claims: [imok, noFirewall, fiveServers, confidential],
}

/** The commands used here need none of these facts. */
const UNKNOWN: HostFacts = {
  version: '',
  elapsed: 0,
  dateOf: () => '',
  dataDir: '',
  dataDirSize: 0,
  dataLogDir: '',
  dataLogSize: 0,
  clientPortListenBacklog: -1,
  environment: [],
  openFileDescriptors: 0,
  maxFileDescriptors: 0,
  initialConfiguration: '',
  properties: new Map(),
  processGauges: [],
}
