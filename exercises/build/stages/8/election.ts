/**
 * Finds a server that is likely to succeed as the leader: the one with the most recent log in a
 * quorum. The election may be wrong, and may even name two servers. Discovery makes that harmless.
 */
import type { Kit, Vote } from '../../kit.ts'
import { isAhead, isQuorum } from '../../reference/protocol.ts'

/** A round without a result ends after this many ms: the best candidate may have crashed. */
const ROUND_TIMEOUT = 2000
/** ZooKeeper's servers decide only after 200 ms without any vote, so repeats must be rare. */
const REPEAT_INTERVAL = 700

export class Election {
  private vote: Vote
  private roundStart = 0
  private sent: Vote | null = null
  private sentAt = 0
  /** The candidate of each other server, in this round. */
  private readonly votes = new Map<number, number>()
  private readonly kit: Kit<Vote>
  private readonly onElected: (leader: number) => void

  constructor(kit: Kit<Vote>, onElected: (leader: number) => void) {
    this.kit = kit
    this.onElected = onElected
    this.vote = this.beginRound(1)
  }

  /** Starts to look for a leader again. */
  restart(): void {
    this.vote = this.beginRound(this.vote.round + 1)
  }

  onTick(): void {
    const { kit } = this
    // A server whose disk hangs stays out of the election: it could win, but not lead.
    if (this.vote.state !== 'LOOKING' || kit.disk.isSyncing) return
    const supporters = [...this.votes.values()].filter((leader) => leader === kit.id)
    if (this.vote.leader === kit.id && isQuorum(kit, supporters.length + 1)) {
      this.vote = { ...this.vote, state: 'LEADING' }
      this.onElected(kit.id)
    } else if (kit.now - this.roundStart > ROUND_TIMEOUT) this.restart()
    if (this.vote === this.sent && kit.now - this.sentAt < REPEAT_INTERVAL) return
    this.sent = this.vote
    this.sentAt = kit.now
    for (const server of kit.servers) if (server !== kit.id) kit.send(server, this.vote)
  }

  onVote(from: number, other: Vote): void {
    if (this.vote.state === 'LOOKING' && this.kit.disk.isSyncing) return
    if (this.vote.state !== 'LOOKING') {
      // ZooKeeper's servers join an ensemble only if a quorum names the same leader and epoch.
      const epoch = this.kit.disk.currentEpoch
      if (other.state === 'LOOKING') this.kit.send(from, { ...this.vote, epoch })
    } else if (other.state === 'LEADING') {
      this.vote = { ...other, state: 'FOLLOWING' }
      this.onElected(from)
    } else if (other.state === 'LOOKING' && other.round >= this.vote.round) {
      if (other.round > this.vote.round) this.vote = this.beginRound(other.round)
      if (isBetter(other, this.vote)) this.vote = other
      this.votes.set(from, other.leader)
    }
  }

  /** Forgets all votes, and returns a vote for this server. */
  private beginRound(round: number): Vote {
    const { id, disk, now } = this.kit
    this.votes.clear()
    this.roundStart = now
    const position = { epoch: disk.currentEpoch, zxid: disk.lastZxid }
    return { kind: 'VOTE', state: 'LOOKING', round, leader: id, ...position }
  }
}

function isBetter(a: Vote, b: Vote): boolean {
  return isAhead(a, b) || (!isAhead(b, a) && a.leader > b.leader)
}
