/** The experiments of the live claims, which need real processes, files and sockets. */

import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { LocalCluster } from '../../src/cli/ensemble.ts'
import { askWord } from '../../src/cli/four-letter-word.ts'
import { createClient, type TlsOptions } from '../../src/index.ts'
import {
  InvalidConfiguration,
  loadConfiguration,
  propertyPath,
  runServer,
} from '../../src/node/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import { Authority } from '../../tools/certificates.ts'
import { HOST, modes, until } from '../11-operations/live.ts'
import type { Report } from './claim.ts'

/** The first port to try. */
const PORT = 25_181

export const readsFromMemory = ({ found, fault }: Report) =>
  withServers(1, async (ensemble, folder) => {
    await using zk = createClient({ servers: ensemble.connectString })
    await zk.create('/seat-1', { data: 'Ada' })

    const maps = `/proc/${ensemble.members[0]?.process?.pid}/maps`
    if (fs.existsSync(maps)) {
      const mapped = fs.readFileSync(maps, 'utf8').split(folder).length - 1
      found(mapped > 0, `the server has mapped ${mapped} files of its data folder into memory`)
    }

    // File by file, because Windows does not rename a folder in which a file is open.
    const files = path.join(folder, 'server.1', 'data', 'version-2')
    for (const name of fs.readdirSync(files))
      fs.renameSync(path.join(files, name), path.join(folder, name))
    fault('The log and the snapshot are moved away while the server is running.')

    const { data } = await zk.getData('/seat-1')
    found(data === null, `a read still works without these files: seat 1 belongs to ${data}`)
  })

export const fiveServers = ({ found }: Report) =>
  withServers(5, async (ensemble, folder) => {
    const followers = (await modes(ensemble)).filter((mode) => mode === 'follower').length
    found(followers === 4, `with a complete zoo.cfg, ${followers} of 5 servers follow a leader`)
    const bare = path.join(folder, 'bare.cfg')
    const complete = fs.readFileSync(ensemble.members[0]!.configuration, 'utf8')
    fs.writeFileSync(bare, complete.match(/^server\.\d+=.*\n/gm)?.join('') ?? '')
    const isValid = isValidConfiguration(bare)
    found(isValid, `a zoo.cfg with only the server.N lines is ${isValid ? 'accepted' : 'refused'}`)
  })

function withServers(count: number, task: (all: LocalCluster, folder: string) => Promise<void>) {
  return inFolder(async (folder) => {
    const options = { participants: count, observers: 0, folder, port: PORT, fresh: true }
    const ensemble = await LocalCluster.prepare(options)
    try {
      ensemble.startAll()
      await until(async () => (await modes(ensemble)).every((mode) => mode !== ''))
      await task(ensemble, folder)
    } finally {
      await ensemble.stopAll()
    }
  })
}

function isValidConfiguration(file: string): boolean {
  try {
    loadConfiguration(file, {})
    return true
  } catch (error) {
    if (error instanceof InvalidConfiguration) return false
    throw error
  }
}

/** A name of three letters would now and then turn up among the encrypted bytes by chance. */
const BUYER = 'Ada Lovelace'

export const confidential = ({ found }: Report) =>
  inFolder(async (folder) => {
    const plain = await freePort()
    const secure = await freePort()
    const authority = new Authority(propertyPath(folder))
    const store = authority.issue('server', '/CN=theatre')

    const file = path.join(folder, 'zoo.cfg')
    const tls =
      `secureClientPort=${secure}\nsecureClientPortAddress=${HOST}\n` +
      `ssl.keyStore.location=${store}\nssl.trustStore.location=${authority.file}\n` +
      'ssl.clientAuth=none\n'
    fs.writeFileSync(
      file,
      `dataDir=${propertyPath(folder)}/data\nclientPort=${plain}\n` +
        `clientPortAddress=${HOST}\nadmin.enableServer=false\n${tls}`,
    )
    fs.mkdirSync(path.join(folder, 'data'))

    const server = await runServer(loadConfiguration(file, {}), createPeer, () => {})
    try {
      await until(
        async () => (await askWord(HOST, plain, 'srvr', 1000))?.includes('Mode: ') ?? false,
      )

      const overheard = [
        await listenIn(plain),
        await listenIn(secure, { ca: fs.readFileSync(authority.file) }),
      ]
      const [open, closed] = overheard.map((bytes) => bytes.includes(BUYER)) as [boolean, boolean]
      found(!open, `a spy listening in on clientPort ${open ? 'can' : 'cannot'} read "${BUYER}"`)
      found(
        open === closed,
        `a spy listening in on secureClientPort ${closed ? 'can' : 'cannot'} read "${BUYER}"`,
      )
    } finally {
      server.stop()
      await server.ended
    }
  })

/** Sells a seat to Ada through a proxy that records all bytes. */
async function listenIn(port: number, tls?: TlsOptions): Promise<Buffer> {
  const overheard: Buffer[] = []
  const spy = net.createServer((client) => {
    const server = net.connect(port, HOST)
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      from.on('data', (bytes) => {
        overheard.push(bytes)
        to.write(bytes)
      })
      from.on('close', () => to.destroy()).on('error', () => to.destroy())
    }
  })
  await new Promise<void>((resolve) => spy.listen(0, HOST, resolve))

  await using zk = createClient({
    servers: `${HOST}:${(spy.address() as net.AddressInfo).port}`,
    tls,
  })
  await zk.create(`/seat-${port}`, { data: BUYER })
  await zk.close()
  spy.close()
  return Buffer.concat(overheard)
}

async function freePort(): Promise<number> {
  const probe = net.createServer()
  await new Promise<void>((resolve) => probe.listen(0, HOST, resolve))
  const { port } = probe.address() as net.AddressInfo
  await new Promise((resolve) => probe.close(resolve))
  return port
}

async function inFolder(task: (folder: string) => Promise<void>): Promise<void> {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'claim-'))
  try {
    await task(folder)
  } finally {
    fs.rmSync(folder, { recursive: true, force: true })
  }
}
