/** Another host calls the AdminServer of a server that has a private and a public address. */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { ARCHIVE, need } from './manual.ts'
import { type Host, Network } from './network.ts'

need({ 'command -v curl': 'Debian: curl' })

const PRIVATE = '10.77.0.1'
const PUBLIC = '10.77.0.100'

const network = new Network()
const bin = `${network.folder}/package/bin`
let server: Host
let stranger: Host

beforeAll(async () => {
  execFileSync('tar', ['-xzf', ARCHIVE, '-C', network.folder])
  server = await network.add('zk1')
  stranger = await network.add('stranger')
  await server.run(`ip addr add ${PUBLIC}/24 dev eth0`)
  fs.appendFileSync(network.hostsFile, '127.0.1.1 debian\n')
})
afterAll(() => network.remove())

async function serve(...lines: string[]): Promise<void> {
  const folder = fs.mkdtempSync(`${network.folder}/server-`)
  const common = [`dataDir=${folder}`, 'clientPort=2181', 'admin.rateLimiterIntervalInMS=0']
  fs.writeFileSync(`${folder}/zoo.cfg`, [...common, ...lines].join('\n'))

  const script = `${bin}/zkServer.sh --config ${folder}`
  await server.run(`${script} start`)
  onTestFinished(async () => void (await server.run(`${script} stop`)))
  await server.run(`until ${script} status; do sleep 1; done`)
}

/** Sends a made-up login, and returns the status. */
async function ask(caller: Host, address: string, command = 'snapshot'): Promise<number> {
  const options = "-s --noproxy '*' -o /dev/null -w '%{http_code}'"
  const url = `http://${address}:8080/commands/${command}`
  return Number(await caller.run(`curl ${options} -H 'Authorization: digest any:thing' ${url}`))
}

it.each([PRIVATE, 'zk1'])('refuses only the other address if clients use %s', async (address) => {
  await serve(`clientPortAddress=${address}`)

  expect(await ask(stranger, PUBLIC)).toBe(403)
  expect(await ask(stranger, PUBLIC, 'dump')).toBe(403)
  expect(await ask(stranger, PUBLIC, 'monitor')).toBe(200)
  expect(await ask(stranger, PRIVATE)).toBe(200)
  // Linux sends this request from the interface's first address.
  expect(await ask(server, PUBLIC)).toBe(200)
})

it.each([
  [403, 'debian', '0.0.0.0'],
  [403, PRIVATE, '[::]'],
  [200, PRIVATE, PUBLIC],
  [403, '127.0.0.1', PUBLIC],
  [200, '0.0.0.0', '0.0.0.0'],
])('answers %i if clients use %s, and the AdminServer %s', async (status, clients, admin) => {
  await serve(`clientPortAddress=${clients}`, `admin.serverAddress=${admin}`)

  expect(await ask(stranger, PUBLIC)).toBe(status)
})
