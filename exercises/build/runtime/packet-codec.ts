/** Stage 8: the kit's packets as the bytes of ZooKeeper's quorum port. */
import {
  bytesWritten,
  type Codec,
  decode,
  encode,
  int,
  JuteError,
  JuteReader,
} from '../../../src/jute/index.ts'
import { concatBytes, copyBytes } from '../../../src/kernel/index.ts'
import { STREAM_SIGNATURE } from '../../../src/storage/index.ts'
import * as wire from '../../../src/wire/index.ts'
import { epochOf, type Message, makeZxid, type Packet, type Request } from '../kit.ts'
import { readRequest } from './client-port.ts'
import { SnapshotBody } from './snapshot-codec.ts'
import type { Socket } from './socket.ts'
import type { LinkCodec } from './transport.ts'
import { decodeTxn, encodeTxn } from './txn-codec.ts'

const { OpCode } = wire

/** ZooKeeper's default `jute.maxbuffer`, in bytes. */
const MAX_BUFFER = 0xfffff

/** The fields of each packet, to explain a message that is left over from stage 7. */
const FIELDS: Readonly<Record<Packet['kind'], readonly string[]>> = {
  FOLLOWERINFO: ['acceptedEpoch'],
  LEADERINFO: ['epoch'],
  ACKEPOCH: ['currentEpoch', 'lastZxid'],
  DIFF: [],
  TRUNC: ['zxid'],
  SNAP: ['snapshot'],
  NEWLEADER: ['epoch'],
  UPTODATE: [],
  PROPOSAL: ['txn'],
  ACK: ['zxid'],
  COMMIT: ['zxid'],
  PING: ['sessions'],
  REQUEST: ['session', 'request'],
  SYNC: [],
  REVALIDATE: ['session', 'timeout'],
  REVALIDATED: ['session', 'valid'],
}

/** Throws unless the message has exactly these fields. */
export function expectFields(message: Message, expected: readonly string[]): void {
  const names = Object.keys(message).filter((name) => name !== 'kind')
  if (names.length === expected.length && expected.every((name) => name in message)) return
  const seen = names.join(', ') || 'none'
  const wanted = expected.join(', ') || 'none'
  throw new TypeError(
    `the fields of ZooKeeper's ${message.kind} are: ${wanted}. Yours has: ${seen}`,
  )
}

export class PacketCodec implements LinkCodec {
  /** The sender of what arrives. A leader learns it from FOLLOWERINFO. */
  private peer = 0
  /** Set while the snapshot after a SNAP packet is arriving. */
  private snapshotZxid: bigint | null = null
  private readonly id: number
  private readonly isFollower: boolean

  constructor(id: number, isFollower: boolean) {
    this.id = id
    this.isFollower = isFollower
  }

  encode(message: Message): Uint8Array {
    if (!Object.hasOwn(FIELDS, message.kind)) {
      throw new TypeError(`ZooKeeper has no packet ${message.kind}: see Packet in kit.ts`)
    }
    const packet = message as Packet
    expectFields(packet, FIELDS[packet.kind])
    const bytes = encode(wire.QuorumPacket, this.toWire(packet))
    if (packet.kind !== 'SNAP') return bytes
    const snapshot = bytesWritten((writer) => {
      SnapshotBody.write(writer, packet.snapshot)
      writer.ustring(STREAM_SIGNATURE)
    })
    return concatBytes([bytes, snapshot])
  }

  next({ input }: Socket): readonly [number, Message] | null {
    while (this.snapshotZxid === null) {
      const packet = input.packet(MAX_BUFFER)
      if (packet === null) return null
      if (packet.kind === 'SNAP') this.snapshotZxid = packet.zxid
      else {
        const message = this.fromWire(packet)
        return [this.peer, message]
      }
    }

    const body = input.value((reader) => {
      const read = SnapshotBody.read(reader)
      if (reader.ustring() !== STREAM_SIGNATURE) throw new JuteError('a snapshot has no signature')
      return read
    })
    if (body === null) return null

    const packet: Packet = { kind: 'SNAP', snapshot: { zxid: this.snapshotZxid, ...body } }
    this.snapshotZxid = null
    return [this.peer, packet]
  }

