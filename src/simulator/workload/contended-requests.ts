/** Random requests for a few nested paths, which all clients share. */
import { digestId } from '../../client/index.ts'
import type { Prng } from '../../kernel/index.ts'
import { type ACL, CreateMode, OPEN_ACL_UNSAFE, Perms } from '../../wire/index.ts'
import type { Create, MultiPart, SpecifiedRequest } from '../specification/requests.ts'
import { CONTENDED } from './history.ts'

/** A seed turns on only some of these, because one feature can hide the bugs of another. */
export const LOAD_FEATURES = [
  'versions',
  'multi',
  'acls',
  'ephemerals',
  'sequentials',
  'containers',
  'ttls',
  'persistent watches',
] as const
export type LoadFeature = (typeof LOAD_FEATURES)[number]

/** Each client authenticates with its own name and this password. */
export const PASSWORD = 'secret'

const PARENT = `${CONTENDED}/a`
const CHILD = `${PARENT}/x`
/** Its path begins like that of `PARENT`, although it is not below it. */
const SIBLING = `${CONTENDED}/ab`
export const CONTENDED_PATHS = [CONTENDED, PARENT, CHILD, SIBLING, `${SIBLING}/x`, `${SIBLING}/y`]

type Write = Exclude<MultiPart, { kind: 'check' }>

export class ContendedRequests {
  private readonly user: ACL['id']
  /** No other client writes here, so the damage from a wrong replay stays until it is seen. */
  private readonly home: string
  private readonly features: readonly LoadFeature[]
  private readonly random: Prng
  private readonly nextData: () => Uint8Array

  constructor(
    name: string,
    features: readonly LoadFeature[],
    random: Prng,
    nextData: () => Uint8Array,
  ) {
    this.user = digestId(name, PASSWORD)
    this.home = `${CONTENDED}-${name}`
    this.features = features
    this.random = random
    this.nextData = nextData
  }

  /** One request, or a few that belong together. */
  draw(): SpecifiedRequest[] {
    const dice = this.random.below(100)
    if (dice < 35) return [this.read()]
    if (dice < 40 && this.has('acls'))
      return [{ kind: 'setACL', path: this.path(), acl: this.acl(), version: this.version() }]
    if (dice < 70) return [this.write()]
    if (dice < 77) return this.replace(this.home, [`${this.home}/x`, `${this.home}/y`])
    if (dice < 85) return this.replace(PARENT, [CHILD])
    if (dice < 90 && this.has('ephemerals')) return this.joinAndLeave()
    return this.together([this.write(), this.write()])
  }

  read(): SpecifiedRequest {
    const { random } = this
    const path = this.path()
    if (this.sometimes('persistent watches', 6))
      return { kind: 'addWatch', path, mode: random.below(2) }
    if (this.sometimes('acls', 4)) return { kind: 'getACL', path }

    const kind = random.pick(['exists', 'getData', 'getChildren2'] as const)
    return { kind, path, watch: random.below(3) > 0 }
  }

  private write(): Write {
    const kind = this.random.pick(['create', 'create', 'delete', 'delete', 'setData'] as const)
    const path = this.path()
    if (kind === 'create') return this.create(path)
    if (kind === 'delete') return { kind, path, version: this.version() }
    return { kind, path, data: this.nextData(), version: this.version() }
  }

  /**
   * Deletes a parent with its children, and creates it again with one of them. A snapshot that is
   * written meanwhile may hold the new child, beside a log that deletes the old parent.
   */
  private replace(parent: string, children: readonly string[]): SpecifiedRequest[] {
    const remove = (path: string): Write => ({ kind: 'delete', path, version: -1 })
    const renewal = [remove(parent), this.create(parent), this.create(this.random.pick(children))]
    return [...children.map(remove), ...this.together(renewal)]
  }

  /** Ends the session while writes to its ephemeral znode, and to the parent, may be in flight. */
  private joinAndLeave(): SpecifiedRequest[] {
    return [
      { kind: 'create', path: CHILD, data: this.nextData(), mode: CreateMode.EPHEMERAL },
      ...(this.random.below(2) === 0 ? this.replace(PARENT, [CHILD]) : []),
      { kind: 'closeSession' },
    ]
  }

  private together(writes: Write[]): SpecifiedRequest[] {
    if (!this.sometimes('multi', 2)) return writes
    if (!this.sometimes('versions', 3)) return [{ kind: 'multi', parts: writes }]
    const check = { kind: 'check', path: this.path(), version: this.version() } as const
    return [{ kind: 'multi', parts: [...writes, check] }]
  }

  private create(path: string): Create {
    const create = { kind: 'create', path, data: this.nextData(), acl: this.acl() } as const
    // An ephemeral znode at the top would make nearly all other requests fail.
    if (path === CONTENDED) return { ...create, mode: CreateMode.PERSISTENT }
    if (this.sometimes('containers', 4)) return { ...create, mode: CreateMode.CONTAINER }

    const isSequential = this.sometimes('sequentials', 8)
    if (this.sometimes('ttls', 3)) {
      const mode = isSequential ? 'PERSISTENT_SEQUENTIAL_WITH_TTL' : 'PERSISTENT_WITH_TTL'
      return { ...create, mode: CreateMode[mode], ttl: this.random.pick([50n, 1000n, 10_000n]) }
    }

    // No client deletes a sequential znode, so a persistent one would block its parent for good.
    if (isSequential) return { ...create, mode: CreateMode.EPHEMERAL_SEQUENTIAL }
    const mode = this.sometimes('ephemerals', 4) ? 'EPHEMERAL' : 'PERSISTENT'
    return { ...create, mode: CreateMode[mode] }
  }

  /** The client keeps the right to change the ACL, so that no znode stays locked for good. */
  private acl(): readonly ACL[] {
    if (!this.sometimes('acls', 2)) return OPEN_ACL_UNSAFE
    if (this.random.below(20) === 0) return []

    const allButOne = () => Perms.ALL - (1 << this.random.below(5))
    return [
      { perms: allButOne() & allButOne(), id: { scheme: 'world', id: 'anyone' } },
      { perms: allButOne() | Perms.ADMIN, id: this.user },
    ]
  }

  private path(): string {
    return this.random.pick(CONTENDED_PATHS)
  }

  private version(): number {
    return this.sometimes('versions', 2) ? this.random.pick([0, 0, 1, 2]) : -1
  }

  private has(feature: LoadFeature): boolean {
    return this.features.includes(feature)
  }

  private sometimes(feature: LoadFeature, oneIn: number): boolean {
    return this.has(feature) && this.random.below(oneIn) === 0
  }
}
