import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { afterAll, expect, it } from 'vitest'

import { LocalCluster, type Member } from '../../src/cli/ensemble.ts'
import { exitReason } from '../../src/cli/exit-reason.ts'

import { until } from '../../tools/servers.ts'

const data = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-ensembles-'))
afterAll(() => fs.rmSync(data, { recursive: true, force: true }))

const prepare = (name: string) =>
  LocalCluster.prepare({
    participants: 3,
    observers: 0,
    folder: path.join(data, name),
    port: 24_700,
    fresh: false,
  })

function portsOf({ members }: LocalCluster): number[] {
  return members.flatMap((member) => [
    member.clientPort,
    member.quorumPort,
    member.electionPort,
    member.adminPort,
  ])
}

it('a second ensemble does not take the quorum ports of the first one’s followers', async () => {
  const first = await prepare('first')
  // Followers listen on their client ports, but not on their quorum ports.
  const listeners = first.members.map(({ clientPort }) =>
    net.createServer().listen(clientPort, '127.0.0.1'),
  )
  await Promise.all(listeners.map((listener) => once(listener, 'listening')))
  const second = await prepare('second')
  expect(portsOf(first).filter((port) => portsOf(second).includes(port))).toEqual([])
  for (const listener of listeners) listener.close()
  await Promise.all([first.stopAll(), second.stopAll()])
})

it('ensembles that are started at the same moment choose different ports', async () => {
  const ensembles = await Promise.all(['one', 'two', 'three'].map(prepare))
  const ports = ensembles.flatMap(portsOf)
  expect(new Set(ports).size).toBe(ports.length)
  await Promise.all(ensembles.map((ensemble) => ensemble.stopAll()))
})

it('does not allow TTL znodes beside a server that a learner has built', async () => {
  const ensemble = await LocalCluster.prepare({
    participants: 3,
    observers: 0,
    folder: path.join(data, 'learner'),
    port: 24_700,
    fresh: false,
    programs: new Map([[1, ['main.js']]]),
  })
  await ensemble.stopAll()

  for (const { configuration } of ensemble.members)
    expect(fs.readFileSync(configuration, 'utf8')).not.toContain('extendedTypesEnabled')
})

it('shows why a server has exited, and nothing from its earlier runs', async () => {
  const ensemble = await prepare('failing')
  const [member] = ensemble.members as [Member]
  fs.writeFileSync(member.log, 'an error of yesterday\n')
  fs.appendFileSync(member.configuration, 'initLimit=ten\n')
  ensemble.start(member)
  await until('the failure', () => member.condition === 'failed')
  expect(member.failure).toEqual([
    expect.stringContaining('initLimit=ten'),
    'Invalid config, exiting abnormally',
  ])
  await ensemble.stopAll()
})

it('finds the reason for an exit among routine lines and stack frames', () => {
  const output = [
    '2026-01-02 03:04:05,678 [myid:1] - INFO  - Serving as leader',
    '2026-01-02 03:04:05,679 [myid:1] - ERROR - The disk is full',
    'TypeError: oops',
    '    at step (file:///peer.ts:1:1)',
    '',
    'Node.js v20.19.0',
  ]
  expect(exitReason(output.join('\r\n'))).toEqual(['ERROR - The disk is full', 'TypeError: oops'])
})
