/** The text of a configuration, which operators write and servers send to each other. */
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  ConfigurationError,
  configurationOf,
  formatConfiguration,
  hashMapOrder,
  parseConfiguration,
  parseServerLine,
  type QuorumServer,
  sameMembers,
} from '../../src/quorum/index.ts'
import { S1, S2, S3, S7 } from '../support/sids.ts'
import { THREE_LINES, THREE_SERVERS, threeServersAnd } from '../support/three-servers.ts'

describe('a server line', () => {
  test('has the sid, the host, the quorum port, the election port and the type', () => {
    const { servers } = parseConfiguration(THREE_LINES)

    expect([...servers.keys()]).toEqual([S1, S2, S3])
    expect(servers.get(S2)).toEqual({
      id: S2,
      addresses: [{ host: '127.0.0.1', quorumPort: 24012, electionPort: 24022 }],
      type: 'participant',
      clientAddress: null,
      secureClientAddress: null,
    })
  })

  test('without a type describes a participant', () => {
    expect(parseServerLine('server.7', 'zoo7:2888:3888')).toMatchObject({
      id: S7,
      type: 'participant',
      clientAddress: null,
    })
  })

  test('may have its type in capitals', () => {
    expect(parseServerLine('server.7', 'zoo7:2888:3888:OBSERVER;2181').type).toBe('observer')
  })

  test('may have a client port without a host, which means all interfaces', () => {
    const { clientAddress } = parseServerLine('server.7', 'zoo7:2888:3888;2181')

    expect(clientAddress).toEqual({ host: '0.0.0.0', port: 2181 })
  })

  test('may have an empty host before a client port, which means loopback', () => {
    expect(parseServerLine('server.7', 'zoo7:2888:3888;:2181;:2281')).toMatchObject({
      clientAddress: { host: '127.0.0.1', port: 2181 },
      secureClientAddress: { host: '127.0.0.1', port: 2281 },
    })
  })

  test('may have a second client address, for TLS', () => {
    expect(parseServerLine('server.7', 'zoo7:2888:3888;zoo:2181;2281')).toMatchObject({
      clientAddress: { host: 'zoo', port: 2181 },
      secureClientAddress: { host: '0.0.0.0', port: 2281 },
    })
  })

  test('may have IPv6 addresses in brackets', () => {
    expect(parseServerLine('server.7', '[2001:db8::1]:2888:3888;[::1]:2181')).toMatchObject({
      addresses: [{ host: '2001:db8::1', quorumPort: 2888, electionPort: 3888 }],
      clientAddress: { host: '::1', port: 2181 },
    })
  })

  test('may have several addresses, separated by |', () => {
    expect(parseServerLine('server.7', 'a:1:2:observer|b:3:4:observer')).toMatchObject({
      type: 'observer',
      addresses: [{ host: 'a' }, { host: 'b' }],
    })
  })

  test('replaces an earlier line for the same server', () => {
    const { servers } = threeServersAnd('server.1=other:1:2')

    expect(servers.get(S1)?.addresses).toMatchObject([{ host: 'other' }])
  })
})

describe('the version', () => {
  test('is hexadecimal, because it is a zxid', () => {
    expect(threeServersAnd('version=0').version).toBe(0n)
    expect(threeServersAnd('version=100000000').version).toBe(0x100000000n)
  })

  test('is 0 if its line is missing', () => {
    expect(THREE_SERVERS.version).toBe(0n)
  })
})

describe('a malformed text', () => {
  test.each([
    ['server.x=a:1:2', /line 1: server\.x: "x" is not a number/],
    ['server.1=a:1:2:king', /line 1: server\.1: king is neither participant nor observer/],
    ['server.1=a:1:2:observer|b:1:2:participant', /cannot be participant and observer/],
    ['server.1=a:2888:2888', /quorum and election port must differ/],
    ['server.1=a:2888:70000', /70000 is not a port/],
    ['server.1=a:2888:65536', /65536 is not a port/],
    ['server.1=a:2888:http', /http is not a port/],
    ['server.1=:2888:3888', /expected host:quorumPort:electionPort/],
    ['server.1=a:2888:3888:observer:2181', /expected host:quorumPort:electionPort/],
    ['server.1=a:2888:3888;1:2:3', /is not \[host:\]clientPort/],
    ['server.1=a:2888:3888;1;2;3', /more than two client addresses/],
    ['server.1=[::1:2888:3888', /lacks the "\]:"/],
    ['tickTime=2000', /line 1: tickTime: unrecognised parameter/],
  ])('is refused with the reason: %s', (text, message) => {
    expect(() => parseConfiguration(text)).toThrow(ConfigurationError)
    expect(() => parseConfiguration(text)).toThrow(message)
  })

  test.each([
    ['server.4=a:1', /line 4: server\.4=a:1: expected host:quorumPort:electionPort/],
    ['version=xyz', /line 4: version=xyz/],
    ['version=ffffffffffffffff', /line 4: version=ffff/],
    ['group.1=1:2:3\nweight.1=-1', /line 5: weight\.1=-1/],
  ])('is refused with the number of the wrong line: %j', (lines, message) => {
    expect(() => threeServersAnd(lines)).toThrow(ConfigurationError)
    expect(() => threeServersAnd(lines)).toThrow(message)
  })

  // The text may come from the network, and any other error would stop the server.
  test('never causes another error than a ConfigurationError', () => {
    const anyToken = fc.constantFrom(
      'server.',
      'group.',
      'weight.',
      'version',
      ...'=:12;|[]\n\\#a ',
    )

    fc.assert(
      fc.property(fc.array(anyToken, { maxLength: 40 }), (tokens) => {
        try {
          parseConfiguration(tokens.join(''))
        } catch (error) {
          expect(error).toBeInstanceOf(ConfigurationError)
        }
      }),
    )
  })
})

