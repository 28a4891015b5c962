/**
 * `quorum.auth.enableSasl`: servers prove to each other that they know a password, with SASL's
 * mechanism DIGEST-MD5. The login follows the TLS handshake, if any, and is complete before the
 * peer learns of the connection. On the election port, a server sends its id first. Source:
 * `SaslQuorumAuthLearner`, `SaslQuorumAuthServer`, `QuorumCnxManager.startConnection`.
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

/** The settings for logins between servers. */
export interface QuorumAuth {
  /** The users that other servers may log in as, with their passwords. */
  readonly users: ReadonlyMap<string, string>
  /** `quorum.auth.serverRequireSasl`: disconnect a server that does not log in. */
  readonly isRequired: boolean
  /** This server's credentials; null with `quorum.auth.learnerRequireSasl=false`. */
  readonly login: { readonly username: string; readonly password: string } | null
  /** The timeout for the whole login, in ms. */
  readonly timeout: number
}

/** The result of another server's login. */
interface LoginResult {
  /** The id that the server sent on the election port, if any. */
  readonly sid: bigint | null
  readonly isAccepted: boolean
  /** Bytes that were read during the login and belong to the peer. */
  readonly head: Uint8Array
  /** Null if the server did not log in. */
  readonly user: string | null
  /** Why the login failed, if it did. */
  readonly failure: string | null
}

/** The limit for a token or an initial message, in bytes. */
const MAX_LENGTH = 4096
const EMPTY = new Uint8Array(0)

/**
 * Checks the login of a server that has connected. `introduced` is true if an initial message comes
 * first, as on the election port.
 */
export async function admitServer(
  socket: net.Socket,
  introduced: boolean,
  { users, isRequired, timeout }: QuorumAuth,
): Promise<LoginResult> {
  const reader = new SocketReader(socket, timeout)
  let introduction: Uint8Array = EMPTY
  try {
    if (introduced) introduction = await readIntroduction(reader)
    const user = (await isLogin(reader)) ? await checkLogin(socket, reader, users) : null
    if (user === null && isRequired)
      throw new Error('it does not log in, and quorum.auth.serverRequireSasl=true demands it')

    return {
      sid: sidIn(introduction),
      isAccepted: true,
      head: Buffer.concat([introduction, reader.finish()]),
      user,
      failure: null,
    }
  } catch (error) {
    const head = Buffer.concat([introduction, reader.finish()])
    return {
      sid: sidIn(introduction),
      isAccepted: !isRequired,
      head,
      user: null,
      failure: (error as Error).message,
    }
  }
}

/** Since ZooKeeper 3.5, the id follows a negative version in the initial message. */
function sidIn(introduction: Uint8Array): bigint | null {
  return introduction[0] === 0xff ? Buffer.from(introduction).readBigInt64BE(8) : null
}

/**
 * Logs in to another server, after sending `introduction`. Resolves to the bytes that followed the
 * login, which belong to the peer.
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
    socket.write(Buffer.concat([introduction, encodeQuorumAuth('IN_PROGRESS', EMPTY)]))
    const given = directives((await readPacket(reader)).token)
    const realm = given?.get('realm') ?? ''
    const nonce = given?.get('nonce') ?? ''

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
    if (status === QUORUM_AUTH_STATUS.ERROR) {
      throw new Error(
        `it refuses user ${username}: compare the passwords in the JAAS files of both servers`,
      )
    }
    if (directives(token)?.get('rspauth') !== digestProof('', exchange))
      throw new Error('it does not prove that it knows the password')
    return reader.finish()
  } catch (error) {
    reader.finish()
    throw error
  }
}

/** Reads the initial message without parsing it. See `readInitialMessage`. */
async function readIntroduction(reader: SocketReader): Promise<Uint8Array> {
  // Before ZooKeeper 3.5, the message was only the id. Now it is a negative version, the id, and an
  // address with its length.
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
      socket.write(encodeQuorumAuth('ERROR', EMPTY))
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

/** Reads a length field, in which -1 means empty. */
function lengthAt(bytes: Buffer, offset: number): number {
  const length = bytes.readInt32BE(offset)
  if (length < -1 || length > MAX_LENGTH)
    throw new Error(`it announces ${length} bytes, which is too long for a login`)
  return Math.max(0, length)
}
