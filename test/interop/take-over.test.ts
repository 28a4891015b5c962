/**
 * Types the blocks of docs/migration.md on a host that has only had Apache ZooKeeper. The host is a
 * home folder with one shell, and with a standalone server that has a `dataDir` and a `dataLogDir`.
 */
import { execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { readPid } from '../../src/cli/background.ts'
import { askWord } from '../../src/cli/four-letter-word.ts'
import { isAlive } from '../../src/cli/processes.ts'
import { createClient } from '../../src/index.ts'
import { java } from '../../tools/oracle.ts'
import { root } from '../../tools/root.ts'
import { freePort, type Kind, until } from '../../tools/servers.ts'
import { tempFolder } from '../../tools/temp-folder.ts'
import { installApache } from '../support/apache.ts'
import { describeWith } from '../support/describe-with.ts'
import { codeBlock, OperatorShell } from '../support/manual.ts'

const INSTALL = codeBlock('migration', 'Install beside Apache ZooKeeper')
const TO_APACHE = codeBlock('migration', 'Switch the servers')
const TO_OURS = codeBlock('migration', 'Switch the servers', 1)

const SUPERUSER = 'super:tea'
const DIGEST = `super:${createHash('sha1').update(SUPERUSER).digest('base64')}`

let archives: string
let home: string
let port: number
let shell: OperatorShell
/** The children of `/secret` that the server must have. */
let written: string[]
const pids = new Set<number>()

async function prepareHost(): Promise<void> {
  home = tempFolder('zk-take-over-')
  port = await freePort()
  written = []
  const env = { HOME: home, PATH: process.env['PATH'] }
  shell = new OperatorShell(['bash', '--norc'], { cwd: home, env })

  fs.cpSync(archives, home, { recursive: true })
  installApache('3.8.0', `${home}/apache-zookeeper`)
  await type(`
    apache=~/apache-zookeeper/conf
    mkdir $apache
    printf '%s\\n' dataDir=$HOME/snapshots dataLogDir=$HOME/logs preAllocSize=64 \\
      clientPort=${port} clientPortAddress=127.0.0.1 admin.enableServer=false > $apache/zoo.cfg
    flag=-Dzookeeper.DigestAuthenticationProvider.superDigest=${DIGEST}
    echo SERVER_JVMFLAGS=$flag > $apache/java.env`)
}

async function removeHost(): Promise<void> {
  for (const pid of pids) {
    if (isAlive(pid)) process.kill(pid, 'SIGKILL')
    await until('the server has ended', () => !isAlive(pid))
  }
  pids.clear()

  await shell.close()
  fs.rmSync(home, { recursive: true })
}

/** Also records the server that a block starts, even if the block then fails. */
async function type(block: string): Promise<string> {
  try {
    return await shell.type(block)
  } finally {
    const pid = readPid(`${home}/snapshots/zookeeper_server.pid`)
    if (pid !== null) pids.add(pid)
  }
}

function servingKind(): Promise<Kind> {
  return until('a server serves', async () => {
    const answer = await askWord('127.0.0.1', port, 'srvr', 1_000)
    if (!answer?.includes('Mode: ')) return false
    return answer.includes('from-scratch') ? 'ours' : 'java'
  })
}

/** Starts Apache from its own folder, and creates a znode that only the superuser can read. */
async function startApache(file = ''): Promise<void> {
  await type(`(cd apache-zookeeper && bin/zkServer.sh start ${file})`)
  await servingKind()

  await using zk = createClient({ servers: `127.0.0.1:${port}` })
  await zk.create('/secret', { acl: [{ perms: 31, id: { scheme: 'digest', id: 'ada:x' } }] })
}

/** Gives Apache flags that are not in its configuration folder. */
async function addToScripts(flags: string): Promise<void> {
  await type(`echo 'JVMFLAGS+=" ${flags}"' >> apache-zookeeper/bin/zkEnv.sh`)
}

/** Checks the data, the access list and the flag of java.env, and writes one more znode. */
async function expectServedBy(kind: Kind): Promise<void> {
  expect(await servingKind()).toBe(kind)

  await using zk = createClient({ servers: `127.0.0.1:${port}` })
  await expect(zk.getChildren('/secret')).rejects.toMatchObject({ code: 'NOAUTH' })
  await zk.addAuth('digest', SUPERUSER)
  const { children } = await zk.getChildren('/secret')
  expect(children.toSorted()).toEqual(written)

  const name = `n${written.length}`
  await zk.create(`/secret/${name}`)
  written.push(name)
}

/** The block must name its cause, and leave the server alone. */
async function expectStop(block: string, cause: string): Promise<void> {
  const before = await servingKind()

  await expect(type(block)).rejects.toThrow(cause)
  await expectServedBy(before)
}

describeWith([java], 'taking over an installation of Apache ZooKeeper', () => {
  beforeAll(() => {
    archives = tempFolder('zk-archive-')
    // The script `prepack` would edit the pages, which other tests may be reading.
    const options = ['--silent', '--ignore-scripts', '--pack-destination', archives]
    execFileSync('npm', ['run', '--silent', 'prepare'], { cwd: root })
    execFileSync('npm', ['pack', ...options], { cwd: root })
    return () => fs.rmSync(archives, { recursive: true })
  })
  beforeEach(prepareHost)
  afterEach(removeHost)

  it('keeps data and protections, there and back, with each block typed twice', async () => {
    // Debian's service and Apache's JMX port add these flags, which protect nothing.
    await addToScripts('-Dzookeeper.root.logger=INFO -Dzookeeper.jmx.log4j.disable=true')
    await startApache('conf/zoo.cfg')
    expect(await type(INSTALL)).toContain('Installed')
    expect(await type('stat -c %a zookeeper')).toBe('700\n')
    await expectStop(INSTALL, 'File exists')

    await type(TO_OURS)
    await expectServedBy('ours')
    await expectStop(TO_OURS, 'is not an Apache server')

    await type(TO_APACHE)
    await expectServedBy('java')
    await expectStop(TO_APACHE, 'is a server of Apache ZooKeeper')
  })

  describe('and port 8080', () => {
    async function configureAdminServer(lines: string): Promise<void> {
      await type('mkdir -p {snapshots,logs}/version-2; sed -i /^admin/d $apache/zoo.cfg')
      fs.appendFileSync(`${home}/apache-zookeeper/conf/zoo.cfg`, lines)
    }

    it.each([
      '',
      'admin.serverAddress=0.0.0.0',
      'admin.serverAddress=127.0.0.1\nadmin.serverAddress=0.0.0.0',
      '#admin.serverAddress=127.0.0.1',
      'admin.enableServer=true\nadmin.snapshot.enabled=',
    ])('installs nothing with %j', async (lines) => {
      await configureAdminServer(lines)

      await expect(type(INSTALL)).rejects.toThrow('port 8080 could hand out your data')
      expect(fs.existsSync(`${home}/zookeeper`)).toBe(false)
    })

    it.each([
      'admin.serverAddress=127.0.0.1',
      'admin.serverAddress = localhost\r\n',
      'admin.serverAddress=0.0.0.0\nadmin.snapshot.enabled=false',
      'admin.snapshot.enabled=true',
    ])('installs with %j', async (lines) => {
      await configureAdminServer(lines)

      expect(await type(INSTALL)).toContain('Installed')
    })
  })

  describe('stops while the old server serves', () => {
    it.each([
      '-Dzookeeper.ssl.keyStore.password=hunter2',
      '-Djava.security.auth.login.config=hunter2',
      '-Djute.maxbuffer=2222222',
    ])('until java.env has the flag %s', async (flag) => {
      const [name, value] = flag.split('=')
      // Apache does not start without the JAAS file that a flag names.
      await type('touch apache-zookeeper/hunter2 hunter2')
      await addToScripts(flag)
      await startApache()
      await type(INSTALL)
      await type(`printf '%s\\n' '# ${flag}' CLIENT_JVMFLAGS=${flag} >> zookeeper/conf/java.env`)

      const refusal = await type(TO_OURS).catch(String)
      expect(refusal).toContain(`lacks Apache's ${name}\n`)
      expect(refusal).not.toContain(value)
      await expectServedBy('java')

      await type(`echo 'SERVER_JVMFLAGS+=" ${flag}"' >> zookeeper/conf/java.env`)
      await type(TO_OURS)
      await expectServedBy('ours')
    })

    it('if a flag is only in a variable that the shell does not export', async () => {
      await startApache()
      await type(INSTALL)
      await type('rm zookeeper/conf/java.env')
      const assignment = 'SERVER_JVMFLAGS=$flag'

      await expectStop(`${assignment}; ${TO_OURS}`, "lacks Apache's -Dzookeeper.Digest")

      await type(`export ${assignment}; ${TO_OURS}`)
      await expectServedBy('ours')
    })

    it('if a flag is only in a ZOOCFGDIR that the shell does not export', async () => {
      await startApache()
      await type(INSTALL)
      await type('rm zookeeper/conf/java.env')

      await expectStop(`ZOOCFGDIR=$apache; ${TO_OURS}`, "lacks Apache's -Dzookeeper.Digest")
    })

    it('if dataLogDir is relative', async () => {
      await type(`sed -i 's/^dataLogDir=.*/dataLogDir=logs/' $apache/zoo.cfg`)
      await type('mkdir -p logs/version-2')
      await startApache()

      await expectStop(INSTALL, 'logs is not the absolute path')
      await expectStop(TO_OURS, 'this server cannot run')
    })

    it('if Apache runs with another file than zoo.cfg', async () => {
      await type('cp $apache/zoo.cfg $apache/zoo1.cfg; sed -i /dataLogDir/d $apache/zoo.cfg')
      await startApache('zoo1.cfg')
      await type(INSTALL)

      await expectStop(TO_OURS, "zoo.cfg differs from Apache's")
    })

    it('if ZOOCFGDIR names another configuration', async () => {
      await startApache()
      await type(INSTALL)
      await type('mkdir other; grep -v dataLogDir $apache/zoo.cfg > other/zoo.cfg')
      await expectStop(`export ZOOCFGDIR=~/other; ${TO_OURS}`, 'other/zoo.cfg differs')

      await type(`unset ZOOCFGDIR; ${TO_OURS}`)
      await expectStop(`export ZOOCFGDIR=~/other; ${TO_APACHE}`, 'this server does not read')
    })

    it.each(['java.env', 'zookeeper-env.sh'])(
      'until the way back has the flags of %s in ZOOCFGDIR',
      async (file) => {
        await startApache()
        await type(INSTALL)
        await type(`echo 'JVMFLAGS+=" -Djute.maxbuffer=2222222"' >> $apache/${file}`)
        await type(`export ZOOCFGDIR=$apache; ${TO_OURS}`)

        await expectStop(`export ZOOCFGDIR=$apache; ${TO_APACHE}`, 'with the flags of both')

        await type(`cp $apache/${file} zookeeper/conf; export ZOOCFGDIR=$apache; ${TO_APACHE}`)
        await expectServedBy('java')
      },
    )

    it('if the pid file names another process', async () => {
      const other = spawn('cat')
      onTestFinished(() => void other.kill())
      await startApache()
      await type(INSTALL)
      await type(`echo ${other.pid} > snapshots/zookeeper_server.pid`)

      await expectStop(TO_OURS, `process ${other.pid} is not an Apache server`)
      expect(isAlive(other.pid!)).toBe(true)
    })

    it('if this server would not notice that Apache is running', async () => {
      await startApache()
      await type(INSTALL)
      await type('echo ZOOPIDFILE=~/other.pid >> zookeeper/conf/java.env')

      await expectStop(TO_OURS, 'uses another pid file')
    })

    it('if this server refuses a setting', async () => {
      await type('echo ssl.crl=true >> $apache/zoo.cfg')
      await startApache()
      await type(INSTALL)

      await expectStop(TO_OURS, 'ssl.crl=true: this server does not have')
    })

    it("if Apache's script lacks --config", async () => {
      await startApache()
      await type(INSTALL)
      await type(TO_OURS)
      await type("sed -i 's/ shift 2;//' apache-zookeeper/bin/zkEnv.sh")

      await expectStop(TO_APACHE, 'cannot run with --config')
    })
  })
})
