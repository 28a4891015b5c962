/** The command `zk-server`: its messages, its exit codes, and servers in the background. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import path from 'node:path'
import { afterAll, describe, expect, it, vi } from 'vitest'
import { readPid } from '../../src/cli/background.ts'
import { askWord } from '../../src/cli/four-letter-word.ts'
import { isAlive } from '../../src/cli/processes.ts'
import { root } from '../../tools/root.ts'
import { freePort, until } from '../../tools/servers.ts'
import { tempFolder } from '../../tools/temp-folder.ts'
import { databaseAt, wholeSnapshot } from '../storage/support.ts'
import { IS_WINE, WINE_HAS_NO_LOCK } from '../support/platform.ts'

const folders: string[] = []
const pids: number[] = []
afterAll(() => {
  for (const pid of pids) if (isAlive(pid)) process.kill(pid, 'SIGKILL')
  for (const folder of folders) fs.rmSync(folder, { recursive: true, force: true })
})

const isWindows = process.platform === 'win32'
const PROGRAM = path.join(root, 'bin/zk-server.js')

/** Writes a zoo.cfg for a standalone server into a new folder, and appends `more` to it. */
async function setUp(more = ''): Promise<{
  readonly folder: string
  readonly cfg: string
  readonly port: number
  readonly pidFile: string
}> {
  const folder = tempFolder('zk-server-')
  folders.push(folder)
  const port = await freePort()
  const cfg = path.join(folder, 'zoo.cfg')
  fs.writeFileSync(
    cfg,
    `tickTime=2000\ndataDir=${folder}/data\nclientPort=${port}\n` +
      `clientPortAddress=127.0.0.1\n${more}`,
  )
  return { folder, cfg, port, pidFile: path.join(folder, 'data', 'zookeeper_server.pid') }
}

interface Result {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

function launch(...args: string[]): {
  readonly child: ChildProcess
  readonly result: Promise<Result>
} {
  const child = spawn(process.execPath, [PROGRAM, ...args], {
    cwd: root,
    env: { ...process.env, ZOO_LOG_DIR: undefined },
  })
  let stdout = ''
  let stderr = ''
  child.stdout.on('data', (text: Buffer) => {
    stdout += text.toString()
  })
  child.stderr.on('data', (text: Buffer) => {
    stderr += text.toString()
  })
  return {
    child,
    result: new Promise((resolve) =>
      child.once('close', (code) => resolve({ code, stdout, stderr })),
    ),
  }
}

const zkServer = (...args: string[]) => launch(...args).result

/** Waits until the server on this port serves. */
async function serving(port: number): Promise<void> {
  const srvr = () => askWord('127.0.0.1', port, 'srvr', 1_000)
  await until('the server serves', async () => (await srvr())?.includes('Mode: '))
}

describe('zk-server', { timeout: 300_000 }, () => {
  it('starts, reports its status and stops, with the messages of zkServer.sh', async () => {
    const { cfg, port, pidFile } = await setUp()
    const using = `Using config: ${cfg}\n`
    expect(await zkServer('status', cfg)).toEqual({
      code: 1,
      stdout:
        `Client port found: ${port}. Client address: 127.0.0.1. Client SSL: ` +
        'false.\nError contacting service. It is probably not running.\n',
      stderr: using,
    })
    expect(await zkServer('start', cfg)).toEqual({
      code: 0,
      stdout: 'Starting zookeeper ... STARTED\n',
      stderr: using,
    })
    const pid = readPid(pidFile) as number
    pids.push(pid)
    await serving(port)
    expect(await zkServer('status', cfg)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/\nMode: standalone\n$/) as string,
    })
    expect(await zkServer('start', cfg)).toMatchObject({
      code: 1,
      stdout: `Starting zookeeper ... already running as process ${pid}.\n`,
    })
    expect(await zkServer('stop', cfg)).toEqual({
      code: 0,
      stdout: 'Stopping zookeeper ... STOPPED\n',
      stderr: using,
    })
    expect(isAlive(pid)).toBe(false)
    expect(await zkServer('stop', cfg)).toMatchObject({
      code: 0,
      stdout: `Stopping zookeeper ... no zookeeper to stop (could not find file ${pidFile})\n`,
    })
  })

