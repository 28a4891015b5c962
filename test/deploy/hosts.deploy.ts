/** Types the manual's commands on five hosts, as a user who is not root. The tests run in order. */
import fs from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ARCHIVE, codeBlock } from './manual.ts'
import { eventually, type Host, leaderAmong, modeOf, Network } from './network.ts'

const network = new Network()
const hosts: Host[] = []
const zk = (n: number) => hosts[n - 1] as Host
const five = () => hosts.slice(0, 5)
afterAll(() => network.remove())

const UID = 4242

/** Runs commands in the user's home folder. `path` repeats the `export PATH` of the manual. */
function type(host: Host, commands: string, { uid = UID, path = true } = {}): Promise<string> {
  const PATH = `${path ? '/home/ada/zookeeper/bin:' : ''}/usr/local/bin:/usr/bin:/bin`
  const user = ['setpriv', `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups']
  const shell = ['env', '-i', '-C', '/home/ada', 'HOME=/home/ada', `PATH=${PATH}`, 'bash', '-ec']
  return host.start(...user, ...shell, commands).succeeded()
}

const typeOnAll = (commands: string) => Promise.all(five().map((host) => type(host, commands)))

/** Gives each host the user `ada`, who can use SSH between the hosts with a key made here. */
beforeAll(async () => {
  const { folder } = network
  for (let n = 1; n <= 6; n++) hosts.push(await network.add(`zk${n}`))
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
    await type(zk(1), codeBlock('install', 'Unpack and configure'), { path: false })
    for (const host of five()) {
      const start = codeBlock('install', 'Start the servers')
      expect(await type(host, start, { path: false })).toContain('STARTED')
    }
    await leaderAmong(five())
    const statuses = await typeOnAll(codeBlock('install', 'Check the ensemble'))
    const modes = statuses.map((text) => /Mode: (\w+)/.exec(text)?.[1])
    expect(modes.filter((mode) => mode !== 'follower')).toEqual(['leader'])
    expect(await type(zk(3), codeBlock('install', 'Write and read'))).toMatch(/^world$/m)
    await typeOnAll('cp zookeeper/conf/zoo.cfg plain.cfg')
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
    expect(await type(zk(6), commands, { uid: 123_456 })).toMatch(/STARTED.*STOPPED/s)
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
    await type(zk(1), codeBlock('security', 'Make certificates'))
    await typeOnAll(codeBlock('security', 'Turn on TLS'))
    await leaderAmong(five())
    expect(await type(zk(1), codeBlock('security', 'Connect with TLS'))).toContain('x509: CN=app')
  })

  it('turns on SASL for servers and clients', async () => {
    await typeOnAll(codeBlock('security', 'Turn on SASL'))
    const leader = await leaderAmong(five())
    expect(await type(leader, 'cat zookeeper-data/*.out')).toContain('has logged in as server')
    const login = `/usr/bin/python3 <<END
from kazoo.client import KazooClient
from kazoo.security import make_acl
login = dict(mechanism='DIGEST-MD5', username='app', password='app-secret')
zk = KazooClient('zk2', sasl_options=login)
zk.start(60)
print(zk.get(zk.create('/mine', b'only for app', [make_acl('sasl', 'app', all=True)]))[0])
END`
    expect(await type(zk(1), login)).toContain('only for app')
    await expect(type(zk(1), 'zkCli.sh get /mine')).rejects.toThrow(/Insufficient permission/)
  })
})

describe('docs/monitoring.md', () => {
  const ask = async (path: string) => {
    const url = `http://127.0.0.1:9090/api/v1/${path}`
    const script = `fetch('${url}').then((r) => r.text()).then(console.log)`
    return JSON.parse(await zk(6).start('node', '-e', script).succeeded()).data
  }
  const isActive = (name: string) =>
    eventually(`${name} is active`, async () => JSON.stringify(await ask('alerts')).includes(name))

  it('has alerts that find their metrics, and that notice stopped servers', async () => {
    const provider = codeBlock('monitoring', 'Prometheus').trim()
    await typeOnAll(
      `(cat plain.cfg; echo ${provider}) > zookeeper/conf/zoo.cfg; zkServer.sh restart`,
    )
    const leader = await leaderAmong(five())
    const { folder } = network
    const rules = codeBlock('monitoring', 'Alerts')
    const quickly = 'global: { scrape_interval: 2s, evaluation_interval: 2s }\n'
    fs.writeFileSync(`${folder}/zookeeper-alerts.yml`, rules)
    fs.writeFileSync(`${folder}/prometheus.yml`, quickly + codeBlock('monitoring', 'Prometheus', 1))
    const files = [`--config.file=${folder}/prometheus.yml`, `--storage.tsdb.path=${folder}/tsdb`]
    zk(6).start('prometheus', ...files, '--web.listen-address=127.0.0.1:9090')
    const used = rules.match(/(?<=expr: .*)\b[a-z]+_[a-z_]+/g) ?? []
    expect(used.length).toBeGreaterThan(10)
    await eventually('Prometheus has all metrics', async () => {
      const names: string[] = await ask('label/__name__/values')
      expect(used.filter((name) => !names.includes(name))).toEqual([])
      return true
    })
    expect(await ask('alerts')).toEqual({ alerts: [] })

    const followers = five().filter((host) => host !== leader)
    await type(followers[0] as Host, 'zkServer.sh stop')
    await isActive('ZooKeeperServerDown')
    await isActive('ZooKeeperFollowerMissing')
    for (const host of followers.slice(1, 3)) await type(host, 'zkServer.sh stop')
    await isActive('ZooKeeperNotServing')
    for (const host of followers.slice(0, 3)) await type(host, 'zkServer.sh start')
    await leaderAmong(five())
  })
})

describe('docs/reconfiguration.md', () => {
  it('replaces a server', async () => {
    for (const host of five()) {
      await type(host, codeBlock('reconfiguration', 'Allow reconfig'))
      await leaderAmong(five())
    }
    await type(zk(6), codeBlock('reconfiguration', 'Start the new server'))
    await leaderAmong(hosts)
    await type(zk(3), codeBlock('reconfiguration', 'Change the members'))
    await eventually('server 6 votes', async () => (await modeOf(zk(6))) === 'follower')
    await eventually('server 1 logs its removal', async () =>
      (await type(zk(1), 'cat zookeeper-data/*.out')).includes('Server 1 is not a member'),
    )
    await type(zk(1), codeBlock('reconfiguration', 'Stop the removed server'))
    await leaderAmong(hosts.slice(1))
    const members = (await type(zk(6), 'zkCli.sh config')).match(/^server\.\d(?=.*participant)/gm)
    expect(members).toEqual([2, 3, 4, 5, 6].map((n) => `server.${n}`))
    expect(await type(zk(6), 'zkCli.sh get /hello')).toMatch(/^world$/m)
  })
})
