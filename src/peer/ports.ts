import { assert, type Epoch, type Millis, type Now, type Sid } from '../kernel/index.ts'
import type { EnsembleConfiguration, QuorumAddress, QuorumServer } from '../quorum/index.ts'
import type { Address, ConnectionId, PeerEffect, PeerEvent, Port } from './boundary.ts'
import type { ClientPort } from './clients/client-port.ts'
import type { ElectionPort } from './election-port.ts'
import type { DesignatedLeader, Membership } from './membership.ts'
import type { QuorumPorts } from './roles/ensemble.ts'
import type { Role } from './roles/role.ts'
import type { PeerSettings } from './settings.ts'

/** Whoever plays the role that the quorum port belongs to. */
export interface RoleHolder {
  readonly role: Role | null
}

/** The ports of a server and the connections on them: each event goes to whoever the connection belongs to. */
export class Ports implements QuorumPorts {
  private readonly player: RoleHolder
  private readonly settings: PeerSettings
  private readonly clients: ClientPort
  private readonly elections: ElectionPort | null
  /** Null on a server that stands alone. */
  readonly membership: Membership | null
  private readonly out: PeerEffect[]
  /** The port of each connection; a connection to the leader's quorum port is not listed, its role knows it. */
  private readonly ports = new Map<ConnectionId, Port>()
  private lastOpened: ConnectionId = 0
  private isOpen = false

  constructor(
    player: RoleHolder,
    settings: PeerSettings,
    clients: ClientPort,
    elections: ElectionPort | null,
    membership: Membership | null,
    out: PeerEffect[],
  ) {
    this.membership = membership
    this.player = player
    this.settings = settings
    this.clients = clients
    this.elections = elections
    this.out = out
  }

  /** Opens all ports but the quorum port. False when they are open already. */
  open(): boolean {
    if (this.isOpen) return false
    this.isOpen = true
    const { clientPort, clientPortAddress, secureClientPort, secureClientPortAddress } =
      this.settings
    this.listenForServers('election')
    if (clientPort !== null) this.listen('client', clientPortAddress, clientPort)
    if (secureClientPort !== null)
      this.listen('secureClient', secureClientPortAddress, secureClientPort)
    return true
  }

  /** As the election knows it: other servers may have told its version. */
  get configuration(): EnsembleConfiguration {
    assert(this.elections !== null, 'a standalone server has no ensemble')
    return this.elections.election.configuration
  }

  get next(): EnsembleConfiguration | null {
    return this.elections?.election.next ?? null
  }

  propose(configuration: EnsembleConfiguration, now: Now): void {
    this.membership?.propose(configuration, now)
  }

  /** The ports of this server may be others from now on. */
  activate(
    configuration: EnsembleConfiguration,
    appointment: DesignatedLeader | null,
    now: Now,
  ): boolean {
    const { membership, player } = this
    if (membership === null) return false
    const { own } = membership
    const hasToLeave = membership.activate(
      configuration,
      player.role?.leader ?? null,
      appointment,
      now,
    )
    this.move(own, membership.own)
    return hasToLeave
  }

  private move(from: QuorumServer, to: QuorumServer): void {
    const electionPlaces = ({ addresses }: QuorumServer) =>
      addresses.map(({ host, electionPort }) => `${host} ${electionPort}`).join()
    if (electionPlaces(from) !== electionPlaces(to)) {
      this.out.push({ kind: 'unlisten', port: 'election' })
      this.listenForServers('election')
    }
    const [former, { clientAddress }] = [from.clientAddress ?? this.clientPlace(), to]
    if (
      clientAddress === null ||
      (clientAddress.host === former?.host && clientAddress.port === former.port)
    )
      return
    this.out.push({ kind: 'unlisten', port: 'client' })
    this.listen('client', clientAddress.host, clientAddress.port)
  }

  private clientPlace(): Address | null {
    const { clientPort, clientPortAddress } = this.settings
    return clientPort === null ? null : { host: clientPortAddress, port: clientPort }
  }

  openQuorumPort(): void {
    assert(this.addressesOf(this.settings.myid).length > 0, 'a leader is in the configuration')
    this.listenForServers('quorum')
  }

  closeQuorumPort(): void {
    this.out.push({ kind: 'unlisten', port: 'quorum' })
  }

