/**
 * Stage 8: ZooKeeper's own protocols between servers. On the election port, two servers keep one
 * connection, which the server with the higher id must open. The other server connects only to ask
 * for that. Source: `QuorumCnxManager`.
 */
import { framed } from '../../../src/peer/frames.ts'
import { type EnsembleConfiguration, formatConfiguration } from '../../../src/quorum/index.ts'
import {
  decodeNotification,
  encodeInitialMessage,
  encodeNotification,
  MAX_NOTIFICATION_LENGTH,
  readInitialMessage,
} from '../../../src/wire/index.ts'
import type { Message, Vote } from '../kit.ts'
import { expectFields, PacketCodec } from './packet-codec.ts'
import type { Socket } from './socket.ts'
import type { LinkCodec, Transport, TransportHost } from './transport.ts'

/** Each attempt to connect ends the peer's connection, so attempts are this far apart, in ms. */
const DIAL_INTERVAL = 500

export class ZooKeeperTransport implements Transport {
  private readonly sockets = new Map<number, Socket>()
  /** The last vote for each server. A new connection begins with it. */
  private readonly lastVotes = new Map<number, Uint8Array>()
  private readonly lastDials = new Map<number, number>()
  private readonly host: TransportHost
  private readonly ensemble: EnsembleConfiguration

  constructor(host: TransportHost, ensemble: EnsembleConfiguration) {
    this.host = host
    this.ensemble = ensemble
  }

  send(to: number, message: Message): void {
    if (message.kind !== 'VOTE') {
      throw new TypeError(`kit.send can carry only a VOTE, but this is a ${message.kind}`)
    }
    expectFields(message, ['state', 'round', 'leader', 'epoch', 'zxid'])
    if (to === this.host.id) return

    const { state, round, leader, epoch, zxid } = message as Vote
    const numbers = {
      leader: BigInt(leader),
      electionEpoch: BigInt(round),
      peerEpoch: BigInt(epoch),
    }
    const config = formatConfiguration(this.ensemble)
    const bytes = framed(encodeNotification({ state, zxid, ...numbers, version: 2, config }))
    this.lastVotes.set(to, bytes)

    const socket = this.sockets.get(to)
    const lastDial = this.lastDials.get(to) ?? Number.NEGATIVE_INFINITY
    if (socket !== undefined && !socket.isClosed) socket.send(bytes)
    else if (this.host.now() - lastDial >= DIAL_INTERVAL) this.dial(to)
  }

  accept(socket: Socket): void {
    socket.onData = () => {
      const initial = socket.input.value(readInitialMessage)
      if (initial === null) return
      const from = Number(initial.sid)
      if (!this.ensemble.servers.has(initial.sid) || from === this.host.id) return socket.close()
      if (from > this.host.id) return this.use(from, socket)
      socket.close()
      this.dial(from)
    }
  }

  newCodec(isOpener: boolean): LinkCodec {
    return new PacketCodec(this.host.id, isOpener)
  }

  private dial(to: number): void {
    const sid = BigInt(this.host.id)
    const own = this.ensemble.servers.get(sid)?.addresses ?? []
    const addresses = own.map(({ host, electionPort }) => `${host}:${electionPort}`)
    const socket = this.host.connect(to, 'electionPort')
    this.lastDials.set(to, this.host.now())
    socket.send(encodeInitialMessage({ sid, addresses }))
    if (to < this.host.id) this.use(to, socket)
  }

  private use(peer: number, socket: Socket): void {
    this.sockets.get(peer)?.close()
    this.sockets.set(peer, socket)
    const lastVote = this.lastVotes.get(peer)
    if (lastVote !== undefined) socket.send(lastVote)
    socket.onData = () => this.receive(peer, socket)
    socket.onData()
  }

  private receive(from: number, socket: Socket): void {
    while (!socket.isClosed) {
      const frame = socket.input.frame(MAX_NOTIFICATION_LENGTH)
      if (frame === null) return
      const notification = decodeNotification(frame)
      if (notification === null || notification.state === 'OBSERVING') continue
      const { state, leader, zxid, electionEpoch, peerEpoch } = notification
      const numbers = { round: Number(electionEpoch), leader: Number(leader) }
      const vote: Vote = { kind: 'VOTE', state, ...numbers, epoch: Number(peerEpoch), zxid }
      this.host.deliver(from, vote)
    }
  }
}
