import { assert, type Epoch, type Millis, type Now, type Sid } from '../kernel/index.ts'
import type { EnsembleConfiguration, QuorumAddress, QuorumServer } from '../quorum/index.ts'
import type { StateSummary } from '../zab/index.ts'
import type { Address, ConnectionId, PeerEffect, PeerEvent, Port } from './boundary.ts'
import type { ClientPort } from './clients/client-port.ts'
import type { ElectionPort } from './election-port.ts'
import type { DesignatedLeader, Membership } from './membership.ts'
import type { QuorumPorts } from './roles/ensemble.ts'
import type { Role } from './roles/role.ts'
import type { PeerSettings } from './settings.ts'

/** Gives access to the current role, which owns the connections of the quorum port. */
export interface RoleHolder {
  readonly role: Role | null
}

/** The ports of a server. Routes the events of each connection to its owner. */
export class Ports implements QuorumPorts {
  private readonly holder: RoleHolder
  private readonly settings: PeerSettings
  private readonly clients: ClientPort
  private readonly elections: ElectionPort | null
  /** Null on a standalone server. */
  readonly membership: Membership | null
  private readonly out: PeerEffect[]
  /** The port of each connection. The connection to the leader is not listed: the role knows it. */
  private readonly ports = new Map<ConnectionId, Port>()
  private lastOpened: ConnectionId = 0
  private isOpen = false

  constructor(
    holder: RoleHolder,
    settings: PeerSettings,
    clients: ClientPort,
    elections: ElectionPort | null,
    membership: Membership | null,
    out: PeerEffect[],
  ) {
    this.membership = membership
    this.holder = holder
    this.settings = settings
    this.clients = clients
    this.elections = elections
    this.out = out
  }

  /** Opens all ports except the quorum port. Returns false if they are open already. */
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

  /** The active configuration. Its version may come from another server's vote. */
  get configuration(): EnsembleConfiguration {
    assert(this.elections !== null, 'a standalone server has no ensemble')
    return this.elections.election.configuration
  }

  get next(): EnsembleConfiguration | null {
    return this.elections?.election.next ?? null
  }

  get candidacies(): ReadonlyMap<Sid, StateSummary> {
    return this.elections?.candidacies ?? new Map()
  }

  propose(configuration: EnsembleConfiguration, now: Now): void {
    this.membership?.propose(configuration, now)
  }

  /** Activates a configuration, and moves this server's ports if it changes them. */
  activate(
    configuration: EnsembleConfiguration,
    appointment: DesignatedLeader | null,
    now: Now,
  ): boolean {
    const { membership, holder } = this
    if (membership === null) return false
    const { own } = membership
    const hasToLeave = membership.activate(
      configuration,
      holder.role?.leader ?? null,
      appointment,
      now,
    )
    this.move(own, membership.own)
    return hasToLeave
  }

  private move(from: QuorumServer, to: QuorumServer): void {
    const electionAddresses = ({ addresses }: QuorumServer) =>
      addresses.map(({ host, electionPort }) => `${host} ${electionPort}`).join()
    if (electionAddresses(from) !== electionAddresses(to)) {
      this.out.push({ kind: 'unlisten', port: 'election' })
      this.listenForServers('election')
    }

    const former = from.clientAddress ?? this.clientAddress()
    const { clientAddress } = to
    if (
      clientAddress === null ||
      (clientAddress.host === former?.host && clientAddress.port === former.port)
    )
      return

    this.out.push({ kind: 'unlisten', port: 'client' })
    this.listen('client', clientAddress.host, clientAddress.port)
  }

  private clientAddress(): Address | null {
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

  connectToQuorumPort(sid: Sid, timeout: Millis): ConnectionId | null {
    const addresses = this.addressesOf(sid).map(({ host, quorumPort }) => ({
      host,
      port: quorumPort,
    }))
    return addresses.length === 0 ? null : this.connect(addresses, timeout)
  }

  established(epoch: Epoch, now: Now): void {
    this.elections?.established(epoch, now)
  }

  connectToElectionPort(addresses: readonly Address[], timeout: Millis): ConnectionId {
    const connection = this.connect(addresses, timeout)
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
    const { role } = this.holder
    // After its handshake, a TLS connection is like any other.
    const port = event.port === 'secureClient' ? 'client' : event.port
    if (port === 'quorum' && role?.mode !== 'leader') {
      this.out.push({ kind: 'close', connection, reason: 'not leading' })
      return
    }

    this.ports.set(connection, port)
    if (port === 'client') {
      this.clients.accepted(
        connection,
        event.remoteAddress,
        event.remotePort,
        event.subject ?? null,
        now,
      )
    } else if (port === 'election') {
      this.elections?.accepted(connection, now)
    } else {
      role?.accepted(connection, now)
    }
  }

  connected(connection: ConnectionId, now: Now): void {
    const { role } = this.holder
    if (this.ports.get(connection) === 'election') this.elections?.connected(connection, now)
    else if (!role?.connected(connection, now))
      this.out.push({ kind: 'close', connection, reason: 'no longer wanted' })
  }

  data(connection: ConnectionId, bytes: Uint8Array, now: Now): void {
    const port = this.ports.get(connection)
    const { role } = this.holder
    if (port === 'client') this.clients.data(connection, bytes, now)
    else if (port === 'election') this.elections?.data(connection, bytes, now)
    else role?.data(connection, bytes, now)
  }

  /** Everything sent on a connection has left this host. */
  drained(connection: ConnectionId, now: Now): void {
    const { role } = this.holder
    if (this.ports.get(connection) === 'client') this.clients.drained(connection, now)
    else role?.drained(connection, now)
  }

  closed(connection: ConnectionId, reason: string, now: Now): void {
    const port = this.ports.get(connection)
    const { role } = this.holder
    this.ports.delete(connection)
    if (port === 'client') this.clients.closed(connection, reason)
    else if (port === 'election') this.elections?.closed(connection, reason, now)
    else role?.closed(connection, reason, now)
  }

  /**
   * Forgets the connections that these effects close, because no `closed` event follows for them.
   */
  forget(effects: readonly PeerEffect[]): void {
    for (const effect of effects) if (effect.kind === 'close') this.ports.delete(effect.connection)
  }

  /**
   * Opens a port at each address of this server. With `quorumListenOnAllIPs`, several addresses may
   * mean the same port: it is opened once.
   */
  private listenForServers(port: 'election' | 'quorum'): void {
    const opened = new Set<string>()
    for (const own of this.addressesOf(this.settings.myid)) {
      const host = this.settings.quorumListenOnAllIPs ? '' : own.host
      const number = port === 'quorum' ? own.quorumPort : own.electionPort
      const address = `${host} ${number}`
      if (!opened.has(address)) this.listen(port, host, number)
      opened.add(address)
    }
  }

  private listen(port: Port, host: string, number: number): void {
    this.out.push({ kind: 'listen', port, host, number })
  }

  private connect(addresses: readonly Address[], timeout: Millis): ConnectionId {
    const [first, ...others] = addresses
    assert(first !== undefined, 'a connection needs an address')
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
