/** The audit log: who has changed what, from where, and whether it succeeded. Source: `AuditHelper`, `AuditEvent`. */
import { JuteError, JuteReader, ustring } from '../../jute/index.ts'
import { formatId } from '../../kernel/index.ts'
import type { Request } from '../../pipeline/index.ts'
import {
  type ACL,
  CheckVersionRequest,
  CreateMode,
  CreateRequest,
  CreateTTLRequest,
  DeleteRequest,
  decodeTransaction,
  type Id,
  MultiHeader,
  OpCode,
  Perms,
  ReplyHeader,
  SetACLRequest,
  SetDataRequest,
  Stat,
} from '../../wire/index.ts'

/** What a line tells besides who, from where, and the result. */
interface Deed {
  readonly operation: string
  readonly znode?: string | null
  readonly znode_type?: string | undefined
  readonly acl?: string
}

const MODES: ReadonlyMap<number, string> = new Map(
  Object.entries(CreateMode).map(([name, flags]) => [flags, name.toLowerCase()]),
)

/**
 * The lines for a request of a client that is being answered; none when it changes nothing.
 * @param reply the answer as it is sent
 */
export function auditLines(request: Request, reply: Uint8Array): readonly string[] {
  if (!AUDITED.has(request.type)) return []
  try {
    return linesOf(request, reply)
  } catch (error) {
    // The request could not be read and has changed nothing: there is no telling what was meant.
    if (error instanceof JuteError) return []
    throw error
  }
}

function linesOf(request: Request, reply: Uint8Array): readonly string[] {
  const { type, payload } = request
  const answer = new JuteReader(reply.subarray(4))
  const hasFailed = ReplyHeader.read(answer).err !== 0
  const result = hasFailed ? 'failure' : 'success'
  if (type !== OpCode.multi)
    return [
      lineOf(request, deedOf(type, new JuteReader(payload), hasFailed ? null : answer), result),
    ]
  const deeds = hasFailed ? null : deedsOfMulti(new JuteReader(payload), answer)
  if (deeds === null) return [lineOf(request, { operation: 'multiOperation' }, 'failure')]
  return deeds.map((deed) => lineOf(request, deed, 'success'))
}

const AUDITED: ReadonlySet<number> = new Set([
  ...[OpCode.create, OpCode.create2, OpCode.createContainer, OpCode.createTTL, OpCode.delete],
  ...[OpCode.setData, OpCode.setACL, OpCode.multi, OpCode.reconfig],
])

/** Where the header of an encoded transaction has its type: behind clientId, cxid, zxid and time. */
const TYPE_OFFSET = 28

/**
 * The ephemerals that went with their session: the server has deleted them, in its own name.
 * @param bytes a transaction that is applied
 */
export function endedEphemerals(user: string, bytes: Uint8Array): readonly string[] {
  if (new DataView(bytes.buffer, bytes.byteOffset).getInt32(TYPE_OFFSET) !== OpCode.closeSession)
    return []
  const { header, txn } = decodeTransaction(bytes)
  const [session, operation] = [
    formatId(header.clientId),
    'ephemeralZNodeDeletionOnSessionCloseOrExpire',
  ]
  const paths = txn.kind === 'closeSession' ? (txn.paths2Delete ?? []) : []
  return paths.map((znode) => joined({ session, user, operation, znode, result: 'success' }))
}

/** The begin or the end of a server. */
export function serverLine(
  user: string,
  operation: 'serverStart' | 'serverStop',
  result: 'success' | 'failure' | 'invoked',
): string {
  return joined({ user, operation, result })
}

/** @param answer behind its header; null when the request has failed */
function deedOf(type: number, request: JuteReader, answer: JuteReader | null): Deed {
  switch (type) {
    case OpCode.delete:
      return { operation: 'delete', znode: DeleteRequest.read(request).path }
    case OpCode.setData:
      return { operation: 'setData', znode: SetDataRequest.read(request).path }
    case OpCode.setACL: {
      const { path, acl } = SetACLRequest.read(request)
      return { operation: 'setAcl', znode: path, acl: acl.map(textOf).join('') }
    }
    case OpCode.reconfig:
      return { operation: 'reconfig' }
    default: {
      const { path, flags } =
        type === OpCode.createTTL ? CreateTTLRequest.read(request) : CreateRequest.read(request)
      // The number of a sequential node is known from the answer alone.
      return {
        operation: 'create',
        znode: answer === null ? path : ustring.read(answer),
        znode_type: MODES.get(flags),
      }
    }
  }
}

/** A line for each operation; null when one of them has failed, and so all have. Checks change nothing. */
function deedsOfMulti(request: JuteReader, answer: JuteReader): readonly Deed[] | null {
  const deeds: Deed[] = []
  for (let asked = MultiHeader.read(request); !asked.done; asked = MultiHeader.read(request)) {
    const { type } = MultiHeader.read(answer)
    if (type === OpCode.error) return null
    if (asked.type === OpCode.check) CheckVersionRequest.read(request)
    else deeds.push(deedOf(asked.type, request, answer))
    if (type === OpCode.create2 || type === OpCode.setData) Stat.read(answer)
  }
  return deeds
}

function lineOf(
  { sessionId, authInfo }: Request,
  { operation, znode, znode_type, acl }: Deed,
  result: string,
): string {
  const user = authInfo.flatMap(userOf).join(',')
  // Every client has its address among its identities, from the beginning.
  const ip = authInfo.find(({ scheme }) => scheme === 'ip')?.id
  return joined({
    session: formatId(sessionId),
    user: user || undefined,
    ip,
    operation,
    znode,
    znode_type,
    acl,
    result,
  })
}

/** Of a digest the hash is left out. Source: `AuthUtil.getUsers`. */
function userOf({ scheme, id }: Id): string | readonly [] {
  return (scheme === 'digest' ? id?.split(':')[0] : id)?.trim() || []
}

function textOf({ perms, id }: ACL): string {
  const letters = [Perms.CREATE, Perms.DELETE, Perms.READ, Perms.WRITE, Perms.ADMIN].map(
    (bit, index) => ((perms & bit) === 0 ? '' : 'cdrwa'[index]),
  )
  return `${id.scheme}:${id.id}:${letters.join('')}`
}

function joined(fields: Readonly<Record<string, string | null | undefined>>): string {
  return Object.entries(fields)
    .flatMap(([name, value]) => (value == null ? [] : `${name}=${escaped(value)}`))
    .join('\t')
}

/** What a client has written may not look like a field or a line of its own. */
function escaped(text: string): string {
  return text.replace(
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
    /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
