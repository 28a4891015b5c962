import { describe, expect, it } from 'vitest'
import { JuteReader } from '../../src/jute/index.ts'
import { ElectionPort } from '../../src/peer/election-port.ts'
import type { PeerEffect } from '../../src/peer/index.ts'
import { parseConfiguration } from '../../src/quorum/index.ts'
import { readInitialMessage } from '../../src/wire/index.ts'
import { settings } from '../support/lone-server.ts'

const now = { elapsed: 0, wall: 0 }

/**
 * The initial message of server 2 to server 1, with this server line, or after a reconfiguration.
 */
function introductionOf(line: string, changed = line): readonly string[] {
  const out: PeerEffect[] = []
  const service = { openElectionConnection: () => -1, elected: () => {}, learned: () => {} }
  const ensembleWith = (own: string) => parseConfiguration(`server.1=a:2888:3888\nserver.2=${own}`)
  const port = new ElectionPort(service, { ...settings, myid: 2n }, ensembleWith(line), out)
  if (changed !== line) port.configured(ensembleWith(changed), null, now)
  port.look(2n, 0n, 0n, now)
  port.connected(-1, now)
  const first = out.find((effect) => effect.kind === 'send')
  return readInitialMessage(new JuteReader(first?.bytes ?? new Uint8Array(0))).addresses
}

describe('the first message of an election connection', () => {
  it('names an IPv6 address in brackets, without which a Java server closes the connection', () => {
    expect(introductionOf('[2001:db8::2]:2888:3888')).toEqual(['[2001:db8::2]:3888'])
  })

  it('names all addresses of the server', () => {
    expect(introductionOf('10.0.0.2:2888:3888|[2001:db8::2]:2889:3889')).toEqual([
      '10.0.0.2:3888',
      '[2001:db8::2]:3889',
    ])
  })

  it('names the new address after a reconfiguration, so that a larger server finds it', () => {
    expect(introductionOf('10.0.0.2:2888:3888', '10.0.0.2:2999:3999')).toEqual(['10.0.0.2:3999'])
  })
})

describe('a server that hears nothing from another one while it looks for a leader', () => {
  /**
   * What server 2 does about its connection to server 1, which has this line, after 1.4 s of
   * silence.
   */
  function afterSilence(line: string): readonly string[] {
    const out: PeerEffect[] = []
    const deeds: string[] = []
    const openElectionConnection = () => {
      deeds.push('calls')
      return -deeds.length
    }
    const service = { openElectionConnection, elected: () => {}, learned: () => {} }
    const ensemble = parseConfiguration(`server.1=${line}\nserver.2=b:2888:3888`)
    const port = new ElectionPort(service, { ...settings, myid: 2n }, ensemble, out)
    port.look(2n, 0n, 0n, now)
    port.connected(-1, now)
    for (const elapsed of [200, 600, 1400]) port.timeout('notification', { ...now, elapsed })
    return [
      ...deeds,
      ...out.flatMap((effect) => (effect.kind === 'close' ? `closes ${effect.connection}` : [])),
    ]
  }

  it('calls it again if it has several addresses: the network of the connection may be cut', () => {
    expect(afterSilence('10.0.0.1:2888:3888|10.1.0.1:2888:3888')).toEqual([
      'calls',
      'calls',
      'closes -1',
    ])
  })

  it('keeps the connection if there is no other way', () => {
    expect(afterSilence('10.0.0.1:2888:3888')).toEqual(['calls'])
  })
})

it('a silent connection from before the election points to the network, and a new one to the other server', () => {
  const out: PeerEffect[] = []
  const service = { openElectionConnection: () => -1, elected: () => {}, learned: () => {} }
  const port = new ElectionPort(
    service,
    { ...settings, myid: 2n },
    parseConfiguration('server.1=a:2888:3888\nserver.2=b:2888:3888'),
    out,
  )
  const hintAt = (elapsed: number) => {
    port.timeout('notification', { ...now, elapsed })
    return out.findLast((effect) => effect.kind === 'log')?.message
  }
  port.look(2n, 0n, 0n, now)
  port.connected(-1, now)
  expect(hintAt(5000)).toMatch(/Connections to server 1 can be made: /)
  port.look(2n, 0n, 0n, { ...now, elapsed: 10_000 })
  expect(hintAt(15_000)).toMatch(
    /The connection to server 1 is an old one, and silent: check whether the network between the servers is cut$/,
  )
})