describe('the text that a server writes', () => {
  test('is byte for byte that of a captured Apache server, without a final line feed', () => {
    const captured = `${THREE_LINES}\nversion=0`

    expect(captured).toHaveLength(138)
    expect(formatConfiguration(parseConfiguration(captured))).toBe(captured)
  })

  test.each([
    ['sorts addresses by host', 'server.1=b:1:2|a:3:4', 'server.1=a:3:4|b:1:2:participant'],
    ['spells out the defaults', 'server.2=c:1:2;2181', 'server.2=c:1:2:participant;0.0.0.0:2181'],
    ['keeps both client addresses', 'server.4=d:1:2;e:5;f:6', 'server.4=d:1:2:participant;e:5;f:6'],
    ['has the version in hexadecimal', 'version=a0', 'version=a0'],
  ])('%s', (_, read, written) => {
    expect(formatConfiguration(threeServersAnd(read)).split('\n')).toContain(written)
  })

  test('leaves the client address empty if there is only one for TLS', () => {
    const line = 'server.3=[::1]:1:2:observer;;s:2281'

    expect(formatConfiguration(threeServersAnd(line)).split('\n')).toContain(line)
  })

  test('lists the groups in order, and then the weight of every voter', () => {
    const configuration = threeServersAnd('group.2=3', 'group.1=2:1', 'weight.2=5')

    expect(formatConfiguration(configuration).split('\n')).toEqual([
      ...THREE_LINES.split('\n'),
      'group.1=1:2',
      'group.2=3',
      'weight.1=1',
      'weight.2=5',
      'weight.3=1',
      'version=0',
    ])
  })

  test('is read back as the same configuration', () => {
    const anyServers = fc.uniqueArray(anyServer(), {
      minLength: 2,
      maxLength: 20,
      selector: ({ id }) => id,
    })
    const anyVersion = fc.bigInt({ min: 0n, max: 2n ** 63n - 1n })

    fc.assert(
      fc.property(anyServers, anyVersion, (servers, version) => {
        fc.pre(servers.filter(({ type }) => type === 'participant').length > 1)
        const written = configurationOf(servers, { version })

        const read = parseConfiguration(formatConfiguration(written))

        expect(sameMembers(read, written)).toBe(true)
        expect(read.version).toBe(version)
        expect(formatConfiguration(read)).toBe(formatConfiguration(written))
      }),
    )
  })
})

// Apache's servers keep their members in a HashMap. To write the same bytes, we need its order.
describe('the order of a Java HashMap', () => {
  test('is by the key modulo 16 while the map is small', () => {
    expect(hashMapOrder([3n, 1n, 17n, 2n, 16n])).toEqual([16n, 1n, 17n, 2n, 3n])
  })

  test('changes when the 13th key doubles the table', () => {
    const twelveKeys = [18n, 1n, 2n, 3n, 4n, 5n, 6n, 7n, 8n, 9n, 10n, 11n]

    // With 16 buckets, 18 shares the bucket of 2. With 32 buckets, it comes last.
    expect(hashMapOrder(twelveKeys).indexOf(18n)).toBe(2)
    expect(hashMapOrder([...twelveKeys, 12n]).indexOf(18n)).toBe(12)
  })

  test('folds the high bits of a key into the low ones', () => {
    // Both large keys go into bucket 1.
    expect(hashMapOrder([2n, 1n << 32n, 1n, 0n])).toEqual([0n, 1n, 1n << 32n, 2n])
    expect(hashMapOrder([2n, 1n << 16n, 1n, 0n])).toEqual([0n, 1n, 1n << 16n, 2n])
  })
})

function anyServer(): fc.Arbitrary<QuorumServer> {
  const host = fc.constantFrom('zoo1', '10.0.0.1', 'fd00::1', 'h.example.org')
  const port = fc.integer({ min: 1, max: 30_000 })
  const otherPort = fc.integer({ min: 30_001, max: 60_000 })
  const address = fc.record({ host, quorumPort: port, electionPort: otherPort })
  const clientAddress = fc.option(fc.record({ host, port }), { nil: null })

  return fc.record({
    id: fc.bigInt({ min: 1n, max: 255n }),
    addresses: fc.uniqueArray(address, { minLength: 1, maxLength: 3, selector: (one) => one.host }),
    type: fc.constantFrom('participant', 'participant', 'observer'),
    clientAddress,
    secureClientAddress: clientAddress,
  })
}
