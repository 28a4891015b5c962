/** A server as `zk-server` runs it: what it offers over HTTP, and what it deletes. */
import fs from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import path from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { askWord } from '../../src/cli/four-letter-word.ts'
import { createClient } from '../../src/index.ts'
import { purge } from '../../src/node/disk/autopurge.ts'
import {
  AdminServerFailed,
  loadConfiguration,
  MetricsPortFailed,
  NodeDisk,
  runServer,
} from '../../src/node/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import { freePort, freePorts, until } from '../../tools/servers.ts'
import { endHere, serveHere, startHere } from '../../tools/servers-here.ts'
import { tempFolder } from '../../tools/temp-folder.ts'
import { databaseAt, wholeSnapshot } from '../storage/support.ts'

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

const provider =
  'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider\nmetricsProvider.httpHost=127.0.0.1'

function temporaryFolder(): string {
  const folder = tempFolder('zk-http-')
  cleanups.push(() => fs.rmSync(folder, { recursive: true, force: true }))
  return folder
}

/**
 * Starts a server with these lines more in its zoo.cfg, on these data files, and waits until it
 * serves.
 */
async function serverWith(more: string, files: Readonly<Record<string, Uint8Array>> = {}) {
  const server = await startHere(1, await freePort(), [more], { files })
  cleanups.push(() => endHere(server))
  await serveHere([server])
  return server
}

/** A port that is in use. */
async function takenPort(): Promise<number> {
  const server = net.createServer()
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  cleanups.push(() => server.close())
  return (server.address() as net.AddressInfo).port
}

/** An address of another machine, an unknown name, and a name server that does not answer. */
const ADDRESS_ERRORS = ['EADDRNOTAVAIL', 'ENOTFOUND', 'EAI_AGAIN']

/** The next HTTP server fails to open its port. A real failure would depend on the network. */
function failNextListen(code: string): void {
  const spy = vi.spyOn(http.Server.prototype, 'listen').mockImplementationOnce(() => {
    throw Object.assign(new Error(code), { code })
  })
  cleanups.push(() => spy.mockRestore())
}

interface Answer {
  readonly status: number | undefined
  readonly type: string | undefined
  readonly body: string
}

function ask(port: number, target: string, method = 'GET'): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const request = http.request({ host: '127.0.0.1', port, path: target, method }, (response) => {
      let body = ''
      response.setEncoding('utf8').on('data', (text: string) => {
        body += text
      })
      response.on('end', () =>
        resolve({ status: response.statusCode, type: response.headers['content-type'], body }),
      )
    })
    request.on('error', reject).end()
  })
}

