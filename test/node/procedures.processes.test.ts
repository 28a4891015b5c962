/**
 * Types the blocks of docs/backup.md and docs/recovery.md. Each server has a home folder, one shell
 * and a `dataLogDir`. Only the ports and the list of hosts are edited, and `scp` copies locally.
 */
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createClient } from '../../src/index.ts'
import { root } from '../../tools/root.ts'
import { Ensemble, freePort, type Server } from '../../tools/servers.ts'
import { codeBlock, OperatorShell } from '../support/manual.ts'

const RESTORE = 'Restore the backup while the servers are stopped'
const GIVE = 'Give every server the same history'
const MAKE_BACKUP = codeBlock('backup', 'Make a backup')
const PREPARE_BACKUP = codeBlock('backup', RESTORE)
const ADD_EPOCHS = codeBlock('backup', RESTORE, 1)
const PREPARE_SURVIVOR = codeBlock('recovery', 'Disaster recovery after a lost quorum')
const SEND = codeBlock('recovery', GIVE)
const REPLACE = codeBlock('recovery', GIVE, 1)

/** An ensemble, and its operator. */
class Hosts {
  readonly ensemble: Ensemble
  private readonly shells = new Map<Server, OperatorShell>()
  private readonly adminPorts = new Map<Server, number>()
  private highestZxid = 0n

  private constructor(ensemble: Ensemble) {
    this.ensemble = ensemble
  }

  static async prepare(count: number): Promise<Hosts> {
    const options = { tickTime: 2000, extra: { preAllocSize: 64 } }
    const hosts = new Hosts(await Ensemble.prepare(Array(count).fill('ours'), options))
    onTestFinished(async () => {
      await Promise.all([...hosts.shells.values()].map((shell) => shell.close()))
      await hosts.ensemble[Symbol.asyncDispose]()
    })

    for (const server of hosts.ensemble.servers) await hosts.install(server)
    return hosts
  }

  private async install(server: Server): Promise<void> {
    const home = server.folder
    const adminPort = await freePort()
    this.adminPorts.set(server, adminPort)
    server.configure({
      dataLogDir: `${home}/logs`,
      'admin.enableServer': 'true',
      'admin.serverAddress': '127.0.0.1',
      'admin.serverPort': adminPort,
    })

    const env = { HOME: home, PATH: process.env['PATH'] }
    this.shells.set(server, new OperatorShell(['bash', '--norc'], { cwd: home, env }))
    await this.type(
      server,
      `mkdir -p logs zookeeper/conf
      ln -s ~/zoo.cfg zookeeper/conf
      zk-log() { node '${root}/bin/zk-log.js' "$@"; }
      hostname() { echo ${server.sid}; }
      scp() { cp "$1" ~/../"\${2%:}"; }`,
    )
  }

  type(server: Server, block: string): Promise<string> {
    const names = this.ensemble.servers.map(({ sid }) => sid).join(' ')
    const edited = block
      .replace('zk1 zk2 zk3 zk4 zk5', names)
      .replace(':8080/', `:${this.adminPorts.get(server)}/`)
    return this.shells.get(server)!.type(edited)
  }

  /** The last steps of both procedures, without the start. */
  async giveHistoryOf(chosen: Server): Promise<void> {
    await this.type(chosen, SEND)

    const lines = new Set<string>()
    for (const server of this.ensemble.servers)
      lines.add(/^Ready.*/m.exec(await this.type(server, REPLACE))![0])
    expect(lines.size).toBe(1)
  }

  /** Kills all servers, and starts these. */
  async runOnly(...servers: Server[]): Promise<void> {
    await this.killAll()
    for (const server of servers) server.start()
    await this.ensemble.serving()
  }

  async killAll(): Promise<void> {
    await Promise.all(this.ensemble.servers.map((server) => server.kill()))
  }

  async replaceDisks(...servers: Server[]): Promise<void> {
    await this.killAll()
    for (const server of servers) await this.type(server, 'rm -r {data,logs}/version-2*')
  }

  /** Creates a znode, and checks that its zxid is higher than all earlier ones. */
  async create(server: Server, path: string): Promise<void> {
    await using zk = createClient(server.address)
    const { stat } = await zk.create(path)

    expect(stat.czxid, `the zxid of ${path}`).toBeGreaterThan(this.highestZxid)
    this.highestZxid = stat.czxid
  }