  private toWire(packet: Packet): wire.QuorumPacket {
    const { quorumPacket, PROTOCOL_VERSION: protocolVersion } = wire
    switch (packet.kind) {
      case 'FOLLOWERINFO': {
        const info = { serverid: BigInt(this.id), protocolVersion, configVersion: 0n }
        const zxid = makeZxid(packet.acceptedEpoch, 0)
        return quorumPacket(packet.kind, zxid, encode(wire.LearnerInfo, info))
      }
      case 'LEADERINFO': {
        const data = encode(wire.LeaderInfo, { protocolVersion })
        return quorumPacket(packet.kind, makeZxid(packet.epoch, 0), data)
      }
      case 'ACKEPOCH':
        return quorumPacket(packet.kind, packet.lastZxid, encode(wire.AckEpoch, packet))
      case 'SNAP':
        return quorumPacket(packet.kind, packet.snapshot.zxid)
      case 'NEWLEADER':
        return quorumPacket(packet.kind, makeZxid(packet.epoch, 0))
      case 'PROPOSAL':
        return quorumPacket(packet.kind, packet.txn.zxid, encodeTxn(packet.txn))
      case 'PING': {
        const touches = packet.sessions.map(({ session, timeout }) => [session, timeout] as const)
        return quorumPacket(packet.kind, 0n, this.isFollower ? wire.encodeTouches(touches) : null)
      }
      case 'REQUEST': {
        const [type, payload] = encodeRequest(packet.request)
        const request = { sessionId: packet.session, cxid: packet.request.xid, type, payload }
        return quorumPacket(packet.kind, -1n, wire.encodeLearnerRequest(request), [])
      }
      case 'REVALIDATE': {
        const data = encode(wire.RevalidateRequest, { ...packet, sessionId: packet.session })
        return quorumPacket('REVALIDATE', -1n, data)
      }
      case 'REVALIDATED': {
        const data = encode(wire.RevalidateReply, { ...packet, sessionId: packet.session })
        return quorumPacket('REVALIDATE', -1n, data)
      }
      default:
        return quorumPacket(packet.kind, 'zxid' in packet ? packet.zxid : 0n)
    }
  }

  private fromWire({ kind, zxid, data: view }: wire.QuorumPacket): Packet {
    const data = copyBytes(view ?? new Uint8Array())
    switch (kind) {
      case 'FOLLOWERINFO':
        this.peer = Number(decode(wire.LearnerInfo, data).serverid)
        return { kind, acceptedEpoch: epochOf(zxid) }
      case 'LEADERINFO':
      case 'NEWLEADER':
        return { kind, epoch: epochOf(zxid) }
      case 'ACKEPOCH':
        return { kind, currentEpoch: decode(wire.AckEpoch, data).currentEpoch, lastZxid: zxid }
      case 'DIFF':
      case 'UPTODATE':
      case 'SYNC':
        return { kind }
      case 'TRUNC':
      case 'ACK':
      case 'COMMIT':
        return { kind, zxid }
      case 'PROPOSAL':
        return { kind, txn: decodeTxn(data) }
      case 'PING': {
        const touches = wire.decodeTouches(new JuteReader(data))
        return {
          kind,
          sessions: touches.map((t) => ({ session: t.sessionId, timeout: t.timeout })),
        }
      }
      case 'REQUEST': {
        const { sessionId: session, cxid: xid, type, payload } = wire.decodeLearnerRequest(data)
        const request: Request =
          type === OpCode.createSession
            ? { op: 'createSession', xid, timeout: decode(int, payload) }
            : readRequest(xid, type, new JuteReader(payload))
        return { kind, session, request }
      }
      case 'REVALIDATE': {
        if (this.isFollower) {
          const { sessionId: session, valid } = decode(wire.RevalidateReply, data)
          return { kind: 'REVALIDATED', session, valid }
        }
        const { sessionId: session, timeout } = decode(wire.RevalidateRequest, data)
        return { kind, session, timeout }
      }
      default:
        throw new JuteError(`the kit does not support the packet ${kind}`)
    }
  }
}

function encodeRequest(request: Request): readonly [type: number, payload: Uint8Array] {
  const as = <T>(type: number, codec: Codec<T>, value: T) => [type, encode(codec, value)] as const
  switch (request.op) {
    case 'create': {
      const flags =
        (request.ephemeral ? wire.CreateMode.EPHEMERAL : 0) |
        (request.sequential ? wire.CreateMode.PERSISTENT_SEQUENTIAL : 0)
      const acl = wire.OPEN_ACL_UNSAFE
      return as(OpCode.create2, wire.CreateRequest, { ...request, acl, flags })
    }
    case 'setData':
      return as(OpCode.setData, wire.SetDataRequest, request)
    case 'delete':
      return as(OpCode.delete, wire.DeleteRequest, request)
    case 'sync':
      return as(OpCode.sync, wire.SyncRequest, request)
    case 'createSession':
      return as(OpCode.createSession, int, request.timeout)
    case 'closeSession':
      return [OpCode.closeSession, new Uint8Array()]
    case 'resumeSession':
      throw new TypeError('a REQUEST cannot carry resumeSession: send REVALIDATE instead')
    default:
      throw new TypeError(`a REQUEST cannot carry ${request.op}: a follower answers it itself`)
  }
}
