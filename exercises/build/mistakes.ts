/**
 * Typical mistakes, each planted into the reference solution of its stage. A test makes sure that
 * the grader catches each one with its usual seeds. They are also good material for a class.
 */

export interface Mistake {
  readonly stage: number
  readonly name: string
  /** A part of the name of the check that must fail. */
  readonly caughtBy: string
  /** By file: pairs of a text that occurs once, and its replacement. */
  readonly edits: Readonly<Record<string, readonly (readonly [string, string])[]>>
}

export const MISTAKES: readonly Mistake[] = [
  {
    stage: 1,
    name: 'numbers sequential znodes by the children that exist now',
    caughtBy: 'a sequence number',
    edits: { 'tree.ts': [['String(parent.creations)', 'String(parent.children.size)']] },
  },
  {
    stage: 1,
    name: 'deletes a znode that has children',
    caughtBy: 'znodes form a tree',
    edits: { 'tree.ts': [['znode.children.size > 0 ?', 'false ?']] },
  },
  {
    stage: 1,
    name: 'takes version 0 for "any version"',
    caughtBy: 'an old version',
    edits: { 'tree.ts': [['version !== -1 &&', 'version > 0 &&']] },
  },
  {
    stage: 1,
    name: 'gives a refused write no zxid',
    caughtBy: 'each write has a zxid',
    edits: { 'main.ts': [['tree.apply({', "if (change.kind !== 'error') tree.apply({"]] },
  },
  {
    stage: 2,
    name: 'replies before the sync',
    caughtBy: 'before it is on the disk',
    edits: { 'main.ts': [['() => service.apply(txn))', '() => {}); service.apply(txn)']] },
  },
  {
    stage: 2,
    name: 'answers reads from the tree with the uncommitted writes',
    caughtBy: 'before it is on the disk',
    edits: {
      'main.ts': [['new Service(new Tree(kit.disk.log),', 'new Service(future,']],
      'service.ts': [['this.tree.apply(txn)', '']],
    },
  },
  {
    stage: 2,
    name: 'checks a write against the committed tree',
    caughtBy: 'two clients that race',
    edits: { 'main.ts': [['future.prepare(request)', 'service.tree.prepare(request)']] },
  },
  {
    stage: 2,
    name: 'answers a read ahead of the write before it',
    caughtBy: 'in the order in which it sent them',
    edits: {
      'service.ts': [
        [
          'connection.queue.push(request)',
          `if (!isWrite(request)) return client.reply(request, this.tree.zxid, this.read(request))
           connection.queue.push(request)`,
        ],
      ],
    },
  },
  {
    stage: 3,
    name: 'ends a session when its connection closes',
    caughtBy: 'outlives its connection',
    edits: {
      'service.ts': [
        [
          'this.connections.delete(session)',
          `this.connections.delete(session)
           this.upstream.submit(session, { op: 'closeSession', xid: 0 })`,
        ],
      ],
    },
  },
  {
    stage: 3,
    name: 'does not count a ping as a sign of life',
    caughtBy: 'pings keep a session alive',
    edits: {
      'service.ts': [['this.upstream.touch(', "if (request.op !== 'ping') this.upstream.touch("]],
    },
  },
  {
    stage: 3,
    name: 'never expires a session whose client stays away after a restart',
    caughtBy: 'outlives its connection',
    edits: { 'preparer.ts': [['if (heard === undefined) this.touch(session)', 'if (!heard) {}']] },
  },
  {
    stage: 3,
    name: 'lets a client resume an expired session',
    caughtBy: 'cannot be resumed',
    edits: {
      'tree.ts': [
        ['(!this.sessions.has(session))', "(!this.sessions.has(session) && 'path' in request)"],
      ],
    },
  },
  {
    stage: 4,
    name: 'keeps a watch after it has fired',
    caughtBy: 'a watch fires once',
    edits: {
      'watches.ts': [
        [
          "delete(txn.path)) this.client.notify('NodeDataChanged'",
          "has(txn.path)) this.client.notify('NodeDataChanged'",
        ],
      ],
    },
  },
  {
    stage: 4,
    name: 'sends the reply before the event',
    caughtBy: 'a watch fires once',
    edits: {
      'service.ts': [
        ['for (const { watches } of this.connections.values()) watches.fire(txn)', ''],
        [
          'apply(txn: Txn): void {',
          `apply(txn: Txn): void {
             this.answer(txn)
             for (const { watches } of this.connections.values()) watches.fire(txn)
           }
           answer(txn: Txn): void {`,
        ],
      ],
    },
  },
  {
    stage: 4,
    name: 'fires no watch when a session ends',
    caughtBy: 'the right watches',
    edits: { 'watches.ts': [['of txn.ephemerals)', 'of [])']] },
  },
  {
    stage: 4,
    name: 'sets a watch again without looking for a missed change',
    caughtBy: 'misses no change',
    edits: { 'watches.ts': [['&& stat.mzxid <= request.lastZxidSeen', '']] },
  },
  {
    stage: 5,
    name: 'a follower sends ACK before its disk has the proposal',
    caughtBy: 'until a quorum has it on disk',
    edits: {
      'follower.ts': [
        [
          "this.kit.disk.sync(() => this.link.send({ kind: 'ACK', zxid }))",
          "this.kit.disk.sync(() => {}); this.link.send({ kind: 'ACK', zxid })",
        ],
      ],
    },
  },
  {
    stage: 5,
    name: 'the leader commits without a quorum',
    caughtBy: 'until a quorum has it on disk',
    edits: {
      'leader.ts': [['if (!isOnQuorum(txn.zxid)) break', 'if (txn.zxid > this.acked) break']],
    },
  },
  {
    stage: 5,
    name: 'the leader counts itself before its own sync',
    caughtBy: 'until a quorum has it on disk',
    edits: { 'leader.ts': [['[this.acked, ...', '[this.kit.disk.lastZxid, ...']] },
  },
  {
    stage: 5,
    name: 'two servers are always a quorum',
    caughtBy: 'each server counts once',
    edits: { 'protocol.ts': [['count > kit.servers.length / 2', 'count >= 2']] },
  },
  {
    stage: 5,
    name: 'a follower applies a proposal at once',
    caughtBy: 'only committed writes',
    edits: {
      'follower.ts': [
        ['disk.append(message.txn)', 'disk.append(message.txn); this.service?.apply(message.txn)'],
      ],
    },
  },
  {
    stage: 5,
    name: 'a follower acknowledges more than it has synced',
    caughtBy: 'only what was synced',
    edits: {
      'follower.ts': [["{ kind: 'ACK', zxid }", "{ kind: 'ACK', zxid: this.kit.disk.lastZxid }"]],
    },
  },
  {
    stage: 5,
    name: "the leader accepts writes from a session's old server",
    caughtBy: 'cannot overtake',
    edits: { 'preparer.ts': [['this.owners.get(session) === server', 'true']] },
  },
  {
    stage: 6,
    name: 'the election ignores zxids',
    caughtBy: 'the most recent log wins',
    edits: {
      'election.ts': [
        ['isAhead(a, b) || (!isAhead(b, a) && a.leader > b.leader)', 'a.leader > b.leader'],
      ],
    },
  },
  {
    stage: 6,
    name: 'a leader without a quorum goes on serving',
    caughtBy: 'a minority has no leader',
    edits: { 'leader.ts': [['&& isQuorum(kit, this.peers.size + 1)', '']] },
  },
  {
    stage: 6,
    name: 'a round never times out',
    caughtBy: 'the favourite dies',
    edits: { 'election.ts': [['kit.now - this.roundStart > ROUND_TIMEOUT', 'false']] },
  },
  {
    stage: 6,
    name: 'a working leader does not answer a server that is looking',
    caughtBy: 'a server that returns',
    edits: {
      'election.ts': [["if (other.state === 'LOOKING') this.kit.send(from, this.vote)", '']],
    },
  },
  {
    stage: 7,
    name: 'a leader takes no new epoch',
    caughtBy: 'each leader has a new epoch',
    edits: {
      'leader.ts': [
        ['...promised) + 1', '...promised, 1)'],
        ['peer.promise?.isNew', 'peer.promise'],
        ['future.zxid = makeZxid(this.epoch, 0)', 'future.zxid ||= makeZxid(this.epoch, 0)'],
      ],
    },
  },
  {
    stage: 7,
    name: 'the longer log counts as the more recent one',
    caughtBy: 'a seat is not sold twice',
    edits: {
      'protocol.ts': [
        [
          'a.epoch === b.epoch ? a.zxid > b.zxid : a.epoch > b.epoch',
          'a.zxid % 256n > b.zxid % 256n',
        ],
      ],
    },
  },
  {
    stage: 7,
    name: 'a follower never truncates its log',
    caughtBy: 'drops the proposals',
    edits: { 'follower.ts': [['disk.truncate(message.truncateTo)', '']] },
  },
  {
    stage: 7,
    name: 'the leader replaces whole logs',
    caughtBy: 'a crash during synchronization',
    edits: { 'leader.ts': [['(txn) => txn.zxid <= promise.lastZxid', '() => false']] },
  },
  {
    stage: 7,
    name: 'a follower writes currentEpoch before the log',
    caughtBy: 'a crash during synchronization',
    edits: {
      'follower.ts': [
        [
          'disk.truncate(message.truncateTo)',
          'disk.currentEpoch = message.epoch; disk.truncate(message.truncateTo)',
        ],
      ],
    },
  },
  {
    stage: 7,
    name: 'a follower promises an epoch before its disk has the promise',
    caughtBy: 'a promise is on the disk',
    edits: {
      'follower.ts': [
        ["disk.sync(() => this.link.send({ kind: 'ACKEPOCH'", "this.link.send(({ kind: 'ACKEPOCH'"],
      ],
    },
  },
  {
    stage: 7,
    name: 'the leader serves before a quorum has its log',
    caughtBy: 'a leader serves only when',
    edits: {
      'leader.ts': [['if (isOnQuorum(this.kit.disk.lastZxid)) this.serve()', 'this.serve()']],
    },
  },
  {
    stage: 8,
    name: 'the leader sends PING before UPTODATE',
    caughtBy: 'your server leads',
    edits: {
      'leader.ts': [
        [
          "else if (this.phase !== 'persisting') link.send({",
          "else if (link.send({ kind: 'PING', sessions: [] }) ?? true) link.send({",
        ],
      ],
    },
  },
  {
    stage: 8,
    name: 'a follower does not acknowledge NEWLEADER with the start of the epoch',
    caughtBy: 'your server follows',
    edits: { 'follower.ts': [['this.ack(makeZxid(message.epoch, 0))', 'this.ack(disk.lastZxid)']] },
  },
  {
    stage: 8,
    name: 'the leader sends one COMMIT for the whole history',
    caughtBy: 'your server leads',
    edits: {
      'leader.ts': [
        [
          "link.send({ kind: 'COMMIT', zxid: txn.zxid })",
          "if (txn.zxid === committed) link.send({ kind: 'COMMIT', zxid: txn.zxid })",
        ],
      ],
    },
  },
  {
    stage: 8,
    name: 'the tree ignores the snapshot',
    caughtBy: 'takes a snapshot',
    edits: { 'fuzzy-tree.ts': [['of snapshot.znodes)', 'of [])']] },
  },
  {
    stage: 8,
    name: 'the tree expects a snapshot to be exact',
    caughtBy: 'a fuzzy snapshot',
    edits: { 'fuzzy-tree.ts': [['override apply(', 'unused(']] },
  },
  {
    stage: 8,
    name: 'the election repeats its vote at every tick',
    caughtBy: 'your server follows',
    edits: { 'election.ts': [['REPEAT_INTERVAL = 700', 'REPEAT_INTERVAL = 0']] },
  },
]
