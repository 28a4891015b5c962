import fs from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { PROMETHEUS_PROVIDER } from '../../src/node/config/known-settings.ts'
import { loadConfiguration } from '../../src/node/index.ts'
import { Authority } from '../../tools/certificates.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

const root = tempFolder('zk-ports-')
afterAll(() => fs.rmSync(root, { recursive: true }))

const authority = new Authority(root)
const COMMON = [
  `dataDir=${root}`,
  'initLimit=10',
  'syncLimit=5',
  'multiAddress.enabled=true',
  `ssl.keyStore.location=${authority.issue('server', '/CN=server')}`,
  `ssl.trustStore.location=${authority.file}`,
]
const METRICS = `metricsProvider.className=${PROMETHEUS_PROVIDER}`
const OTHERS = 'server.2=b:2889:3889 server.3=c:2890:3890'
const MEMBER = `${OTHERS} server.1=a:2888:3888`

/** The collisions of which server 1 warns. Spaces separate the lines of its zoo.cfg. */
function collisionsOf(lines: string): string[] {
  fs.writeFileSync(`${root}/myid`, '1')
  fs.writeFileSync(`${root}/zoo.cfg`, [...COMMON, ...lines.split(' ')].join('\n'))

  const { warnings } = loadConfiguration(`${root}/zoo.cfg`, {})
  return warnings.filter((warning) => warning.includes(' are both '))
}

it.each([
  [`${MEMBER} clientPort=2888`, 'clientPort and the quorum port of server.1 are both 2888'],
  [`${MEMBER};3888`, 'the client port of server.1 and the election port of server.1'],
  [`${MEMBER};2181;8080`, 'the secure client port of server.1 and the default admin.serverPort'],
  [`${MEMBER} observerMasterPort=3888`, 'the election port of server.1 and observerMasterPort'],
  [`${MEMBER}:observer clientPort=3888`, 'clientPort and the election port'],
  [`${MEMBER}|d:2888:3888 clientPort=2888`, 'clientPort and the quorum port'],
  [`${MEMBER};d:2888 quorumListenOnAllIPs=true`, 'server.1 and the quorum port'],
  [`${OTHERS} server.1=localhost:2888:3888;127.0.0.1:2888`, 'server.1 and the quorum port'],
  ['clientPort=2181 secureClientPort=2181', 'clientPort and secureClientPort'],
  ['clientPort=8080', 'clientPort and the default admin.serverPort'],
  [`${METRICS} admin.serverPort=7000`, 'admin.serverPort and metricsProvider.httpPort'],
])('warns once about %s', (lines, names) => {
  expect(collisionsOf(lines)).toEqual([expect.stringContaining(names)])
})

it.each([
  ['different addresses', `${OTHERS} server.1=10.0.0.1:2181:3888;10.0.0.2:2181`],
  ['the port of another server', `${MEMBER} clientPort=2889`],
  ['port 0', `${METRICS} metricsProvider.httpPort=0 admin.serverPort=0`],
  ['one client port that is named twice', `${MEMBER};2181 clientPort=2181`],
  ['one port at several addresses', `${MEMBER}|d:2888:3888 quorumListenOnAllIPs=true`],
  ['an AdminServer that is off', 'clientPort=8080 admin.enableServer=false'],
  ['metrics that are off', 'clientPort=7000 metricsProvider.httpPort=7000'],
  ['a standalone server', 'clientPort=2181 server.1=a:2181:3888 observerMasterPort=2181'],
  ['what an observer never opens', `${MEMBER}:observer;2888 observerMasterPort=2888`],
  ['the ports of two different roles', `${MEMBER} observerMasterPort=2888`],
])('does not warn about %s', (_, lines) => {
  expect(collisionsOf(lines)).toEqual([])
})
