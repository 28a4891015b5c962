/** Backup and restore over HTTP, and their authorization. */
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createClient } from '../../src/index.ts'
import { type BackedUpServer, BackupCommands } from '../../src/node/admin/backup.ts'
import type { HttpRequest } from '../../src/node/admin/http.ts'
import type { PeerSettings } from '../../src/peer/index.ts'
import { ZKDatabase } from '../../src/storage/index.ts'
import { decodeTransaction, OPEN_ACL_UNSAFE } from '../../src/wire/index.ts'
import { freePorts, until } from '../../tools/servers.ts'
import { endHere, serveHere, startHere } from '../../tools/servers-here.ts'
import { tempFolder } from '../../tools/temp-folder.ts'
import { create, encoded, wholeSnapshot } from '../storage/support.ts'

async function start(lines = '', changed: Partial<PeerSettings> = {}) {
  const [port = 0, admin = 0] = await freePorts(2)
  const settings = ['admin.serverAddress=127.0.0.1', `admin.serverPort=${admin}`, lines]
  const server = await startHere(1, port, settings, { changed })
  const { folder } = server
  const connect = () => createClient({ servers: `127.0.0.1:${port}`, timeout: 10_000 })
  const zk = connect()
  onTestFinished(async () => {
    await zk.close().catch(() => undefined)
    await endHere(server)
  })
  await serveHere([server])
  const ask = (command: string, authorization = 'digest root:secret', body?: Uint8Array) =>
    fetch(`http://127.0.0.1:${admin}/commands/${command}`, {
      headers: authorization ? { authorization } : {},
      ...(body && { method: 'POST', body: body as never }),
    })
  return { zk, ask, folder, connect }
}

it('restores the whole database, and keeps the files of the replaced one', async () => {
  const [source, target] = [await start(), await start('admin.restore.enabled=true')]
  await source.zk.create('/a', { data: 'x' })
  await source.zk.create('/a/b', { data: 'y' })
  await target.zk.create('/other')
  const backup = await source.ask('snapshot')
  expect(backup.status).toBe(200)
  expect(backup.headers.get('last_zxid')).toMatch(/^0x[0-9a-f]{16}$/)
  const bytes = new Uint8Array(await backup.arrayBuffer())
  expect(backup.headers.get('snapshot_size')).toBe(String(bytes.length))
  expect(await (await target.ask('restore', undefined, bytes)).json()).toMatchObject({
    command: 'restore',
    error: null,
  })
  // The sessions are those of the backup: clients begin new ones.
  await using zk = target.connect()
  const { stat } = await zk.getData('/a/b')
  expect(stat).toEqual((await source.zk.getData('/a/b')).stat)
  expect((await zk.exists('/other')).stat).toBeNull()
  expect(
    fs
      .readdirSync(path.join(target.folder, 'version-2'))
      .some((name) => name.startsWith('replaced-')),
  ).toBe(true)
})

it('is followed by later zxids, whatever the epoch of the ensemble that it comes from', async () => {
  const { ask, connect } = await start('admin.restore.enabled=true')
  const last = 0x3200000007n
  // Like a server's database, this one has no digest. Only its znodes show its last zxid.
  const database = new ZKDatabase()
  database.apply(decodeTransaction(encoded(last, create('/old'))))
  const answer = await ask('restore', undefined, wholeSnapshot(database))
  expect(await answer.json()).toMatchObject({ last_zxid: Number(last), error: null })
  await using zk = connect()
  await zk.create('/new')
  expect((await zk.getData('/old')).stat.czxid).toBe(last)
  expect((await zk.getData('/new')).stat.czxid).toBeGreaterThan(last)
})

it('is made one at a time: two would write to the same file', async () => {
  const { zk, ask } = await start('admin.rateLimiterIntervalInMS=0')
  await zk.create('/a', { data: 'x'.repeat(100_000) })
  const answers = await Promise.all([ask('snapshot'), ask('snapshot')])
  expect(answers.map(({ status }) => status).sort((a, b) => a - b)).toEqual([200, 429])
  expect(await answers.find(({ status }) => status === 429)?.json()).toMatchObject({
    error: 'snapshot is still running: wait until it is done',
  })
  expect((await ask('snapshot')).status).toBe(200)
})

