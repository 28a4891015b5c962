import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const NAME = 'sequencePath(args.path, parent.cversion)'
const PARENT =
  'context.changes.change(parent, zxid, { cversion: parentCVersion, childCount: ' +
  'parent.childCount + 1 })'
const CVERSION = 'const parentCVersion = (parent.cversion + 1) | 0'
const THERE = "if (context.changes.get(path) !== undefined) refuse('NODEEXISTS')"

export const wrong: readonly WrongSolution[] = [
  {
    name: 'number-of-children',
    tempts:
      'The next number seems to be the number of children. ' +
      'But after a deletion, the last number is given out again.',
    caughtBy: 'two children of the same parent never get the same number',
    edits: [[NAME, 'sequencePath(args.path, parent.childCount)']],
    visibleIn: 'random worlds',
  },
  {
    name: 'the-counter-in-the-tree',
    tempts:
      'The counter belongs to a znode, so you read it from the tree. ' +
      'But then ten simultaneous requests get the same number.',
    caughtBy:
      'sequential znodes are numbered in order, even while earlier requests are still waiting to be applied',
    edits: [
      [
        NAME,
        'sequencePath(args.path, context.database.tree.getNode(parentPath)?.cversion ?? parent.cversion)',
      ],
    ],
    visibleIn: 'random worlds',
  },
  {
    name: 'counted-before',
    tempts:
      'You increment the counter and then use it, so the first znode gets number 1. ' +
      'The counter must be used first.',
    caughtBy:
      'sequential znodes are numbered in order, even while earlier requests are still waiting to be applied',
    edits: [[NAME, 'sequencePath(args.path, parent.cversion + 1)']],
  },
  {
    name: 'only-numbers-count',
    tempts:
      'The counter seems to be only for sequential znodes. ' +
      'But it is also the version of the list of children.',
    caughtBy: 'two children of the same parent never get the same number',
    edits: [
      [CVERSION, 'const parentCVersion = (parent.cversion + (isSequential(flags) ? 1 : 0)) | 0'],
    ],
  },
  {
    name: 'the-parent-is-not-noted',
    tempts:
      'The request does not create the parent, so you leave its record alone. ' +
      'But the next name depends on the parent’s counter.',
    caughtBy:
      'sequential znodes are numbered in order, even while earlier requests are still waiting to be applied',
    edits: [[PARENT, '']],
    visibleIn: 'random worlds',
  },
  {
    name: 'is-it-in-the-tree',
    tempts:
      'The tree knows whether a znode exists. ' +
      'But it does not know about the requests that are still under way.',
    caughtBy: 'a create request is refused if the znode already exists',
    edits: [[THERE, "if (context.database.tree.getNode(path) !== undefined) refuse('NODEEXISTS')"]],
  },
  {
    name: 'checked-without-its-number',
    tempts:
      'You validate the client’s path, as for other requests. ' +
      'But the name is not complete yet, and may consist of just the number.',
    caughtBy: 'only the sequential modes add a number to the name',
    edits: [
      [
        "if (validatePath(path) !== null) refuse('BADARGUMENTS')",
        "if (validatePath(args.path) !== null) refuse('BADARGUMENTS')",
      ],
    ],
  },
  {
    name: 'an-owner-only-when-it-is-applied',
    tempts:
      'Applying the transaction sets the owner, so you leave it out of the record. ' +
      'Until then, an ephemeral znode can get children.',
    caughtBy: 'an ephemeral znode cannot have children',
    edits: [
      [
        'const ephemeralOwner = ownerOf(type, ephemeral ? context.sessionId : 0n, args.ttl)',
        'const ephemeralOwner = ownerOf(type, 0n, args.ttl)',
      ],
    ],
  },
  {
    name: 'any-owner-is-a-session',
    tempts:
      'A znode with an owner seems to be ephemeral. ' +
      'But containers and TTL znodes also have an owner, which is not a session.',
    caughtBy: 'an ephemeral znode cannot have children',
    edits: [['isEphemeralOwner(parent.ephemeralOwner)', 'parent.ephemeralOwner !== 0n']],
  },
  {
    name: 'two-modes-with-a-number',
    tempts:
      'Most people learn four modes: persistent and ephemeral, each with or without a number. ' +
      'But there are seven.',
    caughtBy: 'only the sequential modes add a number to the name',
    bodies: {
      isSequential:
        'return flags === CreateMode.PERSISTENT_SEQUENTIAL || flags === ' +
        'CreateMode.EPHEMERAL_SEQUENTIAL',
    },
  },
  {
    name: 'everybody-may-own',
    tempts:
      'Any session seems able to create ephemeral znodes. ' +
      'But only one server knows a local session, so the others cannot end it.',
    caughtBy:
      'a create request is refused if its session has moved, or if a local session asks for an ephemeral znode',
    edits: [
      [
        'if (isEphemeral(flags)) requireGlobalSession(context)\n  else requireSession(context)',
        'requireSession(context)',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'one-kind-of-transaction',
    how:
      'It first puts together what all transactions have in common. ' +
      'The owner comes from a table.',
    bodies: {
      prepareCreate: `
        checkFlags(type, args, context.rules.extendedTypes)
        const ephemeral = isEphemeral(args.flags)
        const requireOwner = ephemeral ? requireGlobalSession : requireSession
        requireOwner(context)
        const above = requireParent(args.path)
        const acl = context.rules.access.fixup(args.acl, context.authInfo)
        if (acl === null) return refuse('INVALIDACL')
        const parent = requireNode(context, above)
        requirePermission(context, parent.acl, Perms.CREATE)
        const path = isSequential(args.flags)
          ? sequencePath(args.path, parent.cversion)
          : args.path
        if (validatePath(path) !== null) return refuse('BADARGUMENTS')
        if (context.changes.get(path)) return refuse('NODEEXISTS')
        if (isEphemeralOwner(parent.ephemeralOwner)) return refuse('NOCHILDRENFOREPHEMERALS')
        const { data } = args
        const dataLength = data?.length ?? 0
        requireQuota(context, path, 1, dataLength)
        const { zxid } = context
        const ephemeralOwner = ownerOf(type, ephemeral ? context.sessionId : 0n, args.ttl)
        context.changes.add({
          zxid,
          path,
          exists: true,
          acl,
          version: 0,
          cversion: 0,
          aversion: 0,
          ephemeralOwner,
          childCount: 0,
          dataLength,
        })
        const after = {
          ...parent,
          zxid,
          cversion: (parent.cversion + 1) | 0,
          childCount: parent.childCount + 1,
        }
        context.changes.add(after)
        const common = { path, data, acl, parentCVersion: after.cversion }
        if (type === OpCode.createContainer) return { kind: 'createContainer', ...common }
        if (type === OpCode.createTTL) return { kind: 'createTTL', ...common, ttl: args.ttl }
        return type === OpCode.create
          ? { kind: 'create', ...common, ephemeral }
          : { kind: 'create2', ...common, ephemeral }`,
      isSequential:
        'return new Set<number>([CreateMode.PERSISTENT_SEQUENTIAL, ' +
        'CreateMode.EPHEMERAL_SEQUENTIAL, ' +
        'CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL]).has(flags)',
    },
  },
  {
    name: 'owner-by-type',
    how:
      'A `switch` chooses the owner, ' +
      'and the name of the mode says whether the znode gets a number.',
    bodies: {
      ownerOf: `
        switch (type) {
          case OpCode.createContainer:
            return containerOwner
          case OpCode.createTTL:
            return ttlOwner(ttl)
          default:
            return session
        }`,
      isSequential:
        'return Object.entries(CreateMode).some(([name, ' +
        "mode]) => mode === flags && name.includes('SEQUENTIAL'))",
    },
  },
]
