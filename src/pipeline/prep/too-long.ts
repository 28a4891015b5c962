import { parentPath } from '../../kernel/index.ts'
import { KeeperErrorCode, type Txn } from '../../wire/index.ts'

/**
 * What the leader proposes instead of a transaction that is too long: a refusal, but a session has to end. Each server deletes all
 * ephemerals that its tree knows, listed or not. The list is needed after a restart from a snapshot that already lacks some of them:
 * there it tells their parents the zxid (ZOOKEEPER-3145). One path under each parent is enough for that. If even those are too many,
 * the session ends without a list, as before ZooKeeper 3.6.
 * Source: `DataTree.killSession`.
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
