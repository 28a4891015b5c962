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
  private phase: 'discovery' | 'synchronization' | 'broadcast' | 'stopped' = 'discovery'
  /** 0 until it is chosen. */
  private epoch = 0
  /** True once the leader's own promise is on its disk. */
  private hasPromised = false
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
        return this.countAcks()
      case 'REQUEST':
        return this.preparer?.submit(link.peer, message.session, message.request)
      case 'PING':
        for (const session of message.sessions) this.preparer?.touch(session)
    }
  }

  // Discovery.

  private onFollowerInfo(link: Link<Message>, acceptedEpoch: number): void {
    this.peers.get(link.peer)?.link.close()
    this.peers.set(link.peer, { link, acceptedEpoch, lastHeard: this.kit.now, isForwarding: false })
    if (this.epoch === 0) return this.chooseEpoch()

    // This follower can never join this epoch. Only a later epoch takes it back in.
    if (acceptedEpoch > this.epoch) return this.giveUp('a follower has promised a later epoch')
    if (this.hasPromised) link.send({ kind: 'LEADERINFO', epoch: this.epoch })
  }

  /** Every earlier leader had promises from a quorum, and one of its servers is in this quorum. */
  private chooseEpoch(): void {
    const { disk } = this.kit
    const reported = [disk.acceptedEpoch, ...this.followers.map((peer) => peer.acceptedEpoch)]
    if (!isQuorum(this.kit, reported.length)) return

    this.epoch = Math.max(...reported) + 1
    disk.acceptedEpoch = this.epoch

    this.afterSync(() => {
      this.hasPromised = true
      for (const { link } of this.followers) link.send({ kind: 'LEADERINFO', epoch: this.epoch })
      this.countPromises()
    })
  }

  private onAckEpoch(peer: Peer, message: Extract<Message, { kind: 'ACKEPOCH' }>): void {
    peer.promise = { isNew: message.isNewPromise, lastZxid: message.lastZxid }
    if (this.phase !== 'discovery') return this.synchronize(peer)

    // The follower may have committed transactions that this server lacks.
    const { disk } = this.kit
    const theirs = { epoch: message.currentEpoch, zxid: message.lastZxid }
    const ours = { epoch: disk.currentEpoch, zxid: disk.lastZxid }
    if (isAhead(theirs, ours)) return this.giveUp('a follower has a more recent log')

    this.countPromises()
  }

  /** An old promise does not count: it may have gone to a rival that chose the same epoch. */
  private countPromises(): void {
    const promised = this.followers.filter((peer) => peer.promise?.isNew)
    if (this.isQuorumWith(promised)) this.beginSynchronization()
  }

  // Synchronization.

  private beginSynchronization(): void {
    this.phase = 'synchronization'
    this.kit.disk.currentEpoch = this.epoch
    this.ackOwnLog()

    for (const peer of this.followers) this.synchronize(peer)
  }

  /** A zxid names one transaction for ever, so the logs are equal up to the last shared zxid. */
  private synchronize(peer: Peer): void {
    const { link, promise } = peer
    if (promise === undefined) return

    const lastShared = this.kit.disk.log.findLast((txn) => txn.zxid <= promise.lastZxid)
    const truncateTo = lastShared?.zxid ?? 0n
    const txns = logAfter(this.kit, truncateTo)
    link.send({ kind: 'NEWLEADER', epoch: this.epoch, truncateTo, txns })

    if (this.service !== null) link.send({ kind: 'COMMIT', zxid: this.service.tree.zxid })
    peer.isForwarding = true
  }

  /** The leader's disk counts only after a sync, which also covers its currentEpoch. */
  private ackOwnLog(): void {
    const zxid = this.kit.disk.lastZxid
    this.afterSync(() => {
      this.acked = zxid
      this.countAcks()
    })
  }

  private countAcks(): void {
    if (this.service !== null) this.commit(this.service)
    else if (this.isOnQuorum(this.kit.disk.lastZxid)) this.beginBroadcast()
  }

  private isOnQuorum(zxid: bigint): boolean {
    const acks = [this.acked, ...this.followers.map((peer) => peer.acked)]
    const copies = acks.filter((acked) => acked !== undefined && acked >= zxid)
    return isQuorum(this.kit, copies.length)
  }

  // Broadcast.

  private beginBroadcast(): void {
    const { kit } = this
    this.phase = 'broadcast'
    this.forward({ kind: 'COMMIT', zxid: kit.disk.lastZxid })

    const future = new Tree(kit.disk.log)
    future.zxid = makeZxid(this.epoch, 0)
    const preparer = new Preparer(kit, future, (txn) => this.propose(txn))
    this.preparer = preparer

    this.service = new Service(new Tree(kit.disk.log), {
      submit: (session, request) => preparer.submit(kit.id, session, request),
      touch: (session) => preparer.touch(session),
    })
    kit.announce('leader')
  }

  private propose(txn: Txn): void {
    this.forward({ kind: 'PROPOSAL', txn })
    this.kit.disk.append(txn)
    this.ackOwnLog()
  }

  /** Commits, in order, what a quorum has on disk. */
  private commit(service: Service): void {
    for (const txn of logAfter(this.kit, service.tree.zxid)) {
      if (!this.isOnQuorum(txn.zxid)) break
      this.forward({ kind: 'COMMIT', zxid: txn.zxid })
      service.apply(txn)
    }
  }

  private forward(message: Message): void {
    for (const { link, isForwarding } of this.followers) {
      if (isForwarding) link.send(message)
    }
  }

  // Failures.

  onTick(): void {
    this.dropSilentFollowers()
    for (const { link } of this.followers) link.send({ kind: 'PING', sessions: [] })

    const hasQuorum = this.phase === 'broadcast' && this.isQuorumWith(this.followers)
    if (hasQuorum) this.preparer?.expireSessions()
    else if (this.kit.now - this.startedAt > PEER_TIMEOUT) this.giveUp('no quorum follows')
  }

  private dropSilentFollowers(): void {
    for (const { link, lastHeard } of this.followers) {
      if (this.kit.now - lastHeard <= PEER_TIMEOUT) continue
      link.close()
      this.peers.delete(link.peer)
    }
  }

  onLinkClosed(link: Link<Message>): void {
    if (this.peers.get(link.peer)?.link === link) this.peers.delete(link.peer)
  }

  stop(): void {
    this.phase = 'stopped'
    this.service?.stop()
    for (const { link } of this.followers) link.close()
  }

  // What all phases use.

  private get followers(): Peer[] {
    return [...this.peers.values()]
  }

  /** True if these followers and the leader itself are a quorum. */
  private isQuorumWith(followers: readonly Peer[]): boolean {
    return isQuorum(this.kit, followers.length + 1)
  }

  /** A sync can finish after this leader has given up. */
  private afterSync(action: () => void): void {
    this.kit.disk.sync(() => {
      if (this.phase !== 'stopped') action()
    })
  }
}
