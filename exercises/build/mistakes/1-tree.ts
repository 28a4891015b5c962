import { harmless, type Rule, rule } from './rule.ts'

export const STAGE_1: readonly Rule[] = [
  rule('The root exists from the start, and all fields of its Stat are 0', 'the root exists', [
    'tree.ts',
    'newZnode(new Uint8Array(), 0n, 0n)',
    'newZnode(new Uint8Array(), 1n, 0n)',
  ]),
  rule('A refused write takes a zxid', 'each write has a zxid', [
    'main.ts',
    'tree.apply({',
    "if (change.kind !== 'error') tree.apply({",
  ]),
  rule('A refused setData or delete takes a zxid too', 'a refused write takes', [
    'main.ts',
    'tree.apply({',
    "if (change.kind !== 'error' || request.op === 'create') tree.apply({",
  ]),
  rule('A read carries the last zxid, even if it fails', 'a refused write takes', [
    'main.ts',
    'client.reply(request, tree.zxid,',
    'client.reply(request, result.error && !isWrite(request) ? 0n : tree.zxid,',
  ]),
  rule('A create needs a parent', 'znodes form a tree', [
    'tree.ts',
    "if (parent === undefined) return refuse('NONODE')",
    "if (parent === undefined) return refuse('NODEEXISTS')",
  ]),
  rule('A create needs a free name', 'znodes form a tree', [
    'tree.ts',
    'this.znodes.has(path)',
    'false',
  ]),
  rule('A setData or delete needs its znode', 'znodes form a tree', [
    'tree.ts',
    "if (znode === undefined) return refuse('NONODE')",
    "if (znode === undefined) return refuse('BADVERSION')",
  ]),
  rule('Only the version -1 matches every version', 'an old version', [
    'tree.ts',
    'version !== -1 &&',
    'version > 0 &&',
  ]),
  rule('A delete checks the version too', 'an old version', [
    'tree.ts',
    'version !== -1 &&',
    "request.op === 'setData' && version !== -1 &&",
  ]),
  rule('A znode with children cannot be deleted', 'znodes form a tree', [
    'tree.ts',
    'znode.children.size > 0 ?',
    'false ?',
  ]),
  rule('Only its own children keep a znode from being deleted', 'generated requests', [
    'tree.ts',
    'znode.children.size > 0 ?',
    '[...this.znodes.keys()].filter((other) => other.startsWith(request.path)).length > 1 ?',
  ]),
  rule('The data of a znode can be any bytes', 'generated requests', [
    'main.ts',
    'tree.prepare(request)',
    "tree.prepare({ ...request, data: Buffer.from(Buffer.from(request.data ?? '').toString()) })",
  ]),
  rule('BADVERSION comes before NOTEMPTY', 'a refused write takes', [
    'tree.ts',
    'if (version !== -1 &&',
    "if (request.op === 'delete' && znode.children.size > 0) return refuse('NOTEMPTY'); " +
      'if (version !== -1 &&',
  ]),
  rule('A read of a missing znode gives NONODE', 'can be created', [
    'tree.ts',
    "return { error: 'NONODE' }",
    "return { error: 'BADARGUMENTS' }",
  ]),
  rule('An invalid request gets request.error', 'every request gets', [
    'main.ts',
    '{ error: request.error }',
    "{ error: 'UNIMPLEMENTED' }",
  ]),
  rule('All other requests get a reply without a result', 'every request gets', [
    'main.ts',
    "'setWatches') return {}",
    "'setWatches') return { error: 'UNIMPLEMENTED' }",
  ]),
  rule('Each setData adds 1 to the version', 'an old version', [
    'tree.ts',
    'znode.version + 1',
    'version + 1',
  ]),
  rule('A delete leaves the count of children as it is', 'a sequence number', [
    'tree.ts',
    'String(parent.creations)',
    'String(parent.children.size)',
  ]),
  rule('Every create adds 1 to the count', 'a sequence number', [
    'tree.ts',
    'parent.creations + 1',
    'parent.creations + Number(request.sequential)',
  ]),
  rule('A sequence number has ten digits', 'a sequence number', [
    'tree.ts',
    'padStart(10',
    'padStart(9',
  ]),
  rule('The sequence number is appended before the test for NODEEXISTS', 'each parent numbers', [
    'tree.ts',
    'this.znodes.has(path)',
    'this.znodes.has(request.path)',
  ]),
  rule('A refused create does not count', 'each parent numbers', [
    'tree.ts',
    "if (this.znodes.has(path)) return refuse('NODEEXISTS')",
    "if (this.znodes.has(path)) return parent.creations++, refuse('NODEEXISTS')",
  ]),
  rule("A transaction's time is kit.timeOfDay", 'the other fields', [
    'main.ts',
    'kit.timeOfDay',
    'BigInt(kit.now)',
  ]),
  rule('A new znode has an mtime equal to its ctime', 'the other fields', [
    'tree.ts',
    'ctime: time, mtime: time',
    'ctime: time, mtime: 0n',
  ]),
  rule('A new znode has a pzxid equal to its czxid', 'each write has a zxid', [
    'tree.ts',
    'pzxid: zxid,',
    'pzxid: 0n,',
  ]),
  rule('setData changes mzxid and mtime', 'each write has a zxid', [
    'tree.ts',
    'mzxid: zxid, mtime: time })',
    'mzxid: zxid })',
  ]),
  rule('setData leaves pzxid alone', 'the other fields', [
    'tree.ts',
    'mzxid: zxid, mtime: time })',
    'mzxid: zxid, pzxid: zxid, mtime: time })',
  ]),
  rule('cversion counts creates and deletes', 'each write has a zxid', [
    'tree.ts',
    'creations + deletions',
    'creations',
  ]),
  rule("A child's create changes pzxid", 'each write has a zxid', [
    'tree.ts',
    'txn.parentCreations\n        parent.pzxid = zxid',
    'txn.parentCreations',
  ]),
  rule('getChildren gives names, not paths', 'znodes form a tree', [
    'tree.ts',
    'children.add(nameOf(txn.path))',
    'children.add(txn.path)',
  ]),
  rule('A name can be almost any text', 'generated requests', [
    'tree.ts',
    'this.znodes.has(path)',
    'this.znodes.has(path) || nameOf(path) in {}',
  ]),
  rule('A setData checks the version', 'an old version', [
    'tree.ts',
    'version !== -1 &&',
    "request.op === 'delete' && version !== -1 &&",
  ]),
  rule('A delete of a missing znode is refused too', 'znodes form a tree', [
    'tree.ts',
    "if (znode === undefined) return refuse('NONODE')",
    "if (znode === undefined) return request.op === 'delete' ? { kind: 'noop' } : refuse('NONODE')",
  ]),
  rule('A new znode has the version 0', 'an old version', [
    'tree.ts',
    'version: 0,',
    'version: 1,',
  ]),
  rule('A write is answered with its own zxid', 'each write has a zxid', [
    'main.ts',
    'client.reply(request, tree.zxid,',
    'client.reply(request, isWrite(request) ? tree.zxid - 1n : tree.zxid,',
  ]),
  rule('A read takes no zxid', 'each write has a zxid', [
    'main.ts',
    'if (!isWrite(request)) return',
    'if (!isWrite(request)) return tree.zxid++,',
  ]),
  rule('The result of a create has the path with its sequence number', 'a sequence number', [
    'main.ts',
    'tree.read(change.path)',
    '{ ...tree.read(change.path), path: request.path }',
  ]),
  rule('Each znode has a count of its own', 'each parent numbers', [
    'tree.ts',
    'String(parent.creations)',
    'String(this.znodes.size - 2 + parent.creations - parent.children.size)',
  ]),
  rule("A delete removes the name from its parent's children", 'znodes form a tree', [
    'tree.ts',
    'parent.children.delete(nameOf(path))',
    '',
  ]),
  rule("A child's delete changes pzxid", 'each write has a zxid', [
    'tree.ts',
    'nameOf(path))\n    parent.pzxid = zxid',
    'nameOf(path))',
  ]),
  rule("A child's create leaves the mzxid of its parent alone", 'each write has a zxid', [
    'tree.ts',
    'parent.creations = txn.parentCreations',
    'parent.creations = txn.parentCreations; parent.mzxid = zxid',
  ]),
  rule('setData leaves czxid and ctime alone', 'each write has a zxid', [
    'tree.ts',
    'mzxid: zxid, mtime: time })',
    'czxid: zxid, ctime: time, mzxid: zxid, mtime: time })',
  ]),
  rule('dataLength counts bytes', 'generated requests', [
    'tree.ts',
    'dataLength: data.length',
    'dataLength: Buffer.from(data).toString().length',
  ]),
  rule('numChildren counts the children that exist', 'each write has a zxid', [
    'tree.ts',
    'numChildren: children.size',
    'numChildren: creations',
  ]),
  harmless(
    'A create tests for NONODE before NODEEXISTS',
    'A znode that exists has a parent, so no request has both errors.',
  ),
  harmless(
    "A transaction has its request's session and xid",
    'No client sees these fields. From stage 2 on, they find the request that waits.',
  ),
  harmless(
    'Prepare changes nothing, and apply decides nothing',
    'With one tree in memory, no client can tell. Stage 2 tests both rules.',
  ),
]
