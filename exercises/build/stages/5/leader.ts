/** The leader proposes transactions, and commits each when a quorum has it on disk. */
import type { Kit, Link, Txn } from '../../kit.ts'
import { Preparer } from '../../reference/preparer.ts'
import { Service } from '../../reference/service.ts'
import { Tree } from '../../reference/tree.ts'
import { isQuorum, logAfter, type Message, PEER_TIMEOUT } from './protocol.ts'

/** What the leader knows of one follower. It is forgotten when the link ends. */
interface Peer {
  readonly link: Link<Message>
  lastHeard: number
  /** Its log is on its disk up to this zxid. */
  acked?: bigint
}

export class Leader {
  /** Null until a quorum has the leader's log. */
  service: Service | null = null
  private preparer: Preparer | null = null
  private isStopped = false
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
    this.ackOwnLog()
  }

  onLinkMessage(link: Link<Message>, message: Message): void {
    if (message.kind === 'FOLLOWERINFO') return this.onFollowerInfo(link, message.lastZxid)
    const peer = this.peers.get(link.peer)
    if (peer?.link !== link) return link.close()
    peer.lastHeard = this.kit.now
    switch (message.kind) {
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
    this.isStopped = true
    this.service?.stop()
    for (const { link } of this.peers.values()) link.close()
  }

  /** From now on the follower gets every PROPOSAL and COMMIT, so its log has no gap. */
  private onFollowerInfo(link: Link<Message>, lastZxid: bigint): void {
    this.peers.get(link.peer)?.link.close()
    this.peers.set(link.peer, { link, lastHeard: this.kit.now })
    link.send({ kind: 'DIFF', txns: logAfter(this.kit, lastZxid) })
    if (this.service !== null) link.send({ kind: 'COMMIT', zxid: this.service.tree.zxid })
  }

  private serve(): void {
    const { kit } = this
    const preparer = new Preparer(kit, new Tree(kit.disk.log), (txn) => this.propose(txn))
    this.preparer = preparer
    this.service = new Service(new Tree(kit.disk.log), {
      submit: (session, request) => preparer.submit(kit.id, session, request),
      touch: (session) => preparer.touch(session),
    })
    this.forward({ kind: 'COMMIT', zxid: kit.disk.lastZxid })
    kit.announce('leader')
  }

  private propose(txn: Txn): void {
    this.forward({ kind: 'PROPOSAL', txn })
    this.kit.disk.append(txn)
    this.ackOwnLog()
  }

  /** The leader's disk counts like any other: only after a sync. */
  private ackOwnLog(): void {
    const zxid = this.kit.disk.lastZxid
    this.kit.disk.sync(() => {
      this.acked = zxid
      if (!this.isStopped) this.commit()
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
    for (const { link } of this.peers.values()) link.send(message)
  }
}
