/**
 * Kafka before KRaft: one broker is the controller and assigns each partition's leader. The
 * controller epoch fences old controllers.
 */
import { isKeeperError, type MultiError, type ZooKeeper } from '../../src/client/index.ts'
import { fromUtf8 } from '../../src/kernel/index.ts'
import { createOwned, ensurePath } from '../../src/recipes/index.ts'
import type { Direct, Role } from './trial.ts'

export interface Rules {
  /** Whether brokers reject commands from a controller of an earlier epoch. */
  readonly looksAtEpoch: boolean
}

export const RULES: Rules = { looksAtEpoch: true }

export const STEPS = [
  'is the controller',
  'has read the broker list',
  'has written the new leader',
  'has told one broker',
]

/** The in-sync replicas, in order of preference. */
const IN_SYNC = ['b1', 'b2', 'b3', 'b4']

/** A broker's view of the partition's leader and of the controller epoch. */
export class Broker {
  epoch = 0
  leader = 'b1'
  refused = 0

  /** Handles a LeaderAndIsr request. */
  hear(epoch: number, leader: string, rules: Rules): void {
    if (rules.looksAtEpoch && epoch < this.epoch) {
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
async function becomeController(
  zk: ZooKeeper,
  root: string,
  me: string,
): Promise<{ epoch: number; version: number }> {
  for (;;) {
    const { data, stat } = await zk.getData(`${root}/controller_epoch`)
    const epoch = Number(fromUtf8(data ?? new Uint8Array(0))) + 1
    try {
      await zk.multi([
        { op: 'create', path: `${root}/controller`, data: me, mode: 'EPHEMERAL' },
        {
          op: 'setData',
          path: `${root}/controller_epoch`,
          data: String(epoch),
          version: stat.version,
        },
      ])
      return { epoch, version: stat.version + 1 }
    } catch (error) {
      if (!isMulti(error)) throw error
    }
    const { stat: other, watch } = await zk.exists(`${root}/controller`, { watch: true })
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
  root: string,
  me: string,
  notify: (broker: string, epoch: number, leader: string) => void,
  step: (name: string) => Promise<void>,
): Promise<never> {
  const { epoch, version } = await becomeController(zk, root, me)
  await step('is the controller')
  for (;;) {
    const { children: there, watch } = await zk.getChildren(`${root}/ids`, { watch: true })
    await step('has read the broker list')
    const state = await zk.getData(`${root}/state`)
    let leader = fromUtf8(state.data ?? new Uint8Array(0))
    if (!there.includes(leader)) {
      leader = IN_SYNC.find((broker) => there.includes(broker)) ?? leader
      // The check in this multi fails if another broker has become the controller since.
      await zk.multi([
        { op: 'check', path: `${root}/controller_epoch`, version },
        { op: 'setData', path: `${root}/state`, data: leader, version: state.stat.version },
      ])
      await step('has written the new leader')
    }
    for (const broker of [...there].sort((a, b) => (a < b ? -1 : 1))) {
      notify(broker, epoch, leader)
      await step('has told one broker')
    }
    await watch
  }
}

/**
 * b1 is leader and controller, and dies. The next controller fails after a given step, and a third
 * one takes over. Then the paused controller resumes.
 */
export function controllerFails(rules: Rules = RULES): Direct {
  return async (trial, zk) => {
    const brokers = new Map(IN_SYNC.map((name) => [name, new Broker()]))
    await ensurePath(zk, `${trial.root}/ids`)
    await zk.create(`${trial.root}/controller_epoch`, { data: '0' })
    await zk.create(`${trial.root}/state`, { data: 'b1' })
    const notify = (name: string, epoch: number, leader: string) => {
      if (trial.isRunning(name)) brokers.get(name)?.hear(epoch, leader, rules)
    }
    const broker =
      (name: string): Role =>
      async (own, step) => {
        await createOwned(own, `${trial.root}/ids/${name}`, null)
        await control(own, trial.root, name, notify, step)
      }
    for (const name of IN_SYNC) {
      trial.start(name, broker(name), name !== 'b1')
      await trial.wait(200)
    }
    await trial.wait(500)
    trial.crash('b1')
    await trial.wait(8000)
    if (trial.failed !== null) trial.resume(trial.failed)
    await trial.wait(1000)
    const { data } = await zk.getData(`${trial.root}/state`)
    const leader = fromUtf8(data ?? new Uint8Array(0))
    const others = IN_SYNC.filter((name) => trial.isRunning(name) && name !== trial.failed)
    const wrong = others.filter((name) => brokers.get(name)?.leader !== leader)
    const refused = others.reduce((sum, name) => sum + (brokers.get(name)?.refused ?? 0), 0)
    const believed = brokers.get(wrong[0] ?? '')?.leader
    if (wrong.length > 0)
      return { text: `TWO LEADERS: znode says ${leader}, brokers say ${believed}`, holds: false }
    return { text: `all agree on ${leader}; orders refused: ${refused}`, holds: true }
  }
}

function isMulti(error: unknown): error is MultiError {
  return isKeeperError(error) && ['NODEEXISTS', 'BADVERSION'].includes(error.code)
}
