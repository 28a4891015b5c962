import { parentPath } from '../../kernel/index.ts'
import { KeeperErrorCode, type Txn } from '../../wire/index.ts'

/**
 * Returns what the leader proposes in place of a transaction that is too long. Usually that is an
 * error, but a closeSession must not fail. Every server deletes all ephemeral znodes of the
 * session, whether they are listed or not. The list matters only when it is replayed over a
 * snapshot that already lacks some of them: it then sets the pzxid of their parents
 * (ZOOKEEPER-3145). One path for each parent is enough for that. If even that is too long, the list
 * is left out, as before ZooKeeper 3.6. Source: `DataTree.killSession`.
 */
export function shortened(txn: Txn): Txn {
  if (txn.kind !== 'closeSession') return { kind: 'error', err: KeeperErrorCode.MARSHALLINGERROR }
  const paths = txn.paths2Delete ?? []
  const onePerParent = [...new Map(paths.map((path) => [parentPath(path), path])).values()]
  return {
    kind: 'closeSession',
    paths2Delete: onePerParent.length < paths.length ? onePerParent : null,
  }
}
