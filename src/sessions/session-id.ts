import {
  equalBytes,
  javaRandomBytes,
  type Millis,
  type SessionId,
  type Sid,
} from '../kernel/index.ts'

/**
 * Mixed into the session id to make its password. Every server uses this same constant. Source:
 * `ZooKeeperServer.superSecret`.
 */
const SUPER_SECRET = 0xb3415c00n
/**
 * As the owner of a node, this number marks the node as a container. So no session may have it as
 * its id.
 */
const CONTAINER_OWNER = -(1n << 63n)

/**
 * The first session id that a server gives out after it starts. Each later id is one higher. The
 * top bits hold the server's id, the next 40 bits come from its clock, and the last 16 bits are
 * zeros that leave room for counting. So two servers do not give out the same id, and neither do
 * two runs of one server. Source: `SessionTrackerImpl.initializeNextSessionId`.
 *
 * @param elapsed the monotonic clock at the start of the server. Ours begins at the date and time.
 *   Java's begins again when the machine reboots, so Java may reuse the id of a long-gone session.
 */
export function initialSessionId(sid: Sid, elapsed: Millis): SessionId {
  const time = (BigInt(Math.floor(elapsed)) & 0xff_ffff_ffffn) << 16n
  const id = BigInt.asIntN(64, (sid << 56n) | time)
  return id === CONTAINER_OWNER ? id + 1n : id
}

/**
 * The 16 bytes that a client presents to resume its session, on any server of the ensemble. They
 * are computed from the session id, so they guard against mistakes and not against attackers.
 * Source: `ZooKeeperServer.generatePasswd`.
 */
export function generatePassword(sessionId: SessionId): Uint8Array {
  return javaRandomBytes(sessionId ^ SUPER_SECRET, 16)
}

/**
 * Whether the password belongs to the session. The id 0 means "no session" and never matches.
 * Source: `ZooKeeperServer.checkPasswd`.
 */
export function checkPassword(sessionId: SessionId, passwd: Uint8Array | null): boolean {
  return sessionId !== 0n && passwd !== null && equalBytes(passwd, generatePassword(sessionId))
}

/**
 * The timeout that a client gets: what it asks for, within what the server allows. Source:
 * `ZooKeeperServer.processConnectRequest`.
 */
export function negotiateTimeout(asked: Millis, min: Millis, max: Millis): Millis {
  // Below `min`, a client could expire between two pings of the leader. Above `max`, a dead client
  // would keep its locks for too long.
  return Math.min(Math.max(asked, min), max)
}
