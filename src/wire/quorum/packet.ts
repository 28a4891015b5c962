/**
 * The packets between a leader and its learners. There is no length prefix: each direction is a
 * plain sequence of {@link QuorumPacket}s, interrupted only by the raw snapshot after a SNAP
 * packet. Source: `zookeeper.jute`, module `org.apache.zookeeper.server.quorum`; constants of
 * `Leader`.
 */
import {
  boolean,
  bytesWritten,
  type Codec,
  decode,
  type Infer,
  int,
  JuteError,
  type JuteReader,
  LengthError,
  long,
  nullableVector,
  record,
} from '../../jute/index.ts'
import { intAt } from '../../kernel/index.ts'
import { Id } from '../data.ts'

/**
 * The packets of the quorum port and their numbers on the wire. Source: `Leader`, the constants at
 * its top.
 */
export const PacketType = {
  REQUEST: 1,
  PROPOSAL: 2,
  ACK: 3,
  COMMIT: 4,
  PING: 5,
  REVALIDATE: 6,
  SYNC: 7,
  INFORM: 8,
  COMMITANDACTIVATE: 9,
  NEWLEADER: 10,
  FOLLOWERINFO: 11,
  UPTODATE: 12,
  DIFF: 13,
  TRUNC: 14,
  SNAP: 15,
  OBSERVERINFO: 16,
  LEADERINFO: 17,
  ACKEPOCH: 18,
  INFORMANDACTIVATE: 19,
} as const
/** The name of a packet. */
export type PacketKind = keyof typeof PacketType

const kinds = new Map<number, PacketKind>(
  Object.entries(PacketType).map(([kind, type]) => [type, kind as PacketKind]),
)

/**
 * One packet. Null and empty `data` are different: the reply to a PING must be an empty buffer,
 * never null.
 */
export interface QuorumPacket {
  /** `UNKNOWN` stands for an unknown packet type. Receivers ignore such packets. */
  kind: PacketKind | 'UNKNOWN'
  zxid: bigint
  data: Uint8Array | null
  authinfo: readonly Id[] | null
}

const authinfo = nullableVector(Id)

/**
 * The bytes of a {@link QuorumPacket}. Source: `zookeeper.jute`, module
 * `org.apache.zookeeper.server.quorum`.
 */
export const QuorumPacket: Codec<QuorumPacket> = {
  write(writer, packet) {
    writer.int(packet.kind === 'UNKNOWN' ? 0 : PacketType[packet.kind])
    writer.long(packet.zxid)
    writer.buffer(packet.data)
    authinfo.write(writer, packet.authinfo)
  },
  read(reader) {
    const kind = kinds.get(reader.int()) ?? 'UNKNOWN'
    return { kind, zxid: reader.long(), data: reader.buffer(), authinfo: authinfo.read(reader) }
  },
}

/**
 * Returns the length of the packet at `at`, or -1 if it is incomplete. The quorum port has no
 * frames, so a stream parser calls this first. Throws a `JuteError` for an unreasonable length.
 * @param maxLength the longest string or buffer to accept, in bytes
 */
export function quorumPacketLength(bytes: Uint8Array, at: number, maxLength: number): number {
  let end = afterBuffer(bytes, at + 12, maxLength)
  if (end === -1 || end + 4 > bytes.length) return -1
  const ids = intAt(bytes, end)
  end += 4
  for (let i = 0; i < 2 * ids && end !== -1; i++) end = afterBuffer(bytes, end, maxLength)
  return end === -1 ? -1 : end - at
}

/** Returns the end of the buffer or string at `at`, or -1 if it is incomplete. */
function afterBuffer(bytes: Uint8Array, at: number, maxLength: number): number {
  if (at + 4 > bytes.length) return -1
  const length = intAt(bytes, at)
  if (length < -1 || length > maxLength) throw new LengthError(length)
  const end = at + 4 + Math.max(0, length)
  return end <= bytes.length ? end : -1
}

/** Makes a packet. */
export function quorumPacket(
  kind: PacketKind,
  zxid: bigint,
  data: Uint8Array | null = null,
  auth: readonly Id[] | null = null,
): QuorumPacket {
  return { kind, zxid, data, authinfo: auth }
}

/** Data of FOLLOWERINFO and OBSERVERINFO. Old servers omit `configVersion`. */
export const LearnerInfo = record({ serverid: long, protocolVersion: int, configVersion: long })
export type LearnerInfo = Infer<typeof LearnerInfo>

/** The only protocol version in use ("Zab 1.0"). */
export const PROTOCOL_VERSION = 0x10000

/** Data of LEADERINFO: the leader's protocol version. */
export const LeaderInfo = record({ protocolVersion: int })
/** Data of ACKEPOCH: the learner's currentEpoch, or -1 when it has promised this epoch before. */
export const AckEpoch = record({ currentEpoch: int })
/** Data of REVALIDATE from a learner. */
export const RevalidateRequest = record({ sessionId: long, timeout: int })
/** Data of the answer to REVALIDATE. */
export const RevalidateReply = record({ sessionId: long, valid: boolean })

/**
 * Data of a REQUEST: a client's request that a learner passes on. `payload` is the request's record
 * without its header.
 */
export interface LearnerRequest {
  sessionId: bigint
  cxid: number
  type: number
  payload: Uint8Array
}
const LearnerRequestHeader = record({ sessionId: long, cxid: int, type: int })

/** Source: `Learner.request`. */
export function encodeLearnerRequest(request: LearnerRequest): Uint8Array {
  return bytesWritten((writer) => {
    LearnerRequestHeader.write(writer, request)
    writer.raw(request.payload)
  })
}

/** Throws `JuteError`. */
export function decodeLearnerRequest(data: Uint8Array): LearnerRequest {
  const { sessionId, cxid, type } = decode(LearnerRequestHeader, data)
  return { sessionId, cxid, type, payload: data.subarray(16) }
}

/**
 * One entry of the reply to a PING: a session that its client has kept alive, and its timeout in
 * ms.
 */
export interface SessionTouch {
  sessionId: bigint
  timeout: number
}

/** Data of a learner's PING. Source: `Learner.ping`. */
export function encodeTouches(touches: Iterable<readonly [bigint, number]>): Uint8Array {
  return bytesWritten((writer) => {
    for (const [sessionId, timeout] of touches) {
      writer.long(sessionId)
      writer.int(timeout)
    }
  })
}

/** Throws `JuteError`. */
export function decodeTouches(reader: JuteReader): SessionTouch[] {
  if (reader.remaining % 12 !== 0) throw new JuteError(`touch table of ${reader.remaining} bytes`)
  const touches: SessionTouch[] = []
  while (reader.remaining > 0) touches.push({ sessionId: reader.long(), timeout: reader.int() })
  return touches
}
