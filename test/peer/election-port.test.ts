import { describe, expect, it } from 'vitest'
import { JuteReader } from '../../src/jute/index.ts'
import { ElectionPort } from '../../src/peer/election-port.ts'
import type { PeerEffect } from '../../src/peer/index.ts'
import { parseConfiguration } from '../../src/quorum/index.ts'
import { readInitialMessage } from '../../src/wire/index.ts'
import { wholeEnsemble } from '../support/hand-client.ts'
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

describe('a server that receives nothing from another one during an election', () => {
  /**
   * Runs the election of server 2 for `duration` ms. Server 1 has this line, accepts every
   * connection at once, and sends nothing. Returns when server 2 connected.
   */
  function connectTimes(line: string, duration: number): readonly number[] {
    const out: PeerEffect[] = []
    const times: number[] = []
    let elapsed = 0
    const service = {
      openElectionConnection: () => -times.push(elapsed),
      elected: () => {},
      learned: () => {},
    }
    const ensemble = parseConfiguration(`server.1=${line}\nserver.2=b:2888:3888`)
    const port = new ElectionPort(service, { ...settings, myid: 2n }, ensemble, out)
    port.look(2n, 0n, 0n, now)
    for (;;) {
      port.connected(-times.length, { ...now, elapsed })
      elapsed += out.findLast((effect) => effect.kind === 'setTimer')?.delay ?? duration
      if (elapsed > duration) return times
      port.timeout('notification', { ...now, elapsed })
    }
  }

  it('reconnects after a second if that server has several addresses', () => {
    expect(connectTimes('10.0.0.1:2888:3888|10.1.0.1:2888:3888', 1400)).toEqual([0, 1400])
  })

  it('gives a single address cnxTimeout to reply', () => {
    expect(connectTimes('10.0.0.1:2888:3888', 4999)).toEqual([0])
  })

  it('reconnects every few seconds, however long the partition lasts', () => {
    const times = [...connectTimes('10.0.0.1:2888:3888', 3_600_000), 3_600_000]
    const gaps = times.slice(1).map((time, index) => time - (times[index] as number))
    expect(Math.max(...gaps)).toBeLessThanOrEqual(6000)
  })
})

it('an ensemble serves within seconds after a long partition has healed', () => {
  const ensemble = wholeEnsemble(1n)
  const { world, members } = ensemble
  const healsAt = world.now + 150_000
  for (const from of members)
    for (const to of members) {
      if (from === to) continue
      world.network.block(from.name, to.name)
      // TCP doubles the time between retransmissions, so old connections stay stalled for longer.
      world.network.clog(from.name, to.name, healsAt + 75_000)
    }
  world.runWhile(() => world.now < healsAt, 150_000)
  expect(ensemble.isWhole()).toBe(false)
  world.network.heal()
  expect(world.runWhile(() => !ensemble.isWhole(), 8000)).toBe(true)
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