describe('an empty data folder', () => {
  it('counts as new by default, and with db.autocreate=false only once after `initialize`', async () => {
    const folder = temporaryFolder()
    const file = path.join(folder, 'zoo.cfg')
    const marker = path.join(folder, 'initialize')
    fs.writeFileSync(path.join(folder, 'myid'), '1')
    const mayBeginEmpty = async (more: string) => {
      const members = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:${id}:${id + 3}`).join('\n')
      fs.writeFileSync(
        file,
        `dataDir=${folder}\nclientPort=1\ninitLimit=5\nsyncLimit=2\nadmin.enableServer=false\n${members}\n${more}\n`,
      )
      let told: boolean | undefined
      const stopped = await runServer(
        loadConfiguration(file, {}),
        (settings) => {
          told = settings.mayBeginEmpty
          const peer = createPeer(settings)
          peer.step = () => [{ kind: 'exit', code: 0, message: 'seen' }]
          return peer
        },
        () => undefined,
      )
      await stopped.ended
      return told
    }
    expect(await mayBeginEmpty('')).toBe(true)
    expect(await mayBeginEmpty('db.autocreate=false')).toBe(false)
    fs.writeFileSync(marker, '')
    expect(await mayBeginEmpty('db.autocreate=false')).toBe(true)
    expect(fs.existsSync(marker)).toBe(false)
    expect(await mayBeginEmpty('db.autocreate=false')).toBe(false)
  })
})

describe('the data files of a Java server', () => {
  const java = (name: string) =>
    fs.readFileSync(path.join(import.meta.dirname, '../storage/golden', name))
  it.each<[string, string, Readonly<Record<string, Uint8Array>>]>([
    [
      'with a compressed snapshot',
      '',
      { 'snapshot.16.gz': gzipSync(java('snapshot.16')), 'log.17': java('log.17') },
    ],
    [
      'with a compressed snapshot that a crash has torn',
      '',
      {
        'snapshot.16.gz': gzipSync(java('snapshot.16')),
        'snapshot.17.gz': gzipSync(java('snapshot.16')).subarray(0, 100),
        'log.17': java('log.17'),
      },
    ],
    [
      'without a snapshot, with snapshot.trust.empty=true',
      'snapshot.trust.empty=true',
      { 'log.1': java('log.1'), 'log.17': java('log.17') },
    ],
  ])('are enough to start from %s', async (_, setting, files) => {
    const { clientPort } = await serverWith(
      `admin.enableServer=false\nextendedTypesEnabled=true\n${setting}`,
      files,
    )
    await using zk = createClient({ servers: `127.0.0.1:${clientPort}` })
    expect(String((await zk.getData('/a')).data)).toBe('after the restart')
  })
})

describe('the AdminServer', () => {
  it('answers commands as JSON and lists them at its root', async () => {
    const port = await freePort()
    await serverWith(`admin.serverAddress=127.0.0.1\nadmin.serverPort=${port}`)
    const ruok = {
      status: 200,
      type: 'application/json',
      body: '{\n  "command" : "ruok",\n  "error" : null\n}',
    }
    expect(await ask(port, '/commands/ruok')).toEqual(ruok)
    const { status, type, body } = await ask(port, '/commands')
    expect({ status, type }).toEqual({ status: 200, type: undefined })
    expect(body).toContain('<a href="/commands/zabstate">zabstate</a>\n<br/>\n')
    expect((await ask(port, '/commands/')).body).toBe(body)
    expect(JSON.parse((await ask(port, '/commands/icfg')).body)).toMatchObject({
      initial_configuration: expect.stringContaining('admin.serverPort'),
    })
  })

  it('refuses other methods and other paths', async () => {
    const port = await freePort()
    await serverWith(
      `admin.serverAddress=127.0.0.1\nadmin.serverPort=${port}\nadmin.commandURL=/do`,
    )
    expect((await ask(port, '/do/ruok')).status).toBe(200)
    expect((await ask(port, '/do/ruok', 'HEAD')).status).toBe(200)
    expect((await ask(port, '/do/ruok', 'POST')).status).toBe(405)
    expect((await ask(port, '/do/ruok', 'TRACE')).status).toBe(403)
    expect((await ask(port, '/commands/ruok')).status).toBe(404)
    expect((await ask(port, '/doruok')).status).toBe(404)
  })

  it('resets counters, as the word does', async () => {
    const port = await freePort()
    const { clientPort } = await serverWith(
      `admin.serverAddress=127.0.0.1\nadmin.serverPort=${port}`,
    )
    await using zk = createClient({ servers: `127.0.0.1:${clientPort}` })
    await zk.create('/a')
    const counted = async () =>
      Number(
        /^zk_cnt_updatelatency\t(\d+)$/m.exec(
          (await askWord('127.0.0.1', clientPort, 'mntr', 1000)) ?? '',
        )?.[1],
      )
    expect(await counted()).toBeGreaterThan(0)
    await ask(port, '/commands/srst')
    expect(await counted()).toBe(0)
    await zk.create('/b')
    expect(await counted()).toBe(1)
    expect(await askWord('127.0.0.1', clientPort, 'srst', 1000)).toBe('Server stats reset.\n')
    expect(await counted()).toBe(0)
  })

  it('must open the port that was asked for: exit code 4', async () => {
    const port = await takenPort()
    const failure = await serverWith(
      `admin.serverAddress=127.0.0.1\nadmin.serverPort=${port}`,
    ).catch((error: unknown) => error)
    expect(failure).toBeInstanceOf(AdminServerFailed)
    expect(failure).toMatchObject({ exitCode: 4 })
    expect(String(failure)).toContain('choose another admin.serverPort')
  })

  it.each(ADDRESS_ERRORS)('advises another address after %s', async (code) => {
    const port = await freePort()
    failNextListen(code)

    const failure = serverWith(`admin.serverAddress=127.0.0.1\nadmin.serverPort=${port}`)

    await expect(failure).rejects.toThrow('choose another admin.serverAddress')
  })
})

describe('an AdminServer that zoo.cfg does not mention', () => {
  it('is left out with one warning if its port is in use', async () => {
    const blocker = http.createServer()
    // Another program may already have the port, which works just as well.
    await new Promise<void>((resolve) =>
      blocker.once('error', () => resolve()).listen(8080, () => resolve()),
    )
    cleanups.push(() => blocker.close())
    const { logs } = await serverWith('admin.enableServer=true')
    expect(logs.filter((line) => line.startsWith('warn '))).toEqual([
      expect.stringMatching(/^warn Problem starting AdminServer .*: going on without it$/),
    ])
  })
})

describe('metrics for Prometheus', () => {
  it('are at /metrics', async () => {
    const port = await freePort()
    const { clientPort } = await serverWith(
      `admin.enableServer=false\n${provider}\nmetricsProvider.httpPort=${port}`,
    )
    await using zk = createClient({ servers: `127.0.0.1:${clientPort}` })
    await zk.create('/a')
    await zk.getData('/a')
    const { status, type, body } = await ask(port, '/metrics')
    expect({ status, type }).toEqual({
      status: 200,
      type: 'text/plain; version=0.0.4; charset=utf-8',
    })
    const value = (name: string) =>
      Number(
        body
          .split('\n')
          .find((line) => line.startsWith(`${name} `))
          ?.split(' ')[1],
      )
    expect(value('znode_count')).toBe(6)
    expect(value('global_sessions')).toBe(1)
    expect(value('updatelatency_count')).toBe(1)
    expect(value('readlatency_count')).toBeGreaterThan(0)
    // The session and the node.
    expect(value('fsynctime_count')).toBeGreaterThanOrEqual(2)
    expect(value('connection_request_count')).toBe(1)
    expect(value('bytes_received_count')).toBeGreaterThan(0)
    expect(value('process_resident_memory_bytes')).toBeGreaterThan(0)
    expect((await ask(port, '/')).status).toBe(404)
  })

  it('must have their port', async () => {
    const port = await takenPort()
    const failure = serverWith(
      `admin.enableServer=false\n${provider}\nmetricsProvider.httpPort=${port}`,
    )
    await expect(failure).rejects.toBeInstanceOf(MetricsPortFailed)
    await expect(failure).rejects.toThrow('choose another metricsProvider.httpPort')
  })

  it.each(ADDRESS_ERRORS)('advise another host after %s', async (code) => {
    const port = await freePort()
    failNextListen(code)

    const failure = serverWith(
      `admin.enableServer=false\n${provider}\nmetricsProvider.httpPort=${port}`,
    )

    await expect(failure).rejects.toThrow('choose another metricsProvider.httpHost')
  })
})

describe('leaderServes=no', () => {
  it('keeps clients from the leader, which still reports its mode', async () => {
    const [client1, client2, a, b, c, d] = (await freePorts(6)) as [number, number, ...number[]]
    const lines = [
      `server.1=127.0.0.1:${a}:${b}`,
      `server.2=127.0.0.1:${c}:${d}`,
      'leaderServes=no',
    ]
    const servers = await Promise.all([startHere(1, client1, lines), startHere(2, client2, lines)])
    cleanups.push(() => Promise.all(servers.map(endHere)))
    expect(await serveHere(servers)).toEqual(['follower', 'leader'])
    await using atLeader = createClient({ servers: `127.0.0.1:${client2}`, timeout: 4000 })
    await expect(atLeader.exists('/')).rejects.toMatchObject({ code: 'CONNECTIONLOSS' })
    await using atFollower = createClient({ servers: `127.0.0.1:${client1}` })
    await atFollower.create('/a')
  })
})

describe('a snapshot', () => {
  it('is taken when the log has grown by snapSizeLimitInKb, however few transactions that were', async () => {
    const { folder, clientPort } = await serverWith(
      'admin.enableServer=false\nsnapSizeLimitInKb=100',
    )
    await using zk = createClient({ servers: `127.0.0.1:${clientPort}` })
    for (const name of ['/a', '/b', '/c']) await zk.create(name, { data: 'x'.repeat(40_000) })
    const files = path.join(folder, 'version-2')
    await until('a snapshot', () =>
      fs.readdirSync(files).some((name) => /^snapshot\.[1-9a-f][0-9a-f]*$/.test(name)),
    )
  })
})

describe('purging', () => {
  it('can be rarer than the longest timer of Node', async () => {
    const warnings: string[] = []
    const listen = ({ name }: Error) => void warnings.push(name)
    process.on('warning', listen)
    cleanups.push(() => process.off('warning', listen))
    await serverWith('autopurge.purgeInterval=720')
    expect(warnings).not.toContain('TimeoutOverflowWarning')
  })

  it('ends before the server reads or writes its data, because the disk may be full', async () => {
    const snapshot = wholeSnapshot(databaseAt(0n))
    const files = Object.fromEntries([...Array(50).keys()].map((i) => [`snapshot.${i}`, snapshot]))
    const { logs } = await serverWith('autopurge.purgeInterval=1', files)
    expect(logs.join()).toMatch(/Purge: deleted 47 files.*There is no transaction log.*Serving/)
  })

  it('leaves the newest snapshots and the logs behind them', async () => {
    const folder = temporaryFolder()
    const whole = wholeSnapshot(databaseAt(0n))
    for (const zxid of ['1', '5', 'a', '14', '1e'])
      fs.writeFileSync(path.join(folder, `snapshot.${zxid}`), whole)
    fs.writeFileSync(path.join(folder, 'snapshot.28'), 'torn')
    for (const zxid of ['1', '4', '9', 'c', '19'])
      fs.writeFileSync(path.join(folder, `log.${zxid}`), 'log')
    const logs: string[] = []
    await purge(new NodeDisk({ log: folder, snap: folder }), 3, (_, message) => logs.push(message))
    expect(new Set(fs.readdirSync(folder))).toEqual(
      new Set([
        'log.19',
        'log.9',
        'log.c',
        'snapshot.14',
        'snapshot.1e',
        'snapshot.28',
        'snapshot.a',
      ]),
    )
    expect(logs).toEqual([
      'Purge: deleted 4 files (0.0 MiB); kept 4 snapshots (0.0 MiB), 3 logs (0.0 MiB)',
    ])
  })
})