it('needs all permissions on the root', async () => {
  const { zk, ask } = await start()
  expect((await ask('snapshot', '')).status).toBe(401)
  expect((await ask('snapshot', 'nonsense')).status).toBe(401)
  await zk.addAuth('digest', 'root:secret')
  await zk.setACL('/', [{ perms: 31, id: { scheme: 'auth', id: '' } }])
  expect((await ask('snapshot', 'digest root:wrong')).status).toBe(403)
  expect((await ask('snapshot')).status).toBe(200)
  const soon = await ask('snapshot')
  expect([soon.status, await soon.json()]).toMatchObject([
    429,
    { error: expect.stringContaining('admin.rateLimiterIntervalInMS') as string },
  ])
  const off = await ask('restore', undefined, new Uint8Array(4))
  expect([off.status, await off.json()]).toMatchObject([
    503,
    { error: 'admin.restore.enabled is not true: set it in zoo.cfg' },
  ])
})

it('is refused to a caller who may not read every znode, while the root is open', async () => {
  const { zk, ask } = await start()
  await zk.addAuth('digest', 'owner:password')
  await zk.create('/private', { acl: [{ perms: 31, id: { scheme: 'auth', id: '' } }] })
  const refused = await ask('snapshot', 'ip')
  expect([refused.status, await refused.text()]).toEqual([
    403,
    expect.stringContaining('admin.snapshot.enabled=true'),
  ])
  await zk.setACL('/private', [
    { perms: 31, id: { scheme: 'auth', id: '' } },
    { perms: 1, id: { scheme: 'world', id: 'anyone' } },
  ])
  expect((await ask('snapshot', 'ip')).status, 'it would reveal the hash of a password').toBe(403)
  expect((await ask('snapshot', 'digest owner:password')).status).toBe(200)
})

it.each([
  ['has switched snapshots on', 'admin.snapshot.enabled=true', false],
  ['has protected the root', '', true],
])('includes private znodes if the operator %s', async (_, setting, protectsRoot) => {
  const { zk, ask } = await start(setting)
  await zk.create('/private', { acl: [{ perms: 31, id: { scheme: 'digest', id: 'owner:x' } }] })
  await zk.addAuth('digest', 'root:secret')
  if (protectsRoot) await zk.setACL('/', [{ perms: 31, id: { scheme: 'auth', id: '' } }])
  expect((await ask('snapshot')).status).toBe(200)
})

it.each([
  ['a znode is longer than jute.maxbuffer allows', {}, 400, 'jute.maxbuffer'],
  ['it does not fit into the heap', { juteMaxBuffer: 5e6, heapLimit: 20 << 20 }, 507, 'heap'],
])('is not restored at all if %s', async (_, changed, status, remedy) => {
  const { zk, ask } = await start('admin.restore.enabled=true', changed)
  await zk.create('/kept')
  const database = new ZKDatabase()
  for (const [path, length] of [
    ['/before', 1],
    ['/large', 3_000_000],
    ['/after', 1],
  ] as const)
    database.tree.createNode(path, new Uint8Array(length), OPEN_ACL_UNSAFE, 0n, -1, 1n, 0n)
  const answer = await ask('restore', undefined, wholeSnapshot(database))
  expect([answer.status, await answer.text()]).toEqual([status, expect.stringContaining(remedy)])
  expect(new Set((await zk.getChildren('/')).children)).toEqual(new Set(['kept', 'zookeeper']))
  const retry = await ask('restore', undefined, wholeSnapshot(new ZKDatabase()))
  expect(retry.status, 'a refused restore does not count for the rate limit').toBe(200)
})

it('is not restored with a TTL znode by a server that could not start with it', async () => {
  const source = await start('extendedTypesEnabled=true')
  await source.zk.create('/ttl', { mode: 'PERSISTENT_WITH_TTL', ttl: 3_600_000 })
  const bytes = new Uint8Array(await (await source.ask('snapshot')).arrayBuffer())

  const without = await start('admin.restore.enabled=true')
  await without.zk.create('/kept')
  const refused = await without.ask('restore', undefined, bytes)
  expect(refused.status).toBe(400)
  expect(await refused.text()).toMatch(/\/ttl has a time to live.* extendedTypesEnabled=true/)
  expect((await without.zk.exists('/kept')).stat).not.toBeNull()

  const able = await start('admin.restore.enabled=true\nextendedTypesEnabled=true')
  expect((await able.ask('restore', undefined, bytes)).status).toBe(200)
})

