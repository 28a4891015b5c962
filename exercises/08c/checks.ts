import { type DiskFile, logFilesFrom, snapshotFiles } from '../../src/storage/index.ts'
import { purgeable } from '../../src/storage/purge.ts'
import { combinations, same, subsets } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const hex = (zxid: number) => zxid.toString(16)

export const checks: Checks = {
  'the newest snapshots are kept, along with all the logs that they need'() {
    goes(
      [1, 5, 8],
      [1, 4, 6],
      2,
      ['snap/snapshot.1', 'log/log.1'],
      'the oldest snapshot to keep is snapshot 5, and record 5 may be in log.4',
    )
    goes(
      [1, 5, 8],
      [1, 4, 6],
      1,
      ['snap/snapshot.1', 'snap/snapshot.5', 'log/log.1', 'log/log.4'],
      'only snapshot 8 is kept, and record 8 may be in log.6',
    )
    goes([9], [1, 2, 3], 1, ['log/log.1', 'log/log.2'], 'the server may still be writing log.3')
  },

  'if a log has the same zxid as the oldest remaining snapshot, all earlier logs are deleted'() {
    goes(
      [1, 5],
      [1, 5],
      1,
      ['snap/snapshot.1', 'log/log.1'],
      'log.5 contains record 5 and everything after it',
    )
    goes(
      [1, 5],
      [1, 6],
      1,
      ['snap/snapshot.1'],
      'log.1 may contain record 5, because the next log begins with record 6',
    )
  },

  'if there are `retain` snapshots or fewer, all of them are kept'() {
    goes(
      [5],
      [3],
      3,
      [],
      'there is only one snapshot, and `retain` is 3, so this snapshot must not be deleted',
    )
    goes(
      [5, 6, 7],
      [3, 5],
      3,
      ['log/log.3'],
      'all three snapshots are kept, but none of them needs log.3',
    )
    goes(
      [],
      [1, 2],
      3,
      [],
      'there are no snapshots, so the logs are the server’s only copy of the data',
    )
  },

  'an incomplete snapshot does not count towards `retain`'() {
    goes(
      [1, 5, 8],
      [1, 4, 6],
      2,
      [],
      'snapshot 8 is incomplete, so snapshots 1 and 5 are the two newest complete ones',
      [8],
    )
    goes(
      [1, 5, 8],
      [1, 4, 6],
      1,
      ['snap/snapshot.1', 'log/log.1'],
      'snapshot 8 is incomplete, so snapshot 5 is the newest complete one',
      [8],
    )
    goes([1, 5, 8], [1, 4, 6], 2, [], 'all snapshots are incomplete', [1, 5, 8])
  },

  'an incomplete snapshot is deleted if it is older than the snapshots that are kept'() {
    goes(
      [1, 5, 8],
      [1, 4],
      1,
      ['snap/snapshot.1', 'snap/snapshot.5', 'log/log.1'],
      'snapshot 5 is incomplete, and no server will ever read it',
      [5],
    )
  },

  'files with other names are never deleted'() {
    const files = [
      ...listing([1, 8], [1, 6]),
      ...['snap/myid', 'snap/currentEpoch', 'log/log.note', 'snap/snapshot.old'].map((name) => ({
        name,
        size: 1,
      })),
    ]
    same(
      purgeable(files, () => true, 1),
      ['snap/snapshot.1', 'log/log.1'],
      { given: draw(files, 1, []) },
    )
  },

  'a server can start from every snapshot that is kept'() {
    for (const [snapshots, logs, retain] of combinations(
      subsets([1, 2, 4, 6]),
      subsets([1, 2, 3, 5, 6]),
      [1, 2, 3],
    )) {
      const files = listing(snapshots, logs)
      const doomed = new Set(purgeable(files, () => true, retain))
      for (const { name, zxid } of snapshotFiles(files).slice(-retain)) {
        const needed = [name, ...logFilesFrom(files, zxid + 1n).map((log) => log.name)]
        same(
          needed.filter((one) => doomed.has(one)),
          [],
          {
            given: [
              ...draw(files, retain, []),
              `a server must be able to start from ${name}. ` +
                'Which of the necessary files were deleted?',
            ],
            because:
              'to start from a snapshot, ' +
              'a server also needs the part of the log that comes after it',
          },
        )
      }
    }
  },
}

function goes(
  snapshots: readonly number[],
  logs: readonly number[],
  retain: number,
  expected: readonly string[],
  because: string,
  broken: readonly number[] = [],
): void {
  const files = listing(snapshots, logs)
  const looksValid = (name: string) => !broken.some((zxid) => name === `snap/snapshot.${hex(zxid)}`)
  same(
    purgeable(files, looksValid, retain),
    [...expected],
    { given: draw(files, retain, broken), because },
    (names) => names.join(' ') || 'nothing',
  )
}

/** In the order of the names, as a folder lists them. */
function listing(snapshots: readonly number[], logs: readonly number[]): DiskFile[] {
  return [
    ...logs.map((zxid) => `log/log.${hex(zxid)}`),
    ...snapshots.map((zxid) => `snap/snapshot.${hex(zxid)}`),
  ].map((name) => ({
    name,
    size: 100,
  }))
}

function draw(files: readonly DiskFile[], retain: number, broken: readonly number[]): string[] {
  const names = files.map(({ name }) =>
    broken.some((zxid) => name === `snap/snapshot.${hex(zxid)}`) ? `${name} (incomplete)` : name,
  )
  return [names.join(' ') || 'no files', `\`retain\` is ${retain}: which files may be deleted?`]
}
