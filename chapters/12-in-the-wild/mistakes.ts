/** The programs of HDFS, HBase and Kafka, each with one mistake. */
import type { ZooKeeper } from '../../src/client/index.ts'
import { createOwned } from '../../src/recipes/index.ts'
import { leftBehind, Master } from './hbase.ts'
import {
  BREADCRUMB,
  becomeActive,
  LOCK,
  leaveBreadcrumb,
  type NameNode,
  stopPrevious,
} from './hdfs.ts'
import { Broker } from './kafka.ts'

export function withoutFencing(zk: ZooKeeper, me: NameNode): Promise<void> {
  return becomeActive(zk, { ...me, stop: () => {} })
}

export async function withEphemeralBreadcrumb(zk: ZooKeeper, me: NameNode): Promise<void> {
  await createOwned(zk, LOCK, me.name)
  await stopPrevious(zk, me)
  await zk.create(BREADCRUMB, { data: me.name, mode: 'EPHEMERAL' })
  me.activate()
}

export async function withBreadcrumbLast(zk: ZooKeeper, me: NameNode): Promise<void> {
  await createOwned(zk, LOCK, me.name)
  const version = await stopPrevious(zk, me)
  me.activate()
  await leaveBreadcrumb(zk, me, version)
}

export class MasterWithoutRenaming extends Master {
  protected override renameLog(): void {}
}

/** Recovers only the servers whose znodes it has seen disappear. */
export class MasterWithoutLookingBack extends Master {
  private known: readonly string[] = []

  protected override deadServers(alive: readonly string[]): string[] {
    const dead = leftBehind(this.known, alive)
    this.known = alive
    return dead
  }
}

export class BrokerWithoutEpoch extends Broker {
  override hear(_epoch: number, leader: string): void {
    this.leader = leader
  }
}
