/**
 * Finds a server that is likely to succeed as the leader: the one with the most recent log in a
 * quorum. The election may be wrong, and may even name two servers. Discovery makes that harmless.
 */
import type { Kit, Vote } from '../kit.ts'
import { isAhead, isQuorum } from './protocol.ts'

/** A round without a result ends after this many ms: the best candidate may have crashed. */
const ROUND_TIMEOUT = 1000

export class Election {
  private vote: Vote
  private roundStart: number
  /** The candidate of each other server, in this round. */
  private readonly votes = new Map<number, number>()
  private readonly kit: Kit<Vote>
  private readonly onElected: (leader: number) => void

  constructor(kit: Kit<Vote>, onElected: (leader: number) => void) {
    this.kit = kit
    this.onElected = onElected
    this.vote = voteForSelf(kit, 1)
    this.roundStart = kit.now
  }

  onVote(from: number, other: Vote): void {
    const isLooking = this.vote.state === 'LOOKING'
    if (isLooking && this.kit.disk.isSyncing) return

    if (isLooking && other.state === 'LOOKING') this.consider(from, other)
    else if (isLooking && other.state === 'LEADING') this.follow(other)
    else if (other.state === 'LOOKING') this.kit.send(from, this.vote)
  }

  private consider(from: number, other: Vote): void {
    if (other.round < this.vote.round) return
    if (other.round > this.vote.round) this.beginRound(other.round)

    if (isBetter(other, this.vote)) this.vote = other
    this.votes.set(from, other.leader)
  }

  private beginRound(round: number): void {
    this.votes.clear()
    this.vote = voteForSelf(this.kit, round)
    this.roundStart = this.kit.now
  }

  onTick(): void {
    // A server whose disk hangs stays out of the election: it could win, but not lead.
    if (this.vote.state !== 'LOOKING' || this.kit.disk.isSyncing) return

    if (this.hasWon()) return this.lead()
    if (this.kit.now - this.roundStart > ROUND_TIMEOUT) this.beginRound(this.vote.round + 1)

    // Votes can be lost, so a server repeats its vote until it has a leader.
    this.sendVote()
  }

  private hasWon(): boolean {
    const candidates = [this.vote.leader, ...this.votes.values()]
    const forThisServer = candidates.filter((leader) => leader === this.kit.id)
    return this.vote.leader === this.kit.id && isQuorum(this.kit, forThisServer.length)
  }

  private lead(): void {
    this.vote = { ...this.vote, state: 'LEADING' }
    this.onElected(this.kit.id)
    this.sendVote()
  }

  private follow(winner: Vote): void {
    this.vote = { ...winner, state: 'FOLLOWING' }
    this.onElected(winner.leader)
  }

  private sendVote(): void {
    for (const server of this.kit.servers) {
      if (server !== this.kit.id) this.kit.send(server, this.vote)
    }
  }

  /** Looks for a leader again. */
  restart(): void {
    this.beginRound(this.vote.round + 1)
  }
}

function voteForSelf({ id, disk }: Kit<Vote>, round: number): Vote {
  const position = { epoch: disk.currentEpoch, zxid: disk.lastZxid }
  return { kind: 'VOTE', state: 'LOOKING', round, leader: id, ...position }
}

function isBetter(a: Vote, b: Vote): boolean {
  return isAhead(a, b) || (!isAhead(b, a) && a.leader > b.leader)
}
