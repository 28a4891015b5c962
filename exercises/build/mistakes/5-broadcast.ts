import { APPLY_UNCOMMITTED, DROP_UNCOMMITTED, onGivingUp, REFUSE_CREATES } from './giving-up.ts'
import { harmless, type Rule, rule } from './rule.ts'

export const STAGE_5: readonly Rule[] = [
  rule('A follower sends ACK only after its sync', 'until a quorum has it on disk', [
    'follower.ts',
    "this.kit.disk.sync(() => this.link.send({ kind: 'ACK', zxid }))",
    "this.kit.disk.sync(() => {}); this.link.send({ kind: 'ACK', zxid })",
  ]),
  rule('The leader commits only with a quorum', 'until a quorum has it on disk', [
    'leader.ts',
    'if (!isOnQuorum(txn.zxid)) break',
    'if (txn.zxid > this.acked) break',
  ]),
  rule('The leader counts itself only after its sync', 'until a quorum has it on disk', [
    'leader.ts',
    '[this.acked, ...',
    '[this.kit.disk.lastZxid, ...',
  ]),
  rule('A follower acknowledges only what its sync covers', 'only what was synced', [
    'follower.ts',
    "{ kind: 'ACK', zxid }",
    "{ kind: 'ACK', zxid: this.kit.disk.lastZxid }",
  ]),
  rule('The leader counts only what its sync covers', 'only what was synced', [
    'leader.ts',
    'this.acked = zxid',
    'this.acked = this.kit.disk.lastZxid',
  ]),
  rule('A follower applies the log only up to the COMMIT', 'only what was synced', [
    'follower.ts',
    'if (txn.zxid <= zxid) ',
    '',
  ]),
  rule('A quorum grows with kit.servers', 'each server counts once', [
    'protocol.ts',
    'count > kit.servers.length / 2',
    'count >= 2',
  ]),
  rule('A quorum is more than half', 'half of the servers are not', [
    'protocol.ts',
    'count > kit',
    'count >= kit',
  ]),
  rule('A quorum does not need all servers', 'a follower can fail', [
    'protocol.ts',
    'count > kit.servers.length / 2',
    'count === kit.servers.length',
  ]),
  rule(
    'The leader counts each server once',
    'each server counts once',
    [
      'leader.ts',
      'peer.acked = message.zxid',
      'peer.earlier = peer.acked; peer.acked = message.zxid',
    ],
    [
      'leader.ts',
      '.map((peer) => peer.acked)',
      '.flatMap((peer) => [peer.acked, peer.earlier && peer.acked])',
    ],
  ),
  rule('A follower applies no proposal before its COMMIT', 'only committed writes', [
    'follower.ts',
    'disk.append(message.txn)',
    'disk.append(message.txn); this.service?.apply(message.txn)',
  ]),
  rule('A joining follower gets what it has missed', 'a follower can fail', [
    'leader.ts',
    'txns: logAfter(this.kit, lastZxid)',
    'txns: []',
  ]),
  rule('DIFF has no limit on its length', 'a long life', [
    'leader.ts',
    'logAfter(this.kit, lastZxid)',
    'logAfter(this.kit, lastZxid).slice(0, 2048)',
  ]),
  rule('A follower that lacks nothing learns what is committed too', 'a long life', [
    'leader.ts',
    'if (this.service !== null) link.send',
    'if (this.service !== null && lastZxid < this.kit.disk.lastZxid) link.send',
  ]),
  rule('A late follower gets COMMIT even if the log is empty', 'a long life', [
    'leader.ts',
    'if (this.service !== null) link.send',
    'if (this.service?.tree.zxid || this.kit.now - this.startedAt < 500 && this.service) link.send',
  ]),
  rule('DIFF includes the uncommitted transactions', 'gets the writes in flight', [
    'leader.ts',
    'logAfter(this.kit, lastZxid)',
    'logAfter(this.kit, lastZxid).filter(({ zxid }) => zxid <= (this.service?.tree.zxid ' +
      '?? zxid))',
  ]),
  rule('A follower acknowledges DIFF', 'gets the writes in flight', [
    'follower.ts',
    'disk.append(txn)\n        return this.ack()',
    'disk.append(txn)\nreturn disk.lastZxid === 0n && this.ack()',
  ]),
  rule('A follower syncs before it acknowledges DIFF', 'does not make a log durable', [
    'follower.ts',
    'disk.append(txn)\n        return this.ack()',
    "disk.append(txn)\nreturn link.send({ kind: 'ACK', zxid: disk.lastZxid })",
  ]),
  rule('FOLLOWERINFO is not an ACK', 'does not make a log durable', [
    'leader.ts',
    'lastHeard: this.kit.now })',
    'lastHeard: this.kit.now, acked: lastZxid })\nif (this.service) this.commit()',
  ]),
  rule('A joining follower learns what is committed', 'a follower can fail', [
    'leader.ts',
    'if (this.service !== null) link.send',
    'if (false) link.send',
  ]),
  rule('The leader is ready only with a quorum', 'without a quorum does not serve', [
    'leader.ts',
    'if (isOnQuorum(this.kit.disk.lastZxid)) this.serve()',
    'this.serve()',
  ]),
  rule('No ACK is less than the ACK of an empty log', 'without a quorum does not serve', [
    'leader.ts',
    '[this.acked, ...[...this.peers.values()].map((peer) => peer.acked)]',
    'this.kit.servers.map((id) => (id === 1 ? this.acked : this.peers.get(id)?.acked) ?? 0n)',
  ]),
  rule('The ACK of an empty log counts', 'one tree', [
    'leader.ts',
    'acked !== undefined &&',
    'acked &&',
  ]),
  rule('A server that is not ready closes each client', 'without a quorum does not serve', [
    'main.ts',
    'else client.close()',
    '',
  ]),
  rule('A follower reports the sessions that it hears from', 'pings keep', [
    'follower.ts',
    'sessions: [...this.touched]',
    'sessions: []',
  ]),
  rule('A follower reports only what it has heard since its last answer', "a dead client's", [
    'follower.ts',
    'this.touched.clear()',
    '',
  ]),
  rule('The leader sends PING on each link', 'pings keep', [
    'leader.ts',
    "link.send({ kind: 'PING', sessions: [] })",
    '{}',
  ]),
  rule('The leader sends PING even while it is busy', 'a long life', [
    'leader.ts',
    "link.send({ kind: 'PING'",
    "this.kit.timeOfDay - (this.kit.disk.log.at(-1)?.time ?? 0n) > 100 && link.send({ kind: 'PING'",
  ]),
  rule("The leader refuses a write from a session's old server", 'a delayed write cannot', [
    'preparer.ts',
    'this.owners.get(session) !== server',
    'false',
  ]),
  rule('The leader is an old server like any other', 'one server at a time', [
    'preparer.ts',
    'this.owners.get(session) !== server',
    'server !== this.kit.id && this.owners.get(session) !== server',
  ]),
  rule('resumeSession moves the session', 'one server at a time', [
    'preparer.ts',
    "request.op === 'createSession' || request.op === 'resumeSession'",
    "request.op === 'createSession'",
  ]),
  rule("The leader's own clients wait for the writes in flight too", 'sync and resumeSession', [
    'leader.ts',
    'preparer.submit(kit.id,',
    "['sync', 'resumeSession'].includes(request.op) ? (preparer.moveSession(session, kit.id), " +
      "this.service.apply({ kind: 'noop', zxid: this.service.tree.zxid, session, " +
      'xid: request.xid })) : preparer.submit(kit.id,',
  ]),
  rule('SESSIONMOVED closes the connection', 'one server at a time', [
    'service.ts',
    ", 'SESSIONMOVED']",
    ']',
  ]),
  rule('An expiry skips the test for SESSIONMOVED', "a dead client's", [
    'preparer.ts',
    'this.order(session, EXPIRY_XID, change)',
    "this.submit(this.kit.id, session, { op: 'closeSession', xid: -1 })",
  ]),
  rule('A follower gives up when its link ends', 'notices at once', [
    'follower.ts',
    'if (link === this.link) this.giveUp(',
    'if (false) this.giveUp(',
  ]),
  rule('A follower gives up when its link is silent', 'has lost the leader', [
    'follower.ts',
    'this.kit.now - this.lastHeard > PEER_TIMEOUT',
    'false',
  ]),
  rule('A follower that gives up closes its clients', 'has lost the leader', [
    'follower.ts',
    'this.service?.stop()',
    '',
  ]),
  rule("A follower that gives up announces 'looking'", 'has lost the leader', [
    'main.ts',
    "kit.announce('looking')",
    '',
  ]),
  rule(
    "A follower's second link closes its first",
    "follower's old link",
    ['leader.ts', 'this.peers.get(link.peer)?.link.close()', ''],
    ['leader.ts', 'peer?.link !== link', 'peer === undefined'],
  ),
  rule('One ACK can commit several transactions', 'gets the writes in flight', [
    'leader.ts',
    'this.service.apply(txn)',
    'this.service.apply(txn)\nbreak',
  ]),
  rule(
    'A follower that gives up applies nothing more',
    'has lost the leader',
    onGivingUp('follower.ts', APPLY_UNCOMMITTED),
  ),
  rule(
    'A follower that gives up answers no write in flight',
    'notices at once',
    onGivingUp('follower.ts', REFUSE_CREATES),
  ),
  rule('The leader keeps its proposals when it forgets a follower', 'has lost the leader', [
    'leader.ts',
    'link.close()\n        this.peers.delete(link.peer)',
    `link.close()\nthis.peers.delete(link.peer)\n${DROP_UNCOMMITTED}`,
  ]),
  harmless(
    'The leader refuses a write of a session that has no server',
    'A new leader has only new links, and each connection behind them begins by naming ' +
      'its server.',
  ),
  harmless(
    'A restarted follower applies only what is committed',
    'Here no log is ever truncated, and a new connection first waits for a later ' +
      'transaction. Stage 7 tests this rule.',
  ),
]
