import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const RAISES = 'if (raised > parent.cversion) {'
const EXISTS = 'this.changeAcl(existing, acl)\n      return NODEEXISTS'
const LATER = 'if (zxid > parent.pzxid) {'
const BELOW = 'if (node.children !== null) this.removeBelow(path)'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'counts-again',
    tempts:
      'Creating a znode adds one to the parent’s counter. But if the snapshot already contains ' +
      'a newer state of the parent, the counter becomes too large.',
    caughtBy: 'a fuzzy snapshot and the log together restore the tree exactly',
    edits: [
      [
        'const raised = parentCversion === -1 ? (parent.cversion + 1) | 0 : parentCversion',
        'const raised = parent.cversion + 1 + 0 * parentCversion',
      ],
    ],
  },
  {
    name: 'sets-back',
    tempts:
      'The transaction contains the parent’s counter, so that value is written. ' +
      'But the snapshot may contain a newer state of the parent, with a larger counter.',
    caughtBy: 'a parent’s cversion and pzxid never go down',
    edits: [[RAISES, '{']],
  },
  {
    name: 'a-failed-creation-does-nothing',
    tempts:
      'The znode already exists, so there seems to be nothing to do. ' +
      'But the snapshot may contain the parent as it was before the znode was created.',
    caughtBy: 'createNode updates the parent even if the znode already exists',
    edits: [
      [
        'const raised = parentCversion === -1',
        'if (this.table.nodes.has(path)) return NODEEXISTS\n    const raised = parentCversion === -1',
      ],
    ],
  },
  {
    name: 'created-anew',
    tempts:
      'A create transaction makes a new znode, so it seems right to reset a znode that already ' +
      'exists. But the snapshot may already contain later changes to this znode.',
    caughtBy: 'createNode leaves an existing znode as it is, except for its access list',
    edits: [
      [
        EXISTS,
        'this.changeAcl(existing, acl)\n      existing.data = ownCopy(data)\n      existing.version = 0\n      return NODEEXISTS',
      ],
    ],
  },
  {
    name: 'the-list-stays',
    tempts:
      'A znode that already exists should not change, so its access list seems to be right ' +
      'too. But the access lists in a fuzzy snapshot are not reliable.',
    caughtBy: 'createNode leaves an existing znode as it is, except for its access list',
    edits: [[EXISTS, 'return NODEEXISTS']],
  },
  {
    name: 'gone-and-nothing-to-tell',
    tempts:
      'A znode that does not exist cannot be deleted, ' +
      'so there seems to be no reason to change its parent (ZOOKEEPER-3125).',
    caughtBy: 'deleteNode updates the parent even if the znode is already gone',
    edits: [[LATER, `if (!this.table.nodes.has(path)) return NONODE\n    ${LATER}`]],
  },
  {
    name: 'the-last-to-speak',
    tempts:
      'A delete changes the parent, so the solution writes the delete’s zxid to the parent. ' +
      'But the parent may already have the zxid of a later transaction.',
    caughtBy: 'a parent’s cversion and pzxid never go down',
    edits: [[LATER, '{']],
  },
  {
    name: 'only-the-node-itself',
    tempts:
      'A znode with children cannot be deleted, so there should be nothing below it. ' +
      'But in a fuzzy snapshot, the path may already belong to a newer znode with children.',
    caughtBy: 'deleteNode also removes everything below the znode',
    edits: [[BELOW, '']],
  },
  {
    name: 'an-empty-set-stays',
    tempts:
      'An empty set seems to be as good as null. But then a million znodes without children ' +
      'need twice the memory, because each of them has a set.',
    caughtBy: 'deleteNode removes a znode and updates its parent’s children and pzxid',
    edits: [['if (parent.children.size === 0) parent.children = null', '']],
  },
  {
    name: 'version-counted',
    tempts:
      'Each change to the data raises the version by one. ' +
      'But then a change that is applied again raises the version once more.',
    caughtBy: 'if the same changes are applied again, the tree stays the same',
    edits: [
      [
        'node.version = version\n    node.mzxid',
        'node.version = Math.max(version, node.version + 1)\n    node.mzxid',
      ],
    ],
    visibleIn: 'own worlds',
  },
  {
    name: 'size-counted-again',
    tempts:
      'The size grows by the length of the new data. ' +
      'It is easy to forget the old data, which is replaced.',
    caughtBy: 'sizes, quotas, ephemeral znodes and the digest are kept up to date',
    edits: [
      ['const growth = lengthOf(data) - lengthOf(node.data)', 'const growth = lengthOf(data)'],
    ],
  },
  {
    name: 'fails-without-a-parent',
    tempts:
      'The leader has checked that the parent exists, so it should be there. ' +
      'But in the snapshot, the parent may already be gone.',
    caughtBy:
      'if the parent is missing, createNode and deleteNode return NONODE and change nothing',
    edits: [
      [
        'const parent = this.parentOf(path)\n    if (parent === undefined) return NONODE\n    const raised',
        "const parent = this.parentOf(path)\n    if (parent === undefined) throw new Error('no parent')\n    const raised",
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'larger-of-two',
    how:
      'For each of the parent’s numbers, it keeps the old or the new value, ' +
      'whichever is larger. It removes a znode’s descendants one by one.',
    bodies: {
      'DataTree.createNode': `
        const parent = this.parentOf(path)
        if (parent === undefined) return NONODE
        const wanted = parentCversion < 0 ? (parent.cversion + 1) | 0 : parentCversion
        const isNews = wanted > parent.cversion
        parent.cversion = Math.max(parent.cversion, wanted)
        parent.pzxid = isNews ? zxid : parent.pzxid
        this.table.recomputeDigest(parentPath(path), parent)
        const before = this.table.nodes.get(path)
        if (before === undefined) {
          this.table.add(
            path,
            new DataNode(
              ownCopy(data),
              this.aclTable.intern(acl),
              newStat(zxid, time, ephemeralOwner),
            ),
            parent,
          )
          this.quotas.created(path, lengthOf(data))
          return OK
        }
        this.changeAcl(before, acl)
        return NODEEXISTS`,
      'DataTree.deleteNode': `
        const parent = this.parentOf(path)
        if (parent === undefined) return NONODE
        parent.pzxid = zxid > parent.pzxid ? zxid : parent.pzxid
        this.table.recomputeDigest(parentPath(path), parent)
        const node = this.table.nodes.get(path)
        if (node === undefined) return NONODE
        this.removeBelow(path)
        this.remove(path, node)
        parent.children?.delete(nameOf(path))
        if (parent.children?.size === 0) parent.children = null
        this.quotas.deleted(path, node.data?.length ?? 0)
        return OK`,
    },
  },
  {
    name: 'the-old-size',
    how: 'It first remembers the old data, and then writes all new values in one assignment.',
    bodies: {
      'DataTree.setData': `
        const node = this.table.nodes.get(path === '' ? '/' : path)
        if (!node) return NONODE
        const before = node.data?.length ?? 0
        Object.assign(node, { data: ownCopy(data), version, mzxid: zxid, mtime: time })
        const growth = (data?.length ?? 0) - before
        this.table.dataSize = this.table.dataSize + growth
        this.quotas.changed(path, growth)
        this.table.recomputeDigest(path, node)
        return OK`,
    },
  },
]

export const equivalent = {
  '> → >= #2':
    'This differs only if the zxid is already there, and then writing it again changes nothing.',
  'parent.children !== null → true': 'If a znode exists, it is one of its parent’s children.',
  'node.children !== null → true':
    'If a znode has no children, there is nothing below it to remove.',
}
