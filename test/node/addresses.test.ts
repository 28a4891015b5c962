/**
 * Where servers find each other: several addresses of one server, and every kind of member that an
 * ensemble may have.
 */
import { once } from 'node:events'
import net from 'node:net'
import { afterEach, describe, expect, it } from 'vitest'
import { freePorts } from '../../tools/servers.ts'
import { endHere, type ServerHere, serveHere, startHere } from '../../tools/servers-here.ts'
import { resolveIpv6First } from '../support/ipv6-first.ts'

const servers: ServerHere[] = []
afterEach(async () => {
  await Promise.all(servers.splice(0).map(endHere))
})

async function start(...args: Parameters<typeof startHere>): Promise<void> {
  servers.push(await startHere(...args))
}

describe('a server with several addresses', () => {
  it('is reached at any of them, on the election port and on the quorum port', async () => {
    const [client1, client2, dead1, dead2, a, b, c, d, e, f] = (await freePorts(10)) as [
      number,
      ...number[],
    ]
    const several = ['multiAddress.enabled=true', 'multiAddress.reachabilityCheckEnabled=false']
    const one = `server.1=127.0.0.1:${e}:${f}`
    // Server 2 leads. Nothing listens at the first address that server 1 has for it.
    await start(1, client1, [
      ...several,
      one,
      `server.2=127.0.0.1:${dead1}:${dead2}|127.0.0.1:${c}:${d}`,
    ])
    await start(2, client2 as number, [
      ...several,
      one,
      `server.2=127.0.0.1:${a}:${b}|127.0.0.1:${c}:${d}`,
    ])
    expect(await serveHere(servers)).toEqual(['follower', 'leader'])
  })

  it('listens at each of them', async () => {
    const [client1, client2, dead1, dead2, a, b, c, d, e, f] = (await freePorts(10)) as [
      number,
      number,
      ...number[],
    ]
    const lines = ['multiAddress.enabled=true', `server.2=127.0.0.1:${e}:${f}`]
    await start(1, client1, [...lines, `server.1=127.0.0.1:${a}:${b}|127.0.0.1:${c}:${d}`])
    await start(2, client2, [...lines, `server.1=127.0.0.1:${dead1}:${dead2}|127.0.0.1:${c}:${d}`])
    expect(await serveHere(servers)).toEqual(['follower', 'leader'])
    for (const electionPort of [b, d])
      await once(net.connect(electionPort as number, '127.0.0.1').end(), 'connect')
  })
})

describe('observerMasterPort', () => {
  it('is where observers join by a follower', async () => {
    const [client1, client2, client3, master, a, b, c, d, e, f] = (await freePorts(10)) as [
      number,
      number,
      number,
      number,
      ...number[],
    ]
    const members = [`server.1=127.0.0.1:${a}:${b}`, `server.2=127.0.0.1:${c}:${d}`]
    await start(1, client1, [
      ...members,
      `server.3=127.0.0.1:${e}:${f}:observer`,
      `observerMasterPort=${master}`,
    ])
    await start(2, client2, [
      ...members,
      `server.3=127.0.0.1:${e}:${f}:observer`,
      `observerMasterPort=${master + 500}`,
    ])
    expect(await serveHere(servers)).toEqual(['follower', 'leader'])
    // The observer finds the leader's quorum port where its follower takes observers.
    await start(3, client3, [
      members[0] as string,
      `server.2=127.0.0.1:${master}:${d}`,
      `server.3=127.0.0.1:${e}:${f}:observer`,
    ])
    expect(await serveHere(servers)).toEqual(['follower', 'leader', 'observer'])
  })

  it('is at the IPv4 address of a name that also has an IPv6 address', async () => {
    resolveIpv6First()
    const [client1, client2, client3, master, a, b, c, d, e, f] = await freePorts(10)
    const follower = `server.1=127.0.0.1:${a}:${b}`
    const leader = `server.2=127.0.0.1:${c}:${d}`
    const observer = `server.3=127.0.0.1:${e}:${f}:observer`

    const byName = `server.1=localhost:${a}:${b}`
    await start(1, client1!, [byName, leader, observer, `observerMasterPort=${master}`])
    await start(2, client2!, [follower, leader, observer])
    expect(await serveHere(servers)).toEqual(['follower', 'leader'])

    await start(3, client3!, [follower, `server.2=127.0.0.1:${master}:${d}`, observer])
    expect(await serveHere(servers)).toEqual(['follower', 'leader', 'observer'])
  })

  it('leads to the leader at any of its addresses', async () => {
    const [client1, client2, client3, master, dead1, dead2, a, b, c, d, e, f] = (await freePorts(
      12,
    )) as [number, number, number, number, ...number[]]
    const others = [
      'multiAddress.enabled=true',
      `server.1=127.0.0.1:${a}:${b}`,
      `server.3=127.0.0.1:${e}:${f}:observer`,
    ]
    await start(1, client1, [
      ...others,
      `server.2=127.0.0.1:${dead1}:${dead2}|127.0.0.1:${c}:${d}`,
      `observerMasterPort=${master}`,
    ])
    await start(2, client2, [...others, `server.2=127.0.0.1:${c}:${d}`])
    expect(await serveHere(servers)).toEqual(['follower', 'leader'])
    await start(3, client3, [...others, `server.2=127.0.0.1:${master}:${d}`])
    expect(await serveHere(servers)).toEqual(['follower', 'leader', 'observer'])
  })
})

describe('an ensemble with standaloneEnabled=false', () => {
  it('may have one participant, with observers', async () => {
    const [client1, client2, a, b, c, d] = (await freePorts(6)) as [number, ...number[]]
    const lines = [
      `server.1=127.0.0.1:${a}:${b}`,
      `server.2=127.0.0.1:${c}:${d}:observer`,
      'standaloneEnabled=false',
      'maxSessionTimeout=2147483647',
    ]
    await start(1, client1, lines)
    await start(2, client2 as number, lines)
    expect(await serveHere(servers)).toEqual(['leader', 'observer'])
  })

  it('may be one server alone', async () => {
    const [client, a, b] = (await freePorts(3)) as [number, ...number[]]
    await start(1, client, [`server.1=127.0.0.1:${a}:${b}`, 'standaloneEnabled=false'])
    expect(await serveHere(servers)).toEqual(['leader'])
  })
})
