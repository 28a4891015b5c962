/** The steps of docs/recovery.md after a majority of the disks is lost. */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { expect, it } from 'vitest'
import { createClient } from '../../src/index.ts'
import { root } from '../../tools/root.ts'
import { Ensemble, type Server } from '../../tools/servers.ts'

const dataOf = ({ dataDir }: Server) => `${dataDir}/version-2`

function epochIn(server: Server, file: string): number {
  return Number(fs.readFileSync(`${dataOf(server)}/${file}`, 'utf8'))
}

function lastLoggedZxid(server: Server): bigint {
  const command = [`${root}/bin/zk-log.js`, 'check', dataOf(server)]
  const summary = execFileSync(process.execPath, command, { encoding: 'utf8' })
  return BigInt(summary.match(/\b0x[\da-f]+/g)!.at(-1)!)
}

/** Creates a znode, and returns its zxid. */
async function create({ address }: Server, path: string): Promise<bigint> {
  await using zk = createClient(address)
  const { stat } = await zk.create(path)
  return stat.czxid
}

it('five servers get the history of the best survivor', { timeout: 240_000 }, async () => {
  await using ensemble = await Ensemble.prepare(Array(5).fill('ours'), { tickTime: 2000 })
  const [behind, best, ...lost] = ensemble.servers as [Server, Server, Server, ...Server[]]
  const start = async (...servers: Server[]) => {
    for (const server of servers) server.start()
    await ensemble.serving()
  }
  const kill = (...servers: Server[]) => Promise.all(servers.map((server) => server.kill()))

  // A bare quorum runs at each write, so all of its servers have logged that write.
  await start(behind, best, lost[0])
  await create(best, '/on-both')
  await kill(behind, best, lost[0])
  await start(best, ...lost.slice(0, 2))
  const lastKept = await create(best, '/on-the-best')
  await kill(best, ...lost)
  await start(...lost)
  const lastLost = await create(lost[0], '/on-neither')
  await kill(...lost)
  for (const server of lost) fs.rmSync(dataOf(server), { recursive: true })

  // Step 3.
  expect(epochIn(best, 'currentEpoch')).toBeGreaterThan(epochIn(behind, 'currentEpoch'))
  expect(lastLoggedZxid(best)).toBeGreaterThanOrEqual(lastKept)

  // Step 4.
  fs.writeFileSync(`${dataOf(best)}/acceptedEpoch`, `${epochIn(best, 'acceptedEpoch') + 100}\n`)

  // Step 6.
  fs.renameSync(dataOf(behind), `${dataOf(behind)}.old`)
  for (const other of [behind, ...lost]) fs.cpSync(dataOf(best), dataOf(other), { recursive: true })

  // Step 7, in the worst order: the new machines elect a leader among themselves.
  await start(...lost)
  expect(await create(lost[0], '/new')).toBeGreaterThan(lastLost)
  await start(behind, best)

  for (const { address } of ensemble.servers) {
    await using zk = createClient(address)
    const { children } = await zk.getChildren('/')
    expect(children.toSorted()).toEqual(['new', 'on-both', 'on-the-best', 'zookeeper'])
  }
})
