import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const CORRECTED = 'if (record.exists) paths.add(record.path)\n    else paths.delete(record.path)'
const OWN = 'changes.recordsOf(sessionId)'
const TREE = 'new Set(context.database.tree.ephemeralsOf(sessionId))'
const NOTED = 'if (node !== undefined) changes.change(node, zxid, { exists: false })'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'the-tree-alone',
    tempts:
      'The tree lists the ephemerals of each session. ' +
      'But it does not know the outstanding changes.',
    caughtBy: 'the session’s ephemeral znodes are deleted even if they are still being created',
    edits: [[CORRECTED, 'paths.size']],
  },
  {
    name: 'the-changes-alone',
    tempts:
      'Outstanding changes are checked before the tree everywhere else, ' +
      'so they seem to hold everything.',
    caughtBy: 'the session’s existing ephemeral znodes are deleted',
    edits: [[TREE, 'new Set<string>()']],
    visibleIn: 'random worlds',
  },
  {
    name: 'deleted-and-named',
    tempts:
      'Deleting a missing znode seems harmless, so outstanding deletes are ignored. ' +
      'But another session may have created the path again.',
    caughtBy: '`paths2Delete` omits a znode if an earlier request will delete it',
    edits: [[CORRECTED, 'if (record.exists) paths.add(record.path)']],
  },
  {
    name: 'whose-is-it',
    tempts:
      'A listed path that still exists seems to belong to the session. ' +
      'But the znode may have been deleted and created again.',
    caughtBy: '`paths2Delete` does not list a path that now belongs to another session',
    edits: [
      [OWN, 'changes.records()'],
      [
        CORRECTED,
        'const wasOurs = context.database.tree.ephemeralsOf(sessionId).has(record.path)\n    if (!record.exists) paths.delete(record.path)\n    else if (record.ephemeralOwner === sessionId || (wasOurs && record.ephemeralOwner !== 0n)) paths.add(record.path)',
      ],
    ],
  },
  {
    name: 'every-change-is-its-own',
    tempts:
      'A change record seems to belong to the session that closes. ' +
      "But it describes a znode, and a field names that znode's owner.",
    caughtBy: 'znodes of other sessions are not deleted',
    edits: [[OWN, 'changes.records()']],
    visibleIn: 'random worlds',
  },
  {
    name: 'everything-ephemeral',
    tempts: 'It is easy to check that a znode has an owner, and to forget to check which one.',
    caughtBy: 'znodes of other sessions are not deleted',
    edits: [
      [OWN, 'changes.records()'],
      [
        'if (record.exists) paths.add',
        'if (record.exists && record.ephemeralOwner !== 0n) paths.add',
      ],
      ['else paths.delete', 'else if (!record.exists) paths.delete'],
    ],
  },
  {
    name: 'nothing-is-noted',
    tempts:
      'The transaction lists the znodes, and will be applied soon. ' +
      'But until then, other requests still see the lock as held.',
    caughtBy: 'the next request is handled as if the session’s ephemeral znodes were already gone',
    edits: [[NOTED, 'void [node, zxid]']],
  },
  {
    name: 'closed-when-it-is-applied',
    tempts:
      'A session seems to end when its close is applied. ' +
      'But until then, its client can still create znodes (ZOOKEEPER-1208).',
    caughtBy: 'a session that is ending can no longer write',
    edits: [['context.sessions.setSessionClosing(sessionId)', '']],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'asks-about-each',
    how:
      'It collects all paths that may belong to the session, ' +
      'and then looks up what each of them will be.',
    bodies: {
      prepareCloseSession: `
        const { changes, sessionId, zxid, database, sessions } = context
        const concerned = [
          ...database.tree.ephemeralsOf(sessionId),
          ...[...changes.records()].map((record) => record.path),
        ]
        const paths2Delete = [...new Set(concerned)].filter(
          (path) => changes.get(path)?.ephemeralOwner === sessionId,
        )
        for (const node of paths2Delete.map((path) => changes.get(path)))
          if (node !== undefined) changes.change(node, zxid, { exists: false })
        sessions.setSessionClosing(sessionId)
        return { kind: 'closeSession', paths2Delete }`,
    },
  },
  {
    name: 'last-word-counts',
    how:
      'It puts the last record of each path into a map, ' +
      'and adds the znodes of the tree that have no record.',
    bodies: {
      prepareCloseSession: `
        context.sessions.setSessionClosing(context.sessionId)
        const last = new Map(
          [...context.changes.records()].map((record) => [record.path, record]),
        )
        const paths = [...context.database.tree.ephemeralsOf(context.sessionId)].filter(
          (path) => !last.has(path),
        )
        for (const record of last.values())
          if (record.exists && record.ephemeralOwner === context.sessionId)
            paths.push(record.path)
        for (const path of paths) {
          const node = context.changes.get(path)
          if (node !== undefined)
            context.changes.add({ ...node, zxid: context.zxid, exists: false })
        }
        return { kind: 'closeSession', paths2Delete: paths }`,
    },
  },
]

export const equivalent = {
  'node !== undefined → true':
    'Whatever is on the list will be there until this session has ended.',
}
