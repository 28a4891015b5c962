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
 * Whether the ACLs in this server's tree allow a write. Refusing it here saves the leader the work.
 * The leader checks again, because this tree may be behind. Whatever cannot be judged here passes:
 * a multi, a missing znode, a malformed request. Source: `ZooKeeperServer.authWriteRequest`.
 */
export function permitsEagerly(
  { type, payload, authInfo }: Request,
  { tree }: ZKDatabase,
  { access }: RequestRules,
): boolean {
  try {
    const required = requiredPermission(type, payload)
    const node = required === null ? undefined : tree.getNode(required.path)
    return (
      required === null ||
      node === undefined ||
      access.permits(tree.getAcl(node), required.permission, authInfo)
    )
  } catch (error) {
    if (error instanceof JuteError) return true
    throw error
  }
}

/** The node whose ACL counts, and the permission that is needed there. */
function requiredPermission(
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
