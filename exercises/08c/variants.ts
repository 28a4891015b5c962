import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const KEPT = 'snapshots.filter(({ name }) => looksValid(name)).slice(-retain)'
const OLD = 'file.zxid < oldest.zxid && file !== bridge'
const FOUND = 'const bridge = logs.findLast(({ zxid }) => zxid <= oldest.zxid)'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'older-is-older',
    tempts:
      'All files older than the oldest remaining snapshot seem to be unnecessary. ' +
      'But a log that begins before this snapshot may also contain later records.',
    caughtBy: 'the newest snapshots are kept, along with all the logs that they need',
    edits: [[OLD, 'file.zxid < oldest.zxid']],
  },
  {
    name: 'as-many-logs-as-snapshots',
    tempts:
      'Snapshots and logs look like pairs, so the solution keeps the same number of each. ' +
      'But the logs do not begin at the same points as the snapshots.',
    caughtBy: 'a server can start from every snapshot that is kept',
    bodies: {
      purgeable: `
        const snapshots = snapshotFiles(files).filter(({ name }) => looksValid(name))
        const old = [...snapshots.slice(0, -retain), ...logFiles(files).slice(0, -retain)]
        return snapshots.length === 0 ? [] : old.map(({ name }) => name)`,
    },
  },
  {
    name: 'the-newest-is-enough',
    tempts:
      'A server starts from its newest snapshot, ' +
      'so the logs after that snapshot seem to be enough. But the older snapshots are kept in ' +
      'case the newest one is damaged, and they need their logs too.',
    caughtBy: 'a server can start from every snapshot that is kept',
    edits: [
      [
        FOUND,
        'const newest = snapshots.at(-1) ?? oldest\n  const bridge = logs.findLast(({ zxid ' +
          '}) => zxid <= newest.zxid)\n  if (bridge) return [...snapshots.filter((file) => ' +
          'file.zxid < oldest.zxid), ...logs.filter((file) => file.zxid < newest.zxid && file ' +
          '!== bridge)].map(({ name }) => name)',
      ],
    ],
  },
  {
    name: 'broken-ones-count',
    tempts:
      'It is easy to count every snapshot. ' +
      'But if the newest ones are incomplete, the last complete ones are deleted.',
    caughtBy: 'an incomplete snapshot does not count towards `retain`',
    edits: [[KEPT, 'snapshots.slice(-retain).filter(({ name }) => looksValid(name))']],
  },
  {
    name: 'broken-ones-stay',
    tempts:
      'An incomplete snapshot does not count, so it is ignored. But then it is never deleted.',
    caughtBy: 'an incomplete snapshot is deleted if it is older than the snapshots that are kept',
    edits: [
      [
        '[...snapshots, ...logs].filter',
        '[...snapshots.filter(({ name }) => looksValid(name)), ...logs].filter',
      ],
    ],
  },
  {
    name: 'two-bridges',
    tempts:
      'To be on the safe side, one more log is kept than necessary. ' +
      'But no server ever reads this log.',
    caughtBy: 'the newest snapshots are kept, along with all the logs that they need',
    edits: [
      [
        OLD,
        'file.zxid < oldest.zxid && file !== bridge && file !== logs[logs.findIndex((log) => ' +
          'log === bridge) - 1]',
      ],
    ],
  },
  {
    name: 'begins-before',
    tempts:
      'The log that is still needed usually begins before the snapshot. ' +
      'But it may also begin with the last record that the snapshot contains.',
    caughtBy:
      'if a log has the same zxid as the oldest remaining snapshot, all earlier logs are deleted',
    edits: [[FOUND, FOUND.replace('<=', '<')]],
  },
  {
    name: 'nothing-to-keep',
    tempts:
      'If there is no complete snapshot, all the logs seem to be old. ' +
      'But they are the server’s only copy of the data.',
    caughtBy: 'if there are `retain` snapshots or fewer, all of them are kept',
    edits: [
      [
        'if (oldest === undefined) return []',
        'if (oldest === undefined) return logFiles(files).slice(0, -1).map(({ name }) => name)',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'what-is-needed',
    how:
      'It collects the files that a server needs to start from the oldest remaining snapshot, ' +
      'and returns all other old files.',
    bodies: {
      purgeable: `
        const snapshots = snapshotFiles(files)
        const whole = snapshots.filter(({ name }) => looksValid(name))
        const kept = whole.slice(Math.max(0, whole.length - retain))
        const [oldest] = kept
        if (oldest === undefined) return []
        const logs = logFiles(files)
        const needed = logs.filter(
          (log, i) => (logs[i + 1]?.zxid ?? oldest.zxid + 1n) > oldest.zxid,
        )
        const limit = oldest.zxid
        const old = [
          ...snapshots.filter(({ zxid }) => zxid < limit),
          ...logs.filter((log) => !needed.includes(log)),
        ]
        return old.map(({ name }) => name)`,
    },
  },
  {
    name: 'by-the-next-one',
    how:
      'It looks at each log separately: ' +
      'a log is no longer needed if the next one begins early enough.',
    bodies: {
      purgeable: `
        const whole = snapshotFiles(files)
          .filter(({ name }) => looksValid(name))
          .map(({ zxid }) => zxid)
        const limit = whole.at(-retain) ?? whole[0]
        if (limit === undefined) return []
        const snapshots = snapshotFiles(files).filter(({ zxid }) => zxid < limit)
        const logs = logFiles(files).filter(
          (_, i, all) => (all[i + 1]?.zxid ?? limit + 1n) <= limit,
        )
        return [...snapshots, ...logs].map(({ name }) => name)`,
    },
  },
]
