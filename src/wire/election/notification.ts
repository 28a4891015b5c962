/**
 * The messages of the election port. The server that opens a connection sends an
 * {@link InitialMessage}. Then both sides send {@link Notification}s, each with a 4-byte length
 * prefix. Source: `QuorumCnxManager.InitialMessage`, `FastLeaderElection.buildMsg`,
 * `FastLeaderElection.Messenger.WorkerReceiver`.
 */

import { bytesWritten, JuteError, JuteReader } from '../../jute/index.ts'
import { fromUtf8, utf8 } from '../../kernel/index.ts'

/** Roles of a server; the index is its number on the wire. Source: `QuorumPeer.ServerState`. */
export const serverStates = ['LOOKING', 'FOLLOWING', 'LEADING', 'OBSERVING'] as const
/** The role that a server reports in its notifications. */
export type ServerState = (typeof serverStates)[number]

/** A vote. `electionEpoch` is the sender's round, and `peerEpoch` is the epoch of the candidate. */
export interface Notification {
  state: ServerState
  leader: bigint
  zxid: bigint
  electionEpoch: bigint
  peerEpoch: bigint
  /** The message format: 0 from servers before 3.5, and 2 from later servers. */
  version: number
  /** The sender's committed configuration as text; `null` in the short forms. */
  config: string | null
}

/** The longest body that is accepted, in bytes. Source: `QuorumCnxManager.PACKETMAXSIZE`. */
export const MAX_NOTIFICATION_LENGTH = 524288

/** The body of a notification, version 2, without its length. */
export function encodeNotification(notification: Notification): Uint8Array {
  return bytesWritten((writer) => {
    writer.int(serverStates.indexOf(notification.state))
    writer.long(notification.leader)
    writer.long(notification.zxid)
    writer.long(notification.electionEpoch)
    writer.long(notification.peerEpoch)
    writer.int(2)
    writer.buffer(utf8(notification.config ?? ''))
  })
}

/**
 * Decodes any version of a notification. Returns null if the body is too short or has an unknown
 * state; the receiver skips it.
 */
export function decodeNotification(body: Uint8Array): Notification | null {
  if (body.length < 28) return null
  try {
    const reader = new JuteReader(body)
    const state = serverStates[reader.int()]
    if (state === undefined) return null
    const vote = { state, leader: reader.long(), zxid: reader.long(), electionEpoch: reader.long() }
    if (body.length === 28)
      return { peerEpoch: vote.zxid >> 32n, version: 0, config: null, ...vote }
    const peerEpoch = reader.long()
    if (body.length === 40) return { peerEpoch, version: 0, config: null, ...vote }
    const version = reader.int()
    if (version < 2) return { peerEpoch, version, config: null, ...vote }
    const config = reader.buffer()
    return config === null ? null : { peerEpoch, version, config: fromUtf8(config), ...vote }
  } catch (error) {
    if (error instanceof JuteError) return null
    throw error
  }
}

/** The id of the connecting server, and its election addresses (`host:port`). */
export interface InitialMessage {
  sid: bigint
  addresses: readonly string[]
}

const PROTOCOL_V1 = -65536n
const PROTOCOL_V2 = -65535n
const MAX_ADDRESS_LENGTH = 2048

/**
 * Encodes the first message. With one address it uses form V1, which every server since 3.5
 * understands. Several addresses need form V2 (`multiAddress.enabled`). It must be sent in one
 * write.
 */
export function encodeInitialMessage({ sid, addresses }: InitialMessage): Uint8Array {
  return bytesWritten((writer) => {
    writer.long(addresses.length > 1 ? PROTOCOL_V2 : PROTOCOL_V1)
    writer.long(sid)
    writer.buffer(utf8(addresses.join('|')))
  })
}

/**
 * Reads form V1, form V2, or the bare sid that servers before 3.5 send. Throws a `JuteError`, which
 * is marked `incomplete` if more bytes are needed.
 */
export function readInitialMessage(reader: JuteReader): InitialMessage {
  const first = reader.long()
  if (first >= 0n) return { sid: first, addresses: [] }
  if (first !== PROTOCOL_V1 && first !== PROTOCOL_V2)
    throw new JuteError(`unknown protocol version ${first}`)
  const sid = reader.long()
  const length = reader.int()
  if (length <= 0 || length > MAX_ADDRESS_LENGTH)
    throw new JuteError(`unreasonable length ${length} of the address`)
  if (reader.remaining < length) throw new JuteError('the address is cut short', true)
  const text = fromUtf8(reader.bytes.subarray(reader.position, reader.position + length))
  reader.position += length
  return { sid, addresses: text.split('|') }
}
