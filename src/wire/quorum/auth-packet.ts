/**
 * The packets of the SASL login between servers (`quorum.auth.enableSasl`). They come first on the
 * quorum port, and right after the initial message on the election port. They have no length
 * prefix. Source: `zookeeper.jute`, `QuorumAuthPacket`; constants of `QuorumAuth`.
 */
import { buffer, encode, int, long, record } from '../../jute/index.ts'

/** The first eight bytes of each packet. No other message starts with them. */
export const QUORUM_AUTH_MAGIC = 6855662812065295820n
/** The status of the exchange. */
export const QUORUM_AUTH_STATUS = { IN_PROGRESS: 0, SUCCESS: 1, ERROR: -1 } as const
/** The bytes before the token: magic number, status, and the length of the token. */
export const QUORUM_AUTH_HEADER = 16

const QuorumAuthPacket = record({ magic: long, status: int, token: buffer })

/** One packet with a token of SASL. */
export function encodeQuorumAuth(
  status: keyof typeof QUORUM_AUTH_STATUS,
  token: Uint8Array,
): Uint8Array {
  return encode(QuorumAuthPacket, {
    magic: QUORUM_AUTH_MAGIC,
    status: QUORUM_AUTH_STATUS[status],
    token,
  })
}
