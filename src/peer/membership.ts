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

/** Whom a change of the members has named as leader; `zxid` is that of the change. */
export interface DesignatedLeader {
  readonly leader: Sid
  readonly zxid: Zxid
}

/**
 * What a server knows of its ensemble: the configuration in force, and the one that is proposed to follow it. Both are kept in the
 * files of its operator, and nothing is acknowledged while they are being written: a server that forgot a configuration which it
 * has helped to decide on could later decide with the former one alone. Source: `QuorumPeer.processReconfig`,
 * `setLastSeenQuorumVerifier`.
 */
export class Membership {
  /** Where this server is reached; it stays when the server is taken out of the ensemble. */
  own: QuorumServer
  /** Set when a change of the members ends the role of this server and says which is next. */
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

  /** In force. */
  get configuration(): EnsembleConfiguration {
    return this.electionPort.election.configuration
  }

  /** Proposed and not in force; null: nothing is. */
  get next(): EnsembleConfiguration | null {
    return this.electionPort.election.next
  }

  /** Whether this server has a vote, or follows without one although it is no observer. */
  get type(): LearnerType {
    return roleIn(this.configuration, this.myid)
  }

  /** Whether this server may be elected. */
  get isCandidate(): boolean {
    return [this.configuration, this.next].some((one) => one?.verifier.votingMembers.has(this.myid))
  }

  /** The line of a server, in force or proposed. */
  lineOf(sid: Sid): QuorumServer | undefined {
    return sid === this.myid
      ? this.own
      : (this.configuration.servers.get(sid) ?? this.next?.servers.get(sid))
  }

  /** A configuration is proposed to follow the present one. Source: `QuorumPeer.setLastSeenQuorumVerifier`. */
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
   * A configuration is in force. Returns whether this server has to leave its role: its part has changed, or its leader has. With an
   * appointment it then goes on without an election. Source: `QuorumPeer.processReconfig`.
   * @param leader whom it follows, or itself; null while it looks for one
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

  /** What follows on the role that is over, if a change of the members has said so. */
  takeAppointment(): DesignatedLeader | null {
    const { appointment } = this
    this.appointment = null
    return appointment
  }

  /** Whether the role that is over has a successor already. */
  get isAppointed(): boolean {
    return this.appointment !== null
  }

  /** Whether everything that this server knows is written down. */
  get settled(): boolean {
    return this.writes === 0
  }

  /** Does something as soon as that is so. */
  whenSettled(action: (now: Now) => void, now: Now): void {
    if (this.settled) action(now)
    else this.waiting.push(action)
  }

  /** The answer to `configure`. */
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
