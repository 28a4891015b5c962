import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const SET = 'context.changes.change(node, context.zxid, { version: newVersion, dataLength })'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'against-the-tree',
    tempts:
      'The versions are in the tree. ' +
      'But prepared writes are not in the tree yet, so Ada and Ben both get the seat.',
    caughtBy: 'a write is checked against the results of all earlier writes',
    edits: [
      [
        'const newVersion = nextVersion(node.version, version)\n  context.changes.change(node, context.zxid',
        'const newVersion = nextVersion(context.database.tree.getNode(path)?.version ?? node.version, version)\n  context.changes.change(node, context.zxid',
      ],
    ],
    visibleIn: 'random worlds',
  },
  {
    name: 'nothing-is-noted',
    tempts:
      'The transaction contains the whole change, and will be applied soon. ' +
      'But until then, the next request sees the old version.',
    caughtBy: 'a write is checked against the results of all earlier writes',
    edits: [[SET, '']],
    visibleIn: 'random worlds',
  },
  {
    name: 'deleted-and-still-there',
    tempts: 'You update the parent’s record, but forget to record that the znode itself is gone.',
    caughtBy: 'a write is checked against the results of all earlier writes',
    edits: [['changes.change(node, zxid, { exists: false })', '']],
  },
  {
    name: 'the-wish-and-one',
    tempts:
      'The client says which version it has seen, so you add 1 to that version. ' +
      'But if the client sends -1, the result is always 0.',
    caughtBy: 'the transaction contains the znode’s new version number',
    edits: [
      [
        "return { kind: 'setData', path, data, version: newVersion }",
        "return { kind: 'setData', path, data, version: version + 1 }",
      ],
    ],
    visibleIn: 'random worlds',
  },
  {
    name: 'only-the-version-is-noted',
    tempts:
      'The next request needs the version. ' +
      'But a quota also needs the length, and the zxid says when the record can be dropped.',
    caughtBy:
      'the transaction contains the new data, and the next request sees the updated dataLength',
    edits: [[SET, 'context.changes.add({ ...node, version: newVersion })']],
    visibleIn: 'random worlds',
  },
  {
    name: 'the-parent-keeps-the-child',
    tempts:
      'Only the child is deleted. But the parent’s record holds the number of children, ' +
      'and the next delete needs that number.',
    caughtBy: 'a znode with children cannot be deleted',
    edits: [['changes.change(parent, zxid, { childCount: parent.childCount - 1 })', '']],
  },
  {
    name: 'rights-on-the-node',
    tempts:
      'Other operations need a permission on the znode itself, so deleting seems to need one too.',
    caughtBy:
      'deleting a znode requires permission on its parent, but writing requires permission on the znode itself',
    edits: [
      [
        'requirePermission(context, parent.acl, Perms.DELETE)\n  const node = requireNode(context, path)',
        'const node = requireNode(context, path)\n  requirePermission(context, node.acl, Perms.DELETE)',
      ],
    ],
  },
  {
    name: 'children-before-version',
    tempts:
      'The check for children seems more important than the check of the version, ' +
      'so you put it first.',
    caughtBy: 'if a request fails several checks, the client gets the error from the first one',
    edits: [
      [
        "nextVersion(node.version, version)\n  if (node.childCount > 0) refuse('NOTEMPTY')\n  return removal(context, 'delete', parent, node)",
        "if (node.childCount > 0) refuse('NOTEMPTY')\n  nextVersion(node.version, version)\n  return removal(context, 'delete', parent, node)",
      ],
    ],
  },
  {
    name: 'quota-of-the-whole',
    tempts:
      'The quota limits bytes, so you pass the length of the new data. ' +
      'But then the replaced bytes are counted twice.',
    caughtBy: 'when data is replaced, only the increase in bytes counts towards the quota',
    edits: [
      [
        'requireQuota(context, path, 0, dataLength - node.dataLength)',
        'requireQuota(context, path, 0, dataLength)',
      ],
    ],
  },
  {
    name: 'quota-of-a-node',
    tempts: 'You count a write as one znode, like a create. But a write does not add a znode.',
    caughtBy: 'when data is replaced, only the increase in bytes counts towards the quota',
    edits: [
      [
        'requireQuota(context, path, 0, dataLength - node.dataLength)',
        'requireQuota(context, path, 1, dataLength - node.dataLength)',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'versions-by-hand',
    how: 'It compares the versions directly, and puts each change together in a variable.',
    bodies: {
      prepareSetData: `
        requireSession(context)
        if (validatePath(path) !== null) refuse('BADARGUMENTS')
        const before = requireNode(context, path)
        requirePermission(context, before.acl, Perms.WRITE)
        const dataLength = data?.length ?? 0
        requireQuota(context, path, 0, dataLength - before.dataLength)
        if (version !== -1 && version !== before.version) refuse('BADVERSION')
        const after = {
          ...before,
          zxid: context.zxid,
          version: (before.version + 1) | 0,
          dataLength,
        }
        context.changes.add(after)
        return { kind: 'setData', path, data, version: after.version }`,
      removal: `
        const gone = { ...node, zxid, exists: false }
        changes.add(gone)
        changes.add({ ...parent, zxid, childCount: parent.childCount + -1 })
        return { path: gone.path, kind }`,
    },
  },
  {
    name: 'all-conditions-first',
    how:
      'One helper checks the session and the path. ' +
      'The call that checks the version has its own name, although its result is not used.',
    bodies: {
      prepareDelete: `
        requireSession(context)
        const above = requireParent(path)
        if (UNDELETABLE.has(path)) return refuse('BADARGUMENTS')
        const parent = requireNode(context, above)
        requirePermission(context, parent.acl, Perms.DELETE)
        const node = requireNode(context, path)
        const isWanted = version === -1 || version === node.version
        if (!isWanted) return refuse('BADVERSION')
        return node.childCount === 0
          ? removal(context, 'delete', parent, node)
          : refuse('NOTEMPTY')`,
    },
  },
]
