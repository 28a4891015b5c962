/**
 * Kafka before KRaft: one broker is the controller and assigns each partition's leader. The
 * controller epoch fences old controllers.
 */
import { isKeeperError, type ZooKeeper } from '../../src/client/index.ts'
import type { Simulation } from '../../src/simulator/index.ts'
import { type Outcome, start } from './programs.ts'

/** The in-sync replicas, in order of preference. */
const IN_SYNC = ['b1', 'b2', 'b3', 'b4']

/** A broker's view of the partition's leader and of the controller epoch. */
export class Broker {
  epoch = 0
  leader = 'b1'
  refused = 0

  /** Handles a LeaderAndIsr request. */
  hear(epoch: number, leader: string): void {
    if (epoch < this.epoch) {
      this.refused++
      return
    }
    this.epoch = epoch
    this.leader = leader
  }
}

/**
 * Waits until this broker is the controller. Returns its epoch, and the version of the epoch's
 * znode.
 */
async function becomeController(zk: ZooKeeper, me: string) {
  for (;;) {
    const { data, stat } = await zk.getData('/controller_epoch')
    const epoch = Number(String(data)) + 1
    try {
      await zk.multi([
        { op: 'create', path: '/controller', data: me, mode: 'EPHEMERAL' },
        { op: 'setData', path: '/controller_epoch', data: String(epoch), version: stat.version },
      ])
      return { epoch, version: stat.version + 1 }
    } catch (error) {
      if (!isKeeperError(error, 'NODEEXISTS', 'BADVERSION')) throw error
    }
    const { stat: other, watch } = await zk.exists('/controller', { watch: true })
    if (other !== null) await watch
    // The brokers try one after the other, so that each run has the same winner.
    await zk.sleep(100 * IN_SYNC.indexOf(me))
  }
}

/**
 * The controller's loop: if the leader is gone, it picks the first live in-sync replica and
 * notifies all brokers.
 */
async function control(
  zk: ZooKeeper,
  me: string,
  notify: (broker: string, epoch: number, leader: string) => void,
): Promise<never> {
  const { epoch, version } = await becomeController(zk, me)
  for (;;) {
    const { children: there, watch } = await zk.getChildren('/ids', { watch: true })
    const state = await zk.getData('/state')
    let leader = String(state.data)
    if (!there.includes(leader)) {
      leader = IN_SYNC.find((broker) => there.includes(broker)) ?? leader
      // The check in this multi fails if another broker has become the controller since.
      await zk.multi([
        { op: 'check', path: '/controller_epoch', version },
        { op: 'setData', path: '/state', data: leader, version: state.stat.version },
      ])
    }
    for (const broker of there) notify(broker, epoch, leader)
    await watch
  }
}

/** b1 is the partition's leader and the controller, and dies. The next controller is b2. */
export async function script(sim: Simulation, BrokerClass = Broker): Promise<Outcome> {
  const admin = await sim.client('admin')
  await admin.create('/ids')
  await admin.create('/controller_epoch', { data: '0' })
  await admin.create('/state', { data: 'b1' })
  const brokers = new Map(IN_SYNC.map((name) => [name, new BrokerClass()]))
  for (const name of IN_SYNC) {
    await start(sim, name, async (zk) => {
      await zk.create(`/ids/${name}`, { mode: 'EPHEMERAL' })
      await control(zk, name, (to, epoch, leader) => brokers.get(to)!.hear(epoch, leader))
    })
  }
  sim.process('b1').kill()
  await sim.sleep(7500)

  const leader = String((await admin.getData('/state')).data)
  const alive = (await admin.getChildren('/ids')).children.map((name) => brokers.get(name)!)
  const wrong = alive.find((broker) => broker.leader !== leader)?.leader
  if (wrong)
    return { text: `TWO LEADERS: znode says ${leader}, brokers say ${wrong}`, holds: false }
  const refused = alive.reduce((sum, broker) => sum + broker.refused, 0)
  return { text: `all agree on ${leader}; orders refused: ${refused}`, holds: leader !== 'b1' }
}