  /** Checks the znodes below the root on every running server. */
  async expectZnodes(...names: string[]): Promise<void> {
    for (const { address } of this.ensemble.servers.filter(({ running }) => running)) {
      await using zk = createClient(address)
      const { children } = await zk.getChildren('/')
      expect(children.toSorted()).toEqual([...names, 'zookeeper'].toSorted())
    }
  }

  /** Types a block that must fail, and must leave every file of the host as it is. */
  async expectRefusal(server: Server, block: string, message: string): Promise<void> {
    const files = () => this.type(server, 'find . -type f -exec cksum {} + -o -print | sort')
    const before = await files()

    await expect(this.type(server, block)).rejects.toThrow(message)
    expect(await files()).toBe(before)
  }
}

describe.runIf(process.platform === 'linux')('the manual, on Linux', { timeout: 240_000 }, () => {
  it('restores a backup beside new disks, and a second time', async () => {
    const hosts = await Hosts.prepare(3)
    const [survivor, second, third] = hosts.ensemble.servers as [Server, Server, Server]
    const restore = async () => {
      await hosts.type(survivor, PREPARE_BACKUP)
      await hosts.type(survivor, ADD_EPOCHS)
      await hosts.giveHistoryOf(survivor)
    }

    // The second backup comes too soon, and must not spoil the first.
    await hosts.runOnly(survivor, second)
    await hosts.create(survivor, '/backed-up')
    await hosts.type(survivor, MAKE_BACKUP)
    await hosts.create(survivor, '/after-the-backup')
    await expect(hosts.type(survivor, MAKE_BACKUP)).rejects.toThrow('429')

    // The lost servers begin an epoch that the survivor misses.
    await hosts.runOnly(second, third)
    await hosts.create(second, '/on-the-lost-disks')
    await hosts.replaceDisks(second, third)

    // The worst order: the new machines elect a leader among themselves.
    await restore()
    await hosts.runOnly(second, third)
    await hosts.create(second, '/first-attempt')
    await hosts.runOnly(survivor, second)
    await hosts.expectZnodes('backed-up', 'first-attempt')
    await expect(hosts.type(second, REPLACE)).rejects.toThrow('the server is running')

    await hosts.killAll()
    await hosts.expectRefusal(second, REPLACE, 'history.tgz is outdated')
    await restore()
    await hosts.runOnly(second, third)
    await hosts.create(third, '/second-attempt')
    await hosts.runOnly(survivor, second)
    await hosts.expectZnodes('backed-up', 'second-attempt')

    // The survivor's first history is still there.
    await hosts.type(survivor, 'grep -q /after-the-backup logs/version-2.*/log.*')
  })

  it('gives five servers the history of the best survivor, and a second time', async () => {
    const hosts = await Hosts.prepare(5)
    const [behind, best, ...lost] = hosts.ensemble.servers as [
      Server,
      Server,
      Server,
      Server,
      Server,
    ]
    const currentEpochOf = async (survivor: Server) => {
      const printed = await hosts.type(survivor, PREPARE_SURVIVOR)
      expect(printed).toMatch(/transactions, 0x\w+ to 0x\w+/)
      return Number(/currentEpoch:(\d+)/.exec(printed)![1])
    }

    // A bare quorum runs at each write, so all of its servers have logged that write.
    await hosts.runOnly(behind, best, lost[0])
    await hosts.create(best, '/on-both')
    await hosts.runOnly(best, lost[0], lost[1])
    await hosts.create(best, '/on-the-best')
    await hosts.runOnly(...lost)
    await hosts.create(lost[0], '/on-neither')
    await hosts.replaceDisks(...lost)

    // The worst order: the new machines elect a leader among themselves.
    expect(await currentEpochOf(best)).toBeGreaterThan(await currentEpochOf(behind))
    await hosts.giveHistoryOf(best)
    await hosts.runOnly(...lost)
    await hosts.create(lost[0], '/first-attempt')
    await hosts.runOnly(behind, best, lost[0])
    await hosts.expectZnodes('on-both', 'on-the-best', 'first-attempt')

    // This survivor still has the folder `history` from the first attempt.
    await hosts.replaceDisks(...lost)
    await hosts.type(behind, PREPARE_SURVIVOR)
    await hosts.giveHistoryOf(behind)
    await hosts.runOnly(...lost)
    await hosts.create(lost[0], '/second-attempt')
    await hosts.runOnly(behind, best, lost[0])
    await hosts.expectZnodes('on-both', 'on-the-best', 'first-attempt', 'second-attempt')
  })

  /** A host that has a backup from epoch 5, and files that no server has to read. */
  async function stoppedHost(epochs: { accepted: number; current: number }) {
    const hosts = await Hosts.prepare(1)
    const server = hosts.ensemble.server(1)
    await hosts.type(
      server,
      `mkdir {data,logs}/version-2
      echo old | tee data/version-2/snapshot.0 > logs/version-2/log.1
      printf ${epochs.accepted} > data/version-2/acceptedEpoch
      printf ${epochs.current} > data/version-2/currentEpoch
      printf new > backup
      printf 'last_zxid: 0x0000000500000002\\r\\nsnapshot_size: 3\\r\\n' > headers`,
    )
    return { hosts, server }
  }

  it.each([
    [{ accepted: 6, current: 5 }, ['acceptedEpoch', 'currentEpoch']],
    [{ accepted: 6, current: 4 }, ['acceptedEpoch']],
    [{ accepted: 4, current: 4 }, []],
  ])('gives a backup no epoch file that is older than itself: %j', async (epochs, files) => {
    const { hosts, server } = await stoppedHost(epochs)

    await hosts.type(server, PREPARE_BACKUP + ADD_EPOCHS)
    await hosts.giveHistoryOf(server)

    expect(fs.readdirSync(`${server.dataDir}/version-2`)).toEqual([...files, 'snapshot.500000002'])
    expect(fs.readdirSync(`${server.folder}/logs/version-2`)).toEqual([])
  })

  /** Like Apache ZooKeeper 3.8, it answers an unknown command with status 200. Returns its port. */
  async function listenAt(address: string): Promise<number> {
    const listener = http.createServer((_, response) => response.end('Unknown command: snapshot'))
    await once(listener.listen(0, address), 'listening')
    onTestFinished(() => void listener.close())
    return (listener.address() as AddressInfo).port
  }

  it('does not take an error text for a backup', async () => {
    const { hosts, server } = await stoppedHost({ accepted: 5, current: 5 })
    const block = MAKE_BACKUP.replace('8080', String(await listenAt('127.0.0.1')))

    await expect(hosts.type(server, block)).rejects.toThrow('is not a backup')
    expect(await hosts.type(server, 'cat backup')).toBe('new')
  })

  it.each(['127.0.0.2', '[::ffff:127.0.0.2]'])('notices a server that runs on %s', async (host) => {
    const { hosts, server } = await stoppedHost({ accepted: 5, current: 5 })
    await hosts.type(server, PREPARE_BACKUP + ADD_EPOCHS + SEND)

    const lines = `'clientPortAddress=${host}' clientPort=${await listenAt('127.0.0.2')}`
    await hosts.type(server, `printf '\\n%s' ${lines} >> zoo.cfg`)
    await hosts.expectRefusal(server, REPLACE, 'the server is running')
  })

  it.each([
    ['rm backup', 'backup: No such file', PREPARE_BACKUP],
    ['rm headers', 'headers: No such file', PREPARE_BACKUP],
    ['truncate -s 2 backup', 'does not match', PREPARE_BACKUP],
    ['rm data/version-2/*Epoch', 'acceptedEpoch', ADD_EPOCHS],
    ['rm -r data/version-2', 'snapshot.*', PREPARE_SURVIVOR],
    ['rm -r logs/version-2', 'logs/version-2', PREPARE_SURVIVOR],
    ['rm -r history', 'history: No such file', SEND],
    ['rm history/snapshot.*', 'snapshot.*', SEND],
    ['rm history.tgz', 'history.tgz: No such file', REPLACE],
    ['truncate -s -9 history.tgz', 'unexpected end of file', REPLACE],
    ['export ZOOCFGDIR=typo', 'zoo.cfg: No such file', REPLACE],
    ['rm -r logs', 'you cannot write', REPLACE],
  ])('changes nothing after `%s`', async (mistake, message, block) => {
    const { hosts, server } = await stoppedHost({ accepted: 5, current: 5 })
    await hosts.type(server, PREPARE_BACKUP + ADD_EPOCHS + SEND)

    await hosts.type(server, mistake)
    await hosts.expectRefusal(server, block, message)
  })
})
