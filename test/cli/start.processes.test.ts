/** `npm start` without a terminal, where it prints lines. */
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../../src/cli/free-ports.ts'
import { CAN_PAUSE, isAlive } from '../../src/cli/processes.ts'
import { createClient } from '../../src/index.ts'
import { lockFolder } from '../../src/node/index.ts'
import { until } from '../../tools/servers.ts'
import { IS_WINE, WINE_HAS_NO_LOCK } from '../support/platform.ts'
import { StartCommand } from '../support/start-command.ts'

const data = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-start-'))

const running: StartCommand[] = []
afterAll(() => {
  for (const { child } of running) child.kill('SIGKILL')
  fs.rmSync(data, { recursive: true, force: true })
})

function start(...args: string[]): StartCommand {
  return startIn(process.env, ...args)
}

function startIn(env: NodeJS.ProcessEnv, ...args: string[]): StartCommand {
  const run = new StartCommand(args, env)
  running.push(run)
  return run
}

describe('npm start', () => {
  it('refuses a folder that another npm start is using', async ({ skip }) => {
    skip(IS_WINE, WINE_HAS_NO_LOCK)
    const folder = path.join(data, 'locked', '3-servers')
    fs.mkdirSync(folder, { recursive: true })
    onTestFinished(await lockFolder(folder))
    const run = start('--data', path.dirname(folder))
    await until(
      'the refusal',
      () => run.code === 1,
      () => run.output,
    )
    expect(run.output).toContain('in use by another npm start')
  })

  it('leaves no server behind when it is killed itself', async () => {
    const run = start('1', '--data', data, '--port', '24700')
    await run.says('serving 127.0.0.1:247')
    const [, pid = ''] = / pid (\d+)/.exec(run.output) ?? []
    expect(isAlive(Number(pid))).toBe(true)
    run.child.kill('SIGKILL')
    await until('the end of the server', () => !isAlive(Number(pid)))
  })

  it.for(['SIGHUP', 'SIGINT', 'SIGTERM'] as const)(
    'stops a paused server although %s comes again and again',
    async (signal, { skip }) => {
      skip(!CAN_PAUSE, 'Windows cannot pause a process')
      const run = start('1', '--data', path.join(data, signal), '--port', '24720')
      await run.says('serving 127.0.0.1:247')
      const pid = Number(/ pid (\d+)/.exec(run.output)![1])
      onTestFinished(() => void (isAlive(pid) && process.kill(pid, 'SIGKILL')))
      run.type('pause leader\n')
      await run.says('server 1 (leader): paused')

      while (run.child.kill(signal)) await setImmediate()

      await run.says('stopped; the data stays')
      expect(isAlive(pid)).toBe(false)
    },
  )

  it('ignores a pasted line, and says when the voters have lost their quorum', async () => {
    const run = start('2', '--observers', '1', '--data', data, '--port', '24750')
    await run.says('serving 127.0.0.1:')
    run.type('npx zk -server 127.0.0.1:24750 get /hello\nkill 1\n')
    await run.says('no quorum: 1 of 2 voters is running, and a quorum needs 2; type start s1')
    expect(run.output).toMatch(/^unknown command.*\nserver 1: killed/m)
    run.type('restart s1\n')
    await run.says('serving 127.0.0.1:')
    run.type('quit\n')
    await run.says('stopped')
  })

  it('allows TTL znodes, and starts again on data that has one', async () => {
    for (const name of ['first', 'second']) {
      const run = start('1', '--data', path.join(data, 'ttl'), '--port', '24760')
      await run.says(/serving 127\.0\.0\.1:\d+\s/)
      const [address = ''] = /(?<=serving )\S+/.exec(run.output) ?? []

      const zk = createClient(address)
      await zk.create(`/${name}`, { mode: 'PERSISTENT_WITH_TTL', ttl: 3_600_000 })
      expect((await zk.exists('/first')).stat).not.toBeNull()
      await zk.close()

      run.type('quit\n')
      await until('the end', () => run.code !== null)
    }
  })

  it('says which ports it uses when the default ones are taken', async () => {
    const [port] = await freePorts('127.0.0.1', 20_100, 1, new Set())
    const other = net.createServer().listen(port, '127.0.0.1')
    await once(other, 'listening')
    const run = start('1', '--data', path.join(data, 'other'), '--port', String(port))
    await run.says(
      new RegExp(
        `ports? (\\d+, )*${port}(, \\d+)* (is|are) taken: clients are served on (?!${port})\\d+\n`,
      ),
    )
    other.close()
  })

  it('says what to install when there is no Java', async () => {
    const run = startIn({ ...process.env, PATH: data }, '--java', '1', '--data', data)
    await until('the end', () => run.code !== null)
    expect(run.code).toBe(1)
    expect(run.output).toMatch(
      /^error: --java: .*the program java cannot be found\. On Debian or Ubuntu, type: sudo apt install zookeeper\n$/,
    )
  })
})