  it('logs to standard output, survives SIGQUIT and stops on SIGTERM', async ({ skip }) => {
    skip(isWindows, 'Windows has no SIGTERM')
    const { cfg, port } = await setUp()
    const { child, result } = launch('start-foreground', cfg)
    pids.push(child.pid as number)
    await serving(port)
    child.kill('SIGQUIT')
    await serving(port)
    child.kill('SIGTERM')
    const { code, stdout } = await result
    expect(code).toBe(0)
    expect(stdout).toMatch(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} \[myid:\] - INFO {2}- /)
  })

  it('exits if its parent is gone before it has started', async () => {
    const { cfg } = await setUp()
    const child = spawn(process.execPath, [PROGRAM, 'start-foreground', cfg], {
      cwd: root,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    })
    pids.push(child.pid as number)
    child.disconnect()
    await until('its end', () => child.exitCode !== null)
    expect(child.exitCode).toBe(0)
  })

  it('says which port is taken', async () => {
    const { cfg, port } = await setUp()
    const other = net.createServer()
    await new Promise<void>((resolve) => other.listen(port, '127.0.0.1', resolve))
    const { code, stdout } = await zkServer('start-foreground', cfg)
    expect(code).toBe(1)
    expect(stdout).toContain(`port ${port} of 127.0.0.1 is taken by another program`)
    const started = await zkServer('start', cfg)
    expect(started).toMatchObject({ code: 1, stdout: 'Starting zookeeper ... FAILED TO START\n' })
    expect(started.stderr).toContain(`port ${port} of 127.0.0.1 is taken by another program`)
    other.close()
  })

  it('lists the errors in a configuration and exits with 2', async () => {
    const { cfg } = await setUp('initLimit=ten\n')
    expect(await zkServer('start-foreground', cfg)).toEqual({
      code: 2,
      stdout: '',
      stderr:
        `Using config: ${cfg}\n${cfg}:5: initLimit=ten: not a whole number\nInvalid config, ` +
        'exiting abnormally\n',
    })
  })

  it('exits with 3 if it cannot use its folder', async () => {
    const { cfg, folder } = await setUp()
    fs.writeFileSync(path.join(folder, 'data'), 'a file')
    const { code, stderr } = await zkServer('start-foreground', cfg)
    expect(code).toBe(3)
    expect(stderr).toContain(`dataDir=${folder}/data cannot be used`)
  })

  it('exits with 3 if its folder is missing and must not be created', async () => {
    const { cfg, folder } = await setUp('datadir.autocreate=false\n')
    const { code, stderr } = await zkServer('start-foreground', cfg)
    expect(code).toBe(3)
    expect(stderr).toContain(
      `${path.join(folder, 'data/version-2')} is not there, and datadir.autocreate=false`,
    )
    expect(fs.existsSync(path.join(folder, 'data'))).toBe(false)
  })

  it('refuses a folder that another server is using', async ({ skip }) => {
    skip(IS_WINE, WINE_HAS_NO_LOCK)
    const [first, second] = [await setUp(), await setUp()]
    const { child } = launch('start-foreground', first.cfg)
    pids.push(child.pid as number)
    await serving(first.port)
    fs.writeFileSync(
      second.cfg,
      fs.readFileSync(second.cfg, 'utf8').replace(`${second.folder}/data`, `${first.folder}/data`),
    )
    const { code, stderr } = await zkServer('start-foreground', second.cfg)
    expect(code).toBe(3)
    expect(stderr).toContain(
      `${path.join(first.folder, 'data/version-2')} is in use by another server`,
    )
    // The folder is free as soon as its server is gone, even after a crash.
    child.kill('SIGKILL')
    await once(child, 'exit')
    pids.push(launch('start-foreground', second.cfg).child.pid as number)
    await serving(second.port)
  })

  it('purges old snapshots', async () => {
    const { cfg, folder } = await setUp()
    const version2 = path.join(folder, 'data', 'version-2')
    fs.mkdirSync(version2, { recursive: true })
    for (const zxid of [1, 2, 3, 4, 5])
      fs.writeFileSync(path.join(version2, `snapshot.${zxid}`), wholeSnapshot(databaseAt(0n)))
    expect(await zkServer('purge', cfg)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('deleted 2 files') as string,
    })
    expect(fs.readdirSync(version2).sort((a, b) => (a < b ? -1 : 1))).toEqual([
      'snapshot.3',
      'snapshot.4',
      'snapshot.5',
    ])
  })

  it('does not stop another program that has the pid of a former server', async () => {
    const { cfg, pidFile } = await setUp()
    const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'])
    fs.mkdirSync(path.dirname(pidFile))
    fs.writeFileSync(pidFile, String(other.pid))
    expect((await zkServer('stop', cfg)).stdout).toContain(
      `is out of date: no server is process ${other.pid}`,
    )
    expect(isAlive(other.pid as number)).toBe(true)
    other.kill()
  })

  it('stops a server whose zoo.cfg has become invalid, but never another server', async () => {
    const [mine, neighbour] = [await setUp(), await setUp()]
    await zkServer('start', mine.cfg)
    const pid = readPid(mine.pidFile) as number
    pids.push(pid)
    // After a reboot, one server may have the other's old pid.
    fs.mkdirSync(path.dirname(neighbour.pidFile))
    fs.writeFileSync(neighbour.pidFile, String(pid))
    expect((await zkServer('stop', neighbour.cfg)).stdout).toContain(
      `is out of date: no server is process ${pid}`,
    )
    expect(isAlive(pid)).toBe(true)
    fs.appendFileSync(mine.cfg, 'initLimit=ten\n')
    expect(await zkServer('stop', mine.cfg)).toMatchObject({
      code: 0,
      stdout: 'Stopping zookeeper ... STOPPED\n',
    })
    expect([isAlive(pid), fs.existsSync(mine.pidFile)]).toEqual([false, false])
  })

  // On other systems, process 1 always reaps orphans.
  it.runIf(process.platform === 'linux')(
    'stops and starts a server whose parent never reaps it',
    async () => {
      const { cfg, folder, port, pidFile } = await setUp()
      const program = [process.execPath, PROGRAM, 'start-foreground', cfg]
      const parent = spawn(
        'sh',
        ['-c', '"$@" > "$0" & echo $!; exec sleep 1000', path.join(folder, 'log'), ...program],
        { cwd: root },
      )
      const [pid] = (await once(parent.stdout, 'data')) as [Buffer]
      pids.push(parent.pid as number, Number(pid))
      await serving(port)
      fs.writeFileSync(pidFile, pid)
      expect(await zkServer('stop', cfg)).toMatchObject({
        code: 0,
        stdout: 'Stopping zookeeper ... STOPPED\n',
      })
      // As after a crash, which leaves the file.
      fs.writeFileSync(pidFile, pid)
      expect(await zkServer('start', cfg)).toMatchObject({
        code: 0,
        stdout: 'Starting zookeeper ... STARTED\n',
      })
      pids.push(readPid(pidFile) as number)
    },
  )

  it('takes ZOO_LOG_DIR and ZOOPIDFILE from zookeeper-env.sh', async () => {
    const { cfg, folder, pidFile } = await setUp()
    fs.writeFileSync(
      path.join(folder, 'zookeeper-env.sh'),
      `ZOO_LOG_DIR="${folder}/logs"\nexport ZOOPIDFILE="$ZOO_LOG_DIR/pid"\n`,
    )
    expect(await zkServer('start', cfg)).toMatchObject({ code: 0 })
    pids.push((readPid(path.join(folder, 'logs', 'pid')) ?? readPid(pidFile)) as number)
    expect(fs.readdirSync(path.join(folder, 'logs'))).toEqual(
      expect.arrayContaining(['pid', expect.stringMatching(/^zookeeper-.*\.out$/)]),
    )
    expect(await zkServer('stop', cfg)).toMatchObject({
      code: 0,
      stdout: 'Stopping zookeeper ... STOPPED\n',
    })
  })

  it('leaves no server behind if its pid file cannot be written', async ({ skip }) => {
    skip(isWindows, 'symbolic links need special rights on Windows')
    const { cfg, folder, pidFile } = await setUp()
    const link = path.join(folder, 'link')
    fs.symlinkSync(path.join(folder, 'missing', 'pid'), link)
    for (const unusable of [folder, link]) {
      vi.stubEnv('ZOOPIDFILE', unusable)
      const { code, stdout, stderr } = await zkServer('start', cfg)
      vi.unstubAllEnvs()
      expect([code, stdout]).toEqual([1, 'Starting zookeeper ... FAILED TO START\n'])
      expect(stderr).toMatch(/^Using config: .*\nThe pid file \S+ cannot be used: .*\n$/)
    }
    // A server that had been left behind would have the folder and the port.
    expect(await zkServer('start', cfg)).toMatchObject({
      code: 0,
      stdout: 'Starting zookeeper ... STARTED\n',
    })
    pids.push(readPid(pidFile) as number)
  })

  it('neither stops nor duplicates a Java server on the same folder', async ({ skip }) => {
    skip(isWindows, 'zkServer.cmd writes no pid file')
    const { cfg, pidFile } = await setUp()
    const java = spawn(process.execPath, [
      '-e',
      'setInterval(() => {}, 1000)',
      'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    ])
    fs.mkdirSync(path.dirname(pidFile))
    fs.writeFileSync(pidFile, String(java.pid))
    expect((await zkServer('start', cfg)).stdout).toContain(
      `already running as process ${java.pid}.`,
    )
    const { code, stdout } = await zkServer('stop', cfg)
    expect([code, stdout]).toEqual([
      1,
      expect.stringContaining(
        `process ${java.pid} is a server of Apache ZooKeeper: stop it with Apache's script`,
      ),
    ])
    expect([isAlive(java.pid as number), readPid(pidFile)]).toEqual([true, java.pid])
    java.kill()
  })

  it('exits with 1 if myid is not in the list of servers', async () => {
    const { cfg, folder } = await setUp(
      'initLimit=10\nsyncLimit=5\nserver.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\n',
    )
    fs.mkdirSync(path.join(folder, 'data'))
    fs.writeFileSync(path.join(folder, 'data', 'myid'), '4')
    expect(await zkServer('start-foreground', cfg)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('my id 4 is not in the list of servers') as string,
    })
  })

  it('also runs from its TypeScript source', () => {
    const command = ['--import', 'tsx', 'src/cli/zk-server.ts', 'version']
    const { stdout } = spawnSync(process.execPath, command, { cwd: root, encoding: 'utf8' })
    expect(stdout).toMatch(/^zookeeper-from-scratch, version /)
  })

  it('prints its usage and its version', async () => {
    expect(await zkServer('begin')).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^Usage: zk-server /) as string,
    })
    expect((await zkServer('version')).stdout).toMatch(
      /^zookeeper-from-scratch, version 3\.8\.0-\S+ \d{4}-\d\d-\d\d \d\d:\d\d UTC\n$/,
    )
  })
})

