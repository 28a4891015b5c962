/** The failures of chapter 16. Each script runs on either protocol. */
import type { Simulator } from '../../src/simulator/index.ts'
import { outcomeOf } from '../support/story.ts'
import { type Delivery, type Probe, type Protocol, playOn } from './probe.ts'

/** The messages of one step of a script, and the state after it. */
export type Outcome = Awaited<ReturnType<ReturnType<typeof recorder>>>

export const handover = (protocol: Protocol, seed: bigint) =>
  playOn(protocol, seed, async (sim, probe) => {
    const s1 = sim.server(1)
    const s2 = sim.server(2)
    const s3 = sim.server(3)
    const ada = await customer(sim, 'Ada')
    const ben = await customer(sim, 'Ben')
    const cleo = await customer(sim, 'Cleo')
    const outcome = recorder(sim, probe)
    await ada.buy()
    const write = await outcome()

    sim.cut(s3, s1)
    sim.cut(s2, s3)
    await ben.buy()
    sim.cut(s3, s2)
    await cleo.buy()
    await powerOff(sim, probe, 's3', 'Ada', 'Ben', 'Cleo')
    const openWrites = await outcome()
    await sim.serving()
    const newLeader = await outcome()

    sim.heal()
    s3.start()
    await sim.serving()
    return { write, openWrites, newLeader, oldLeader: await outcome() }
  })

/**
 * Figure 8 of the Raft paper, with three servers instead of five. The last power cut comes before
 * or after s1 has the third leader's number on disk: as `currentEpoch`, or in a no-op.
 */
export const figure8 = (protocol: Protocol, seed: bigint, moment: 'before' | 'after') =>
  playOn(protocol, seed, async (sim, probe) => {
    const dan = await customer(sim, 'Dan')
    probe.isLost = ({ from }) => from === 's3'
    await dan.buy()
    await powerOff(sim, probe, 's3', 'Dan')

    // s2 wins, and loses power before s1 gets its log.
    let hasWon = false
    probe.isLost = ({ from, message: { kind } }) => {
      hasWon ||= from === 's2' && (kind === 'NEWLEADER' || kind === 'AppendEntries')
      return hasWon
    }
    await sim.until(() => hasWon)
    await powerOff(sim, probe, 's2')

    // s3 wins, and copies Dan's sale to s1.
    const outcome = recorder(sim, probe)
    let isDue = false
    probe.isLost = (delivery) => {
      const { from, to, message } = delivery
      if (message.kind === 'NEWLEADER' && moment === 'before') {
        // What a power cut can leave of a NEWLEADER: its history on disk, but not its epoch.
        const disk = probe.disks.get(to)!
        for (const txn of message.txns) disk.append(txn)
        disk.sync(() => probe.onDelivery(delivery))
        isDue = true
      }
      // In Raft's log, Dan's sale has index 3, and the no-op index 4.
      if (message.kind === 'Appended') isDue ||= message.index === (moment === 'before' ? 3 : 4)
      if (message.kind === 'ACK') isDue = true
      return isDue && from === 's3'
    }
    sim.server(3).start()
    await sim.until(() => isDue)
    await powerOff(sim, probe, 's3', 's1')
    const onMajority = await outcome()

    sim.server(1).start()
    sim.server(2).start()
    await sim.serving()
    sim.server(3).start()
    await sim.serving()
    const end = await outcome()

    const saleIn = ({ logs }: Outcome) => logs.flat().find(({ name }) => name === 'Dan')
    const wasCommitted = saleIn(onMajority)?.isCommitted
    const loss = wasCommitted ? 'COMMITTED, AND LOST' : 'never committed, and dropped'
    return { onMajority, end, fate: saleIn(end) ? 'committed, and kept' : loss }
  })

/** On Raft, s1 loses power just after each vote. Returns the terms in which s2 and s3 get it. */
export const playVotes = (seed: bigint) =>
  playOn('Raft', seed, async (sim, probe) => {
    const terms: number[] = []
    await powerOff(sim, probe, 's1', 's2', 's3')
    probe.onDelivery = ({ message }) => message.kind === 'Vote' && terms.push(message.term)
    for (const [i, candidate] of ['s2', 's3'].entries()) {
      sim.server(1).start()
      sim.process(candidate).start()
      await sim.until(() => terms.length > i)
      sim.server(1).powerOff()
      await powerOff(sim, probe, candidate)
    }
    return terms
  })

async function customer(sim: Simulator, name: string) {
  const zk = await sim.client(name, { servers: [sim.server(3)], timeout: 40_000 })
  await sim.sleep(50)
  return { buy: () => Promise.race([outcomeOf(zk.create(`/${name}`)), sim.sleep(50)]) }
}

/** The disks finish their writes first, and the messages in flight are still subject to loss. */
async function powerOff(sim: Simulator, probe: Probe, ...hosts: string[]): Promise<void> {
  await sim.sleep(50)
  for (const host of hosts) sim.process(host).powerOff()
  await sim.sleep(50)
  probe.isLost = () => false
}

/** Each call of the result returns what has happened since the call before. */
function recorder(sim: Simulator, probe: Probe) {
  const messages: Delivery[] = []
  probe.onDelivery = (delivery) => messages.push(delivery)
  return async () => {
    await sim.sleep(50)
    return {
      messages: messages.splice(0),
      leader: sim.currentLeader?.name,
      logs: sim.servers.map((server) => probe.logOf(server)),
      /** Only for Zab: Raft's elections compare the logs alone. */
      currentEpochs: sim.servers.map(({ name }) => probe.disks.get(name)!.currentEpoch),
    }
  }
}
