import dns from 'node:dns'
import { once } from 'node:events'
import net from 'node:net'
import { afterEach, expect, it, vi } from 'vitest'
import { PortListener, warnOfLoopback } from '../../src/node/net/port-listener.ts'
import { resolveIpv6First } from '../support/ipv6-first.ts'

afterEach(() => {
  vi.restoreAllMocks()
})

it('listens at the IPv4 address of a name that also has an IPv6 address', async () => {
  resolveIpv6First()
  const server = net.createServer()
  const listener = new PortListener(
    server,
    { host: 'localhost', number: 0, backlog: -1, retries: 0 },
    dns.lookup,
    () => undefined,
  )
  await once(server, 'listening')
  expect((server.address() as net.AddressInfo).address).toBe('127.0.0.1')
  listener.close()
})

it('says so when the name of its host is not known', async () => {
  const unknown = Object.assign(new Error('getaddrinfo ENOTFOUND zk3'), { code: 'ENOTFOUND' })
  const lookup = (...all: readonly unknown[]) => (all.at(-1) as (error: Error) => void)(unknown)
  vi.spyOn(dns, 'lookup').mockImplementation(lookup as unknown as typeof dns.lookup)
  const where = { host: 'zk3', number: 3888, backlog: -1, retries: 0 }
  const failure = await new Promise(
    (tell) => new PortListener(net.createServer(), where, dns.lookup, tell),
  )
  expect(failure).toBe(
    'port 3888 of zk3: this machine does not know this name: add it to /etc/hosts or to DNS',
  )
})

it('warns if the host name resolves to 127.0.1.1, as Debian sets it up', () => {
  expect(warnOfLoopback('zk1', '127.0.1.1')).toMatch(
    /^zk1 means 127.0.1.1 on this machine, so other machines cannot connect to this server: /,
  )
  for (const [host, address] of [
    ['zk1', '10.0.0.1'],
    ['127.0.0.1', '127.0.0.1'],
    ['localhost', '127.0.0.1'],
    ['0.0.0.0', '::'],
  ] as const)
    expect(warnOfLoopback(host, address)).toBeNull()
})
