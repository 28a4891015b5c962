/**
 * `zookeeper-from-scratch/testing` as a Node developer uses it: whole ensembles in the test's own
 * process.
 */
import { once } from 'node:events'
import net from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createClient as packagedClient } from 'zookeeper-from-scratch'
import { startEnsemble as packagedEnsemble } from 'zookeeper-from-scratch/testing'
import { createClient, isKeeperError } from '../../src/index.ts'
import { Lock } from '../../src/recipes/index.ts'
import { startEnsemble } from '../../src/testing.ts'
import { until } from '../../tools/servers.ts'

describe('startEnsemble', () => {
  it('starts servers that a client can use, and stops them again', async () => {
    const ensemble = await startEnsemble({ servers: 3 })
    const { connectString } = ensemble
    const zk = createClient({ servers: connectString })
    await zk.create('/a', { data: 'first' })
    expect(new TextDecoder().decode((await zk.getData('/a')).data ?? undefined)).toBe('first')
    expect(
      ensemble.servers.map(({ mode }) => mode).sort((a, b) => ((a ?? '') < (b ?? '') ? -1 : 1)),
    ).toEqual(['follower', 'follower', 'leader'])
    await zk[Symbol.asyncDispose]()
    await ensemble[Symbol.asyncDispose]()
    expect(ensemble.servers.some(({ isRunning }) => isRunning)).toBe(false)
  })

  it('is exported under the name of the package', () => {
    expect(packagedEnsemble).toBe(startEnsemble)
    expect(packagedClient).toBe(createClient)
  })

  it('starts a standalone server', async () => {
    await using ensemble = await startEnsemble({ servers: 1 })
    expect((await ensemble.leader()).mode).toBe('standalone')
    await using zk = createClient({ servers: ensemble.connectString })
    await zk.create('/a')
  })

  it('rejects invalid sizes', async () => {
    await expect(startEnsemble({ servers: 0 })).rejects.toThrow('from 1 to 9 servers')
    await expect(startEnsemble({ servers: 1, observers: 1 })).rejects.toThrow('at least two voters')
  })

  it.each([1, 3])(
    'rejects if another program has a port of %i servers, and leaves none running',
    async (servers) => {
      const open = (port: number) =>
        new Promise<net.Server>((resolve, reject) => {
          const server = net.createServer().once('error', reject)
          server.listen(port, '127.0.0.1', () => resolve(server))
        })
      const other = await open(0)
      const reserved = await Promise.all(Array.from({ length: servers - 1 }, () => open(0)))
      const ports = [other, ...reserved].map((server) => (server.address() as net.AddressInfo).port)
      await Promise.all(reserved.map((server) => new Promise((resolve) => server.close(resolve))))
      try {
        await expect(startEnsemble({ servers, ports })).rejects.toThrow(
          `port ${ports[0]} of 127.0.0.1 is taken by another program`,
        )
        for (const port of ports.slice(1)) (await open(port)).close()
      } finally {
        other.close()
      }
    },
  )

  it('reports a server that cannot restart', async () => {
    await using ensemble = await startEnsemble({ servers: 1 })
    const only = ensemble.server(1)
    await only.stop()
    const other = net.createServer().listen(Number(only.address.split(':')[1]), '127.0.0.1')
    await until('the port is taken', () => other.listening)
    only.start()
    await expect(ensemble.serving()).rejects.toThrow('server 1 has ended: ')
    expect(only.isRunning).toBe(false)
    await new Promise((resolve) => other.close(resolve))
    only.start()
    expect(await ensemble.serving()).toBe(only)
  })

  it('may have observers', async () => {
    await using ensemble = await startEnsemble({ servers: 3, observers: 1 })
    expect(ensemble.server(4).mode).toBe('observer')
    expect(() => ensemble.server(5)).toThrow(RangeError)
  })

  it('survives the kill of its leader, which comes back with its data', async () => {
    await using ensemble = await startEnsemble()
    await using zk = createClient({ servers: ensemble.connectString })
    await zk.create('/kept')
    const first = await ensemble.leader()
    await first.kill()
    const second = await ensemble.leader()
    expect(second).not.toBe(first)
    await until('the client is back', async () =>
      zk.create('/later').then(
        () => true,
        (error) => isKeeperError(error, 'NODEEXISTS'),
      ),
    )
    first.start()
    await ensemble.serving()
    await using other = createClient({ servers: first.address })
    await other.sync('/')
    expect([...(await other.getChildren('/')).children].sort((a, b) => (a < b ? -1 : 1))).toEqual([
      'kept',
      'later',
      'zookeeper',
    ])
  })

  it('stops and restarts a server cleanly', async () => {
    await using ensemble = await startEnsemble({ servers: 1 })
    const only = ensemble.server(1)
    await using zk = createClient({ servers: ensemble.connectString })
    await zk.create('/kept')
    await only.stop()
    expect(only).toMatchObject({ isRunning: false, mode: null })
    only.start()
    await ensemble.serving()
    await only.restart()
    await ensemble.serving()
    expect(await zk.exists('/kept')).toMatchObject({ stat: {} })
  })

  it('a kill during stop or restart leaves the server stopped', async () => {
    const ensemble = await startEnsemble({ servers: 1 })
    const only = ensemble.server(1)
    const stopping = only.stop()
    await only.kill()
    only.start()
    await stopping
    expect(await ensemble.serving()).toBe(only)
    const restarting = only.restart()
    await ensemble.close()
    await restarting
    expect(only.isRunning).toBe(false)
  })

  it('expires a session on every server, and its client learns it', async () => {
    await using ensemble = await startEnsemble()
    const zk = createClient({ servers: ensemble.connectString })
    await zk.create('/gone', { mode: 'EPHEMERAL' })
    const { sessionId } = zk.state()
    await ensemble.expireSession(sessionId)
    await until('the client knows', () => zk.state().session === 'LOST')
    await using other = createClient({ servers: ensemble.connectString })
    expect((await other.exists('/gone')).stat).toBeNull()
  })

  it('cuts a leader off: the others go on, and it rejoins when the partition heals', async () => {
    await using ensemble = await startEnsemble()
    const first = await ensemble.leader()
    first.partition()
    await until('another leads', () =>
      ensemble.servers.some((server) => server !== first && server.mode === 'leader'),
    )
    await until('the cut off leader knows', () => first.mode === null)
    first.heal()
    await ensemble.serving()
    expect(first.mode).toBe('follower')
  })

  it('cuts off one client, whose lock then passes to another client', async () => {
    await using ensemble = await startEnsemble({ servers: 1, tickTime: 50 })
    const proxy = await ensemble.createProxy()
    await using holder = createClient({ servers: proxy.connectString, timeout: 1000 })
    await using other = createClient(ensemble.connectString)
    const lease = await new Lock(holder, '/lock').acquire()
    const work = lease.whileHeld
    proxy.partition()
    await new Lock(other, '/lock').acquire()
    expect([work.aborted, lease.isHeld]).toEqual([true, false])
    proxy.heal()
    await lease.ended()
  })

  it('delivers the requests of a short partition when it heals', async () => {
    await using ensemble = await startEnsemble({ servers: 1 })
    const proxy = await ensemble.createProxy()
    await using zk = createClient(proxy.connectString)
    await using other = createClient(ensemble.connectString)
    await zk.connected()
    proxy.partition()
    const creating = zk.create('/late')
    await other.sync()
    expect((await other.exists('/late')).stat).toBeNull()
    proxy.heal()
    await creating
  })

  it('takes the settings of zoo.cfg', async () => {
    const settings = { maxSessionTimeout: 5000, 'znode.container.checkIntervalMs': 20 }
    await using ensemble = await startEnsemble({ servers: 1, settings })
    await using zk = createClient(ensemble.connectString)
    expect((await zk.connected()).timeout).toBe(5000)
    await new Lock(zk, '/order', { container: true }).do(() => undefined)
    await until('the container is gone', async () => (await zk.exists('/order')).stat === null)
  })

  it('rejects an invalid setting, and warns about a misspelled one', async () => {
    await expect(startEnsemble({ settings: { syncLimit: 'soon' } })).rejects.toThrow('syncLimit')
    const warned = once(process, 'warning')
    await (await startEnsemble({ servers: 1, settings: { maxClientCnxn: 1 } })).close()
    expect(String(await warned)).toContain('maxClientCnxns')
  })

  it('names each unknown setting once, even where zoo.cfg could hold a password', async () => {
    const warnings: string[] = []
    const collect = ({ message }: Error) => void warnings.push(message)
    process.on('warning', collect)
    onTestFinished(() => void process.off('warning', collect))

    const settings = {
      ordinary: 1,
      'DigestAuthenticationProvider.superDigest': 'super:AAAAAAAAAAAAAAAAAAAAAAAAAAA=',
      afterSecret: 'hunter2',
      empty: '',
      afterEmpty: 1,
    }
    await (await startEnsemble({ servers: 1, settings })).close()

    const named = warnings.flatMap((warning) => /(\w+) is not a setting/.exec(warning)?.[1] ?? [])
    expect(named).toEqual(['ordinary', 'afterSecret', 'empty', 'afterEmpty'])
    expect(warnings.join()).not.toContain('hunter2')
  })

  it('lets a partitioned server serve stale reads, except after a sync', async () => {
    await using ensemble = await startEnsemble()
    const leader = await ensemble.leader()
    const behind = ensemble.servers.find((server) => server !== leader) as typeof leader
    await using writer = createClient({ servers: leader.address })
    await using reader = createClient({ servers: behind.address })
    await using bystander = createClient({ servers: behind.address })
    const read = async (zk: typeof reader) =>
      new TextDecoder().decode((await zk.getData('/a')).data ?? undefined)
    await writer.create('/a', { data: 'old' })
    await reader.sync('/a')
    behind.partition()
    await writer.setData('/a', 'new')
    expect(await read(reader)).toBe('old')
    const readInSync = reader.sync('/a').then(() => read(reader))
    expect(await read(bystander)).toBe('old')
    behind.heal()
    expect(await readInSync).toBe('new')
  })
})
