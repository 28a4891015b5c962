/** A standalone Apache ZooKeeper 3.9.5, from Maven Central. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll } from 'vitest'
import { Ensemble, type EnsembleOptions, until } from '../../../tools/servers.ts'

const MAIN = 'org.apache.zookeeper.server.quorum.QuorumPeerMain'

/** Runs the server for as long as the current suite runs. */
export function useApache39(options: EnsembleOptions): () => Ensemble {
  let ensemble: Ensemble
  let server: ChildProcess | undefined

  beforeAll(async () => {
    ensemble = await Ensemble.prepare(['java'], options)
    const { folder, configFile } = ensemble.server(1)
    const pom = join(import.meta.dirname, 'pom.xml')
    const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${folder}/lib`]
    await promisify(execFile)('mvn', ['-q', '-B', '-f', pom, ...goal])

    const flags = Object.entries(options.properties ?? {}).map((pair) => `-D${pair.join('=')}`)
    server = spawn('java', [...flags, '-cp', `${folder}/lib/*`, MAIN, configFile], {
      stdio: 'ignore',
    })
    await until('3.9.5 serves', async () => {
      const status = await ensemble.server(1).fourLetterWord('srvr')
      return /version: 3\.9\.5.*Mode: standalone/s.test(status)
    })
  }, 300_000)

  afterAll(async () => {
    if (server?.kill('SIGKILL')) await once(server, 'exit')
    await ensemble?.[Symbol.asyncDispose]()
  })
  return () => ensemble
}
