/** Reports, logs and tools reveal no passwords, and print a client's text only escaped. */
import { expect, it } from 'vitest'
import { lineOf } from '../../src/cli/files/log-records.ts'
import { formatAclEntry } from '../../src/cli/shell/acl.ts'
import { lineLog } from '../../src/node/log.ts'
import { answerWord, runAdminCommand } from '../../src/operations/index.ts'
import { encoded } from '../storage/support.ts'
import { facts, standalone } from './views.ts'

const FORGED = 'x\nforged\x1b[31m\u009b'
const ESCAPED = 'x\\u000aforged\\u001b[31m\\u009b'

it('icfg masks passwords in every form that a properties file allows', () => {
  const lines = [
    ['# in C:\\keys\\', '# in C:\\keys\\'],
    ['ssl.keyStore.password=hunter2\r', 'ssl.keyStore.password=********\r'],
    [
      '  ssl.quorum.trustStore.password : hun\\\n  ter2',
      '  ssl.quorum.trustStore.password : ********',
    ],
    ['# ssl.trustStore.password hunter2', '# ssl.trustStore.password ********'],
    [
      'DigestAuthenticationProvider.superDigest=super:hash',
      'DigestAuthenticationProvider.superDigest=********',
    ],
    ['ssl.keyStore.passwordPath=/run/secret', 'ssl.keyStore.passwordPath=/run/secret'],
    ['clientPort=2181', 'clientPort=2181'],
  ]
  const initialConfiguration = lines.map(([given]) => given).join('\n')
  const { body } = runAdminCommand('icfg', new Map(), standalone, {
    ...facts,
    initialConfiguration,
  })
  expect(JSON.parse(body).initial_configuration).toBe(lines.map(([, shown]) => shown).join('\n'))
})

it('sysp masks passwords', () => {
  const properties = new Map([
    ['javax.net.ssl.keyStorePassword', 'hunter2'],
    ['zookeeper.snapCount', '7'],
  ])
  const { body } = runAdminCommand('sysp', new Map(), standalone, { ...facts, properties })
  expect(JSON.parse(body)).toMatchObject({
    'javax.net.ssl.keyStorePassword': '********',
    'zookeeper.snapCount': '7',
  })
})

it.each(['wchc', 'wchp'])(
  '%s escapes watched paths, which the server does not validate',
  (word) => {
    const watches = () => ({
      connections: 1,
      paths: 1,
      watches: 1,
      byPath: [[FORGED, [1n]] as const],
      bySession: [[1n, [FORGED]] as const],
    })
    const view = { ...standalone, lists: { ...standalone.lists, watches } }
    expect(answerWord(word, new Uint8Array(0), '*', view, facts).text).toContain(ESCAPED)
  },
)

it('a message in the log is one line, and only the stack of an error continues, indented', () => {
  const lines: string[] = []
  const log = lineLog('1', (line) => lines.push(line.slice(line.lastIndexOf(' - ') + 3)))
  log('warn', `a=1\tb=${FORGED}`)
  log('error', 'Error: \x1b\nat here')
  expect(lines).toEqual([`a=1\tb=${ESCAPED}\n`, 'Error: \\u001b\n\tat here\n'])
})

it('zk-log and the shell escape the ids of an ACL', () => {
  const entry = { perms: 31, id: { scheme: 'digest', id: FORGED } }
  const bytes = encoded(1n, { kind: 'setACL', path: '/a', acl: [entry], version: 1 })
  expect(lineOf({ zxid: 1n, bytes, end: 0 })).toContain(ESCAPED)
  expect(formatAclEntry(entry)).toContain(ESCAPED)
})
