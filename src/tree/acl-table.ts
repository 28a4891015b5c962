import { hexOf, LONG_STRING, sha256, utf8 } from '../kernel/index.ts'
import { type ACL, OPEN_ACL_UNSAFE } from '../wire/index.ts'

/**
 * Stands for {@link OPEN_ACL_UNSAFE}, which has no entry in the table. Source:
 * `ReferenceCountedACLCache.OPEN_UNSAFE_ACL_ID`.
 */
export const OPEN_ACL_ID = -1n

/** The ACL for a number that is not in the table. It admits only a super user. */
const NO_PERMISSIONS: readonly ACL[] = [{ perms: 0, id: { scheme: 'world', id: 'anyone' } }]

interface Entry {
  readonly acl: readonly ACL[]
  readonly key: string
  uses: number
}

/**
 * ACLs by number. Thousands of znodes share a few ACLs, so znodes and snapshots store only the
 * number. An ACL is kept while a znode uses it, and its number is never reused. The open ACL always
 * has the number -1. Java reads that too, but writes it only for znodes without an ACL. Source:
 * `ReferenceCountedACLCache`.
 */
export class AclTable {
  private readonly byId = new Map<bigint, Entry>()
  private readonly idByKey = new Map<string, bigint>()
  private highestId = 0n
  /** An estimate of the memory that the table takes, in bytes. */
  footprint = 0

  /** The number of ACLs, not counting the open ACL. */
  get size(): number {
    return this.byId.size
  }

  /** True if a znode can get this ACL without making the table larger. */
  has(acl: readonly ACL[]): boolean {
    return isOpen(acl) || this.idByKey.has(aclKey(acl))
  }

  /** Adds a reference to the ACL, and returns its number. Source: `convertAcls`. */
  intern(acl: readonly ACL[]): bigint {
    if (isOpen(acl)) return OPEN_ACL_ID
    const key = aclKey(acl)
    let id = this.idByKey.get(key)
    if (id === undefined) {
      id = ++this.highestId
      this.add(id, acl, key)
    }
    this.use(id)
    return id
  }

  /**
   * The ACL with this number. An unknown number gives an ACL that admits no client. Source:
   * `convertLong`.
   */
  get(id: bigint): readonly ACL[] {
    return id === OPEN_ACL_ID ? OPEN_ACL_UNSAFE : (this.byId.get(id)?.acl ?? NO_PERMISSIONS)
  }

  /**
   * Adds a reference. In a fuzzy snapshot, a znode may be newer than the table and have an unknown
   * number. The replay restores its ACL, and until then the number must not be reused. Source:
   * `addUsage`.
   */
  use(id: bigint): void {
    const entry = this.byId.get(id)
    if (entry !== undefined) entry.uses++
    else if (id > this.highestId) this.highestId = id
  }

  /** Removes a reference. Source: `removeUsage`. */
  release(id: bigint): void {
    const entry = this.byId.get(id)
    if (entry === undefined || --entry.uses > 0) return
    this.byId.delete(id)
    this.footprint -= aclBytes(entry.acl)
    if (this.idByKey.get(entry.key) === id) this.idByKey.delete(entry.key)
  }

  /** The table as a snapshot stores it. */
  entries(): [bigint, readonly ACL[]][] {
    return Array.from(this.byId, ([id, { acl }]) => [id, acl])
  }

  /** Adds an ACL from a snapshot, with no references yet. Source: `deserialize`. */
  restore(id: bigint, acl: readonly ACL[]): void {
    this.add(id, acl, aclKey(acl))
    if (id > this.highestId) this.highestId = id
  }

  /** Drops the lists that no node of the snapshot uses. Source: `purgeUnused`. */
  purgeUnused(): void {
    for (const [id, { uses }] of this.byId) if (uses === 0) this.release(id)
  }

  /** An independent copy. */
  clone(): AclTable {
    const copy = new AclTable()
    for (const [id, entry] of this.byId) copy.byId.set(id, { ...entry })
    for (const [key, id] of this.idByKey) copy.idByKey.set(key, id)
    copy.highestId = this.highestId
    copy.footprint = this.footprint
    return copy
  }

  private add(id: bigint, acl: readonly ACL[], key: string): void {
    this.byId.set(id, { acl, key, uses: 0 })
    this.idByKey.set(key, id)
    this.footprint += aclBytes(acl)
  }
}

/** Each id is stored twice, in the ACL and in its key, with up to two bytes per character. */
function aclBytes(acl: readonly ACL[]): number {
  return acl.reduce((sum, { id }) => sum + 200 + 4 * (id.id?.length ?? 0), 300)
}

/**
 * A text that is equal only for equal ACLs. The lengths keep a client's text from forging a
 * separator.
 */
export function aclKey(acl: readonly ACL[]): string {
  let key = ''
  for (const { perms, id } of acl)
    key += `${perms},${lengthAndText(id.scheme)},${lengthAndText(id.id)};`
  return key.length > LONG_STRING ? hexOf(sha256(utf8(key))) : key
}

function lengthAndText(text: string | null): string {
  return text === null ? '-1' : `${text.length}:${text}`
}

function isOpen(acl: readonly ACL[]): boolean {
  const entry = acl[0]
  return (
    acl.length === 1 &&
    entry !== undefined &&
    entry.perms === 31 &&
    entry.id.scheme === 'world' &&
    entry.id.id === 'anyone'
  )
}
