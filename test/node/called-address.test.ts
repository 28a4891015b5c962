/**
 * The AdminServer respects a client port that is bound to one address. Real callers on other hosts
 * are in `test/deploy/admin-address.deploy.ts`.
 */
import fs from 'node:fs'
import os from 'node:os'
import { afterAll, afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { isAtOtherAddress, trackClientAddresses } from '../../src/node/admin/called-address.ts'
import { Network } from '../../src/node/net/network.ts'
import { DEFAULT_SOCKETS } from '../../src/node/net/port-listener.ts'
import { NO_TLS } from '../../src/node/security/tls.ts'
import { createPeer, type PeerEvent } from '../../src/peer/index.ts'
import { digestId } from '../../src/tree/index.ts'
import { until } from '../../tools/servers.ts'
import { tempFolder } from '../../tools/temp-folder.ts'
import { loadWith } from '../support/tls-port.ts'

const PRIVATE = '192.0.2.1'
const PUBLIC = '198.51.100.1'
const STRANGER = '203.0.113.1'

const folder = tempFolder('zk-called-address-')
afterAll(() => fs.rmSync(folder, { recursive: true }))
afterEach(() => void vi.restoreAllMocks())

describe('a request', () => {
  const call = (remoteAddress: string, localAddress: string, listenAddress = '::') => ({
    remoteAddress,
    localAddress,
    listenAddress,
  })

  it.each([
    ['from another host', call(STRANGER, PUBLIC), [PRIVATE]],
    ['on a machine without IPv6', call(STRANGER, PUBLIC, '0.0.0.0'), [PRIVATE]],
    ['over IPv6', call('2001:db8::9', '2001:db8::1'), [PRIVATE]],
    ['if the client port has a name for loopback', call(STRANGER, PUBLIC), ['127.0.1.1']],
    ['if no client port is open', call(STRANGER, PUBLIC), []],
  ])('is at another address %s', (_, request, clientAddresses) => {
    expect(isAtOtherAddress(request, clientAddresses)).toBe(true)
  })

  it.each([
    ['if the client port is open everywhere', call(STRANGER, PUBLIC), ['::']],
    ["at a client port's address", call(STRANGER, PRIVATE), ['127.0.0.1', PRIVATE]],
    ['at admin.serverAddress', call(STRANGER, PUBLIC, PUBLIC), [PRIVATE]],
    ['over loopback', call('127.0.0.1', '127.0.1.1'), [PRIVATE]],
    ['from the address that it calls', call(PUBLIC, PUBLIC), [PRIVATE]],
  ])('is not at another address %s', (_, request, clientAddresses) => {
    expect(isAtOtherAddress(request, clientAddresses)).toBe(false)
  })

  it("is from this machine if it has the address of one of the machine's networks", () => {
    const lo = [{ address: STRANGER, internal: true }]
    const eth0 = [{ address: PRIVATE, internal: false }]
    vi.spyOn(os, 'networkInterfaces').mockReturnValue({ lo, eth0 } as never)

    expect(isAtOtherAddress(call(PRIVATE, PUBLIC), [PRIVATE])).toBe(false)
    expect(isAtOtherAddress(call(STRANGER, PUBLIC), [PRIVATE])).toBe(true)
  })

  it('is judged even if the interfaces cannot be listed', () => {
    vi.spyOn(os, 'networkInterfaces').mockImplementation(() => {
      throw new Error('uv_interface_addresses returned Unknown system error 97')
    })

    expect(isAtOtherAddress(call(STRANGER, PUBLIC), [PRIVATE])).toBe(true)
  })
})

describe("the client ports' addresses", () => {
  it('come from the settings until the port opens, and then from its socket', async () => {
    const events: PeerEvent[] = []
    const deliver = (event: PeerEvent) => void events.push(event)
    const network = new Network(deliver, () => undefined, -1, DEFAULT_SOCKETS, NO_TLS, null)
    onTestFinished(() => network.closeAll())

    const { peer } = loadWith(folder, {
      clientPort: '2181',
      clientPortAddress: '[2001:DB8:0:0::1]',
    })
    const addresses = await trackClientAddresses(peer, network)
    expect(addresses()).toEqual(['2001:db8::1'])

    network.listen('client', 'localhost', 0)
    await until('the port is open', () => events.length > 0)
    expect(addresses()).toEqual(['127.0.0.1'])

    // This is what remains after a reconfig to an address that cannot be used.
    network.unlisten('client')
    expect(addresses()).toEqual([])
  })

  it('include the secure port, and resolve its name', async () => {
    const { peer } = loadWith(folder, {})
    const settings = { ...peer, secureClientPort: 2281, secureClientPortAddress: 'localhost' }
    const addresses = await trackClientAddresses(settings, { addressesOf: () => null })

    expect(addresses()).toEqual(['127.0.0.1'])
  })
})

describe.each(['client', 'root', 'readAll'] as const)('a command that needs "%s"', (needs) => {
  function ask(authorization: string | undefined, isAtOtherAddress: boolean) {
    const { peer } = loadWith(folder, {
      'DigestAuthenticationProvider.superDigest': digestId(Buffer.from('super:pw'), 'SHA1'),
    })
    const caller = { remoteAddress: STRANGER, hasOpenClientPort: true, isAtOtherAddress }
    return createPeer(peer).authorize({ ...caller, authorization, needs })
  }

  it('is refused at another address, with the reason', () => {
    const error = expect.stringContaining('No client port listens at the address')

    expect(ask(undefined, true)).toEqual({ status: 401, error })
    expect(ask('digest any:thing', true)).toEqual({ status: 403, error })
  })

  it("is granted to the superuser there, and to any login at the client port's address", () => {
    expect(ask('digest super:pw', true).status).toBe(200)
    expect(ask('digest any:thing', false).status).toBe(200)
  })
})
