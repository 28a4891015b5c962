import type { Kit, Link, WriteRequest } from '../../../exercises/build/kit.ts'
import { type Message, Role, TIMEOUT } from './role.ts'

export class Follower extends Role {
  private readonly link: Link<Message>
  private readonly touched = new Set<bigint>()
  private lastSeen: number

  constructor(kit: Kit<Message>, leader: number) {
    super(kit)
    this.lastSeen = kit.now
    this.link = kit.connect(leader)
    this.link.send({ kind: 'FOLLOWERINFO', epoch: kit.disk.acceptedEpoch })
  }

  onTick(): void {
    if (this.kit.now - this.lastSeen > TIMEOUT) this.giveUp()
  }

  onLinkClosed(link: Link<Message>): void {
    if (link === this.link) this.giveUp()
  }

  onLinkMessage(link: Link<Message>, message: Message): void {
    if (link !== this.link) return link.close()
    const { disk } = this.kit
    this.lastSeen = this.kit.now
    if (message.kind === 'PING') {
      link.send({ kind: 'PING', sessions: [...this.touched] })
      this.touched.clear()
    } else if (message.kind === 'LEADERINFO') {
      if (message.epoch < disk.acceptedEpoch) return this.giveUp()
      const isNew = message.epoch > disk.acceptedEpoch
      const { currentEpoch, lastZxid } = disk
      disk.acceptedEpoch = message.epoch
      this.sync(() => link.send({ kind: 'ACKEPOCH', currentEpoch, lastZxid, isNew }))
    } else if (message.kind === 'NEWLEADER') {
      disk.truncate(message.common)
      for (const txn of message.txns) disk.append(txn)
      disk.currentEpoch = message.epoch
      this.acknowledge()
    } else if (message.kind === 'APPEND') {
      for (const txn of message.txns) disk.append(txn)
      this.acknowledge()
    } else if (message.kind === 'COMMIT') {
      if (!this.isServing) this.kit.announce('follower')
      this.isServing = true
      this.applyUpTo(message.zxid)
    }
  }

  protected submit(session: bigint, request: WriteRequest): void {
    this.link.send({ kind: 'REQUEST', session, request })
  }

  protected touch(session: bigint): void {
    this.touched.add(session)
  }

  protected override giveUp(): void {
    this.link.close()
    super.giveUp()
  }

  private acknowledge(): void {
    const zxid = this.kit.disk.lastZxid
    this.sync(() => this.link.send({ kind: 'ACK', zxid }))
  }
}
