import { DROP_LAST, DROP_UNCOMMITTED, onGivingUp } from './giving-up.ts'
import { harmless, type Rule, rule } from './rule.ts'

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
  rule('A repeated vote counts once', 'a long life of five', [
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
    ['follower.ts', 'this.lastHeard = kit.now', 'this.lastHeard = Number(kit.timeOfDay)'],
    ['follower.ts', 'this.lastHeard = this.kit.now', 'this.lastHeard = Number(this.kit.timeOfDay)'],
    ['follower.ts', 'this.kit.now - this', 'Number(this.kit.timeOfDay) - this'],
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
    'the most recent log wins',
    onGivingUp('follower.ts', DROP_UNCOMMITTED),
  ),
  rule(
    'A leader that gives up keeps its log',
    'the most recent log wins',
    onGivingUp('leader.ts', DROP_LAST),
  ),
  rule('Only a looking server follows a LEADING vote', 'of an earlier round', [
    'election.ts',
    "isLooking && other.state === 'LEADING'",
    "other.state === 'LEADING' && other.leader !== this.vote.leader",
  ]),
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
]
