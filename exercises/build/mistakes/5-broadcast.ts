import { APPLY_UNCOMMITTED, DROP_UNCOMMITTED, onGivingUp, REFUSE_CREATES } from './giving-up.ts'
import { type Edit, harmless, type Rule, rule, unchecked } from './rule.ts'

/** Stage 6 has the same follower. */
export const FOLLOWER_USES_TIME_OF_DAY: readonly Edit[] = [
  ['follower.ts', 'this.lastHeard = kit.now', 'this.lastHeard = Number(kit.timeOfDay)'],
  ['follower.ts', 'this.lastHeard = this.kit.now', 'this.lastHeard = Number(this.kit.timeOfDay)'],
  ['follower.ts', 'this.kit.now - this', 'Number(this.kit.timeOfDay) - this'],
]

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
  rule('One ACK can commit several transactions', 'one ACK can commit', [
    'leader.ts',
    'this.service.apply(txn)',
    'this.service.apply(txn)\nbreak',
  ]),
  rule(
    'A follower that gives up applies nothing more',
    'decides nothing',
    onGivingUp('follower.ts', APPLY_UNCOMMITTED),
  ),
  rule(
    'A follower that gives up answers no write in flight',
    'decides nothing',
    onGivingUp('follower.ts', REFUSE_CREATES),
  ),
  rule('The leader keeps its proposals when it forgets a follower', 'decides nothing', [
    'leader.ts',
    'link.close()\n        this.peers.delete(link.peer)',
    `link.close()\nthis.peers.delete(link.peer)\n${DROP_UNCOMMITTED}`,
  ]),
  rule('DIFF begins after the zxid of FOLLOWERINFO', 'a follower can fail', [
    'leader.ts',
    'logAfter(this.kit, lastZxid)',
    'logAfter(this.kit, lastZxid - 1n)',
  ]),
  rule('The leader sends COMMIT to every follower, even one without an ACK', 'one tree', [
    'leader.ts',
    "this.forward({ kind: 'COMMIT', zxid: txn.zxid })",
    "for (const { link, acked } of this.peers.values()) if (acked >= txn.zxid) link.send({ kind: 'COMMIT', zxid: txn.zxid })",
  ]),
  rule('A follower is ready only when it knows what is committed', 'not ready before its leader', [
    'follower.ts',
    'this.link = kit.connect(leader)',
    'this.link = kit.connect(leader)\nthis.commit(0n)',
  ]),
  rule('A server that is not ready answers no resumeSession', 'is not ready closes', [
    'main.ts',
    'else client.close()',
    "else { if (request.op === 'resumeSession') client.reply(request, 0n, " +
      "{ error: 'SESSIONEXPIRED' }); client.close() }",
  ]),
  rule('A server that is not ready also closes a client that resumes', 'is not ready closes', [
    'main.ts',
    'else client.close()',
    "else if (request.op === 'createSession') client.close()",
  ]),
  rule('A follower fires no watch before the COMMIT', 'a follower fires a watch', [
    'follower.ts',
    'disk.append(message.txn)',
    'disk.append(message.txn)\nfor (const { watches } of this.service?.connections.values() ?? []) ' +
      'watches.fire(message.txn)',
  ]),
  rule(
    'A follower refuses no create by its own tree',
    'only the leader refuses',
    [
      'service.ts',
      'if (isWrite(request))',
      "if (request.op === 'create' && !request.sequential && this.tree.znodes.has(request.path) && " +
        "!this.isLeader) return this.upstream.submit(client.session, { op: 'refuse', xid })\n" +
        'if (isWrite(request))',
    ],
    ['leader.ts', "kit.announce('leader')", "this.service.isLeader = true\nkit.announce('leader')"],
    ['tree.ts', "case 'sync':", "case 'refuse': return refuse('NODEEXISTS')\ncase 'sync':"],
  ),
  rule('A follower refuses no resumeSession by its own tree', 'only the leader refuses', [
    'service.ts',
    'this.upstream.touch(client.session)',
    "if (request.op === 'resumeSession' && !this.tree.sessions.has(client.session)) {\n" +
      "client.reply(request, this.tree.zxid, { error: 'SESSIONEXPIRED' })\nreturn client.close() }\n" +
      'this.upstream.touch(client.session)',
  ]),
  rule(
    'Only the leader expires sessions',
    'a long life',
    ['follower.ts', 'private lastHeard: number', 'private lastHeard: number\nheard = new Map()'],
    [
      'follower.ts',
      'this.touched.add(session)',
      'this.touched.add(session) && this.heard.set(session, this.kit.now)',
    ],
    [
      'follower.ts',
      'onTick(): void {',
      'onTick(): void {\nfor (const [session, timeout] of this.service?.tree.sessions ?? []) {\n' +
        'if (!this.heard.has(session)) this.heard.set(session, this.kit.now)\n' +
        "if (this.kit.now - this.heard.get(session) > timeout) this.link.send({ kind: 'EXPIRE', session }) }",
    ],
    [
      'leader.ts',
      "case 'ACK':",
      "case 'EXPIRE': return this.preparer.closeSession(message.session)\ncase 'ACK':",
    ],
  ),
  rule('A follower is not ready yet when it has the DIFF', 'not ready before its leader', [
    'follower.ts',
    'for (const txn of message.txns) disk.append(txn)',
    'for (const txn of message.txns) disk.append(txn)\nthis.commit(0n)',
  ]),
  rule('The leader also counts the requests of its own clients', 'a long life', [
    'leader.ts',
    '(session) => preparer.touch(session)',
    '() => {}',
  ]),
  rule("The end of a follower's link ends none of its sessions", 'a long life', [
    'leader.ts',
    'onLinkClosed(link: Link<Message>): void {',
    'onLinkClosed(link: Link<Message>): void {\nfor (const [session, server] of this.preparer?.owners ' +
      '?? []) if (server === link.peer) this.preparer.closeSession(session)',
  ]),
  rule('SESSIONMOVED refuses a delete too', 'neither change nor delete', [
    'preparer.ts',
    'this.owners.get(session) !== server',
    "request.op !== 'delete' && this.owners.get(session) !== server",
  ]),
  rule('A follower that gives up joins again', 'has lost the leader', [
    'main.ts',
    'role = null\n',
    'role = role.service && { onTick() {}, onLinkClosed() {} }\n',
  ]),
  rule(
    'A follower that gives up takes nothing more from its link',
    'a link that it has given up',
    ['follower.ts', 'this.link.close()', ''],
    ['follower.ts', 'if (link !== this.link) return link.close()', ''],
  ),
  rule('The leader forgets a follower whose link is silent', 'has gone silent', [
    'leader.ts',
    'kit.now - lastHeard <= PEER_TIMEOUT',
    'true',
  ]),
  rule(
    'The leader closes the link of a silent follower',
    'a link that it has dropped',
    [
      'leader.ts',
      'link.close()\n        this.peers.delete(link.peer)',
      'this.peers.delete(link.peer)',
    ],
    [
      'leader.ts',
      'if (peer?.link !== link) return link.close()',
      "if (message.kind === 'REQUEST') return this.preparer?.submit(link.peer, message.session, " +
        'message.request)\nif (peer?.link !== link) return',
    ],
  ),
  rule(
    "A follower measures its link's silence with kit.now",
    'not measured with the time of day',
    ...FOLLOWER_USES_TIME_OF_DAY,
  ),
  rule(
    "The leader measures a link's silence with kit.now",
    'not measured with the time of day',
    ['leader.ts', 'peer.lastHeard = this.kit.now', 'peer.lastHeard = Number(this.kit.timeOfDay)'],
    ['leader.ts', 'lastHeard: this.kit.now', 'lastHeard: Number(this.kit.timeOfDay)'],
    ['leader.ts', 'kit.now - lastHeard', 'Number(kit.timeOfDay) - lastHeard'],
  ),
  rule('The leader keeps its proposals when a link ends', 'decides nothing', [
    'leader.ts',
    'onLinkClosed(link: Link<Message>): void {',
    `onLinkClosed(link: Link<Message>): void {\n${DROP_UNCOMMITTED}`,
  ]),
  rule(
    'A follower applies the proposals that it has logged on an earlier link',
    'its earlier link',
    [
      'follower.ts',
      'this.kit = kit',
      'this.kit = kit; this.joinedWith = kit.disk.lastZxid; kit.tree ??= new Tree(kit.disk.log)',
    ],
    ['follower.ts', 'new Tree([])', 'this.kit.tree'],
    [
      'follower.ts',
      'if (txn.zxid <= zxid) ',
      'if (txn.zxid <= zxid && txn.zxid > this.joinedWith) ',
    ],
  ),
  rule(
    'A follower does not send its open requests again',
    'does not send a write again',
    onGivingUp(
      'follower.ts',
      'if (this.service) this.kit.open = [...this.service.connections.values()]',
    ),
    [
      'follower.ts',
      "this.kit.announce('follower')",
      "this.kit.announce('follower')\nfor (const { client, queue } of this.kit.open ?? []) if " +
        "(queue[0]) this.link.send({ kind: 'REQUEST', session: client.session, request: queue[0] })",
    ],
  ),
  harmless(
    'The leader commits in zxid order',
    'Each server syncs its log in order, so no transaction has its quorum before an earlier one.',
  ),
  harmless(
    'The leader is ready only when a quorum has its whole log',
    "A follower's first ACK is that of DIFF, which has the whole log.",
  ),
  harmless(
    'The leader forgets a follower whose link has ended',
    'That link is silent from then on, so the leader forgets the follower 2 s later.',
  ),
  harmless(
    'SESSIONMOVED refuses a sync or a closeSession too',
    'A sync changes nothing, and a client that has asked to close its session has no later write.',
  ),
  harmless(
    'A sync callback sends its ACK on the link that has brought the proposal',
    'Here no log is ever truncated, so the ACK is true on any link.',
  ),
  unchecked(
    "A transaction answers only the connection that has sent it, even if a client's xids repeat",
    'Advice that the grader does not check.** Some real clients',
  ),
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
