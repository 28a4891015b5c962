/**
 * The manual as one story on one installation: it types the commands of each page in turn, as a
 * user who is not root and has one shell on each host. Nothing is reset in between, so a page that
 * undoes an earlier one fails.
 */
import { X509Certificate } from 'node:crypto'
import fs from 'node:fs'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFailed, vi } from 'vitest'
import { installApache, VERSIONS } from '../support/apache.ts'
import { codeBlock, OperatorShell } from '../support/manual.ts'
import { ARCHIVE, need, ROOT } from './manual.ts'
import { eventually, type Host, leaderAmong, modeOf, Network } from './network.ts'

need({
  'command -v sshd': 'Debian: openssh-server',
  'command -v curl': 'Debian: curl',
  'command -v prometheus': 'Debian: prometheus',
  'command -v systemd-analyze': 'Debian: systemd',
  'command -v mvn': 'Debian: maven',
  'test -f /usr/share/zookeeper/bin/zkServer.sh': 'Debian: zookeeper',
  "/usr/bin/python3 -c 'import kazoo, puresasl'": 'Debian: python3-kazoo python3-pure-sasl',
  'PATH=/usr/local/bin:/usr/bin command -v node': 'Node in /usr/bin or /usr/local/bin',
})

const network = new Network()
const hosts: Host[] = []
const zk = (n: number) => hosts[n - 1] as Host
/** The hosts whose servers are in the ensemble. */
let members: Host[] = []
/** A host that has no part in the ensemble. */
let outside: Host
const shells = new Map<Host, OperatorShell>()
afterAll(async () => {
  await Promise.all([...shells.values()].map((shell) => shell.close()))
  await network.remove()
})
// A step may restart each of the five servers in turn, and do so twice.
vi.setConfig({ testTimeout: 900_000 })

const UID = 4242

const PATH = '/usr/local/bin:/usr/bin:/bin'

