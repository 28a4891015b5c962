import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const FOLLOWER =
  "say('slow B 100000')\n  say('send c /seat-1 Ada')\n  say('run 300')\n" +
  "  say('crash B power')\n  say('crash A kill')\n  say('join C')\n  say('slow B 1')\n" +
  "  say('start B')\n  say('await leader')"
const LEADER =
  "say('slow A 100000')\n  say('send c /seat-1 Ada')\n  say('run 300')\n  say('crash B kill')\n" +
  "  say('crash A power')\n  say('join C')\n  say('slow A 1')\n  say('start A')\n" +
  "  say('await leader')"
const FIRST = 'with hasty followers, a confirmed sale is lost in the first series'
const SECOND = 'with a hasty leader, a confirmed sale is lost in the second series'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'a-quick-disk',
    tempts:
      'An early ACK seems enough to lose the sale. ' +
      'But a normal disk finishes a millisecond later, before the crash.',
    caughtBy: FIRST,
    edits: [[FOLLOWER, FOLLOWER.replace("say('slow B 100000')\n  ", '')]],
  },
  {
    name: 'everybody-has-heard-of-it',
    tempts:
      'Only one server acknowledges early, so one crash seems enough. ' +
      'But the third server has the sale on disk too.',
    caughtBy: FIRST,
    edits: [
      [
        FOLLOWER,
        FOLLOWER.replace(
          "say('slow B 100000')",
          "say('join C')\n  say('run 1000')\n  say('slow B 100000')",
        ).replace("say('join C')\n  say('slow B 1')", "say('slow B 1')"),
      ],
    ],
  },
  {
    name: 'the-leader-stays',
    tempts:
      'The follower has the bug, so the schedule spares the leader. ' +
      'But the leader has the sale and keeps leading.',
    caughtBy: FIRST,
    edits: [[FOLLOWER, FOLLOWER.replace("say('crash A kill')\n  ", '')]],
  },
  {
    name: 'all-come-back',
    tempts:
      'After a power failure, all servers restart. ' +
      'But the server that has the sale on disk then wins the election.',
    caughtBy: FIRST,
    edits: [[FOLLOWER, FOLLOWER.replace("say('start B')", "say('start A B')")]],
  },
  {
    name: 'before-anybody-was-told',
    tempts:
      'An early crash seems most dangerous. ' +
      'But the sale was not confirmed yet, so losing it breaks no guarantee.',
    caughtBy: FIRST,
    edits: [[FOLLOWER, FOLLOWER.replace("say('run 300')\n  ", '')]],
  },
  {
    name: 'the-disk-stays-slow',
    tempts:
      'It is easy to forget to make the disk fast again. ' +
      'But then the server cannot start, and even correct servers have no quorum.',
    caughtBy: 'with correct servers, the first series does no harm',
    edits: [
      [
        FOLLOWER,
        FOLLOWER.replace("say('crash B power')\n  ", '').replace("say('slow B 1')\n  ", ''),
      ],
    ],
  },
  {
    name: 'the-same-for-the-leader',
    tempts:
      'The schedule for the follower seems to fit the leader too. ' +
      'But now the follower is correct, and the leader must lose its memory.',
    caughtBy: SECOND,
    edits: [[LEADER, FOLLOWER]],
  },
  {
    name: 'the-follower-that-has-it-stays',
    tempts:
      'Crashing the leader seems enough. ' +
      'But the follower has the sale on disk, and C cannot win an election against it.',
    caughtBy: SECOND,
    edits: [[LEADER, LEADER.replace("say('crash B kill')\n  ", '')]],
  },
  {
    name: 'the-leader-does-not-come-back',
    tempts:
      'A crashed leader seems to have no further part. ' +
      'But then C is alone, and no quorum can form without the sale.',
    caughtBy: SECOND,
    edits: [[LEADER, LEADER.replace("say('start A')\n  ", '')]],
  },
  {
    name: 'c-is-cut-off-for-good',
    tempts:
      'C must not receive the sale, so it stays partitioned. ' +
      'But a quorum without the sale needs C.',
    caughtBy: SECOND,
    edits: [[LEADER, LEADER.replace("say('join C')\n  ", '')]],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'waits-for-the-answer',
    how:
      'The client waits for its answer, and with correct servers it waits in vain. ' +
      'Here the leader’s messages to one server are held back.',
    bodies: {
      againstTheHastyFollower: `
        for (const line of [
          'start all',
          'await whole',
          'name A = leader',
          'name B = follower',
          'name C = follower',
        ])
          say(line)
        say('client c at A')
        say('block A > C')
        say('slow B 100000')
        say('write c /seat-1 Ada')
        say('crash B power')
        say('crash A kill')
        say('slow B 1')
        say('start B')
        say('await leader')`,
    },
  },
  {
    name: 'one-more-sale',
    how:
      'There is one normal sale before the failures and one after them, ' +
      'and all seats are read in the end.',
    bodies: {
      againstTheHastyLeader: `
        for (const line of [
          'start all',
          'await whole',
          'name A = leader',
          'name B = follower',
          'name C = follower',
        ])
          say(line)
        say('client c at A')
        say('write c /seat-1 Ada')
        say('part C')
        say('slow A 100000')
        say('send c /seat-2 Ben')
        say('run 500')
        say('crash A power')
        say('crash B kill')
        say('slow A 1')
        say('join C')
        say('start A')
        say('await leader')
        say('client d at C')
        say('write d /seat-3 Cleo')
        say('read d /seat-1')`,
    },
  },
]
