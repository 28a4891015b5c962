import { formatId, makeZxid } from '../../src/kernel/index.ts'
import { parseConfiguration } from '../../src/quorum/index.ts'
import { CommittedLog } from '../../src/zab/committed-log.ts'
import { isMoreRecent, reportAcceptedEpoch } from '../../src/zab/discovery.ts'
import type { LeaderEffect } from '../../src/zab/events.ts'
import { createLeader } from '../../src/zab/leader-state.ts'
import { combinations, permutations, same } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

/** A server's accepted epoch. An observer's sid is null, because it does not count. */
type Report = readonly [sid: bigint | null, acceptedEpoch: bigint]

const LEADER = 3n

export const checks: Checks = {
  'histories are compared by epoch first, and then by last zxid'() {
    const summaries = Array.from(
      combinations([0n, 1n, 2n], [0n, makeZxid(1n, 2n), makeZxid(1n, 3n)]),
      ([currentEpoch, lastZxid]) => ({
        currentEpoch,
        lastZxid,
      }),
    )
    for (const [a, b] of combinations(summaries, summaries)) {
      const expected =
        a.currentEpoch === b.currentEpoch
          ? a.lastZxid > b.lastZxid
          : a.currentEpoch > b.currentEpoch
      const formatHistory = ({ currentEpoch, lastZxid }: typeof a) =>
        `epoch ${currentEpoch}, last zxid ${formatId(lastZxid)}`
      same(isMoreRecent(a, b), expected, {
        given: [
          `first   ${formatHistory(a)}`,
          `second  ${formatHistory(b)}`,
          'is the first history more recent than the second?',
        ],
      })
    }
  },

  'the new epoch is the highest reported epoch plus one'() {
    for (const [mine, theirs] of combinations([0n, 1n, 4n, 5n], [0n, 1n, 4n, 5n])) {
      decides(
        [
          [LEADER, mine],
          [1n, theirs],
        ],
        (mine > theirs ? mine : theirs) + 1n,
        'a server must never promise to follow two leaders in the same epoch',
      )
    }
    decides(
      [
        [LEADER, 4n],
        [1n, 4n],
      ],
      5n,
      'after the first report, the leader would propose epoch 5, ' +
        'and the second report does not change that (ZOOKEEPER-1343)',
    )
  },

  'the new epoch does not depend on the order of the reports'() {
    for (const order of permutations<Report>([
      [LEADER, 2n],
      [1n, 7n],
      [null, 3n],
    ]))
      decides(order, null, 'the order of the reports must not matter', true)
    for (const order of permutations<Report>([
      [LEADER, 2n],
      [1n, 7n],
    ])) {
      decides(
        order,
        8n,
        'the order of the reports does not matter: the highest reported epoch is always 7',
      )
    }
  },

  'the epoch is not decided without a quorum'() {
    decides(
      [[LEADER, 4n]],
      null,
      'the leader is just one of three voters, so it is not a quorum on its own',
    )
    decides([], null, 'no server has reported')
    decides(
      [
        [LEADER, 4n],
        [LEADER, 4n],
      ],
      null,
      'the same server has reported twice, but it counts only once',
    )
  },

  'the epoch is not decided before the leader itself has reported'() {
    decides(
      [
        [1n, 4n],
        [2n, 4n],
      ],
      null,
      'the leader itself has not reported yet, and it may have promised to follow a higher epoch',
    )
    decides(
      [
        [1n, 4n],
        [2n, 4n],
        [LEADER, 9n],
      ],
      10n,
      'now the leader has reported too, and its epoch is the highest of the three',
    )
  },

  'a report from an observer can raise the new epoch, but does not count towards the quorum'() {
    decides(
      [
        [LEADER, 1n],
        [null, 1n],
        [null, 2n],
      ],
      null,
      'observers have no vote (ZOOKEEPER-2959)',
    )
    decides(
      [
        [null, 8n],
        [LEADER, 1n],
        [1n, 2n],
      ],
      9n,
      'an observer has promised to follow epoch 8, so it would refuse a leader with a lower epoch',
    )
    decides(
      [
        [LEADER, 1n],
        [9n, 3n],
      ],
      null,
      'server 9 is not in the configuration, so its report does not count',
    )
  },

  'once the epoch is decided, it never changes'() {
    for (const late of [
      [2n, 3n],
      [2n, 50n],
      [null, 70n],
      [1n, 80n],
    ] as const) {
      decides(
        [[LEADER, 4n], [1n, 2n], late],
        5n,
        'epoch 5 has already been decided, so a later report cannot change it',
      )
    }
  },

  'when the epoch is decided, the leader writes its own promise to disk exactly once'() {
    const { effects } = play([
      [LEADER, 4n],
      [1n, 2n],
      [2n, 2n],
      [1n, 2n],
    ])
    same(effects, ['write acceptedEpoch 5', 'restart the initLimit timer'], {
      given:
        'the leader receives two reports before the epoch is decided, and two more afterwards; ' +
        'what does your function push to `out`?',
      because:
        'the leader must write the epoch to disk before announcing it (ZOOKEEPER-1291); ' +
        'it must also restart the initLimit timer for the next phase',
    })
    same(play([[LEADER, 4n]]).effects, [], {
      given: 'only the leader has reported; what does your function push to `out`?',
    })
  },
}

function decides(
  reports: readonly Report[],
  expected: bigint | null,
  because: string,
  whichever = false,
): void {
  const { epoch, decided } = play(reports)
  const given = [
    'servers 1, 2 and 3 are voters; server 3 has been elected leader',
    ...reports.map(
      ([sid, promised]) =>
        `  ${sid === null ? 'an observer' : `server ${sid}`} has promised to ` +
        `follow epoch ${promised}`,
    ),
  ]

  if (!whichever) {
    return same(decided ? epoch : null, expected, { given, because }, (answer) =>
      answer === null ? 'no epoch has been decided' : `epoch ${answer} has been decided`,
    )
  }

  const promised = reports
    .slice(0, reports.findLastIndex(([sid]) => sid !== null) + 1)
    .map(([, one]) => one)
  const highest = promised.reduce((most, one) => (one > most ? one : most))
  same(decided ? epoch : null, highest + 1n, { given, because }, (answer) =>
    answer === null ? 'no epoch has been decided' : `epoch ${answer} has been decided`,
  )
}

function play(reports: readonly Report[]): {
  readonly epoch: bigint
  readonly decided: boolean
  readonly effects: string[]
} {
  const configuration = parseConfiguration(
    [1, 2, 3].map((id) => `server.${id}=s${id}:2888:3888:participant`).join('\n'),
  )
  const state = createLeader({
    myid: LEADER,
    configuration,
    configurationText: '',
    tickTime: 100,
    initLimit: 10,
    syncLimit: 5,
    committedLog: new CommittedLog(),
  })
  const out: LeaderEffect[] = []
  for (const [sid, acceptedEpoch] of reports) reportAcceptedEpoch(state, out, acceptedEpoch, sid)
  return { epoch: state.epoch, decided: state.epochDecided, effects: out.flatMap(formatEffect) }
}

function formatEffect(effect: LeaderEffect): string[] {
  if (effect.kind === 'note') return []
  if (effect.kind === 'writeEpoch') return [`write ${effect.file} ${effect.epoch}`]
  return effect.kind === 'setTimer' ? [`restart the ${effect.timer} timer`] : [effect.kind]
}
