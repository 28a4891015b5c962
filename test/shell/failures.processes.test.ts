/** What the shell does when a command is interrupted, refused or misspelt, or has no connection. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { Shell, type ShellSettings } from '../../src/cli/shell/shell.ts'
import { createClient, digestId, Perms, READ_ACL_UNSAFE } from '../../src/index.ts'
import { startEnsemble, type TestEnsemble } from '../../src/testing.ts'
import { freePorts, until } from '../../tools/servers.ts'

let ensemble: TestEnsemble
beforeAll(async () => {
  ensemble = await startEnsemble({ servers: 1 })
})
afterAll(() => ensemble?.close())

const closedAddresses = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
const WARNINGS = closedAddresses.map(
  (address) => `cannot connect to ${address}: connect ECONNREFUSED ${address}`,
)

async function open(settings: Partial<ShellSettings> = {}) {
  const out: string[] = []
  const err: string[] = []
  const shell = new Shell({
    server: ensemble.connectString,
    timeout: 30_000,
    readOnly: false,
    json: false,
    maxFrameLength: undefined,
    tls: undefined,
    out: (line) => out.push(line),
    err: (line) => err.push(line),
    warn: (message) => err.push(message),
    ...settings,
  })
  onTestFinished(() => shell.close())

  await shell.executeLine('printwatches off')
  out.length = 0
  return { shell, out, err }
}

it.each([
  ['/a', 'deleteall /a'],
  ['/b', 'setAcl -R /b world:anyone:r'],
])('leaves %s as it is if %s is interrupted at its first request', async (path, line) => {
  await using zk = createClient(ensemble.connectString)
  const { stat } = await zk.create(path)
  const { shell, out, err } = await open()
  await shell.waitForConnection()

  const running = shell.executeLine(line)
  shell.interrupt()
  await running

  expect((await zk.exists(path)).stat).toEqual(stat)
  expect(out).toEqual([])
  expect(err).toEqual([expect.stringMatching(/^Interrupted/)])
  expect(shell.exitCode).toBe(1)
})

it('ls -R prints the paths before a protected znode, but with --json only the error', async () => {
  await using zk = createClient(ensemble.connectString)
  await zk.create('/app/brokers/1', { parents: true })
  await zk.create('/app/secrets', { acl: [{ perms: Perms.READ, id: digestId('ada', 'secret') }] })
  const message = 'Insufficient permission : /app/secrets'

  const plain = await open()
  await plain.shell.executeLine('ls -R /app')
  expect(plain.out).toEqual(['/app', '/app/brokers', '/app/secrets', '/app/brokers/1'])
  expect(plain.err).toEqual([message])

  const json = await open({ json: true })
  await json.shell.executeLine('ls -R /app')
  expect(json.out).toEqual([JSON.stringify({ error: { code: 'NOAUTH', message } })])
})

it('names each address and its cause once, without waiting for a command', async () => {
  const { shell, err } = await open({ server: closedAddresses.join() })
  await until('the shell warns', () => err.length > 0)
  await shell.executeLine('ls /')

  expect(new Set(err.slice(0, 2))).toEqual(new Set(WARNINGS))
  expect(err.slice(2)).toEqual(['KeeperErrorCode = ConnectionLoss for /'])
})

it('does not warn if one of the servers answers', async () => {
  // The client tries its servers in a random order.
  for (let i = 0; i < 10; i++) {
    const { shell, err } = await open({
      server: [...closedAddresses, ensemble.connectString].join(),
    })
    await shell.executeLine('ls /')

    expect(err).toEqual([])
  }
})

it.each([
  ['set /stock 8 0', "set ignores '0'. To check the version, type: set -v 0 path data", '8'],
  [
    'set /words hello big world',
    `set ignores 'big world'. Put data with spaces in quotes: set path "two words"`,
    'hello',
  ],
])('%s writes as zkCli.sh does, and names what it ignores', async (line, hint, written) => {
  await using zk = createClient(ensemble.connectString)
  const { path } = await zk.create(line.split(' ')[1]!)
  await zk.setData(path, 'version 1')
  const { shell, err } = await open()

  await shell.executeLine(line)

  expect(err).toEqual([hint])
  expect(shell.exitCode).toBe(0)
  expect(String((await zk.getData(path)).data)).toBe(written)
})

it.each([
  ['delete /none 3', "delete ignores '3'. To check the version, type: delete -v 3 path"],
  [
    'setAcl /none world:anyone:r 3',
    "setAcl ignores '3'. To check the version, type: setAcl -v 3 path acl",
  ],
  ['deleteall /none /other', "deleteall ignores '/other'. Usage: deleteall path [-b batch size]"],
  ['ls -R /none /other', "ls ignores '/other'. Usage: ls [-s] [-w] [-R] path"],
  ['history 20', "history ignores '20'. Usage: history"],
  [
    'addauth digest ada:top secret',
    'addauth ignores the words after auth. Put a password with spaces in quotes.',
  ],
  ['rmr /none', 'ZooKeeper no longer has rmr. Type: deleteall path'],
  ['ls2 /none', 'ZooKeeper no longer has ls2. Type: ls -s path'],
])('%s gets a hint', async (line, hint) => {
  const { shell, err } = await open()

  await shell.executeLine(line)

  expect(err[0]).toBe(hint)
})

it.each([
  'create /none/child data world:anyone:r',
  'ls /none true',
  'get /none true',
  'stat /none true',
  'getEphemerals /none',
  'addauth digest ada:secret',
  'addWatch /none',
  'setquota -n 1 /none',
  'delquota /none',
  'printwatches off',
])('%s gets no hint, because the command uses each argument', async (line) => {
  const hints: string[] = []
  const { shell } = await open({ warn: (message) => hints.push(message) })

  await shell.executeLine(line)

  expect(hints).toEqual([])
})

it('a failed deleteall names its cause, but exits with 0 like zkCli.sh', async () => {
  await using zk = createClient(ensemble.connectString)
  await zk.create('/jobs/one', { parents: true })
  await zk.setACL('/jobs', READ_ACL_UNSAFE)
  const { shell, out, err } = await open({ json: true })

  await shell.executeLine('deleteall /jobs')

  const message = 'Insufficient permission : /jobs/one'
  expect(out).toEqual([JSON.stringify({ error: { code: 'NOAUTH', message } })])
  expect(err).toEqual(['Failed to delete some node(s) in the subtree!', message])
  expect(shell.exitCode).toBe(0)
})

it.each(['setquota -n x /', 'listquota /none'])('%s has an error in its JSON', async (line) => {
  const { shell, out, err } = await open({ json: true })

  await shell.executeLine(line)

  expect(out).toEqual([JSON.stringify({ error: { code: null, message: err.at(-1) } })])
  expect(shell.exitCode).toBe(0)
})

it.each([
  ['close', 'SESSIONEXPIRED', 'the session is closed'],
  ['addauth unknown x', 'AUTHFAILED', 'authentication has failed'],
])('after %s, a command says why it was not sent', async (line, code, cause) => {
  const { shell, out, err } = await open({ json: true })
  await shell.executeLine(line)
  await until('the session has ended', () => /CLOSED|AUTH_FAILED/.test(shell.prompt()))

  await shell.executeLine('create /late')

  const message = `create was not sent, because ${cause}. Type connect for a new session.`
  expect(JSON.parse(out.at(-1)!)).toEqual({ connected: false, error: { code, message } })
  expect(err.at(-1)).toBe(message)
  expect(shell.exitCode).toBe(0)
})

it('after its session has expired, a command says so, but exits with 0 like zkCli.sh', async () => {
  // A client that reaches no server gives its session up after the timeout.
  const own = await startEnsemble({ servers: 1, tickTime: 50 })
  const { shell, out, err } = await open({ server: own.connectString, timeout: 1000 })
  await until('the session has begun', () => !shell.prompt().includes('CONNECTING'))
  await own.close()
  await until('the session has expired', () => shell.prompt().includes('CLOSED'))

  await shell.executeLine('create /late')

  expect(out.at(-1)).toBe('Not connected')
  expect(err.at(-1)).toContain('create was not sent, because the session has expired.')
  expect(shell.exitCode).toBe(0)
})
