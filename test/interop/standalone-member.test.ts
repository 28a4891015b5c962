/** A member of ours runs standalone, and its folder then returns to an ensemble. */
import fs from 'node:fs'
import { describe, expect, it } from 'vitest'
import { createClient } from '../../src/index.ts'
import { java } from '../../tools/oracle.ts'
import { Ensemble, type Kind, type Server } from '../../tools/servers.ts'
import { describeWith } from '../support/describe-with.ts'

const dataOf = ({ dataDir }: Server) => `${dataDir}/version-2`
const epochOf = (server: Server) => Number(fs.readFileSync(`${dataOf(server)}/currentEpoch`))

async function write({ address }: Server, ...names: string[]): Promise<void> {
  await using zk = createClient({ servers: address })
  for (const name of names) await zk.create(`/${name}`)
}

async function expectOnAll({ servers }: Ensemble, ...names: string[]): Promise<void> {
  for (const { address } of servers) {
    await using zk = createClient({ servers: address })
    await zk.sync('/')
    const { children } = await zk.getChildren('/')
    expect(new Set(children)).toEqual(new Set([...names, 'zookeeper']))
  }
}

/** Starts these servers, and waits until they serve. */
async function start(ensemble: Ensemble, ...sids: number[]): Promise<void> {
  for (const sid of sids) ensemble.server(sid).start()
  await ensemble.serving()
}

/** All three have `together`, and server 3 leads. Server 1 also writes `alone`, and is down. */
async function stray(ensemble: Ensemble): Promise<void> {
  const single = ensemble.server(1)
  await start(ensemble, 2, 3)
  await start(ensemble, 1)
  await write(single, 'together')
  await single.kill('SIGTERM')

  const settings = fs.readFileSync(single.configFile, 'utf8')
  fs.writeFileSync(single.configFile, settings.replace(/^server/gm, '#server'))
  single.start()
  await expect.poll(() => single.mode(), { timeout: 60_000 }).toBe('standalone')
  await write(single, 'alone')
  await single.kill('SIGTERM')
  fs.writeFileSync(single.configFile, settings)
}

async function stopAndEmpty(ensemble: Ensemble, ...sids: number[]): Promise<void> {
  for (const sid of sids) {
    await ensemble.server(sid).kill()
    fs.rmSync(dataOf(ensemble.server(sid)), { recursive: true })
  }
}

describeWith([java], 'a member that has run standalone', () => {
  describe.each<Kind>(['ours', 'java'])('with a leader of kind %s', (kind) => {
    const prepare = () => Ensemble.prepare(['ours', 'ours', kind], { tickTime: 2000 })

    it("gets the leader's tree, and keeps its own as a copy", async () => {
      await using ensemble = await prepare()
      await stray(ensemble)
      await write(ensemble.server(3), 'meanwhile', 'later')

      await start(ensemble, 1)
      expect((await ensemble.leader()).kind).toBe(kind)
      await expectOnAll(ensemble, 'together', 'meanwhile', 'later')
      expect(ensemble.server(1).log()).toMatch(/WARN.*-keep.* a standalone server wrote/)
    })

    it('grows to three servers from copies of its folder, in one epoch', async () => {
      await using ensemble = await prepare()
      await stray(ensemble)
      await stopAndEmpty(ensemble, 2, 3)
      const single = ensemble.server(1)
      const epoch = epochOf(single)
      for (const sid of [2, 3])
        fs.cpSync(dataOf(single), dataOf(ensemble.server(sid)), { recursive: true })

      await start(ensemble, 2, 3)
      await start(ensemble, 1)
      expect((await ensemble.leader()).kind).toBe(kind)
      await expectOnAll(ensemble, 'together', 'alone')
      expect(epochOf(single)).toBe(epoch + 1)
    })

    it('grows to three servers from its folder alone', async () => {
      await using ensemble = await prepare()
      await stray(ensemble)
      await stopAndEmpty(ensemble, 2, 3)
      const single = ensemble.server(1)
      // Apache's server could take the content of this file for its epoch.
      expect(fs.readdirSync(dataOf(single))).not.toContain('currentEpoch.tmp')

      single.start(kind)
      await start(ensemble, 2)
      await start(ensemble, 3)
      expect(await single.mode()).toBe('leader')
      await expectOnAll(ensemble, 'together', 'alone')
    })
  })
})
