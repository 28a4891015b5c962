/** The leader of one term. One message repairs old logs and extends current ones (3.5). */
import { epochOf, type Kit, type Link, makeZxid, type Txn } from '../../../exercises/build/kit.ts'
import { Preparer } from '../../../exercises/build/reference/preparer.ts'
import { isQuorum, PEER_TIMEOUT } from '../../../exercises/build/reference/protocol.ts'
import type { Upstream } from '../../../exercises/build/reference/service.ts'
import { Tree } from '../../../exercises/build/reference/tree.ts'
import { currentTerm, type Message, zxidAt } from './protocol.ts'

/** What the leader knows of one follower. A new link begins with a new guess. */
interface Peer {
  readonly link: Link<Message>
  /** The index of the next entry to send. */
  next: number
  /** The follower has the leader's log on disk up to this index. 0 while `next` is a guess. */
  match: number
}

export class Leader {
  readonly preparer: Preparer
  readonly upstream: Upstream
  private commit = 0
  /** The leader's own log is on its disk up to this index. */
  private durable = 0
  private isStopped = false
  private readonly peers = new Map<number, Peer>()
  private readonly lastHeard = new Map<number, number>()
  private readonly term: number
  private readonly kit: Kit<Message>
  private readonly onCommit: (index: number) => void

  constructor(kit: Kit<Message>, onCommit: (index: number) => void) {
    this.kit = kit
    this.onCommit = onCommit
    this.term = currentTerm.get(kit.disk)

    const future = new Tree(kit.disk.log)
    future.zxid = makeZxid(this.term, kit.disk.log.length)
    this.preparer = new Preparer(kit, future, (txn) => this.append(txn))
    this.upstream = {
      submit: (session, request) => this.preparer.submit(kit.id, session, request),
      touch: (session) => this.preparer.touch(session),
    }

    // Only an entry of this term can commit the inherited ones, so the leader makes one (6.4).
    this.preparer.order(0n, 0, { kind: 'noop' })

    for (const id of kit.servers) if (id !== kit.id) this.lastHeard.set(id, kit.now)
    this.onTick()
  }

  /** A leader that is cut off must send its clients away, before their sessions expire (6.2). */
  hasQuorum(): boolean {
    const heard = [...this.lastHeard.values()].filter((at) => this.kit.now - at <= PEER_TIMEOUT)
    // The leader counts itself too.
    return isQuorum(this.kit, heard.length + 1)
  }

  onTick(): void {
    for (const id of this.lastHeard.keys()) {
      const peer = this.peers.get(id)
      if (peer === undefined) this.connect(id)
      else this.send(peer, null)
    }
  }

  /** The first guess is that the follower lacks only the last entry. */
  private connect(id: number): void {
    const peer = { link: this.kit.connect(id), next: this.kit.disk.log.length, match: 0 }
    this.peers.set(id, peer)
    this.replicate(peer)
  }

  onLinkMessage(link: Link<Message>, message: Message): void {
    const peer = this.peers.get(link.peer)
    if (peer?.link !== link) return link.close()
    this.lastHeard.set(link.peer, this.kit.now)

    if (message.kind === 'Appended') {
      peer.match = message.index
      peer.next = Math.max(peer.next, peer.match + 1)
      this.replicate(peer)
      this.advanceCommit()
    } else if (message.kind === 'Rejected' && message.index + 1 < peer.next) {
      peer.next = message.index + 1
      this.replicate(peer)
    } else if (message.kind === 'Forward') {
      this.preparer.submit(link.peer, message.session, message.request)
    } else if (message.kind === 'Alive') {
      for (const session of message.sessions) this.preparer.touch(session)
    }
  }

  onLinkClosed(link: Link<Message>): void {
    if (this.peers.get(link.peer)?.link === link) this.peers.delete(link.peer)
  }

  stop(): void {
    this.isStopped = true
    for (const { link } of this.peers.values()) link.close()
  }

  private append(entry: Txn): void {
    const { disk } = this.kit
    disk.append(entry)
    for (const peer of this.peers.values()) if (peer.match > 0) this.replicate(peer)

    // The sync does not cover entries that are appended while it runs.
    const index = disk.log.length
    disk.sync(() => {
      this.durable = index
      if (!this.isStopped) this.advanceCommit()
    })
  }

  /** Until the follower has accepted an entry, the leader tries one entry at a time. */
  private replicate(peer: Peer): void {
    for (const entry of this.kit.disk.log.slice(peer.next - 1)) {
      this.send(peer, entry)
      if (peer.match === 0) return
      peer.next++
    }
  }

  private send({ link, next }: Peer, entry: Txn | null): void {
    const prev = zxidAt(this.kit.disk, next - 1)
    link.send({ kind: 'AppendEntries', term: this.term, prev, entry, commit: this.commit })
  }

  private advanceCommit(): void {
    const matches = [this.durable, ...[...this.peers.values()].map(({ match }) => match)]
    // The highest index that a majority has on disk.
    const index = matches.sort((a, b) => b - a)[Math.floor(this.kit.servers.length / 2)] ?? 0
    if (index <= this.commit) return

    // An entry of an earlier term can be on a majority and still be overwritten (3.6.2).
    if (epochOf(zxidAt(this.kit.disk, index)) !== this.term) return

    this.commit = index
    for (const peer of this.peers.values()) this.send(peer, null)
    this.onCommit(index)
  }
}
