/**
 * Each server has one vote in each term, so a term has at most one leader. Unlike Zab's election,
 * this one must be right: no later phase checks its result (3.4).
 */
import type { Kit } from '../../../exercises/build/kit.ts'
import { isQuorum } from '../../../exercises/build/reference/protocol.ts'
import {
  currentTerm,
  ELECTION_TIMEOUT,
  type Message,
  type MessageOf,
  votedInTerm,
} from './protocol.ts'

export class Election {
  deadline = 0
  /** Null unless this server is a candidate in the current term. */
  votes: Set<number> | null = null
  private readonly kit: Kit<Message>
  private readonly random: () => number
  private readonly onElected: () => void

  constructor(kit: Kit<Message>, random: () => number, onElected: () => void) {
    this.kit = kit
    this.random = random
    this.onElected = onElected
    this.postpone()
  }

  /** The timeout is random, so that two servers seldom stand together and split the votes. */
  postpone(): void {
    this.deadline = this.kit.now + ELECTION_TIMEOUT * (1 + this.random())
  }

  /** Stands for election in the term that this server has just begun. */
  campaign(): void {
    const { kit } = this
    const term = currentTerm.get(kit.disk)
    const last = kit.disk.lastZxid

    this.votes = new Set()
    this.vote(() => {
      for (const to of kit.servers) {
        if (to !== kit.id) kit.send(to, { kind: 'RequestVote', term, last })
      }
      this.onVote(kit.id, term)
    })
  }

  onRequestVote(from: number, { term, last }: MessageOf<'RequestVote'>): void {
    const { disk } = this.kit
    if (term < currentTerm.get(disk) || term === votedInTerm.get(disk)) return

    // The election restriction (3.6.1). Zxids compare by term first, and then by index.
    if (last < disk.lastZxid) return

    this.vote(() => this.kit.send(from, { kind: 'Vote', term }))
  }

  onVote(from: number, term: number): void {
    if (this.votes === null || term !== currentTerm.get(this.kit.disk)) return
    if (!isQuorum(this.kit, this.votes.add(from).size)) return

    this.votes = null
    this.onElected()
  }

  /** A vote is on disk before it counts. Otherwise a restarted server could vote twice (3.8). */
  private vote(onDurable: () => void): void {
    const { disk } = this.kit
    votedInTerm.set(disk, currentTerm.get(disk))
    disk.sync(onDurable)
    this.postpone()
  }
}
