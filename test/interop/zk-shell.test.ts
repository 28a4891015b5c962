/** Our shell and zkCli.sh must print the same and exit with the same code, on one Java server. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { afterEach, beforeEach, it } from 'vitest'
import { java, zkCli } from '../../tools/oracle.ts'
import { root } from '../../tools/root.ts'
import { Ensemble } from '../../tools/servers.ts'
import { describeWith } from '../support/describe-with.ts'
import { withoutEvents } from '../support/zk-cli.ts'
import { expectSameAnswers, transcript } from './shell-transcript.ts'

const zk = [process.execPath, join(root, 'bin/zk.js')] as const

describeWith([java, 'the package zookeeper (zkCli.sh)'], 'zk beside zkCli.sh', () => {
  let ensemble: Ensemble

  // A retry needs a new server, because the failed attempt has left its znodes behind.
  beforeEach(async () => {
    ensemble = await Ensemble.start(['java'], {
      tickTime: 500,
      extra: { extendedTypesEnabled: true },
    })
  })
  afterEach(() => ensemble?.[Symbol.asyncDispose]())

  it('every line has the same answer', async () => {
    const { address } = ensemble.server(1)
    const expected = await transcript(address, '/run1', zkCli)
    expectSameAnswers(await transcript(address, '/run2', ...zk), expected)
  })

  it('one command has the same answer and the same code', () => {
    const { address } = ensemble.server(1)
    const run = (path: string, program: string, ...args: readonly string[]) =>
      commands.map((command) => {
        const words = command.replaceAll('@', path).split(' ')
        const { status, stdout, stderr } = spawnSync(
          program,
          [...args, '-server', address, ...words],
          { encoding: 'utf8' },
        )
        return `${command}\n${masked(`${stdout}${stderr}`).replaceAll(path, '@')}${status}`
      })
    const expected = run('/one1', zkCli)
    expectSameAnswers(run('/one2', ...zk), expected)
  })
})

const commands = [
  'create @ x',
  'create @ x',
  'get @',
  'get @/none',
  'get',
  'set @ y',
  'set -v 7 @ z',
  'stat @',
  'ls @',
  'ls /none',
  'getAcl @',
  'setAcl @ world:anyone:cdrwa',
  'sync @',
  'getEphemerals',
  'getAllChildrenNumber @',
  'setquota -n 1 @',
  'listquota @',
  'delquota @',
  'delquota',
  'config',
  'reconfig -remove 1',
  'addauth digest u:p',
  'whoami',
  'addWatch @',
  'removewatches @',
  'history',
  'printwatches',
  'version',
  'version x',
  'redo 1',
  'delete @',
  'deleteall @',
  'bogus',
  'close',
  'quit',
]

/** Drops session events and log lines, whose position varies, and the list of commands. */
function masked(text: string): string {
  return withoutEvents(text)
    .replace(/^SLF4J: .*\n/gm, '')
    .replace(/^(ZooKeeper -server|Type help for) .*\n/gm, '')
    .replace(/^\t.*\n/gm, '')
    .replace(/^Not connected\n/gm, '')
    .replace(/(CLI version: [\d.]+).*/, '$1')
    .replace('[-w] [-b] [-x] path', '[-w] path')
    .replace(/0x[0-9a-f]+/g, '0x~')
    .replace(/time = .*/g, 'time = ~')
}
