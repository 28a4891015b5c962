import { assert, type Now, type Sid, type Zxid } from '../kernel/index.ts'
import {
  type EnsembleConfiguration,
  formatConfiguration,
  type LearnerType,
  type QuorumServer,
  roleIn,
  sameMembers,
} from '../quorum/index.ts'
import type { PeerEffect } from './boundary.ts'
import type { ElectionPort } from './election-port.ts'
import type { PeerSettings } from './settings.ts'

/** The leader that the reconfiguration `zxid` has designated. */
export interface DesignatedLeader {
  readonly leader: Sid
  readonly zxid: Zxid
}

/**
 * The active configuration and the proposed one. Both are persisted beside zoo.cfg, and the server
 * acknowledges nothing while they are being written. If it forgot a configuration that it helped to
 * commit, it could later form a quorum of the old configuration alone. Source:
 * `QuorumPeer.processReconfig`, `setLastSeenQuorumVerifier`.
 */
export class Membership {
  /** This server's addresses. They are kept when the server is removed from the ensemble. */
  own: QuorumServer
  /** Set when a reconfiguration ends this server's role and designates the next leader. */
  private appointment: DesignatedLeader | null = null
  private readonly myid: Sid
  private readonly isChangeable: boolean
  private readonly electionPort: ElectionPort
  private readonly out: PeerEffect[]
  private writes = 0
  private readonly waiting: ((now: Now) => void)[] = []

  constructor(
    { myid, ensemble, reconfiguration }: PeerSettings,
    electionPort: ElectionPort,
    out: PeerEffect[],
  ) {
    const own = ensemble?.servers.get(myid) ?? reconfiguration?.own
    assert(own !== undefined, `server ${myid} is not in the configuration`)
    this.own = own
    this.myid = myid
    this.isChangeable = reconfiguration !== undefined
    this.electionPort = electionPort
    this.out = out
  }

  /** The active configuration. */
  get configuration(): EnsembleConfiguration {
    return this.electionPort.election.configuration
  }

  /** The proposed configuration, if there is one. */
  get next(): EnsembleConfiguration | null {
    return this.electionPort.election.next
  }

  /** Whether this server votes. A removed server follows without a vote. */
  get type(): LearnerType {
    return roleIn(this.configuration, this.myid)
  }

  /** Whether this server may be elected. */
  get isCandidate(): boolean {
    return [this.configuration, this.next].some((one) => one?.verifier.votingMembers.has(this.myid))
  }

  /** A server's entry in the active configuration, or else in the proposed one. */
  lineOf(sid: Sid): QuorumServer | undefined {
    return sid === this.myid
      ? this.own
      : (this.configuration.servers.get(sid) ?? this.next?.servers.get(sid))
  }

  /**
   * A configuration is proposed to follow the present one. Source:
   * `QuorumPeer.setLastSeenQuorumVerifier`.
   */
  propose(configuration: EnsembleConfiguration, now: Now): void {
    if (!this.isChangeable || configuration.version === (this.next ?? this.configuration).version)
      return
    this.set(
      this.configuration,
      configuration.version > this.configuration.version ? configuration : null,
      now,
    )
  }

  /**
   * Activates a configuration. Returns true if this server must leave its role, because its type or
   * its leader has changed. If a leader is designated, no election follows. Source:
   * `QuorumPeer.processReconfig`.
   * @param leader the current leader, or null during an election
   */
  activate(
    configuration: EnsembleConfiguration,
    leader: Sid | null,
    appointment: DesignatedLeader | null,
    now: Now,
  ): boolean {
    const { configuration: former, next, type } = this
    if (!this.isChangeable || configuration.version <= former.version) return false

    this.set(
      configuration,
      next !== null && next.version > configuration.version ? next : null,
      now,
    )
    this.own = configuration.servers.get(this.myid) ?? this.own
    if (sameMembers(configuration, former)) return false

    const stays =
      appointment === null
        ? leader === null || configuration.verifier.votingMembers.has(leader)
        : appointment.leader === leader
    if (stays && type === this.type) return false
    this.appointment = appointment
    return true
  }

  /** Returns the designated leader, if there is one, and forgets it. */
  takeAppointment(): DesignatedLeader | null {
    const { appointment } = this
    this.appointment = null
    return appointment
  }

  /** True if a leader has been designated. */
  get isAppointed(): boolean {
    return this.appointment !== null
  }

  /** True if both configurations have been persisted. */
  get settled(): boolean {
    return this.writes === 0
  }

  /** Runs `action` as soon as both configurations have been persisted. */
  whenSettled(action: (now: Now) => void, now: Now): void {
    if (this.settled) action(now)
    else this.waiting.push(action)
  }

  /** Handles the event `configured`. */
  written(now: Now): void {
    this.writes--
    while (this.settled) {
      const action = this.waiting.shift()
      if (action === undefined) return
      action(now)
    }
  }

  private set(
    configuration: EnsembleConfiguration,
    next: EnsembleConfiguration | null,
    now: Now,
  ): void {
    this.electionPort.configured(configuration, next, now)
    this.writes++
    this.out.push({
      kind: 'configure',
      configuration: formatConfiguration(configuration),
      next: next && formatConfiguration(next),
    })
  }
}
