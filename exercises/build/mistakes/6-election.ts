import { FOLLOWER_USES_TIME_OF_DAY } from './5-broadcast.ts'
import { DROP_LAST, DROP_UNCOMMITTED, onGivingUp } from './giving-up.ts'
import { harmless, type Rule, rule, unchecked } from './rule.ts'

export const STAGE_6: readonly Rule[] = [
  rule('The higher last zxid wins', 'the most recent log wins', [
    'election.ts',
    'isAhead(a, b) || (!isAhead(b, a) && a.leader > b.leader)',
    'a.leader > b.leader',
  ]),
  rule('Between equal logs, the id decides', 'another server takes over', [
    'election.ts',
    ' || (!isAhead(b, a) && a.leader > b.leader)',
    '',
  ]),
  rule('The id decides only between equal logs', 'three different logs', [
    'election.ts',
    '!isAhead(b, a) && ',
    '',
  ]),
  rule('A server leads only with a quorum of votes', 'cannot win with its old votes', [
    'election.ts',
    'isQuorum(this.kit, forThisServer.length)',
    '(isQuorum(this.kit, forThisServer.length) || this.vote.round > 3)',
  ]),
  rule('A repeated vote counts once', 'a repeated vote', [
    'election.ts',
    'this.votes.set(from,',
    'this.votes.set(this.votes.size,',
  ]),
  rule('A round times out', 'the favourite dies', [
    'election.ts',
    'this.kit.now - this.roundStart > ROUND_TIMEOUT',
    'false',
  ]),
  rule('A new round forgets all votes', 'cannot win with its old votes', [
    'election.ts',
    'this.votes.clear()',
    '',
  ]),
  rule('A server joins a later round', 'the most recent log wins', [
    'election.ts',
    'other.round < this.vote.round',
    'other.round !== this.vote.round',
  ]),
  rule('A vote of an earlier round is ignored', 'of an earlier round', [
    'election.ts',
    'if (other.round < this.vote.round) return',
    '',
  ]),
  rule('A LEADING vote of any round counts', 'a minority has no leader', [
    'election.ts',
    "other.state === 'LEADING')",
    "other.state === 'LEADING' && other.round === this.vote.round)",
  ]),
  rule('A leader answers a LOOKING vote', 'a server that returns', [
    'election.ts',
    "else if (other.state === 'LOOKING') this.kit.send(from, this.vote)",
    '',
  ]),
  rule('A leader stays, whatever the round of a LOOKING vote', 'a long life', [
    'main.ts',
    "if (message.kind === 'VOTE')",
    "if (role instanceof Leader && message.state === 'LOOKING' && " +
      "message.round > election.vote.round + 1) giveUp('')\nif (message.kind === 'VOTE')",
  ]),
  rule('A server that gives up starts to look', 'another server takes over', [
    'main.ts',
    'election.restart()',
    '',
  ]),
  rule('A leader without a quorum gives up', 'a minority has no leader', [
    'leader.ts',
    '&& isQuorum(kit, this.peers.size + 1)',
    '',
  ]),
  rule('A leader forgets a silent follower', 'a minority has no leader', [
    'leader.ts',
    'kit.now - lastHeard <= PEER_TIMEOUT',
    'true',
  ]),
  rule('A leader that gives up closes its clients', 'half of the servers elect', [
    'leader.ts',
    'this.service?.stop()',
    '',
  ]),
  rule('A winner that does not serve in time gives up', 'loses its followers', [
    'leader.ts',
    'else if (kit.now - this.startedAt > PEER_TIMEOUT)',
    'else if (this.service !== null)',
  ]),
  rule(
    'A sync callback of an old role does nothing',
    'loses its followers',
    ['leader.ts', 'if (!this.isStopped) ', ''],
    [
      'leader.ts',
      '        this.peers.delete(link.peer)\n      }',
      'if (this.service) this.peers.delete(link.peer)\n}',
    ],
  ),
  rule('A new leader builds its trees from its whole log', 'another server takes over', [
    'leader.ts',
    'new Service(new Tree(kit.disk.log)',
    'new Service(Object.assign(new Tree([]), { zxid: kit.disk.lastZxid })',
  ]),
  rule('A new leader gives each session a full timeout', 'a restart gives', [
    'preparer.ts',
    'this.kit = kit',
    'this.kit = kit; for (const [id] of future.sessions) this.lastHeard.set(id, 0)',
  ]),
  rule('A server that leads again gives each session a full timeout again', 'a long life', [
    'preparer.ts',
    'this.kit = kit',
    'this.kit = kit; this.lastHeard = kit.lastHeard ??= new Map()',
  ]),
  rule(
    "A leader's silence is measured with kit.now",
    'an election ignores',
    ...FOLLOWER_USES_TIME_OF_DAY,
  ),
  rule("A follower's 2 s of silence count from the start", 'never answers', [
    'follower.ts',
    'this.lastHeard = kit.now',
    '',
  ]),
  rule('A winner has 2 s to gather its followers', 'far apart', [
    'leader.ts',
    'kit.now - this.startedAt > PEER_TIMEOUT',
    'true',
  ]),
  rule(
    'A follower that gives up keeps its log',
    'from one role to the next',
    onGivingUp('follower.ts', DROP_UNCOMMITTED),
  ),
  rule(
    'A leader that gives up keeps its log',
    'from one role to the next',
    onGivingUp('leader.ts', DROP_LAST),
  ),
  rule('Only a looking server follows a LEADING vote', 'a late LEADING vote', [
    'election.ts',
    "isLooking && other.state === 'LEADING'",
    "other.state === 'LEADING' && other.leader !== this.vote.leader",
  ]),
  rule('Zxids are compared as numbers', 'zxids as numbers', [
    'protocol.ts',
    'a.zxid > b.zxid',
    'String(a.zxid) > String(b.zxid)',
  ]),
  rule('A server votes with the last zxid that its log has now', 'the most recent log wins', [
    'election.ts',
    'zxid: disk.lastZxid',
    'zxid: (disk.zxidAtStart ??= disk.lastZxid)',
  ]),
  rule('A server adopts a better candidate', 'one tree', [
    'election.ts',
    'if (isBetter(other, this.vote)) this.vote = other',
    '',
  ]),
  rule("A server's own vote counts towards its quorum", 'another server takes over', [
    'election.ts',
    '[this.vote.leader, ...this.votes.values()]',
    '[...this.votes.values()]',
  ]),
  rule(
    'A looking server repeats its vote',
    'another server takes over',
    [
      'election.ts',
      '// Votes can be lost,',
      "if (this.sent === this.vote.leader + ' ' + this.restarts) return\nthis.sent = this.vote.leader + ' ' + this.restarts\n// Votes can be lost,",
    ],
    ['election.ts', 'restart(): void {', 'restart(): void {\nthis.restarts = this.kit.now'],
  ),
  rule('A round that times out forgets its votes', 'times out forgets', [
    'election.ts',
    'ROUND_TIMEOUT) this.beginRound(this.vote.round + 1)',
    'ROUND_TIMEOUT) { this.vote = voteForSelf(this.kit, this.vote.round + 1); ' +
      'this.roundStart = this.kit.now }',
  ]),
  rule('After a round has timed out, a server votes for itself', 'the favourite dies', [
    'election.ts',
    'ROUND_TIMEOUT) this.beginRound(this.vote.round + 1)',
    'ROUND_TIMEOUT) { const { vote } = this; this.beginRound(vote.round + 1); ' +
      'this.vote = { ...vote, round: vote.round + 1 } }',
  ]),
  rule('A server that joins a later round votes for itself first', 'make a candidate better', [
    'election.ts',
    'this.beginRound(other.round)',
    '{ this.beginRound(other.round); this.vote = other }',
  ]),
  rule(
    'A server that gives up forgets the votes of its last election',
    'cannot win with its old votes',
    [
      'election.ts',
      'restart(): void {\n    this.beginRound(this.vote.round + 1)',
      'restart(): void {\nthis.vote = voteForSelf(this.kit, this.vote.round + 1)\n' +
        'this.roundStart = this.kit.now',
    ],
  ),
  rule('A follower stays, whatever the round of a LOOKING vote', 'a long life', [
    'main.ts',
    "if (message.kind === 'VOTE')",
    "if (role instanceof Follower && message.state === 'LOOKING' && " +
      "message.round > election.vote.round + 1) giveUp('')\nif (message.kind === 'VOTE')",
  ]),
  rule(
    'A follower that gives up does not just connect to its leader again',
    'another server takes over',
    [
      'main.ts',
      'role?.stop()',
      'role?.stop()\nif (role instanceof Follower) { role = new Follower(kit, election.vote.leader, ' +
        "giveUp); return kit.announce('looking') }",
    ],
  ),
  rule("A leader that gives up announces 'looking'", 'a minority has no leader', [
    'main.ts',
    'role?.stop()',
    'role?.stop()\nif (role instanceof Leader) { role = null; return election.restart() }',
  ]),
  rule(
    'A follower keeps its log when it begins its role',
    'from one role to the next',
    onGivingUp('follower.ts', 'if (this.service) this.kit.applied = this.service.tree.zxid'),
    [
      'follower.ts',
      'this.kit = kit',
      'this.kit = kit; kit.disk.truncate(kit.applied ?? kit.disk.lastZxid)',
    ],
  ),
  rule(
    'A new leader checks writes against its whole log',
    'builds both trees',
    onGivingUp('follower.ts', 'if (this.service) this.kit.applied = this.service.tree.zxid'),
    [
      'leader.ts',
      'Preparer(kit, new Tree(kit.disk.log)',
      'Preparer(kit, Object.assign(new Tree(kit.disk.log.filter(({ zxid }) => zxid <= ' +
        '(kit.applied ?? zxid))), { zxid: kit.disk.lastZxid })',
    ],
    onGivingUp('leader.ts', 'this.kit.applied = undefined'),
  ),
  rule(
    'A new leader answers reads from its whole log',
    'builds both trees',
    onGivingUp('follower.ts', 'if (this.service) this.kit.applied = this.service.tree.zxid'),
    [
      'leader.ts',
      'Service(new Tree(kit.disk.log)',
      'Service(Object.assign(new Tree(kit.disk.log.filter(({ zxid }) => zxid <= ' +
        '(kit.applied ?? zxid))), { zxid: kit.disk.lastZxid })',
    ],
    onGivingUp('leader.ts', 'this.kit.applied = undefined'),
  ),
  harmless(
    'Between equal logs, it is the higher id that wins',
    'Any fixed order of the ids ends the election.',
  ),
  harmless(
    'A server leads only if it votes for itself',
    'Its voters have no more than it has, and a second leader finds no quorum of followers.',
  ),
  harmless(
    'A server that joins a later round also records the vote that has named it',
    'The sender repeats that vote at its next tick.',
  ),
  harmless(
    'A follower answers a LOOKING vote too',
    "Until stage 8, the leader's answer is enough.",
  ),
  harmless(
    'A leader that gives up closes its links',
    'Its followers then give up after 2 s of silence, instead of at once.',
  ),
  harmless(
    "A new leader forgets where its sessions were, and its followers' ACKs",
    'Each connection begins by naming its server, and here no log is ever truncated.',
  ),
  unchecked(
    'A server that joins a later round forgets all votes',
    'that a server forgets the votes when it joins a later round',
  ),
  unchecked(
    'A server that gives up begins the next round',
    'that it takes a new round number when it gives up',
  ),
  harmless(
    'A server that has a role does not even give up at a LEADING vote of a rival',
    'That only costs an election.',
  ),
  unchecked(
    'A server whose disk hangs stays out of the election',
    'Advice that the grader does not check.** While `kit.disk.isSyncing`',
  ),
  harmless(
    'A server that does not lead closes each link to it',
    'The other server then gives up after 2 s of silence, instead of at once.',
  ),
  harmless(
    'A FOLLOWING vote is ignored',
    'A server that follows its sender, or its candidate, finds the leader or gives up again.',
  ),
  harmless(
    "A vote carries its candidate's zxid",
    'A server still votes only for a log as recent as its own, and the best one repeats its vote.',
  ),
  unchecked(
    "A server's later vote replaces its first one",
    "does not always notice a server that keeps a sender's first vote",
  ),
]
