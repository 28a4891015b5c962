/**
 * HDFS failover. An ephemeral znode is the lock for the active NameNode. A persistent breadcrumb
 * names the NameNode to fence first.
 */
import { isKeeperError, type ZooKeeper } from '../../src/client/index.ts'
import { createOwned } from '../../src/recipes/index.ts'
import type { Simulation } from '../../src/simulator/index.ts'
import { type Outcome, start } from './programs.ts'

export const LOCK = '/ActiveStandbyElectorLock'
export const BREADCRUMB = '/ActiveBreadCrumb'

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
export async function becomeActive(zk: ZooKeeper, me: NameNode): Promise<void> {
  await createOwned(zk, LOCK, me.name) // waits until the lock is free
  const version = await stopPrevious(zk, me)
  await leaveBreadcrumb(zk, me, version)
  me.activate()
}

/** Returns the version of the breadcrumb, or null if there is none yet. */
export async function stopPrevious(zk: ZooKeeper, me: NameNode) {
  const breadcrumb = await readOrNull(zk, BREADCRUMB)
  if (breadcrumb === null) return null

  const previous = String(breadcrumb.data)
  if (previous !== me.name) me.stop(previous)
  return breadcrumb.stat.version
}

export async function leaveBreadcrumb(zk: ZooKeeper, me: NameNode, version: number | null) {
  if (version === null) await zk.create(BREADCRUMB, { data: me.name, mode: 'PERSISTENT' })
  else await zk.setData(BREADCRUMB, me.name, { version })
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
export async function script(sim: Simulation, takeOver = becomeActive): Promise<Outcome> {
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
    start(sim, name, (zk) => takeOver(zk, { name, stop, activate: () => void write(zk, name) }))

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
