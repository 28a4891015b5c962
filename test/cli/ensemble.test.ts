import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { isAlive } from '../../src/cli/background.ts'
import { LocalCluster } from '../../src/cli/ensemble.ts'
import { root } from '../support/source.ts'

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

it('a stale lock is ignored when another program has its pid', async () => {
  const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'])
  try {
    fs.mkdirSync(path.join(data, 'left'))
    fs.writeFileSync(path.join(data, 'left', 'start.pid'), String(other.pid))
    const ensemble = await prepare('left')
    expect(isAlive(other.pid as number)).toBe(true)
    await ensemble.stopAll()
  } finally {
    other.kill()
  }
})

it('a stale lock is ignored when the shell that runs us has its pid', () => {
  const folder = path.join(data, 'shell')
  fs.mkdirSync(folder)
  const options = JSON.stringify({
    participants: 1,
    observers: 0,
    folder,
    port: 24_700,
    fresh: false,
  })
  const program = [
    "import { LocalCluster } from './src/cli/ensemble.ts'",
    `await (await LocalCluster.prepare(${options})).stopAll()`,
    "console.log('prepared')",
  ].join('\n')
  const command =
    'echo $$ > "$0/start.pid"; "$1" --import tsx --input-type=module --eval "$2"; exit $? # src/cli/start.ts'
  expect(
    execFileSync('sh', ['-c', command, folder, process.execPath, program], {
      cwd: root,
      encoding: 'utf8',
    }),
  ).toBe('prepared\n')
})
