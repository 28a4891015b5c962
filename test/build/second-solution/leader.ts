import { type Link, makeZxid, type Txn, type WriteRequest } from '../../../exercises/build/kit.ts'
import { type Message, Role, TIMEOUT } from './role.ts'
import { Sequencer } from './sequencer.ts'

interface Peer {
  readonly link: Link<Message>
  readonly accepted: number
  lastSeen: number
  promise?: Extract<Message, { kind: 'ACKEPOCH' }>
  acked?: bigint
}

export class Leader extends Role {
  private readonly peers = new Map<number, Peer>()
  private readonly quorum = (this.kit.servers.length >> 1) + 1
  private readonly electedAt = this.kit.now
  private sequencer: Sequencer | undefined
  private ownAck: bigint | undefined
  private phase: 'choosing' | 'persisting' | 'discovery' | 'leading' = 'choosing'
  private epoch = 0

  onTick(): void {
    for (const { link, lastSeen } of this.peers.values()) {
      if (this.kit.now - lastSeen > TIMEOUT) this.onLinkClosed(link)
      else link.send({ kind: 'PING', sessions: [] })
    }
    this.sequencer?.expire()
    const isLost = this.isServing
      ? this.peers.size + 1 < this.quorum
      : this.kit.now - this.electedAt > TIMEOUT
    if (isLost) this.giveUp()
  }

  onLinkClosed(link: Link<Message>): void {
    link.close()
    if (this.peers.get(link.peer)?.link === link) this.peers.delete(link.peer)
  }

  onLinkMessage(link: Link<Message>, message: Message): void {
    if (message.kind === 'FOLLOWERINFO') {
      this.peers.get(link.peer)?.link.close()
      this.peers.set(link.peer, { link, accepted: message.epoch, lastSeen: this.kit.now })
      return this.onFollowerInfo(link, message.epoch)
    }
    const peer = this.peers.get(link.peer)
    if (peer?.link !== link) return link.close()
    peer.lastSeen = this.kit.now
    if (message.kind === 'PING') for (const session of message.sessions) this.touch(session)
    if (message.kind === 'REQUEST')
      this.sequencer?.submit(link.peer, message.session, message.request)
    if (message.kind === 'ACKEPOCH') {
      peer.promise = message
      if (this.phase === 'leading') this.synchronize(peer)
      else this.countPromises(message.currentEpoch, message.lastZxid)
    }
    if (message.kind === 'ACK') {
      peer.acked = message.zxid
      this.commit()
    }
  }

  protected submit(session: bigint, request: WriteRequest): void {
    this.sequencer?.submit(this.kit.id, session, request)
  }

  protected touch(session: bigint): void {
    this.sequencer?.touch(session)
  }

  protected override giveUp(): void {
    for (const { link } of this.peers.values()) link.close()
    super.giveUp()
  }

  private onFollowerInfo(link: Link<Message>, accepted: number): void {
    const { disk } = this.kit
    if (this.phase !== 'choosing') {
      if (accepted > this.epoch) this.giveUp()
      else if (this.phase !== 'persisting') link.send({ kind: 'LEADERINFO', epoch: this.epoch })
      return
    }
    if (this.peers.size + 1 < this.quorum) return
    const epochs = [...this.peers.values()].map((peer) => peer.accepted)
    this.epoch = Math.max(disk.acceptedEpoch, ...epochs) + 1
    disk.acceptedEpoch = this.epoch
    this.phase = 'persisting'
    this.sync(() => {
      this.phase = 'discovery'
      for (const peer of this.peers.values())
        peer.link.send({ kind: 'LEADERINFO', epoch: this.epoch })
    })
  }

  private countPromises(currentEpoch: number, lastZxid: bigint): void {
    const { disk } = this.kit
    if ((currentEpoch - disk.currentEpoch || Number(lastZxid - disk.lastZxid)) > 0)
      return this.giveUp()
    const peers = [...this.peers.values()]
    if (peers.filter(({ promise }) => promise?.isNew).length + 1 < this.quorum) return
    this.phase = 'leading'
    disk.currentEpoch = this.epoch
    this.acknowledge()
    for (const peer of peers) this.synchronize(peer)
  }

  private synchronize({ link, promise }: Peer): void {
    if (promise === undefined) return
    const { log } = this.kit.disk
    const common = log.findLast(({ zxid }) => zxid <= promise.lastZxid)?.zxid ?? 0n
    const txns = log.filter(({ zxid }) => zxid > common)
    link.send({ kind: 'NEWLEADER', epoch: this.epoch, common, txns })
    if (this.isServing) link.send({ kind: 'COMMIT', zxid: this.clients.tree.zxid })
  }

  private propose(txn: Txn): void {
    this.broadcast({ kind: 'APPEND', txns: [txn] })
    this.kit.disk.append(txn)
    this.acknowledge()
  }

  private acknowledge(): void {
    const zxid = this.kit.disk.lastZxid
    this.sync(() => {
      this.ownAck = zxid
      this.commit()
    })
  }

  /** Commits up to the highest zxid that a quorum has on disk. */
  private commit(): void {
    const { kit } = this
    const acks = [this.ownAck, ...[...this.peers.values()].map(({ acked }) => acked)]
    const zxid = acks.filter((ack) => ack !== undefined).sort((a, b) => Number(b - a))[
      this.quorum - 1
    ]
    if (zxid === undefined) return
    if (this.isServing ? zxid <= this.clients.tree.zxid : zxid < kit.disk.lastZxid) return
    this.broadcast({ kind: 'COMMIT', zxid })
    this.applyUpTo(zxid)
    if (this.isServing) return
    this.isServing = true
    this.sequencer = new Sequencer(kit, makeZxid(this.epoch, 0), (txn) => this.propose(txn))
    kit.announce('leader')
  }

  private broadcast(message: Message): void {
    for (const peer of this.peers.values()) if (peer.promise) peer.link.send(message)
  }
}
