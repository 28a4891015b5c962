/** Claims about what is on the disk, and how large anything may be. */

import { formatId } from '../../src/kernel/index.ts'
import { snapshotFiles } from '../../src/storage/index.ts'
import { oneSale } from '../08-storage/one-sale.ts'
import { outcomeOf } from '../support/story.ts'
import { type Claim, distinct } from './claim.ts'

const MIB = 2 ** 20

const logAndTransfer: Claim = {
  number: 15,
  claim: 'A write-ahead log and state transfer keep the data safe',
  verdict: 'true',
  truth:
    'A confirmed write is on disk, in the logs of a quorum. When a server comes back after a ' +
    'failure, the leader synchronises it using DIFF, SNAP or TRUNC.',
  settings: { commitLogCount: 5 },
  async plain({ found }) {
    const cuts = [await oneSale(1n, true, 'told')]
    for (const i of cuts[0]!.operations.keys()) cuts.push(await oneSale(1n, true, i + 1))
    for (let i = 2n; i <= 10n; i++) cuts.push(await oneSale(i, true, 'told'))
    const lost = cuts.filter(({ acknowledged, kept }) => acknowledged && !kept).length
    const seen = `${cuts.length} power cuts, during a sale or right after it`
    found(lost === 0, `${seen}, lose ${lost} confirmed sales`)
  },
  async script(sim, { found, sent }) {
    const old = await sim.leader()
    const away = sim.followers[0]!
    const app = await sim.client('app', { servers: [old] })
    const bringBack = async (server: typeof old, how: string) => {
      server.start()
      const isEqual = (await sim.serving()).peer.database.hash() === server.peer.database.hash()
      const seen = `${server} is ${how}, and gets ${sent('DIFF|TRUNC|SNAP').at(-1)?.name}`
      found(isEqual, `${seen}; then the trees are ${isEqual ? 'equal' : 'DIFFERENT'}`)
    }

    for (const missed of [3, 30]) {
      away.powerOff()
      for (let i = 0; i < missed; i++) await app.create(`/seat-${missed}-${i}`)
      await bringBack(away, `${missed} transactions behind`)
    }

    await app.create('/seat-1').then(() => sim.sleep(50))
    old.partition()
    void outcomeOf(app.create('/seat-2'))
    await sim.until(() => old.hasLogged('/seat-2'))
    old.powerOff()
    await sim.serving()
    sim.heal()
    await bringBack(old, 'one transaction ahead')
  },
}

const leaderSnapshots: Claim = {
  number: 41,
  claim: 'The leader takes the snapshots',
  verdict: 'false',
  truth:
    'Each server decides when to take its snapshots, and keeps working while it does so. ' +
    'Two servers may have different snapshots. ' +
    'But once each server has replayed its log, both have the same tree.',
  settings: { snapCount: 40 },
  async script(sim, { found, table }) {
    const app = await sim.client('app')
    for (let i = 0; i < 80; i++) await app.create(`/seat-${i}`)
    await sim.sleep(200)
    const snapshotsOf = ({ name }: { name: string }) =>
      snapshotFiles(sim.ensemble.world.diskOf(name).list()).map(({ zxid }) => formatId(zxid))
    const rows = sim.servers.map((one) => [one, one.mode, snapshotsOf(one).join(' ')])
    table([['', '', 'snapshots on its disk'], ...rows])
    const own = sim.followers.flatMap(snapshotsOf).length
    found(own === 0, `the followers have ${own} snapshots on their own disks`)
    const sets = distinct(sim.servers.map((one) => snapshotsOf(one).join())).length
    const trees = distinct(sim.servers.map(({ peer }) => peer.database.hash())).length
    found(sets === 1, `${sets} different sets of snapshots belong to ${trees} version of the tree`)
  },
}

const longPaths: Claim = {
  number: 9,
  claim: 'Paths may be 1 MB long',
  verdict: 'half',
  truth:
    'There is no separate limit for paths. But the path and the data must fit into a single ' +
    'packet of less than 1 MiB (jute.maxbuffer).',
  servers: 1,
  async script(sim, { found }) {
    const app = await sim.client('app')
    // The large requests stay out of the trace.
    sim.ensemble.world.onStep = null
    const create = (size: number, data = '') =>
      app.create(`/${data.length}`.padEnd(size, 'p'), { data })
    for (const size of [1_000_000, MIB]) {
      const outcome = await outcomeOf(create(size))
      found(outcome === 'ok', `a path of ${size} characters returns ${outcome}`)
    }
    const most = await longest(create)
    const less = await longest((n) => create(n, 'd'.repeat(1000)))
    found(most === less, `a path can have ${most} characters, or ${less} with 1000 bytes of data`)
  },
}

const dataSize: Claim = {
  number: 32,
  claim: 'A znode may hold 1 MB',
  verdict: 'half',
  truth:
    'The limit of 0xfffff bytes applies to the whole packet, including the data, path, ' +
    'access list and header. So a znode can hold a little less than 1 MiB of data. ' +
    'You can change the limit.',
  servers: 1,
  async script(sim, { found }) {
    const app = await sim.client('app')
    sim.ensemble.world.onStep = null
    const create = (size: number, pathLength = 10) =>
      app.create(`/${size}`.padEnd(pathLength, 'p'), { data: new Uint8Array(size) })
    for (const size of [1_000_000, MIB]) {
      const outcome = await outcomeOf(create(size))
      found(outcome === 'ok', `writing ${size} bytes returns ${outcome}`)
    }
    const most = await longest(create)
    const less = await longest((size) => create(size, 1010))
    found(most === less, `a znode holds ${most} bytes, or ${less} if its path is 1000 bytes longer`)
  },
}

export const storage = [logAndTransfer, leaderSnapshots, longPaths, dataSize]

/** The greatest size with which a call succeeds. */
async function longest(call: (size: number) => Promise<unknown>): Promise<number> {
  let good = 1
  let bad = MIB
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2)
    if ((await outcomeOf(call(middle))) === 'ok') good = middle
    else bad = middle
  }
  return good
}
