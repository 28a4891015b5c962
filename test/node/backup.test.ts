/** Backups over HTTP: who may take one, and what comes back from it. */
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { askWord } from '../../src/cli/four-letter-word.ts'
import { createClient } from '../../src/index.ts'
import { type BackedUpServer, BackupCommands } from '../../src/node/admin/backup.ts'
import type { HttpRequest } from '../../src/node/admin/http.ts'
import { loadConfiguration, runServer } from '../../src/node/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import { ZKDatabase } from '../../src/storage/index.ts'
import { decodeTransaction } from '../../src/wire/index.ts'
import { create, encoded, wholeSnapshot } from '../storage/support.ts'
import { freePorts, until } from '../support/servers.ts'
import { tempFolder } from '../support/temp-folder.ts'

async function start(lines = '') {
  const folder = tempFolder('zk-backup-')
  const [port = 0, admin = 0] = await freePorts(2)
  const settings = [
    `dataDir=${folder}`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    'admin.serverAddress=127.0.0.1',
    `admin.serverPort=${admin}`,
  ]
  fs.writeFileSync(path.join(folder, 'zoo.cfg'), [...settings, lines].join('\n'))
  const server = await runServer(
    loadConfiguration(path.join(folder, 'zoo.cfg'), {}),
    createPeer,
    () => undefined,
  )
  const connect = () => createClient({ servers: `127.0.0.1:${port}`, timeout: 10_000 })
  const zk = connect()
  onTestFinished(async () => {
    await zk.close().catch(() => undefined)
    server.stop()
    await server.ended
    fs.rmSync(folder, { recursive: true })
  })
  await until('the server serves', async () =>
    (await askWord('127.0.0.1', port, 'srvr', 1000))?.includes('Mode: '),
  )
  const ask = (command: string, authorization = 'digest root:secret', body?: Uint8Array) =>
    fetch(`http://127.0.0.1:${admin}/commands/${command}`, {
      headers: authorization ? { authorization } : {},
      ...(body && { method: 'POST', body: body as never }),
    })
  return { zk, ask, folder, connect }
}

it('brings back the whole database, to a server that had another one and keeps that beside it', async () => {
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
  // Like the database of a server, this one keeps no digest: only the znodes tell how far it has come.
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

it('is for those who have all rights on the root', async () => {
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

/** Asks for a backup whose pieces come from `next`. Returns the answer, and why the backup was given up. */
async function backUpTo(folder: string, next: () => Uint8Array | null) {
  const givenUp: string[] = []
  const server = {
    describe: () => ({ mode: 'leader' }),
    authorize: () => ({ status: 200, error: null }),
    backUp: () => ({ zxid: 1n, next, giveUp: (reason: string) => givenUp.push(reason) }),
    isRestoring: false,
  }
  const settings = { snapshotEnabled: true, restoreEnabled: false, interval: 0 }
  const backups = new BackupCommands(
    server as unknown as BackedUpServer,
    () => undefined,
    folder,
    settings,
    () => undefined,
  )
  const question = {
    method: 'GET',
    url: new URL('http://a/'),
    remoteAddress: '',
    authorization: '',
  } as unknown as HttpRequest
  return { answer: await backups.answer('snapshot', question), givenUp }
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

it('is given up when its file cannot be opened: the server keeps no more writes for it', async () => {
  const { answer, givenUp } = await backUpTo(
    path.join(os.tmpdir(), 'zk-backup-nowhere', 'missing'),
    () => null,
  )
  expect(answer).toMatchObject({ status: 500, body: expect.stringContaining('ENOENT') as string })
  expect(givenUp).toHaveLength(1)
})

it('changes nothing when what is brought is no snapshot', async () => {
  const { zk, ask } = await start('admin.restore.enabled=true\nadmin.rateLimiterIntervalInMS=0')
  await zk.create('/kept')
  const whole = new Uint8Array(await (await ask('snapshot')).arrayBuffer())
  for (const [bytes, reason] of [
    [new TextEncoder().encode('no snapshot at all, but a text'), 'This is no snapshot'],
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

it('sheds a share of the connections for those who have these rights: the clients come back, with their sessions', async () => {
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
