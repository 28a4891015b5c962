/** Runs servers inside the test's process, each from its own zoo.cfg, as `zk-server` would. */
import fs from 'node:fs'
import path from 'node:path'
import { askWord } from '../src/cli/four-letter-word.ts'
import { loadConfiguration, type RunningServer, runServer } from '../src/node/index.ts'
import { createPeer, type PeerSettings } from '../src/peer/index.ts'
import { until } from './servers.ts'
import { tempFolder } from './temp-folder.ts'

export interface ServerHere {
  readonly sid: number
  readonly clientPort: number
  readonly folder: string
  readonly logs: readonly string[]
  readonly server: RunningServer
}

export interface HereOptions {
  /** `JVMFLAGS`. */
  readonly flags?: string
  /** The files that `version-2` holds before the start. */
  readonly files?: Readonly<Record<string, Uint8Array>>
  /** Settings that zoo.cfg cannot express. */
  readonly changed?: Partial<PeerSettings>
}

/** Starts server `sid` in a new folder. `lines` of zoo.cfg replace the defaults below. */
export async function startHere(
  sid: number,
  clientPort: number,
  lines: readonly string[],
  { flags = '', files = {}, changed = {} }: HereOptions = {},
): Promise<ServerHere> {
  const folder = tempFolder('zk-here-')
  const file = path.join(folder, 'zoo.cfg')
  fs.writeFileSync(path.join(folder, 'myid'), `${sid}\n`)
  fs.mkdirSync(path.join(folder, 'version-2'))
  for (const [name, bytes] of Object.entries(files))
    fs.writeFileSync(path.join(folder, 'version-2', name), bytes)

  const own = [
    `dataDir=${folder}`,
    `clientPort=${clientPort}`,
    'clientPortAddress=127.0.0.1',
    'tickTime=500',
    'initLimit=10',
    'syncLimit=5',
    '4lw.commands.whitelist=*',
    // Servers side by side cannot all have the default port.
    ...(lines.some((line) => line.includes('admin.')) ? [] : ['admin.enableServer=false']),
  ]
  const given = lines.flatMap((line) => line.split('\n'))
  const keyOf = (line: string) => line.split('=')[0]
  const defaults = own.filter((line) => !given.some((other) => keyOf(other) === keyOf(line)))
  fs.writeFileSync(file, [...defaults, ...given, ''].join('\n'))

  const logs: string[] = []
  const server = await runServer(
    loadConfiguration(file, { JVMFLAGS: flags }),
    (settings) => createPeer({ ...settings, ...changed }),
    (level, message) => logs.push(`${level} ${message}`),
  )
  void server.ended.then(({ code, message }) => logs.push(`ended with code ${code}: ${message}`))
  return { sid, clientPort, folder, logs, server }
}

/** Waits until all of these servers serve, and returns their modes. */
export async function serveHere(servers: readonly ServerHere[]): Promise<string[]> {
  const modeOf = async ({ clientPort }: ServerHere) =>
    /^Mode: (.*)$/m.exec((await askWord('127.0.0.1', clientPort, 'srvr', 1000)) ?? '')?.[1]
  const modes = async () => {
    const all = await Promise.all(servers.map(modeOf))
    return all.every((mode) => mode !== undefined) && all
  }
  return until('all servers serve', modes, () =>
    servers.map(({ sid, logs }) => `--- ${sid}\n${logs.join('\n')}`).join('\n'),
  )
}

/** Stops the server and deletes its folder. */
export async function endHere({ server, folder }: ServerHere): Promise<void> {
  server.stop()
  await server.ended
  fs.rmSync(folder, { recursive: true, force: true })
}