/** The command that starts bash in ada's home folder. */
function bashOf(uid: number, path: string): string[] {
  const user = ['setpriv', `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups']
  const env = ['env', '-i', '-C', '/home/ada', 'HOME=/home/ada', `PATH=${path}`]
  return [...user, ...env, 'bash', '--norc']
}

/** Types commands into ada's shell on this host. */
function type(host: Host, commands: string): Promise<string> {
  const shell = shells.get(host) ?? new OperatorShell(host.enter(...bashOf(UID, PATH)))
  shells.set(host, shell)
  return shell.type(commands)
}

/** Runs commands under a user id that has no name. */
function runAsAnotherUser(host: Host, commands: string): Promise<string> {
  const bash = bashOf(123_456, `/home/ada/zookeeper/bin:${PATH}`)
  return host.start(...bash, '-ec', commands).succeeded()
}

/** Types a block that must fail, and leave all files in `folder` as they are. */
async function expectRefusal(host: Host, block: string, folder: string): Promise<void> {
  const checksums = () => type(host, `find ${folder} -type f -exec cksum {} + | sort`)
  const before = await checksums()

  await expect(type(host, block)).rejects.toThrow('a command has failed')
  expect(await checksums()).toBe(before)
}

const typeOnAll = (commands: string) => Promise.all(members.map((host) => type(host, commands)))

/** Types commands that restart a server on one host at a time, with the leader last. */
async function typeInTurn(commands: string): Promise<void> {
  const leader = await leaderAmong(members)
  for (const host of [...members.filter((each) => each !== leader), leader]) {
    await type(host, commands)
    await leaderAmong(members)
  }
}

/** Which ports of the members give data to a client without credentials, on the host `from`. */
async function leaksTo(from: Host): Promise<string[]> {
  const addresses: string[] = []
  for (const host of from === outside ? members : [from]) {
    const ports = (await host.run('ss -ltnH')).match(/(?<=:)\d+/g) ?? []
    const name = from === outside ? host.name : '127.0.0.1'
    addresses.push(...ports.filter((port) => port !== '22').map((port) => `${name}:${port}`))
  }
  expect(addresses.length).toBeGreaterThan(2)
  const stranger = `${network.folder}/stranger.mjs`
  const output = await from.start('node', stranger, ...addresses).succeeded()
  return [...new Set(output.match(/(?<=:).*/g))].sort((a, b) => a.localeCompare(b))
}

/** The end of each step: all members serve the data, and only to clients that have logged in. */
async function expectSecured(): Promise<void> {
  const leader = await leaderAmong(members)
  const read = 'zkCli.sh get /secret-path; zkCli.sh set /hello world'
  expect(await type(leader, read)).toMatch(/^secret-data$/m)
  expect(await Promise.all([leaksTo(outside), leaksTo(leader)])).toEqual([[], []])
}

// A step cannot work after an earlier one has failed.
let hasFailed = false
beforeEach(({ skip }) => {
  skip(hasFailed, 'an earlier step has failed')
  onTestFailed(async () => {
    hasFailed = true
    const logs = `hostname; cat zookeeper-data/*.out apache-logs/*.out 2>&1 | tail -n 25`
    console.log((await typeOnAll(logs)).join('\n'))
  })
})

/** Gives each host the user `ada`, who can use SSH between the hosts with a key made here. */
beforeAll(async () => {
  const { folder } = network
  for (let n = 1; n <= 6; n++) hosts.push(await network.add(`zk${n}`))
  members = hosts.slice(0, 5)
  outside = await network.add('outside')
  fs.copyFileSync(`${import.meta.dirname}/stranger.js`, `${folder}/stranger.mjs`)
  await zk(1).run(`
    cd ${folder}; mkdir -p home/ada/.ssh
    (cat /etc/passwd; echo 'ada:*:${UID}:${UID}::/home/ada:/bin/bash') > passwd
    ssh-keygen -q -t ed25519 -N '' -f host-key
    cd home/ada/.ssh; ssh-keygen -q -t ed25519 -N '' -f id_ed25519
    cp id_ed25519.pub authorized_keys; echo "zk? $(cat ${folder}/host-key.pub)" > known_hosts`)
  fs.writeFileSync(`${folder}/sshd`, `HostKey ${folder}/host-key\nSubsystem sftp internal-sftp\n`)
  fs.copyFileSync(ARCHIVE, `${folder}/zookeeper-from-scratch-packed.tgz`)
  for (const host of hosts)
    await host.run(`
      cd ${folder}; cp -r home ${host.name}; chown -R ${UID} ${host.name}/ada
      mount --bind ${host.name} /home; mount --bind passwd /etc/passwd
      mount -t tmpfs tmpfs /run; mkdir -m 755 /run/sshd; $(command -v sshd) -f ${folder}/sshd`)
  await type(zk(1), `cp ${folder}/*.tgz .`)
})

describe('docs/install.md', () => {
  it('forms an ensemble of five from the archive, copied with scp', async () => {
    await type(zk(1), codeBlock('install', 'Unpack and configure'))
    for (const host of members) {
      expect(await type(host, codeBlock('install', 'Start the servers'))).toContain('STARTED')
    }
    await leaderAmong(members)
    const statuses = await typeOnAll(codeBlock('install', 'Check the ensemble'))
    const modes = statuses.map((text) => /Mode: (\w+)/.exec(text)?.[1])
    expect(modes.filter((mode) => mode !== 'follower')).toEqual(['leader'])
    expect(await type(zk(3), codeBlock('install', 'Write and read'))).toMatch(/^world$/m)
  })

  it('keeps an installation that exists', async () => {
    await type(zk(1), 'echo "# edited" >> zookeeper/conf/zoo.cfg')
    await expectRefusal(zk(1), codeBlock('install', 'Unpack and configure'), 'zookeeper/conf')
  })

  it('upgrades a server from the newest of two archives', async () => {
    await type(zk(1), 'echo older > zookeeper-from-scratch-0.1.0.tgz; rm zookeeper/NOTICE')
    await type(zk(1), codeBlock('install', 'Upgrade'))

    await leaderAmong(members)
    await type(zk(1), 'ls zookeeper/NOTICE; grep "# edited" zookeeper/conf/zoo.cfg')
  })

  it('is open at first, on every port that has data', async () => {
    await type(zk(1), 'zkCli.sh create /secret-path secret-data')
    expect(await leaksTo(outside)).toEqual(['2181 client', '2888 observer'])
    expect(await leaksTo(await leaderAmong(members))).toContain('8080 snapshot')
  })

  it("has every command that the operators' pages name", async () => {
    const pages = 'install containers security backup recovery reconfiguration migration monitoring'
    const text = [...pages.split(' '), 'limits', 'live-page']
      .map((page) => fs.readFileSync(`${ROOT}/docs/${page}.md`, 'utf8'))
      .join('')
    expect(text.match(/npx zk.*/g)).toBeNull()
    const scripts = new Set(text.match(/\bzk(?!Env)\w+\.sh\b/g))
    await type(zk(1), [...scripts].map((name) => `command -v ${name}`).join('\n'))
    await type(zk(1), 'zk --help; zk-log --help; zk-snapshot --help; zk-server version')
  })

  it("reports the date of the build, not the date of the archive's files", async () => {
    const dates = await typeOnAll('zkServer.sh version 2>/dev/null')
    expect(new Set(dates).size).toBe(1)
    expect(dates[0]).not.toContain('1985')
  })

  it('starts a server under a user id that has no name', async () => {
    await zk(6).run(`
      mount -t tmpfs tmpfs /mnt; tar -xzf ${network.folder}/*.tgz -C /mnt
      printf 'dataDir=/mnt/data\\nclientPort=2181\\n' > /mnt/package/conf/zoo.cfg`)
    const commands = '/mnt/package/bin/zkServer.sh start; /mnt/package/bin/zkServer.sh stop'
    expect(await runAsAnotherUser(zk(6), commands)).toMatch(/STARTED.*STOPPED/s)
  })

  it('has a unit file that systemd accepts', async () => {
    const verify = `
      mount -t tmpfs tmpfs /opt; cp -r /mnt/package /opt/zookeeper
      systemd-analyze verify /opt/zookeeper/deploy/zookeeper.service; umount /opt`
    // It exits with 0 even if it finds an unknown key.
    expect(await zk(6).run(verify)).toBe('')
  })
})

describe('docs/security.md', () => {
  it('turns on TLS, with certificates that name only hosts', async () => {
    await expectRefusal(zk(1), codeBlock('security', 'Turn on TLS'), 'zookeeper/conf')
    await type(zk(1), codeBlock('security', 'Make certificates'))
    await type(zk(1), codeBlock('security', 'Make certificates', 1))
    await typeOnAll(codeBlock('security', 'Turn on TLS'))
    await leaderAmong(members)
    expect(await type(zk(1), codeBlock('security', 'Connect with TLS'))).toContain('x509: CN=app')
    await typeInTurn(codeBlock('security', 'Close the plain port'))
    expect(await leaksTo(outside)).toEqual([])
  })

  it('renews the certificates under the same authority', async () => {
    const keyStore = () => type(zk(2), 'cat zookeeper/conf/keystore.pem')
    const before = await keyStore()
    await expectRefusal(zk(1), codeBlock('security', 'Make certificates'), 'authority')
    await expectRefusal(zk(2), codeBlock('security', 'Make certificates', 1), 'zookeeper/conf')

    await type(zk(1), codeBlock('security', 'Make certificates', 1))
    expect(await keyStore()).not.toBe(before)
    await typeInTurn('zkServer.sh restart')
  })

  it('turns on SASL for servers and clients', async () => {
    await typeOnAll(codeBlock('security', 'Turn on SASL'))
    const leader = await leaderAmong(members)
    expect(await type(leader, 'cat zookeeper-data/*.out')).toContain('has logged in as server')
    await expectRefusal(zk(1), codeBlock('security', 'Turn on SASL'), 'zookeeper/conf')
    await typeInTurn(codeBlock('security', 'Demand a login'))
    await expectSecured()
    expect(await type(zk(4), 'zkCli.sh whoami')).toContain('sasl: app')
    expect(await type(zk(1), codeBlock('security', 'Connect with TLS'))).toContain('sasl: app')
    const login = `/usr/bin/python3 <<END
from kazoo.client import KazooClient
login = dict(mechanism='DIGEST-MD5', username='app', password='app-secret')
key = 'authority/app.pem'
tls = dict(use_ssl=True, ca='authority/ca.pem', certfile=key, keyfile=key)
zk = KazooClient('zk2:2281', sasl_options=login, **tls)
zk.start(60)
print(zk.get('/secret-path')[0])
END`
    expect(await type(zk(1), login)).toContain('secret-data')
  })

  it('tells another user the status, who can read none of the secrets', async () => {
    const commands =
      'cd zookeeper/conf; test ! -r keystore.pem -a ! -r jaas.conf; zkServer.sh status'
    expect(await runAsAnotherUser(zk(2), commands)).toContain('Mode: ')
  })
})

describe('docs/backup.md', () => {
  it('makes a backup, and restores it while the servers are running', async () => {
    await type(zk(2), codeBlock('backup', 'Protect the root'))
    expect(await type(zk(2), codeBlock('backup', 'Make a backup'))).toContain('last_zxid: 0x')
    expect(await type(zk(2), 'zk-snapshot backup')).toContain('/secret-path')

    const section = 'Restore the backup while the servers are running'
    await type(zk(2), 'zkCli.sh delete /secret-path')
    await typeInTurn(codeBlock('backup', section))
    await type(zk(2), codeBlock('backup', section, 1))
    await expectSecured()
  })

  it('tries the backup beside the live server, and leaves that server alone', async () => {
    await type(zk(2), 'zkCli.sh create /after-the-backup')
    const trial = codeBlock('backup', 'Try the backup before you need it').trim()

    expect(await type(zk(2), `${trial} <<< 'ls /'`)).toContain('[hello, secret-path, zookeeper]')
    await type(zk(2), 'zkCli.sh delete /after-the-backup')
    expect(await zk(2).run('ss -ltnH')).not.toContain(':2191')
  })
})

describe('docs/reconfiguration.md', () => {
  it('replaces a server', async () => {
    await typeOnAll('chmod 600 zookeeper/conf/zoo.cfg')
    await typeInTurn(codeBlock('reconfiguration', 'Allow reconfig'))
    await type(zk(6), codeBlock('reconfiguration', 'Copy the installation'))
    await type(zk(1), codeBlock('reconfiguration', 'Copy the installation', 1))
    await type(zk(6), codeBlock('reconfiguration', 'Start the new server'))
    await type(zk(6), 'export PATH=$HOME/zookeeper/bin:$PATH')
    for (const host of [zk(6), zk(2)]) {
      const again = codeBlock('reconfiguration', 'Start the new server')
      await expectRefusal(host, again, 'zookeeper/conf zookeeper-data/myid')
    }
    members = hosts
    await leaderAmong(members)
    await type(zk(3), codeBlock('reconfiguration', 'Change the members'))
    await eventually('server 6 votes', async () => (await modeOf(zk(6))) === 'follower')
    await eventually('server 1 logs its removal', async () =>
      (await type(zk(1), 'cat zookeeper-data/*.out')).includes('Server 1 is not a member'),
    )
    await type(zk(1), codeBlock('reconfiguration', 'Stop the removed server'))
    members = hosts.slice(1)
    await expectSecured()
    await expectNewMembers()
    const key = new X509Certificate(await type(zk(6), 'cat zookeeper/conf/keystore.pem'))
    expect(key.subject).toBe('CN=zk6')
    const readable = "find zookeeper/conf -name 'zoo.cfg*' -perm /077"
    expect((await typeOnAll(readable)).join('')).toBe('')
  })
})

async function expectNewMembers(): Promise<void> {
  const voters = (await type(zk(6), 'zkCli.sh config')).match(/^server\.\d(?=.*participant)/gm)
  expect(voters).toEqual([2, 3, 4, 5, 6].map((n) => `server.${n}`))
}

/** Stops all servers, and waits until they have ended, which Apache's script does not. */
async function stopAll(zkServer: string): Promise<void> {
  await typeOnAll(`
    pid=$(cat zookeeper-data/zookeeper_server.pid)
    ${zkServer} stop
    while kill -0 $pid 2> /dev/null; do sleep 0.2; done`)
}

/** The steps after zk2 has got its folder `history`. */
async function giveHistoryToAll(zkServer: string): Promise<void> {
  const section = 'Give every server the same history'
  await type(zk(2), codeBlock('recovery', section).replace('zk1', 'zk6'))
  const printed = await typeOnAll(codeBlock('recovery', section, 1))
  expect(new Set(printed.map((text) => /^Ready.*/m.exec(text)![0])).size).toBe(1)

  await typeOnAll(`${zkServer} start`)
  await expectSecured()
  await expectNewMembers()
}

async function restoreWhileStopped(zkServer: string): Promise<void> {
  const section = 'Restore the backup while the servers are stopped'
  await type(zk(2), 'zkCli.sh delete /secret-path')
  await stopAll(zkServer)

  await type(zk(2), codeBlock('backup', section))
  await type(zk(2), codeBlock('backup', section, 1))
  await giveHistoryToAll(zkServer)
}

async function recoverFromLostQuorum(zkServer: string): Promise<void> {
  await type(zk(2), 'zkCli.sh create /before-the-loss')
  await stopAll(zkServer)
  for (const n of [4, 5, 6]) await type(zk(n), 'rm -r zookeeper-data/version-2*')

  await type(zk(2), codeBlock('recovery', 'Disaster recovery after a lost quorum'))
  await giveHistoryToAll(zkServer)
  await type(zk(6), 'zkCli.sh delete /before-the-loss')
}

describe('docs/recovery.md', () => {
  it('repairs a server with a damaged log from the others', async () => {
    const leader = await leaderAmong(members)
    const host = members.find((each) => each !== leader) as Host
    const damage =
      'for log in zookeeper-data/version-2/log.*; do echo damaged by the test > $log; done'
    await type(host, `zkServer.sh stop; ${damage}`)
    await expect(type(host, 'timeout 60 zkServer.sh start-foreground')).rejects.toThrow(
      'cannot be recovered',
    )
    await type(host, 'mv zookeeper-data/version-2 damaged; zkServer.sh start')
    await expectSecured()
  })

  it('restores the backup from before the reconfig while the servers are stopped', async () => {
    await restoreWhileStopped('zkServer.sh')
  })

  it('recovers from the loss of three disks', async () => {
    await recoverFromLostQuorum('zkServer.sh')
  })
})

describe('docs/migration.md', () => {
  const versions = () => typeOnAll('{ echo srvr >&3; head -n 1 <&3; } 3<>/dev/tcp/127.0.0.1/2181')

  it('prepares the ensemble', async () => {
    await typeOnAll(codeBlock('migration', 'Prepare a secured ensemble for Apache ZooKeeper'))
  })

  it.each(VERSIONS)(
    'moves to Apache ZooKeeper %s, recovers it, and moves back',
    async (version) => {
      const home = `${network.folder}/apache-${version}`
      installApache(version, home)
      await typeOnAll(`ln -sfn ${home} apache-zookeeper`)
      await typeInTurn(codeBlock('migration', 'Switch the servers'))
      for (const line of await versions())
        expect(line).toMatch(new RegExp(`: ${version}(?!.*scratch)`))
      await expectSecured()

      const apache = '~/apache-zookeeper/bin/zkServer.sh --config ~/zookeeper/conf'
      await restoreWhileStopped(apache)
      await recoverFromLostQuorum(apache)
      await type(zk(2), `zkCli.sh create /written-to-${version} kept`)

      await typeInTurn(codeBlock('migration', 'Switch the servers', 1))
      for (const line of await versions()) expect(line).toContain('zookeeper-from-scratch')
      await expectSecured()
      expect(await type(zk(6), `zkCli.sh get /written-to-${version}`)).toMatch(/^kept$/m)
    },
  )
})

describe('docs/containers.md', () => {
  it("has a certificate with the pods' long names, which Apache ZooKeeper checks", async () => {
    await type(zk(1), codeBlock('containers', 'Kubernetes'))
    const certificate = new X509Certificate(await type(zk(1), 'cat zookeeper-tls/truststore.pem'))
    const manifest = fs.readFileSync(`${ROOT}/deploy/kubernetes.yaml`, 'utf8')
    const pods = manifest.match(/(?<=server\.\d=)[^:]+/g) ?? []
    const names = pods.flatMap((name) => [name, `${name}.default.svc.cluster.local`])
    expect(names.filter((name) => certificate.checkHost(name))).toHaveLength(6)
    await expectRefusal(zk(1), codeBlock('containers', 'Kubernetes'), 'zookeeper-tls')
  })
})

describe('docs/monitoring.md', () => {
  const ask = async (path: string) => {
    const url = `http://127.0.0.1:9090/api/v1/${path}`
    const script = `fetch('${url}').then((r) => r.text()).then(console.log)`
    return JSON.parse(await outside.start('node', '-e', script).succeeded()).data
  }
  const isActive = (name: string) =>
    eventually(`${name} is active`, async () => JSON.stringify(await ask('alerts')).includes(name))

  it('restarts each server without a warning in its log', async () => {
    const provider = codeBlock('monitoring', 'Prometheus').trim()
    await typeOnAll(`echo ${provider} >> zookeeper/conf/zoo.cfg`)
    for (const host of members) {
      await type(host, ': > zookeeper-data/zookeeper-ada-server-$HOSTNAME.out; zkServer.sh restart')
      await leaderAmong(members)
      const log = await type(host, 'cat zookeeper-data/*.out')
      expect(log).toMatch(/Stopped.*Serving as/s)
      expect(log.match(/.* - (WARN|ERROR).*/g)).toBeNull()
    }
    await expectSecured()
  })

  it('disconnects clients for the owner of the root', async () => {
    const answer = await type(zk(2), codeBlock('monitoring', 'Spread the clients again'))
    expect(answer).toContain('connections_shed')
  })

  it('has alerts that find their metrics, and that notice stopped servers', async () => {
    const leader = await leaderAmong(members)
    const { folder } = network
    const rules = codeBlock('monitoring', 'Alerts')
    const targets = codeBlock('monitoring', 'Prometheus', 1).replace('zk1', 'zk6')
    const quickly = 'global: { scrape_interval: 2s, evaluation_interval: 2s }\n'
    fs.writeFileSync(`${folder}/zookeeper-alerts.yml`, rules)
    fs.writeFileSync(`${folder}/prometheus.yml`, quickly + targets)
    const files = [`--config.file=${folder}/prometheus.yml`, `--storage.tsdb.path=${folder}/tsdb`]
    outside.start('prometheus', ...files, '--web.listen-address=127.0.0.1:9090')
    const used = rules.match(/(?<=expr: .*)\b[a-z]+_[a-z_]+/g) ?? []
    expect(used.length).toBeGreaterThan(10)
    await eventually('Prometheus has all metrics', async () => {
      const names: string[] = await ask('label/__name__/values')
      expect(used.filter((name) => !names.includes(name))).toEqual([])
      return true
    })
    expect(await ask('alerts')).toEqual({ alerts: [] })

    const followers = members.filter((host) => host !== leader)
    await type(followers[0] as Host, 'zkServer.sh stop')
    await isActive('ZooKeeperServerDown')
    await isActive('ZooKeeperFollowerMissing')
    for (const host of followers.slice(1, 3)) await type(host, 'zkServer.sh stop')
    await isActive('ZooKeeperNotServing')
    for (const host of followers.slice(0, 3)) await type(host, 'zkServer.sh start')
    await leaderAmong(members)
  })
})