// Its database may hold a write that was never committed, and the backup would stay as a snapshot.
it('is not made by a read-only server', async () => {
  const [port = 0, admin = 0, ...ports] = await freePorts(8)
  const members = [1, 2, 3].map((sid) => `server.${sid}=127.0.0.1:${ports.pop()}:${ports.pop()}`)
  const lines = ['admin.serverAddress=127.0.0.1', `admin.serverPort=${admin}`, ...members]
  const server = await startHere(1, port, lines, { flags: '-Dreadonlymode.enabled=true' })
  onTestFinished(() => endHere(server))
  expect(await serveHere([server])).toEqual(['read-only'])

  const headers = { authorization: 'digest root:secret' }
  const answer = await fetch(`http://127.0.0.1:${admin}/commands/snapshot`, { headers })
  expect(answer.status).toBe(503)
})

/**
 * Requests a backup whose chunks come from `next`. Returns the response, and whether the backup was
 * closed.
 */
async function backUpTo(folder: string, next: () => Uint8Array | null) {
  let isClosed = false
  const close = () => {
    isClosed = true
  }
  const server = {
    describe: () => ({ mode: 'leader' }),
    backUp: () => ({ zxid: 1n, next, close }),
  }
  const settings = { snapshotEnabled: true, restoreEnabled: false, interval: 0 }
  const backups = new BackupCommands(
    server as unknown as BackedUpServer,
    () => undefined,
    folder,
    settings,
    () => undefined,
  )
  const request = {
    method: 'GET',
    url: new URL('http://a/'),
    remoteAddress: '',
    authorization: '',
  } as unknown as HttpRequest
  const answer = await backups.answer('snapshot', request, () => ({ status: 200, error: null }))
  return { answer, isClosed }
}

it('leaves nothing on the disk when it cannot be finished', async () => {
  const folder = tempFolder('zk-backup-')
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  let pieces = 0
  const { answer } = await backUpTo(folder, () => {
    if (pieces++ > 0) throw new Error('no space left')
    return new Uint8Array(9)
  })
  expect(answer).toMatchObject({
    status: 500,
    body: expect.stringContaining('no space left') as string,
  })
  expect(fs.readdirSync(folder)).toEqual([])
})

it('is closed when its file cannot be opened', async () => {
  const { answer, isClosed } = await backUpTo(
    path.join(os.tmpdir(), 'zk-backup-nowhere', 'missing'),
    () => null,
  )
  expect(answer).toMatchObject({ status: 500, body: expect.stringContaining('ENOENT') as string })
  expect(isClosed).toBe(true)
})

it('is not restored from a file that is not a complete snapshot', async () => {
  const { zk, ask } = await start('admin.restore.enabled=true\nadmin.rateLimiterIntervalInMS=0')
  await zk.create('/kept')
  const whole = new Uint8Array(await (await ask('snapshot')).arrayBuffer())
  for (const [bytes, reason] of [
    [new TextEncoder().encode('a text, and not a snapshot'), 'This is not a snapshot'],
    [whole.subarray(0, whole.length / 2), 'This is not a whole snapshot'],
  ] as const) {
    const answer = await ask('restore', undefined, bytes)
    expect([answer.status, await answer.json()]).toMatchObject([
      400,
      { error: expect.stringContaining(reason) as string },
    ])
  }
  expect((await zk.exists('/kept')).stat).not.toBeNull()
})

it('shed_connections disconnects a share of the clients, which keep their sessions', async () => {
  const { zk, ask, connect } = await start()
  const clients = [zk, connect(), connect(), connect()]
  for (const client of clients) await client.exists('/')
  const sessions = clients.map((client) => client.state().sessionId)
  const states = clients.map(() => [] as string[])
  for (const [index, client] of clients.entries())
    void (async () => {
      for await (const { connection } of client.states()) states[index]?.push(connection)
    })()
  const shed = (text: string, authorization?: string) =>
    ask('shed_connections', authorization, new TextEncoder().encode(text))
  expect((await shed('{"percentage": 50}', '')).status).toBe(401)
  expect((await ask('shed')).status).toBe(405)
  for (const wrong of ['', '{}', '{"percentage": 101}', '{"percentage": 2.5}', 'null'])
    expect((await shed(wrong)).status, wrong).toBe(400)
  expect(await (await shed('{"percentage": 50}')).json()).toMatchObject({
    connections_shed: 2,
    percentage_requested: 50,
    error: null,
  })
  await until(
    'two clients have come back',
    () =>
      states.filter((seen) => seen.includes('CONNECTING') && seen.at(-1) === 'CONNECTED').length ===
      2,
  )
  for (const client of clients) await client.exists('/')
  expect(clients.map((client) => client.state().sessionId)).toEqual(sessions)
  for (const client of clients.slice(1)) await client.close()
})
