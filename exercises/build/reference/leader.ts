/**
 * The leader of one epoch. It goes through Zab's three phases, and each needs a quorum:
 *
 * 1. Discovery. A quorum promises a new epoch. From then on, no earlier leader can commit.
 * 2. Synchronization. A quorum has the leader's log on disk. That commits the whole log.
 * 3. Broadcast. The leader proposes transactions, and commits each when a quorum has it on disk.
 */
import { type Kit, type Link, makeZxid, type Txn } from '../kit.ts'
import { Preparer } from './preparer.ts'
import { isAhead, isQuorum, logAfter, type Message, PEER_TIMEOUT } from './protocol.ts'
import { Service } from './service.ts'
import { Tree } from './tree.ts'

/** What the leader knows of one follower. It is forgotten when the link ends. */
interface Peer {
  readonly link: Link<Message>
  readonly acceptedEpoch: number
  lastHeard: number
  /** From its ACKEPOCH. */
  promise?: { readonly isNew: boolean; readonly lastZxid: bigint }
  /** True once NEWLEADER was sent. From then on, the follower gets every PROPOSAL and COMMIT. */
  isForwarding: boolean
  /** Its log is on its disk up to this zxid. */
  acked?: bigint
}

export class Leader {
  /** Null until a quorum has the leader's log. */
  service: Service | null = null
  private preparer: Preparer | null = null
  private phase: 'choosing' | 'persisting' | 'discovery' | 'leading' | 'stopped' = 'choosing'
  private epoch = 0
  /** The leader's own log is on its disk up to this zxid. */
  private acked: bigint | undefined
  private readonly peers = new Map<number, Peer>()
  private readonly startedAt: number
  private readonly kit: Kit<Message>
  private readonly giveUp: (reason: string) => void

  constructor(kit: Kit<Message>, giveUp: (reason: string) => void) {
    this.kit = kit
    this.giveUp = giveUp
    this.startedAt = kit.now
    this.chooseEpoch()
  }

  onLinkMessage(link: Link<Message>, message: Message): void {
    if (message.kind === 'FOLLOWERINFO') return this.onFollowerInfo(link, message.acceptedEpoch)
    const peer = this.peers.get(link.peer)
    if (peer?.link !== link) return link.close()
    peer.lastHeard = this.kit.now
    switch (message.kind) {
      case 'ACKEPOCH':
        return this.onAckEpoch(peer, message)
      case 'ACK':
        peer.acked = message.zxid
        return this.commit()
      case 'REQUEST':
        return this.preparer?.submit(link.peer, message.session, message.request)
      case 'PING':
        for (const session of message.sessions) this.preparer?.touch(session)
    }
  }

  onLinkClosed(link: Link<Message>): void {
    if (this.peers.get(link.peer)?.link === link) this.peers.delete(link.peer)
  }

  onTick(): void {
    const { kit } = this
    for (const { link, lastHeard } of this.peers.values()) {
      if (kit.now - lastHeard <= PEER_TIMEOUT) link.send({ kind: 'PING', sessions: [] })
      else {
        link.close()
        this.peers.delete(link.peer)
      }
    }
    const hasQuorum = this.service !== null && isQuorum(kit, this.peers.size + 1)
    if (hasQuorum) this.preparer?.expireSessions()
    else if (kit.now - this.startedAt > PEER_TIMEOUT) this.giveUp('no quorum follows')
  }

  stop(): void {
    this.phase = 'stopped'
    this.service?.stop()
    for (const { link } of this.peers.values()) link.close()
  }

  // Discovery.

  private onFollowerInfo(link: Link<Message>, acceptedEpoch: number): void {
    this.peers.get(link.peer)?.link.close()
    this.peers.set(link.peer, { link, acceptedEpoch, lastHeard: this.kit.now, isForwarding: false })
    if (this.phase === 'choosing') this.chooseEpoch()
    // This follower can never join this epoch. Only a later epoch takes it back in.
    else if (acceptedEpoch > this.epoch) this.giveUp('a follower has promised a later epoch')
    else if (this.phase !== 'persisting') link.send({ kind: 'LEADERINFO', epoch: this.epoch })
  }

