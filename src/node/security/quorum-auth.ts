/**
 * `quorum.auth.enableSasl`: servers prove to each other that they know a password, by SASL's mechanism DIGEST-MD5. This happens on the socket,
 * behind the TLS handshake if there is one, and before the peer hears of it. On the election port a server first says who it is.
 * Source: `SaslQuorumAuthLearner`, `SaslQuorumAuthServer`, `QuorumCnxManager.startConnection`.
 */
import { randomBytes } from 'node:crypto'
import type net from 'node:net'
import { DigestMd5 } from '../../peer/index.ts'
import {
  digestProof,
  directives,
  encodeQuorumAuth,
  proofToken,
  QUORUM_AUTH_HEADER,
  QUORUM_AUTH_MAGIC,
  QUORUM_AUTH_STATUS,
  QUORUM_LOGIN,
} from '../../wire/index.ts'
import { SocketReader } from '../net/socket-reader.ts'

/** What a server demands of other servers, and shows them. */
export interface QuorumAuth {
  /** Passwords by the names of the users that other servers may log in as. */
  readonly users: ReadonlyMap<string, string>
  /** `quorum.auth.serverRequireSasl`: a server that does not log in is sent away. */
  readonly isRequired: boolean
  /** As whom this server logs in; null with `quorum.auth.learnerRequireSasl=false`: it does not. */
  readonly login: { readonly username: string; readonly password: string } | null
  /** How long the other side may take for all of it, in ms. */
  readonly timeout: number
}

/** Another server that has called, and what became of its login. */
export interface Caller {
  /** The number that it gives itself on the election port; null when it has not said one. */
  readonly sid: bigint | null
  readonly mayGoOn: boolean
  /** What it has said to the peer so far. */
  readonly head: Uint8Array
  /** As whom it has logged in; null when it has not. */
  readonly user: string | null
  /** Why its login came to nothing; null when it did not, or when there was none. */
  readonly failure: string | null
}

/** Longer tokens and first messages are refused unread. */
const LONGEST = 4096
const NOTHING = new Uint8Array(0)

/**
 * Lets a server log in that has called.
 * @param introduced whether it first says who it is, as on the election port
 */
export async function admitServer(
  socket: net.Socket,
  introduced: boolean,
  { users, isRequired, timeout }: QuorumAuth,
): Promise<Caller> {
  const reader = new SocketReader(socket, timeout)
  let introduction: Uint8Array = NOTHING
  try {
    if (introduced) introduction = await readIntroduction(reader)
    const user = (await isLogin(reader)) ? await checkLogin(socket, reader, users) : null
    if (user === null && isRequired)
      throw new Error('it does not log in, and quorum.auth.serverRequireSasl=true demands it')
    return {
      sid: sidIn(introduction),
      mayGoOn: true,
      head: Buffer.concat([introduction, reader.finish()]),
      user,
      failure: null,
    }
  } catch (error) {
    const head = Buffer.concat([introduction, reader.finish()])
    return {
      sid: sidIn(introduction),
      mayGoOn: !isRequired,
      head,
      user: null,
      failure: (error as Error).message,
    }
  }
}

/** The number in an introduction of ZooKeeper 3.5 or later: it follows the negative version. */
function sidIn(introduction: Uint8Array): bigint | null {
  return introduction[0] === 0xff ? Buffer.from(introduction).readBigInt64BE(8) : null
}

/**
 * Logs in at a server that was called; resolves to what that server has already said to the peer.
 * @param introduction what goes before, on the election port
 */
export async function logInAtServer(
  socket: net.Socket,
  introduction: Uint8Array,
  { login, timeout }: QuorumAuth,
): Promise<Uint8Array> {
  if (login === null) throw new Error('there is no user to log in as')
  const { username, password } = login
  const reader = new SocketReader(socket, timeout)
  try {
    socket.write(Buffer.concat([introduction, encodeQuorumAuth('IN_PROGRESS', NOTHING)]))
    const given = directives((await readPacket(reader)).token)
    const [realm = '', nonce = ''] = [given?.get('realm'), given?.get('nonce')]
    const cnonce = randomBytes(16).toString('hex')
    const exchange = {
      user: username,
      realm,
      password,
      nonce,
      cnonce,
      uri: QUORUM_LOGIN.uri,
      authzid: undefined,
    }
    socket.write(encodeQuorumAuth('IN_PROGRESS', proofToken(exchange)))
    const { status, token } = await readPacket(reader)
    if (status === QUORUM_AUTH_STATUS.ERROR)
      throw new Error(
        `it refuses user ${username}: compare the passwords in the JAAS files of both servers`,
      )
    if (directives(token)?.get('rspauth') !== digestProof('', exchange))
      throw new Error('it does not prove that it knows the password')
    return reader.finish()
  } catch (error) {
    reader.finish()
    throw error
  }
}

/** A first message of the election port, whole but unread. See `readInitialMessage`. */
async function readIntroduction(reader: SocketReader): Promise<Uint8Array> {
  // Before ZooKeeper 3.5 it was the number of the server alone. Today a negative version, the number, and text with its length.
  const isBare = (await reader.peek(8)).readBigInt64BE() >= 0n
  return reader.take(isBare ? 8 : 20 + lengthAt(await reader.peek(20), 16))
}

async function isLogin(reader: SocketReader): Promise<boolean> {
  return (await reader.peek(8)).readBigInt64BE() === QUORUM_AUTH_MAGIC
}

async function checkLogin(
  socket: net.Socket,
  reader: SocketReader,
  users: ReadonlyMap<string, string>,
): Promise<string> {
  const exchange = new DigestMd5(randomBytes(16).toString('base64'), users, QUORUM_LOGIN)
  for (;;) {
    const outcome = exchange.evaluate((await readPacket(reader)).token)
    if ('failure' in outcome) {
      socket.write(encodeQuorumAuth('ERROR', NOTHING))
      throw new Error(outcome.failure)
    }
    socket.write(encodeQuorumAuth(outcome.user === null ? 'IN_PROGRESS' : 'SUCCESS', outcome.token))
    if (outcome.user !== null) return outcome.user
  }
}

async function readPacket(
  reader: SocketReader,
): Promise<{ readonly status: number; readonly token: Uint8Array }> {
  const header = await reader.peek(QUORUM_AUTH_HEADER)
  if (header.readBigInt64BE() !== QUORUM_AUTH_MAGIC)
    throw new Error('it does not speak SASL: set quorum.auth.enableSasl=true there')
  const packet = await reader.take(QUORUM_AUTH_HEADER + lengthAt(header, 12))
  return { status: header.readInt32BE(8), token: packet.subarray(QUORUM_AUTH_HEADER) }
}

/** The length of what follows; -1 stands for nothing. */
function lengthAt(bytes: Buffer, offset: number): number {
  const length = bytes.readInt32BE(offset)
  if (length < -1 || length > LONGEST)
    throw new Error(`it announces ${length} bytes, which is no login`)
  return Math.max(0, length)
}
