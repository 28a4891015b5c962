/** Follows the leader over one link. What the follower acknowledges is on its disk first. */
import type { Kit, Link } from '../../kit.ts'
import { Service } from '../../reference/service.ts'
import { Tree } from '../../reference/tree.ts'
import { logAfter, type Message, PEER_TIMEOUT } from './protocol.ts'

export class Follower {
  /** Null until the first COMMIT says how much of the log is committed. */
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
    this.link.send({ kind: 'FOLLOWERINFO', lastZxid: kit.disk.lastZxid })
  }

  onLinkMessage(link: Link<Message>, message: Message): void {
    const { disk } = this.kit
    if (link !== this.link) return link.close()
    this.lastHeard = this.kit.now
    switch (message.kind) {
      case 'DIFF':
        for (const txn of message.txns) disk.append(txn)
        return this.ack()
      case 'PROPOSAL':
        disk.append(message.txn)
        return this.ack()
      case 'COMMIT':
        return this.commit(message.zxid)
      case 'PING':
        link.send({ kind: 'PING', sessions: [...this.touched] })
        this.touched.clear()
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

  private ack(): void {
    // Read the zxid now. When the sync is done, the log may be longer than what was synced.
    const zxid = this.kit.disk.lastZxid
    this.kit.disk.sync(() => this.link.send({ kind: 'ACK', zxid }))
  }

  private commit(zxid: bigint): void {
    if (this.service === null) {
      this.service = new Service(new Tree([]), {
        submit: (session, request) => this.link.send({ kind: 'REQUEST', session, request }),
        touch: (session) => this.touched.add(session),
      })
      this.kit.announce('follower')
    }
    for (const txn of logAfter(this.kit, this.service.tree.zxid)) {
      if (txn.zxid <= zxid) this.service.apply(txn)
    }
  }
}