  /** Every earlier leader had promises from a quorum, and one of its servers is in this quorum. */
  private chooseEpoch(): void {
    const { disk } = this.kit
    if (!isQuorum(this.kit, this.peers.size + 1)) return
    const promised = [...this.peers.values()].map((peer) => peer.acceptedEpoch)
    this.epoch = Math.max(disk.acceptedEpoch, ...promised) + 1
    this.phase = 'persisting'
    disk.acceptedEpoch = this.epoch
    this.afterSync(() => {
      this.phase = 'discovery'
      for (const { link } of this.peers.values()) {
        link.send({ kind: 'LEADERINFO', epoch: this.epoch })
      }
      this.countPromises()
    })
  }

  private onAckEpoch(peer: Peer, message: Extract<Message, { kind: 'ACKEPOCH' }>): void {
    const { disk } = this.kit
    peer.promise = { isNew: message.isNewPromise, lastZxid: message.lastZxid }
    if (this.phase === 'leading') return this.synchronize(peer)
    const theirs = { epoch: message.currentEpoch, zxid: message.lastZxid }
    const ours = { epoch: disk.currentEpoch, zxid: disk.lastZxid }
    // The follower may have committed transactions that this server lacks.
    if (isAhead(theirs, ours)) this.giveUp('a follower has a more recent log')
    else this.countPromises()
  }

  /** An old promise does not count: it may have gone to a rival that chose the same epoch. */
  private countPromises(): void {
    const promises = [...this.peers.values()].filter((peer) => peer.promise?.isNew)
    if (!isQuorum(this.kit, promises.length + 1)) return
    this.phase = 'leading'
    this.kit.disk.currentEpoch = this.epoch
    this.ackOwnLog()
    for (const peer of this.peers.values()) this.synchronize(peer)
  }

  // Synchronization.

  /** A zxid names one transaction for ever, so the logs are equal up to the last shared zxid. */
  private synchronize(peer: Peer): void {
    const { link, promise } = peer
    if (promise === undefined) return
    const truncateTo = this.kit.disk.log.findLast((txn) => txn.zxid <= promise.lastZxid)?.zxid ?? 0n
    const txns = logAfter(this.kit, truncateTo)
    link.send({ kind: 'NEWLEADER', epoch: this.epoch, truncateTo, txns })
    if (this.service !== null) link.send({ kind: 'COMMIT', zxid: this.service.tree.zxid })
    peer.isForwarding = true
  }

  private serve(): void {
    const { kit } = this
    const future = new Tree(kit.disk.log)
    future.zxid = makeZxid(this.epoch, 0)
    const preparer = new Preparer(kit, future, (txn) => this.propose(txn))
    this.preparer = preparer
    this.service = new Service(new Tree(kit.disk.log), {
      submit: (session, request) => preparer.submit(kit.id, session, request),
      touch: (session) => preparer.touch(session),
    })
    this.forward({ kind: 'COMMIT', zxid: kit.disk.lastZxid })
    kit.announce('leader')
  }

  // Broadcast.

  private propose(txn: Txn): void {
    this.forward({ kind: 'PROPOSAL', txn })
    this.kit.disk.append(txn)
    this.ackOwnLog()
  }

  /** The leader's disk counts like any other: only after a sync. */
  private ackOwnLog(): void {
    const zxid = this.kit.disk.lastZxid
    this.afterSync(() => {
      this.acked = zxid
      this.commit()
    })
  }

  /** Commits, in order, what a quorum has on disk. */
  private commit(): void {
    const acks = [this.acked, ...[...this.peers.values()].map((peer) => peer.acked)]
    const isOnQuorum = (zxid: bigint) =>
      isQuorum(this.kit, acks.filter((acked) => acked !== undefined && acked >= zxid).length)
    if (this.service === null) {
      if (isOnQuorum(this.kit.disk.lastZxid)) this.serve()
      return
    }
    for (const txn of logAfter(this.kit, this.service.tree.zxid)) {
      if (!isOnQuorum(txn.zxid)) break
      this.forward({ kind: 'COMMIT', zxid: txn.zxid })
      this.service.apply(txn)
    }
  }

  private forward(message: Message): void {
    for (const { link, isForwarding } of this.peers.values()) if (isForwarding) link.send(message)
  }

  /** A sync can finish after this leader has given up. */
  private afterSync(action: () => void): void {
    this.kit.disk.sync(() => {
      if (this.phase !== 'stopped') action()
    })
  }
}
