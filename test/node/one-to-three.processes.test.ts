/** The steps of docs/reconfiguration.md from one server to three, and back. */
import fs from 'node:fs'
import { expect, it } from 'vitest'
import { createClient } from '../../src/index.ts'
import { Ensemble, type Server } from '../../tools/servers.ts'

it('one server becomes three and one again, twice', { timeout: 240_000 }, async () => {
  await using ensemble = await Ensemble.prepare(['ours', 'ours', 'ours'], { tickTime: 2000 })
  const othersThan = (one: Server) => ensemble.servers.filter((server) => server !== one)
  const data = ({ dataDir }: Server) => `${dataDir}/version-2`
  const edit = ({ configFile }: Server, from: RegExp, to: string) =>
    fs.writeFileSync(configFile, fs.readFileSync(configFile, 'utf8').replace(from, to))
  const written: string[] = []
  const startAndWrite = async (...servers: Server[]) => {
    for (const server of servers) server.start()
    await ensemble.serving()
    for (const { address } of servers) {
      await using zk = createClient({ servers: address })
      written.push(`/n${written.length}`)
      await zk.create(written.at(-1)!)
      for (const path of written) expect((await zk.exists(path)).stat, path).not.toBeNull()
    }
  }

  let single = ensemble.server(1)
  edit(single, /^server/gm, '#server')
  await startAndWrite(single)
  for (let round = 0; round < 2; round++) {
    await single.kill('SIGTERM')
    for (const other of othersThan(single))
      fs.cpSync(data(single), data(other), { recursive: true })
    edit(single, /^#server/gm, 'server')
    // The worst order: the new servers elect a leader among themselves.
    await startAndWrite(...othersThan(single))
    await startAndWrite(single)

    single = await ensemble.leader()
    for (const server of [...othersThan(single), single]) await server.kill('SIGTERM')
    for (const other of othersThan(single)) fs.rmSync(data(other), { recursive: true })
    edit(single, /^server/gm, '#server')
    await startAndWrite(single)
    expect(await single.mode()).toBe('standalone')
  }
})