describe('the warnings of zk-server', () => {
  const TYPO =
    'line 5: maxClientCnxn is not a setting of ZooKeeper and has no effect: ' +
    'did you mean maxClientCnxns?'

  /** Starts a server, stops it, and returns the lines of standard error after `Using config`. */
  async function warningsOf(subcommand: string, cfg: string): Promise<string[]> {
    const { code, stdout, stderr } = await zkServer(subcommand, cfg)
    await zkServer('stop', cfg)

    expect(code).toBe(0)
    expect(stdout).toMatch(/^(Stopping .*\n)?Starting zookeeper \.\.\. STARTED\n$/)
    return stderr.trimEnd().split('\n').slice(1)
  }

  it.each(['start', 'restart'])('appear once at %s, as plain text', async (subcommand) => {
    const { cfg } = await setUp('maxClientCnxn=5\nnio.a=1\nnio.a=1\nred\u001b=1\n')

    expect(await warningsOf(subcommand, cfg)).toEqual([
      `Warning: ${TYPO}`,
      expect.stringContaining('nio.a has no effect'),
      expect.stringContaining('red\\u001b is not a setting'),
    ])
  })

  it.each(['start', 'restart'])('come before the last line of %s', async (subcommand) => {
    const { cfg, folder } = await setUp('maxClientCnxn=5\n')
    const file = path.join(folder, 'both-streams')
    const output = fs.openSync(file, 'a')
    spawnSync(process.execPath, [PROGRAM, subcommand, cfg], { stdio: ['ignore', output, output] })
    fs.closeSync(output)
    await zkServer('stop', cfg)

    const lines = fs.readFileSync(file, 'utf8').trimEnd().split('\n')
    expect(lines.slice(-2)).toEqual([`Warning: ${TYPO}`, 'Starting zookeeper ... STARTED'])
  })

  it('appear if the start fails', async () => {
    const { cfg, port } = await setUp('maxClientCnxn=5\n')
    await using other = net.createServer().listen(port, '127.0.0.1')
    await once(other, 'listening')

    const { stdout, stderr } = await zkServer('start', cfg)
    expect(stdout).toBe('Starting zookeeper ... FAILED TO START\n')
    expect(stderr).toContain(`Warning: ${TYPO}`)
  })

  it('include a missing client port', async () => {
    const { cfg, folder } = await setUp()
    fs.writeFileSync(cfg, `dataDir=${folder}/data\nadmin.enableServer=false\n`)

    expect(await warningsOf('start', cfg)).toEqual([expect.stringContaining('no client port')])
  })

  it('are absent for the sample file', async () => {
    const sample = fs.readFileSync(`${root}/conf/zoo_sample.cfg`, 'utf8')
    const { cfg } = await setUp(sample.replace(/^(dataDir|clientPort)=.*/gm, ''))

    expect(await warningsOf('start', cfg)).toEqual([])
  })

  it('name -Xmx only if the server does not get that heap', async ({ onTestFinished }) => {
    onTestFinished(() => void vi.unstubAllEnvs())
    const { cfg } = await setUp()
    vi.stubEnv('JVMFLAGS', '-Xmx16g')
    vi.stubEnv('NODE_OPTIONS', '')
    expect(await warningsOf('start', cfg)).toEqual([])

    vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=512')
    expect(await warningsOf('start', cfg)).toEqual([
      expect.stringContaining('-Xmx16g has no effect'),
    ])
  })
})
