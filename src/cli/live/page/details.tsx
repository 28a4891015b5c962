/** The Stat and the ACL of a znode. */
import type { StatView, ZnodeUpdate } from '../protocol.ts'
import { count, visible } from './paths.ts'

export function StatTable({ stat }: { readonly stat: StatView }) {
  const time = (ms: number) => (ms === 0 ? 'never' : new Date(ms).toLocaleString('sv'))
  const rows = {
    version: stat.version,
    ephemeralOwner: stat.ephemeralOwner === null ? 'none' : `session ${stat.ephemeralOwner}`,
    dataLength: count(stat.dataLength, 'byte'),
    numChildren: stat.numChildren.toLocaleString('en'),
    ctime: time(stat.ctime),
    mtime: time(stat.mtime),
    czxid: stat.czxid,
    mzxid: stat.mzxid,
    pzxid: stat.pzxid,
    cversion: stat.cversion,
    aversion: stat.aversion,
  }

  return (
    <section aria-labelledby="stat-title">
      <h3 id="stat-title">Stat</h3>
      <dl>
        {Object.entries(rows).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </section>
  )
}

const PERMISSIONS = new Map(
  ['create', 'delete', 'read', 'write', 'admin'].map((name) => [name[0], name]),
)

export function AclTable({ acl }: { readonly acl: NonNullable<ZnodeUpdate['acl']> }) {
  return (
    <section aria-labelledby="acl-title">
      <h3 id="acl-title">ACL</h3>
      <ul class="acl">
        {acl.map(({ scheme, id, perms }) => (
          <li key={`${scheme}:${id}:${perms}`}>
            <code>{visible(`${scheme}:${id}`)}</code> may{' '}
            {[...perms].map((letter) => PERMISSIONS.get(letter)).join(', ') || 'do nothing'}
          </li>
        ))}
      </ul>
    </section>
  )
}
