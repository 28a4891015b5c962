/** The leader of one epoch, for followers that speak ZooKeeper's own packets. */
import {
  epochOf,
  isWrite,
  type Kit,
  type Link,
  makeZxid,
  type Request,
  type Txn,
} from '../../kit.ts'
import { Preparer } from '../../reference/preparer.ts'
import { isAhead, isQuorum, logAfter, PEER_TIMEOUT } from '../../reference/protocol.ts'
import { Service } from '../../reference/service.ts'
import { FuzzyTree } from './fuzzy-tree.ts'
import { INIT_TIMEOUT, type Message } from './packets.ts'

/** What the leader knows of one follower. It is forgotten when the link ends. */
interface Peer {
  readonly link: Link<Message>
  readonly acceptedEpoch: number
  lastHeard: number
  /** From its ACKEPOCH. */
  promise?: { readonly isNew: boolean; readonly lastZxid: bigint }
  /** True once NEWLEADER was sent. From then on, the follower gets every PROPOSAL and COMMIT. */
  isForwarding: boolean
  /** The end of the history that it was sent, or its last ACK if that is higher. */
  logged: bigint
  /** Its log counts for a quorum once it has acknowledged NEWLEADER. */
  hasEpoch: boolean
  isUpToDate: boolean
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
  /** Each waits until the log is committed up to its zxid. */
  private syncs: { readonly link: Link<Message>; readonly zxid: bigint }[] = []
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
        if (message.zxid === makeZxid(this.epoch, 0)) peer.hasEpoch = true
        else if (message.zxid > peer.logged) peer.logged = message.zxid
        return this.commit()
      case 'REQUEST':
        return this.onRequest(link, message.session, message.request)
      case 'REVALIDATE': {
        const { session } = message
        const valid = this.preparer?.future.sessions.has(session) === true
        if (valid) this.preparer?.moveSession(session, link.peer)
        return link.send({ kind: 'REVALIDATED', session, valid })
      }
      case 'PING':
        for (const { session } of message.sessions) this.preparer?.touch(session)
    }
  }

  onLinkClosed(link: Link<Message>): void {
    if (this.peers.get(link.peer)?.link === link) this.peers.delete(link.peer)
  }

  onTick(): void {
    const { kit } = this
    for (const { link, lastHeard, isUpToDate } of this.peers.values()) {
      if (kit.now - lastHeard > (isUpToDate ? PEER_TIMEOUT : INIT_TIMEOUT)) {
        link.close()
        this.peers.delete(link.peer)
      } else if (isUpToDate) link.send({ kind: 'PING', sessions: [] })
    }
    if (this.preparer === null) {
      if (kit.now - this.startedAt > INIT_TIMEOUT) this.giveUp('no quorum has joined')
    } else if (isQuorum(kit, this.peers.size + 1)) this.preparer.expireSessions()
    else this.giveUp('no quorum follows')
  }

  stop(): void {
    this.phase = 'stopped'
    this.service?.stop()
    for (const { link } of this.peers.values()) link.close()
  }

  // Discovery.

  private onFollowerInfo(link: Link<Message>, acceptedEpoch: number): void {
    this.peers.get(link.peer)?.link.close()
    const progress = { isForwarding: false, logged: 0n, hasEpoch: false, isUpToDate: false }
    this.peers.set(link.peer, { link, acceptedEpoch, lastHeard: this.kit.now, ...progress })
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
    peer.promise = { isNew: message.currentEpoch !== -1, lastZxid: message.lastZxid }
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

  /** Sends the committed history, then NEWLEADER, and then the proposals that are in flight. */
  private synchronize(peer: Peer): void {
    const { link, promise } = peer
    if (promise === undefined) return
    const { log, snapshot, lastZxid } = this.kit.disk
    const committed = this.service?.tree.zxid ?? lastZxid
    const theirs = promise.lastZxid
    const shared = log.findLast(({ zxid }) => zxid <= theirs && zxid <= committed)?.zxid
    const from = shared ?? snapshot.zxid
    // The start of an epoch is not a transaction. It stands for the end of the history before it.
    const isEpochStart = theirs === makeZxid(epochOf(theirs), 0)
    if (theirs === from || (isEpochStart && theirs > from)) link.send({ kind: 'DIFF' })
    else if (shared !== undefined) link.send({ kind: 'TRUNC', zxid: shared })
    else link.send({ kind: 'SNAP', snapshot })

    for (const txn of logAfter(this.kit, from).filter(({ zxid }) => zxid <= committed)) {
      link.send({ kind: 'PROPOSAL', txn })
      link.send({ kind: 'COMMIT', zxid: txn.zxid })
    }
    link.send({ kind: 'NEWLEADER', epoch: this.epoch })
    for (const txn of logAfter(this.kit, committed)) link.send({ kind: 'PROPOSAL', txn })
    peer.logged = committed
    peer.isForwarding = true
  }

  private serve(): void {
    const { kit } = this
    const tree = new FuzzyTree(kit.disk.snapshot, kit.disk.log)
    const future = new FuzzyTree(kit.disk.snapshot, kit.disk.log)
    tree.zxid = makeZxid(this.epoch, 0)
    future.zxid = tree.zxid
    const preparer = new Preparer(kit, future, (txn) => this.propose(txn))
    this.preparer = preparer
    this.service = new Service(tree, {
      submit: (session, request) => preparer.submit(kit.id, session, request),
      touch: (session) => preparer.touch(session),
    })
    kit.announce('leader')
  }

  // Broadcast.

  private onRequest(link: Link<Message>, session: bigint, request: Request): void {
    if (request.op === 'sync') {
      this.syncs.push({ link, zxid: this.kit.disk.lastZxid })
      this.commit()
    } else if (isWrite(request)) this.preparer?.submit(link.peer, session, request)
    else if (request.op === 'invalid') {
      this.preparer?.order(session, request.xid, { kind: 'error', error: request.error })
    }
  }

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

  /** Commits, in order, what a quorum has on disk. Then sends the packets that waited for it. */
  private commit(): void {
    const joined = [...this.peers.values()].filter((peer) => peer.hasEpoch)
    const acks = [this.acked, ...joined.map((peer) => peer.logged)]
    const isOnQuorum = (zxid: bigint) =>
      isQuorum(this.kit, acks.filter((acked) => acked !== undefined && acked >= zxid).length)
    if (this.service === null && isOnQuorum(this.kit.disk.lastZxid)) this.serve()
    if (this.service === null) return
    const { tree } = this.service
    for (const txn of logAfter(this.kit, tree.zxid)) {
      if (!isOnQuorum(txn.zxid)) break
      this.forward({ kind: 'COMMIT', zxid: txn.zxid })
      this.service.apply(txn)
    }
    for (const peer of joined.filter(({ isUpToDate }) => !isUpToDate)) {
      peer.isUpToDate = true
      peer.lastHeard = this.kit.now
      peer.link.send({ kind: 'UPTODATE' })
    }
    for (const { link, zxid } of this.syncs) if (zxid <= tree.zxid) link.send({ kind: 'SYNC' })
    this.syncs = this.syncs.filter(({ zxid }) => zxid > tree.zxid)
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
