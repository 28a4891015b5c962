import { expect, it } from 'vitest'
import type { Txn } from '../../exercises/build/kit.ts'
import { type Contents, Journal, readJournal } from '../../exercises/build/runtime/journal.ts'
import { concatBytes } from '../../src/kernel/index.ts'

const summary = ({ log, snapshot, acceptedEpoch, currentEpoch }: Omit<Contents, 'size'>) =>
  `${snapshot.zxid} [${log.map(({ zxid }) => zxid)}] ${acceptedEpoch} ${currentEpoch}`

it('a journal that is cut at any byte holds the changes before the cut, in order', () => {
  const records: Uint8Array[] = []
  const disk = new Journal(readJournal(null), {
    perform: (operation) => void (operation.kind === 'write' && records.push(operation.bytes)),
    observe: () => undefined,
    trace: () => undefined,
  })
  const txn = (zxid: bigint): Txn => ({ kind: 'noop', zxid, time: 0n, session: 1n, xid: 1 })
  const changes = [
    () => disk.append(txn(1n)),
    () => disk.append(txn(2n)),
    () => Object.assign(disk, { acceptedEpoch: 3 }),
    () => disk.truncate(1n),
    () => Object.assign(disk, { currentEpoch: 3 }),
    () => disk.install({ ...disk.snapshot, zxid: 7n }),
    () => disk.append(txn(8n)),
  ]
  const expected = ['0 [] 0 0']
  for (const change of changes) {
    const before = expected.at(-1) as string
    change()
    const length = records.at(-1)?.length ?? 0
    const { snapshot, acceptedEpoch, currentEpoch } = disk
    const after = summary({ log: [...disk.log], snapshot, acceptedEpoch, currentEpoch })
    expected.push(...Array.from({ length: length - 1 }, () => before), after)
  }
  const bytes = concatBytes(records)
  expect(expected.map((_, cut) => summary(readJournal(bytes.subarray(0, cut))))).toEqual(expected)
  expect(expected.at(-1)).toBe('7 [8] 3 3')
})

it('a program that changes the snapshot of a new disk changes no other disk', () => {
  const { znodes } = readJournal(null).snapshot
  Object.assign(znodes[0]!, { version: 7 })

  expect(readJournal(null).snapshot.znodes[0]?.version).toBe(0)
})
