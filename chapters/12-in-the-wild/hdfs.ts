/**
 * HDFS failover. An ephemeral znode is the lock for the active NameNode. A persistent breadcrumb
 * names the NameNode to fence first.
 */
import { isKeeperError, type ZooKeeper } from '../../src/client/index.ts'
import { createOwned } from '../../src/recipes/index.ts'
import type { Simulation } from '../../src/simulator/index.ts'
import { type Outcome, start } from './programs.ts'

/** The parts of the protocol that the demo can leave out. */
export interface Rules {
  readonly fences: boolean
  readonly breadcrumb: 'PERSISTENT' | 'EPHEMERAL'
  /** Whether a NameNode writes the breadcrumb before it becomes active, or after. */
  readonly leftFirst: boolean
}

export const RULES: Rules = { fences: true, breadcrumb: 'PERSISTENT', leftFirst: true }

/** A NameNode's actions outside ZooKeeper. */
export interface NameNode {
  readonly name: string
  /** Begins to write. */
  readonly activate: () => void
  /** Fences another NameNode, with `kill -9` on its machine or by cutting its power. */
  readonly stop: (other: string) => void
}

/**
 * Makes a NameNode active. Source: `ActiveStandbyElector.becomeActive`, `fenceOldActive`,
 * `writeBreadCrumbNode`.
 */
export async function becomeActive(zk: ZooKeeper, me: NameNode, rules = RULES): Promise<void> {
  await createOwned(zk, '/ActiveStandbyElectorLock', me.name)
  const breadcrumb = '/ActiveBreadCrumb'
  const before = await readOrNull(zk, breadcrumb)
  const old = String(before?.data ?? '')
  if (rules.fences && old !== '' && old !== me.name) me.stop(old)
  if (!rules.leftFirst) me.activate()
  if (before === null) await zk.create(breadcrumb, { data: me.name, mode: rules.breadcrumb })
  else await zk.setData(breadcrumb, me.name, { version: before.stat.version })
  if (rules.leftFirst) me.activate()
}

async function readOrNull(zk: ZooKeeper, path: string) {
  try {
    return await zk.getData(path)
  } catch (error) {
    if (!isKeeperError(error, 'NONODE')) throw error
    return null
  }
}

/** nn1 is active and freezes. nn2 takes over, and nn3 stands by. Then nn1 wakes up, if it can. */
export async function script(sim: Simulation, rules = RULES): Promise<Outcome> {
  let active = ''
  let clash = ''
  const stopped = new Set<string>()
  const stop = (name: string) => {
    stopped.add(name)
    sim.process(name).kill()
  }
  const write = async (zk: ZooKeeper, name: string) => {
    active = name
    while (zk.state().session !== 'LOST') {
      await zk.sleep(250)
      if (active !== name) clash ||= `${active} and ${name}`
    }
  }
  const nameNode = (name: string) =>
    start(sim, name, (zk) =>
      becomeActive(zk, { name, stop, activate: () => void write(zk, name) }, rules),
    )

  await nameNode('nn1')
  sim.process('nn1').pause()
  await nameNode('nn2')
  await sim.sleep(3000)
  await nameNode('nn3')
  await sim.sleep(4000)
  sim.process('nn1').resume()
  await sim.sleep(300)
  if (clash !== '') return { text: `TWO WRITERS: ${clash}`, holds: false }
  return { text: `${active} writes; stopped: ${[...stopped].join(', ')}`, holds: active !== 'nn1' }
}
