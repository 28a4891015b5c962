/** One search for a leader. It lasts until `leader` is set. */
import type { Kit, Vote } from '../../../exercises/build/kit.ts'
import type { Message } from './role.ts'

export class Election {
  vote: Vote
  leader: number | undefined
  private readonly kit: Kit<Message>
  private readonly supporters = new Set<number>()
  private began = 0

  constructor(kit: Kit<Message>, round: number) {
    this.kit = kit
    this.vote = this.begin(round)
  }

  onTick(): void {
    const { kit } = this
    const hasQuorum = 2 * (this.supporters.size + 1) > kit.servers.length
    if (this.vote.leader === kit.id && hasQuorum) return this.decide(kit.id)
    if (kit.now - this.began >= 1000) this.vote = this.begin(this.vote.round + 1)
    for (const id of kit.servers) if (id !== kit.id) kit.send(id, this.vote)
  }

  onVote(from: number, other: Vote): void {
    if (this.leader !== undefined) {
      if (other.state === 'LOOKING') this.kit.send(from, this.vote)
      return
    }
    if (other.state === 'LEADING') return this.decide(from)
    if (other.state !== 'LOOKING' || other.round < this.vote.round) return
    if (other.round > this.vote.round) this.vote = this.begin(other.round)
    if (other.leader === this.kit.id) this.supporters.add(from)
    else this.supporters.delete(from)
    const { epoch, zxid, leader } = this.vote
    if ((other.epoch - epoch || Number(other.zxid - zxid) || other.leader - leader) > 0)
      this.vote = other
  }

  private begin(round: number): Vote {
    const { id, disk, now } = this.kit
    this.supporters.clear()
    this.began = now
    return {
      kind: 'VOTE',
      state: 'LOOKING',
      round,
      leader: id,
      epoch: disk.currentEpoch,
      zxid: disk.lastZxid,
    }
  }

  private decide(leader: number): void {
    this.leader = leader
    this.vote = { ...this.vote, state: leader === this.kit.id ? 'LEADING' : 'FOLLOWING' }
  }
}
