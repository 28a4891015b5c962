/**
 * What two servers say to each other before anything else when `quorum.auth.enableSasl` is on: on the quorum port at once, on the election
 * port behind the first message. There is no length in front. Source: `zookeeper.jute`, `QuorumAuthPacket`; constants of `QuorumAuth`.
 */
import { buffer, encode, int, long, record } from '../../jute/index.ts'

/** The first eight bytes of each packet. Nothing else that a server says begins like this. */
export const QUORUM_AUTH_MAGIC = 6855662812065295820n
/** How the exchange stands. */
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
