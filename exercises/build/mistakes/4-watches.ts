import { harmless, type Rule, rule } from './rule.ts'

export const STAGE_4: readonly Rule[] = [
  rule('A data watch fires once', 'a watch fires once', [
    'watches.ts',
    "delete(txn.path)) this.client.notify('NodeDataChanged'",
    "has(txn.path)) this.client.notify('NodeDataChanged'",
  ]),
  rule('A watch on a missing znode fires once', 'has fired is gone', [
    'watches.ts',
    "delete(txn.path)) this.client.notify('NodeCreated'",
    "has(txn.path)) this.client.notify('NodeCreated'",
  ]),
  rule('A child watch fires once', 'has fired is gone', [
    'watches.ts',
    'children.delete(parent)',
    'children.has(parent)',
  ]),
  rule('A delete removes both watches', 'has fired is gone', [
    'watches.ts',
    '= this.children.delete(path)',
    '= hadDataWatch || this.children.delete(path)',
  ]),
  rule('A delete sends one event for both watches', 'has fired is gone', [
    'watches.ts',
    'if (hadDataWatch || hadChildWatch)',
    'for (const had of [hadDataWatch, hadChildWatch]) if (had)',
  ]),
  rule(
    'An event comes before the reply that shows its change',
    'a watch fires once',
    ['service.ts', 'for (const { watches } of this.connections.values()) watches.fire(txn)', ''],
    [
      'service.ts',
      'apply(txn: Txn): void {',
      'apply(txn: Txn): void {\nthis.answer(txn)\nfor (const { watches } of ' +
        'this.connections.values()) watches.fire(txn)\n}\nanswer(txn: Txn): void {',
    ],
  ),
  rule('An event waits for the commit', 'fires at the commit', [
    'main.ts',
    'kit.disk.append(txn)',
    'kit.disk.append(txn); for (const { watches } of service.connections.values()) ' +
      'watches.fire(txn)',
  ]),
  rule('A watch is set when its read is answered', 'fires at the commit', [
    'service.ts',
    'connection.queue.push(request)',
    'if (request.watch) connection.watches.add(request.op, request.path, ' +
      '!this.tree.read(request.path).error)\nconnection.queue.push(request)',
  ]),
  rule('A watch belongs to one connection', 'belongs to its connection', [
    'service.ts',
    'watches: new Watches(client)',
    'watches: Object.assign(connection?.watches ?? new Watches(client), { client })',
  ]),
  rule('Only a read with watch: true sets a watch', 'only a read that asks', [
    'service.ts',
    'if (request.watch) ',
    '',
  ]),
  rule('exists watches a missing znode too', 'requests: watches', [
    'watches.ts',
    "op === 'exists' ||",
    "(op === 'exists' && exists) ||",
  ]),
  rule('getData sets no watch on a missing znode', 'only a read that asks', [
    'watches.ts',
    "'getData' && exists",
    "'getData'",
  ]),
  rule('getChildren sets no watch on a missing znode', 'only a read that asks', [
    'watches.ts',
    'else if (exists)',
    "else if (op === 'getChildren')",
  ]),
  rule("A create fires the parent's child watch", 'requests: watches', [
    'watches.ts',
    'this.fireParent(txn.path)',
    '',
  ]),
  rule("A delete fires the parent's child watch", 'only a read that asks', [
    'watches.ts',
    'this.fireParent(path)',
    '',
  ]),
  rule('setData fires no child watch', 'only a read that asks', [
    'watches.ts',
    "'NodeDataChanged', txn.path)",
    "'NodeDataChanged', txn.path)\nthis.fireParent(txn.path)",
  ]),
  rule("A delete fires the znode's own child watch", 'requests: watches', [
    'watches.ts',
    'hadDataWatch || hadChildWatch',
    'hadDataWatch',
  ]),
  rule('The end of a session fires watches like a delete', 'requests: watches', [
    'watches.ts',
    'of txn.ephemerals)',
    'of [])',
  ]),
  rule('setWatches fires a data watch that has missed a change', 'never both', [
    'watches.ts',
    '&& stat.mzxid <= request.lastZxidSeen',
    '',
  ]),
  rule('setWatches fires a child watch that has missed a change', 'never both', [
    'watches.ts',
    'stat.pzxid <=',
    'stat.mzxid <=',
  ]),
  rule('setWatches fires NodeCreated for a znode that exists now', 'never both', [
    'watches.ts',
    'tree.read(path).stat === undefined',
    'true',
  ]),
  rule('setWatches fires NodeDeleted for the child watch of a missing znode', 'never both', [
    'watches.ts',
    "stat === undefined ? 'NodeDeleted' : 'NodeChildrenChanged'",
    "'NodeChildrenChanged'",
  ]),
  rule('A change at lastZxidSeen is not a missed change', 'never both', [
    'watches.ts',
    'stat.mzxid <=',
    'stat.mzxid <',
  ]),
  rule('setWatches sets a child watch that has missed nothing', 'never both', [
    'watches.ts',
    'lastZxidSeen) this.children.add(path)',
    'lastZxidSeen) this.data.add(path)',
  ]),
  rule('Each connection that watches a znode gets an event', 'belongs to its connection', [
    'service.ts',
    'watches.fire(txn)',
    '{ const { size } = watches.data; watches.fire(txn); if (watches.data.size < size) break }',
  ]),
  rule('A refused write fires no watch', 'requests: watches', [
    'service.ts',
    'const request = connection.queue.shift()!',
    "const request = connection.queue.shift()!\nif (txn.kind === 'error' && request.op === " +
      "'setData') connection.watches.fire({ kind: 'setData', path: request.path })",
  ]),
  rule("setData leaves the znode's own child watch alone", 'requests: watches', [
    'watches.ts',
    "this.data.delete(txn.path)) this.client.notify('NodeDataChanged'",
    "this.data.delete(txn.path) | this.children.delete(txn.path)) this.client.notify('NodeDataChanged'",
  ]),
  rule("A delete fires the znode's data watch", 'requests: watches', [
    'watches.ts',
    'hadDataWatch || hadChildWatch',
    'hadChildWatch',
  ]),
  rule("NodeChildrenChanged has the parent's path", 'has fired is gone', [
    'watches.ts',
    "'NodeChildrenChanged', parent)",
    "'NodeChildrenChanged', path)",
  ]),
  rule('setWatches fires NodeDeleted for the data watch of a missing znode', 'never both', [
    'watches.ts',
    "stat === undefined ? 'NodeDeleted' : 'NodeDataChanged'",
    "'NodeDataChanged'",
  ]),
  rule('setWatches sets a data watch that has missed nothing', 'never both', [
    'watches.ts',
    'lastZxidSeen) this.data.add(path)',
    'lastZxidSeen) continue',
  ]),
  rule('setWatches sets the watch of a znode that is still missing', 'never both', [
    'watches.ts',
    'undefined) this.data.add(path)',
    'undefined) continue',
  ]),
  rule('A change of the children at lastZxidSeen is not a missed change', 'never both', [
    'watches.ts',
    'stat.pzxid <=',
    'stat.pzxid <',
  ]),
  rule('setWatches does not set a watch that it fires', 'never both', [
    'watches.ts',
    'of request.dataWatches) {',
    'of request.dataWatches) {\nthis.data.add(path)',
  ]),
  rule('setWatches replies after its events', 'before its reply', [
    'service.ts',
    'client.reply(request, this.tree.zxid, this.read(request, watches))',
    "if (request.op === 'setWatches') { client.reply(request, this.tree.zxid); this.read(request, " +
      'watches) } else client.reply(request, this.tree.zxid, this.read(request, watches))',
  ]),
  rule('setWatches removes no watch', 'keeps the watches', [
    'watches.ts',
    'for (const path of request.dataWatches)',
    'this.data.clear(); this.children.clear()\nfor (const path of request.dataWatches)',
  ]),
  rule(
    'setWatches compares with the committed tree',
    'only at committed changes',
    ['main.ts', '  return {\n', 'service.future = preparer.future\nreturn {\n'],
    ['service.ts', 'restore(request, this.tree)', 'restore(request, this.future)'],
  ),
  rule('setWatches waits in the queue', 'setWatches waits', [
    'service.ts',
    'connection.queue.push(request)',
    "if (request.op === 'setWatches') return client.reply(request, this.tree.zxid, " +
      'this.read(request, connection.watches))\nconnection.queue.push(request)',
  ]),
  harmless(
    'The watches of a connection end with it',
    'The kit sends nothing on a closed connection, so these watches only take up memory.',
  ),
]