  callQuorumPort(sid: Sid, timeout: Millis): ConnectionId | null {
    const places = this.addressesOf(sid).map(({ host, quorumPort }) => ({ host, port: quorumPort }))
    return places.length === 0 ? null : this.call(places, timeout)
  }

  established(epoch: Epoch, now: Now): void {
    this.elections?.established(epoch, now)
  }

  callElectionPort(places: readonly Address[], timeout: Millis): ConnectionId {
    const connection = this.call(places, timeout)
    this.ports.set(connection, 'election')
    return connection
  }

  /** The number of a port, for messages. */
  numberOf(port: Port): number | null | undefined {
    const { clientPort: client, secureClientPort: secureClient, myid } = this.settings
    const [own] = this.addressesOf(myid)
    return { client, secureClient, quorum: own?.quorumPort, election: own?.electionPort }[port]
  }

  accepted(event: PeerEvent & { kind: 'accepted' }, now: Now): void {
    const { connection } = event
    const { role } = this.player
    // Behind its handshake a connection over TLS is like any other.
    const port = event.port === 'secureClient' ? 'client' : event.port
    if (port === 'quorum' && role?.mode !== 'leader') {
      this.out.push({ kind: 'close', connection, reason: 'not leading' })
      return
    }
    this.ports.set(connection, port)
    if (port === 'client')
      this.clients.accepted(
        connection,
        event.remoteAddress,
        event.remotePort,
        event.subject ?? null,
        now,
      )
    else if (port === 'election') this.elections?.accepted(connection, now)
    else role?.accepted(connection, now)
  }

  connected(connection: ConnectionId, now: Now): void {
    const { role } = this.player
    if (this.ports.get(connection) === 'election') this.elections?.connected(connection, now)
    else if (!role?.connected(connection, now))
      this.out.push({ kind: 'close', connection, reason: 'no longer wanted' })
  }

  data(connection: ConnectionId, bytes: Uint8Array, now: Now): void {
    const port = this.ports.get(connection)
    const { role } = this.player
    if (port === 'client') this.clients.data(connection, bytes, now)
    else if (port === 'election') this.elections?.data(connection, bytes, now)
    else role?.data(connection, bytes, now)
  }

  /** What was sent on a connection has left this host. */
  drained(connection: ConnectionId, now: Now): void {
    const { role } = this.player
    if (this.ports.get(connection) === 'client') this.clients.drained(connection, now)
    else role?.drained(connection, now)
  }

  closed(connection: ConnectionId, reason: string, now: Now): void {
    const port = this.ports.get(connection)
    const { role } = this.player
    this.ports.delete(connection)
    if (port === 'client') this.clients.closed(connection, reason)
    else if (port === 'election') this.elections?.closed(connection, reason, now)
    else role?.closed(connection, reason, now)
  }

  /** Of connections that this server closes no event follows. */
  forget(effects: readonly PeerEffect[]): void {
    for (const effect of effects) if (effect.kind === 'close') this.ports.delete(effect.connection)
  }

  /** Opens a port at each address of this server. With `quorumListenOnAllIPs`, several addresses may mean the same port: it is opened once. */
  private listenForServers(port: 'election' | 'quorum'): void {
    const opened = new Set<string>()
    for (const own of this.addressesOf(this.settings.myid)) {
      const host = this.settings.quorumListenOnAllIPs ? '' : own.host
      const number = port === 'quorum' ? own.quorumPort : own.electionPort
      const place = `${host} ${number}`
      if (!opened.has(place)) this.listen(port, host, number)
      opened.add(place)
    }
  }

  private listen(port: Port, host: string, number: number): void {
    this.out.push({ kind: 'listen', port, host, number })
  }

  private call(places: readonly Address[], timeout: Millis): ConnectionId {
    const [first, ...others] = places
    assert(first !== undefined, 'a call needs an address')
    const connection = --this.lastOpened
    this.out.push({
      kind: 'connect',
      connection,
      ...first,
      ...(others.length > 0 && { others }),
      timeout,
    })
    return connection
  }

  private addressesOf(sid: Sid): readonly QuorumAddress[] {
    return this.membership?.lineOf(sid)?.addresses ?? []
  }
}
