import { decode, JuteError } from '../jute/index.ts'
import { parentPath, type ZKDatabase } from '../tree/index.ts'
import {
  CreateRequest,
  CreateTTLRequest,
  DeleteRequest,
  OpCode,
  Perms,
  SetACLRequest,
  SetDataRequest,
} from '../wire/index.ts'
import type { Request } from './request.ts'
import type { RequestRules } from './rules.ts'

/**
 * Whether the ACLs in this server's tree allow a write. It saves the ensemble the work of refusing it; whatever passes is looked at once
 * more where transactions are made, since this tree may be behind. What cannot be judged here passes: a multi, a node that is not there,
 * a request that cannot be read. Source: `ZooKeeperServer.authWriteRequest`.
 */
export function permitsEagerly(
  { type, payload, authInfo }: Request,
  { tree }: ZKDatabase,
  { access }: RequestRules,
): boolean {
  try {
    const wish = wishOf(type, payload)
    const node = wish === null ? undefined : tree.getNode(wish.path)
    return (
      wish === null ||
      node === undefined ||
      access.permits(tree.getAcl(node), wish.permission, authInfo)
    )
  } catch (error) {
    if (error instanceof JuteError) return true
    throw error
  }
}

/** The node whose ACL counts, and the permission that is needed there. */
function wishOf(
  type: number,
  payload: Uint8Array,
): { readonly path: string; readonly permission: number } | null {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
      return { path: parentPath(decode(CreateRequest, payload).path), permission: Perms.CREATE }
    case OpCode.createTTL:
      return { path: parentPath(decode(CreateTTLRequest, payload).path), permission: Perms.CREATE }
    case OpCode.delete:
      return { path: parentPath(decode(DeleteRequest, payload).path), permission: Perms.DELETE }
    case OpCode.setData:
      return { path: decode(SetDataRequest, payload).path, permission: Perms.WRITE }
    case OpCode.setACL:
      return { path: decode(SetACLRequest, payload).path, permission: Perms.ADMIN }
    default:
      return null
  }
}
