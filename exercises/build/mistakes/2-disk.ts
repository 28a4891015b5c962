import { type Rule, rule } from './rule.ts'

export const STAGE_2: readonly Rule[] = [
  rule('A write is answered only after its sync', 'before it is on the disk', [
    'main.ts',
    '() => service.apply(txn))',
    '() => {}); service.apply(txn)',
  ]),
  rule(
    'A reader sees no uncommitted write',
    'before it is on the disk',
    ['main.ts', 'new Service(new Tree(kit.disk.log),', 'new Service(future,'],
    ['service.ts', 'this.tree.apply(txn)', ''],
  ),
  rule('A writer sees the uncommitted writes', 'two clients that race', [
    'main.ts',
    'future.prepare(request)',
    'service.tree.prepare(request)',
  ]),
  rule('A read waits for the writes before it', 'in the order in which it sent them', [
    'service.ts',
    'connection.queue.push(request)',
    'if (!isWrite(request)) return client.reply(request, this.tree.zxid, ' +
      'this.read(request))\nconnection.queue.push(request)',
  ]),
  rule('A ping waits for the writes before it', 'a ping waits', [
    'service.ts',
    'connection.queue.push(request)',
    "if (request.op === 'ping') return client.reply(request, this.tree.zxid)\n" +
      'connection.queue.push(request)',
  ]),
  rule('A refusal waits for the disk', 'a refusal waits', [
    'main.ts',
    'kit.disk.sync(',
    "if (txn.kind === 'error') service.apply({ ...txn, zxid: service.tree.zxid })\n" +
      'kit.disk.sync(',
  ]),
  rule('Errors are appended to the log too', 'a restart rebuilds', [
    'main.ts',
    'kit.disk.append(txn)',
    "if (txn.kind !== 'error') kit.disk.append(txn)",
  ]),
  rule('A restart applies the log to the tree for reads', 'survives a power cut', [
    'main.ts',
    'new Service(new Tree(kit.disk.log),',
    'new Service(new Tree([]),',
  ]),
  rule('A restart applies the log to the tree for writes', 'a restart rebuilds', [
    'main.ts',
    'const future = new Tree(kit.disk.log)',
    'const future = Object.assign(new Tree([]), { zxid: kit.disk.lastZxid })',
  ]),
  rule('New zxids continue after the last one on the disk', 'survives a power cut', [
    'main.ts',
    'const future = new Tree(kit.disk.log)',
    'const future = Object.assign(new Tree(kit.disk.log), { zxid: 0n })',
  ]),
  rule('Applying a transaction reads no clock', 'survives a power cut', [
    'main.ts',
    'new Service(new Tree(kit.disk.log),',
    'new Service(new Tree(kit.disk.log.map((txn) => ({ ...txn, time: kit.timeOfDay }))),',
  ]),
  rule('A sync covers only what was appended before it', 'does not cover later', [
    'main.ts',
    '() => service.apply(txn)',
    '() => kit.disk.log.forEach((each) => each.zxid > service.tree.zxid && ' +
      'service.apply(each))',
  ]),
  rule('The transactions of a closed connection are still applied', 'outlives its connection', [
    'service.ts',
    'this.tree.apply(txn)',
    'if (this.connections.has(txn.session)) this.tree.apply(txn)',
  ]),
  rule('A transaction answers only the request with its xid', 'outlives its connection', [
    'service.ts',
    'txn.xid === connection.xid',
    'true',
  ]),
  rule('A client can come back with resumeSession', 'outlives its connection', [
    'tree.ts',
    '      default:',
    "      case 'resumeSession': return refuse('SESSIONEXPIRED')\n      default:",
  ]),
  rule('A write is submitted once', 'outlives its connection', [
    'service.ts',
    'if (request === undefined) return',
    'if (request === undefined) return this.advance(connection)',
  ]),
  rule(
    "A read does not see its client's later writes",
    'in the order in which it sent them',
    [
      'service.ts',
      'if (connection.queue.length === 1)',
      'if (isWrite(request)) this.upstream.submit(client.session, request)\n' +
        'else if (connection.queue.length === 1)',
    ],
    [
      'service.ts',
      'const request = txn.xid === connection.xid ? queue.shift() : undefined',
      'Object.assign(queue.find(({ xid }) => xid === txn.xid) ?? {}, { txn, result: this.resultOf(txn) })\n' +
        'if (queue.some((each) => isWrite(each) && !each.txn)) return\n' +
        'for (const each of queue.splice(0)) client.reply(each, (each.txn ?? this.tree).zxid, ' +
        'each.result ?? this.read(each))\nconst request = undefined',
    ],
  ),
  rule('An invalid request waits for the writes before it', 'a ping waits', [
    'service.ts',
    'connection.queue.push(request)',
    "if (request.op === 'invalid') return client.reply(request, this.tree.zxid, request)\n" +
      'connection.queue.push(request)',
  ]),
  rule(
    'A transaction is appended before its sync',
    'survives a power cut',
    ['main.ts', 'kit.disk.append(txn)', ''],
    ['main.ts', '() => service.apply(txn)', '() => { kit.disk.append(txn); service.apply(txn) }'],
  ),
  rule(
    'A transaction answers only a request of its session',
    'a refusal waits',
    ['service.ts', '{ ...request, xid }', 'request'],
    ['service.ts', 'txn.xid === connection.xid', 'true'],
    [
      'service.ts',
      'this.connections.get(txn.session)',
      '[...this.connections.values()].findLast(({ queue }) => queue[0]?.xid === txn.xid)',
    ],
  ),
  rule('After a restart, the two trees share no set of children', 'after a restart, a reader', [
    'main.ts',
    '  return {\n',
    'for (const [path, { children }] of future.znodes) ' +
      'service.tree.znodes.get(path).children = children\nreturn {\n',
  ]),
  rule('After a restart, the two trees share no znode', 'after a restart, a reader', [
    'main.ts',
    '  return {\n',
    "for (const [path, znode] of future.znodes) if (path !== '/') " +
      'service.tree.znodes.set(path, znode)\nreturn {\n',
  ]),
]
