/**
 * Follows one leader over one link. The follower has one rule: what it promises or acknowledges is
 * on its disk first. If anything goes wrong, it gives up, and the server starts a new election.
 */
import type { Kit, Link, Txn } from '../kit.ts'
import { logAfter, type Message, PEER_TIMEOUT } from './protocol.ts'
import { Service } from './service.ts'
import { Tree } from './tree.ts'

export class Follower {
  /** Null until the first COMMIT. Before that, the log may hold transactions that will be lost. */
  service: Service | null = null
  /** The sessions whose clients were heard since the last PING. */
  private readonly touched = new Set<bigint>()
  private lastHeard: number
  private readonly link: Link<Message>
  private readonly kit: Kit<Message>
  private readonly giveUp: (reason: string) => void

  constructor(kit: Kit<Message>, leader: number, giveUp: (reason: string) => void) {
    this.kit = kit
    this.giveUp = giveUp
    this.lastHeard = kit.now

    this.link = kit.connect(leader)
    this.link.send({ kind: 'FOLLOWERINFO', acceptedEpoch: kit.disk.acceptedEpoch })
  }

  onLinkMessage(link: Link<Message>, message: Message): void {
    if (link !== this.link) return link.close()
    this.lastHeard = this.kit.now

    switch (message.kind) {
      case 'LEADERINFO':
        return this.promise(message.epoch)
      case 'NEWLEADER':
        return this.enterEpoch(message.epoch, message.truncateTo, message.txns)
      case 'PROPOSAL':
        this.kit.disk.append(message.txn)
        return this.ack()
      case 'COMMIT':
        this.service ??= this.serve()
        return this.commit(this.service, message.zxid)
      case 'PING':
        link.send({ kind: 'PING', sessions: [...this.touched] })
        this.touched.clear()
    }
  }

  private promise(epoch: number): void {
    const { disk } = this.kit
    if (epoch < disk.acceptedEpoch) return this.giveUp('a later epoch was promised')

    const isNewPromise = epoch > disk.acceptedEpoch
    disk.acceptedEpoch = epoch

    const { currentEpoch, lastZxid } = disk
    disk.sync(() => this.link.send({ kind: 'ACKEPOCH', isNewPromise, currentEpoch, lastZxid }))
  }

  private enterEpoch(epoch: number, truncateTo: bigint, missing: readonly Txn[]): void {
    const { disk } = this.kit
    disk.truncate(truncateTo)
    for (const txn of missing) disk.append(txn)

    // The epoch comes last. With the epoch but not the log, a server could win an election.
    disk.currentEpoch = epoch
    this.ack()
  }

  private ack(): void {
    // Read the zxid now. When the sync is done, the log may be longer than what was synced.
    const zxid = this.kit.disk.lastZxid
    this.kit.disk.sync(() => this.link.send({ kind: 'ACK', zxid }))
  }

  private serve(): Service {
    this.kit.announce('follower')
    return new Service(new Tree([]), {
      submit: (session, request) => this.link.send({ kind: 'REQUEST', session, request }),
      touch: (session) => this.touched.add(session),
    })
  }

  private commit(service: Service, zxid: bigint): void {
    for (const txn of logAfter(this.kit, service.tree.zxid)) {
      if (txn.zxid <= zxid) service.apply(txn)
    }
  }

  onLinkClosed(link: Link<Message>): void {
    if (link === this.link) this.giveUp('the link to the leader has ended')
  }

  onTick(): void {
    if (this.kit.now - this.lastHeard > PEER_TIMEOUT) this.giveUp('the leader is silent')
  }

  stop(): void {
    this.service?.stop()
    this.link.close()
  }
}
