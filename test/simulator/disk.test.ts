import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Prng, utf8 } from '../../src/kernel/index.ts'
import { QUIET, SimulatedDisk } from '../../src/simulator/index.ts'
import type { DiskOperation, DiskResult } from '../../src/storage/index.ts'

function newDisk(seed = 1n, lieFor = 0, holes = 0) {
  return new SimulatedDisk(new Prng(seed), { ...QUIET.disk, lieFor, holes })
}

/** Carries out operations one after the other. */
function perform(disk: SimulatedDisk, operations: readonly DiskOperation[]): DiskResult[] {
  return operations.map((operation) => disk.finish(1, disk.submit(operation, 1, 0)))
}

const A = 'log/a'
const write = (position: number, text: string, file = A): DiskOperation => ({
  kind: 'write',
  file,
  position,
  bytes: utf8(text),
})
const text = (bytes: Uint8Array | null) => bytes && new TextDecoder().decode(bytes)

describe('a simulated disk', () => {
  it('reads back what was written, in chunks, with zeros in the gaps', () => {
    const disk = newDisk()
    perform(disk, [write(2, 'hello'), { kind: 'resize', file: A, size: 10 }])
    expect(text(disk.peek(A))).toBe('\0\0hello\0\0\0')
    const [part] = perform(disk, [{ kind: 'read', file: A, offset: 3, length: 3 }])
    expect(part).toEqual({ kind: 'content', bytes: utf8('ell') })
    const [beyond] = perform(disk, [{ kind: 'read', file: A, offset: 12 }])
    expect(beyond).toEqual({ kind: 'content', bytes: new Uint8Array(0) })
    expect(perform(disk, [{ kind: 'read', file: 'log/none' }])).toEqual([
      { kind: 'content', bytes: null },
    ])
  })

  it('reads zeros, not old data, after a file was truncated and extended', () => {
    const disk = newDisk()
    perform(disk, [
      write(0, 'secret'),
      { kind: 'resize', file: A, size: 2 },
      { kind: 'resize', file: A, size: 6 },
    ])
    expect(text(disk.peek(A))).toBe('se\0\0\0\0')
  })

  it('lists both lanes, renames, replaces and deletes', () => {
    const disk = newDisk()
    const [, , , , , listing] = perform(disk, [
      write(0, '12'),
      { kind: 'replace', file: 'snap/e', bytes: utf8('7') },
      { kind: 'replace', file: 'snap/gone', bytes: utf8('7') },
      { kind: 'delete', file: 'snap/gone' },
      { kind: 'rename', file: A, to: 'log/b' },
      { kind: 'list' },
    ])
    expect(listing).toEqual({
      kind: 'listing',
      files: [
        { name: 'log/b', size: 2 },
        { name: 'snap/e', size: 1 },
      ],
    })
    expect(perform(disk, [{ kind: 'delete', file: 'snap/gone' }])).toEqual([{ kind: 'done' }])
  })

  it('keeps the order within a lane, runs lanes in parallel, and can list after one lane', () => {
    const disk = newDisk()
    const log = [
      disk.submit(write(0, 'a'), 1, 0),
      disk.submit({ kind: 'sync', file: A }, 2, 0),
    ] as const
    const snap = disk.submit({ kind: 'sync', file: 'snap/a' }, 3, 0)
    const epoch = disk.submit(
      { kind: 'replace', file: 'snap/currentEpoch', bytes: utf8('1') },
      4,
      0,
    )
    const listed = disk.submit({ kind: 'list' }, 5, 0)
    expect(log[1]).toBeGreaterThan(log[0])
    for (const other of [snap, epoch]) expect(other).toBeLessThanOrEqual(QUIET.disk.syncMax + 1)
    expect(listed).toBeLessThan(Math.min(log[1], snap, epoch))
    expect(disk.submit({ kind: 'list', behind: 'snapshot' }, 6, 0)).toBeGreaterThan(snap)
  })

  it('keeps everything that was finished when a process is killed', () => {
    for (let seed = 1n; seed < 30n; seed++) {
      const disk = newDisk(seed)
      perform(disk, [write(0, 'one'), write(3, 'two')])
      disk.crash('kill', 0)
      expect(text(disk.peek(A))).toBe('onetwo')
    }
  })

  it('keeps all synced data and a prefix of the rest through a power cut', () => {
    const found = new Set<string>()
    for (let seed = 1n; seed < 200n; seed++) {
      const disk = newDisk(seed)
      perform(disk, [write(0, 'a'), { kind: 'sync', file: A }, write(1, 'b'), write(2, 'c')])
      disk.crash('power', 0)
      found.add(text(disk.peek(A)) as string)
    }
    expect(found).toEqual(new Set(['a', 'ab', 'abc']))
  })

  it('may lose the name of a file that was never synced', () => {
    const found = new Set<string | null>()
    for (let seed = 1n; seed < 100n; seed++) {
      const disk = newDisk(seed)
      perform(disk, [write(0, 'a')])
      disk.crash('power', 0)
      found.add(text(disk.peek(A)))
    }
    expect(found).toEqual(new Set([null, '', 'a']))
  })

  it('tears a large write at a sector', () => {
    const lengths = new Set<number>()
    for (let seed = 1n; seed < 200n; seed++) {
      const disk = newDisk(seed)
      perform(disk, [write(0, 'x'), { kind: 'sync', file: A }, write(1, 'y'.repeat(2000))])
      disk.crash('power', 0)
      const length = (disk.peek(A) as Uint8Array).length
      expect(length === 2001 || length === 1 || length % 512 === 0).toBe(true)
      lengths.add(length)
    }
    expect(lengths.size).toBeGreaterThan(3)
  })

  it('may leave holes: pages that were not synced reach the disk in any order', () => {
    const found = new Set<string>()
    for (let seed = 1n; seed < 200n; seed++) {
      const disk = newDisk(seed, 0, 1)
      perform(disk, [write(0, 'x'), { kind: 'sync', file: A }, write(1, 'y'.repeat(3 * 4096 - 1))])
      disk.crash('power', 0)
      const pages = [0, 1, 2].map(
        (page) => text(disk.peek(A))?.slice(page * 4096, (page + 1) * 4096) ?? '',
      )
      found.add(pages.map((page) => page.at(1) ?? '').join('|'))
    }
    expect(found).toContain('y|\0|y')
    expect(found).toContain('\0|\0|y')
    expect(found.size).toBeGreaterThan(8)
  })

  it('can hang one lane while the others continue', () => {
    const disk = newDisk()
    const snapshot = write(0, 'a', 'snap/unfinished.1')
    disk.hang('snapshot', 5000)
    expect(disk.submit(write(0, 'a'), 1, 0)).toBeLessThan(10)
    expect(disk.submit(snapshot, 2, 0)).toBeGreaterThan(5000)
    disk.heal()
    expect(newDisk().submit(snapshot, 1, 0)).toBeLessThan(10)
  })

  it('replaces a file as a whole or not at all', () => {
    const found = new Set<string | null>()
    for (let seed = 1n; seed < 100n; seed++) {
      const disk = newDisk(seed)
      perform(disk, [{ kind: 'replace', file: 'snap/e', bytes: utf8('old') }])
      disk.submit({ kind: 'replace', file: 'snap/e', bytes: utf8('new') }, 1, 0)
      disk.crash('power', 0)
      found.add(text(disk.peek('snap/e')))
    }
    expect(found).toEqual(new Set(['old', 'new']))
  })

  it('with lieFor, completes a sync before the data is durable', () => {
    const kept = (at: number) => {
      let count = 0
      for (let seed = 1n; seed < 50n; seed++) {
        const disk = newDisk(seed, 100)
        perform(disk, [write(0, 'a'), { kind: 'sync', file: A }])
        disk.crash('power', at)
        if (text(disk.peek(A)) === 'a') count++
      }
      return count
    }
    expect(kept(10)).toBeLessThan(49)
    expect(kept(200)).toBe(49)
  })

  it('fails once, or as long as it is full', () => {
    const disk = newDisk()
    disk.failNext = true
    expect(perform(disk, [write(0, 'a'), write(0, 'a')]).map(({ kind }) => kind)).toEqual([
      'failed',
      'done',
    ])
    disk.full = true
    expect(
      perform(disk, [write(0, 'a'), { kind: 'read', file: A }, { kind: 'sync', file: A }]).map(
        ({ kind }) => kind,
      ),
    ).toEqual(['failed', 'content', 'failed'])
  })

  it('keeps garbage after the last log record until it is repaired', () => {
    for (const remains of ['torn', 'garbage'] as const) {
      const disk = newDisk()
      const [older, newest] = ['log/log.9', 'log/log.10']
      for (const file of [older, newest])
        perform(disk, [
          write(0, 'record', file),
          { kind: 'resize', file, size: 100 },
          { kind: 'sync', file },
        ])
      disk.corruptTail(remains)
      disk.corruptTail(remains)
      disk.crash('power', 0)
      expect(disk.peek(newest)?.length).toBeGreaterThan(6 + 13)
      expect(
        disk
          .peek(newest)
          ?.subarray(6)
          .some((byte) => byte !== 0),
      ).toBe(true)
      disk.repairTail()
      expect([older, newest].map((file) => text(disk.peek(file))?.replaceAll('\0', ''))).toEqual([
        'record',
        'record',
      ])
    }
  })

  it('agrees with a slow model on what survives a power cut', () => {
    const change = fc.oneof(
      fc.record({
        kind: fc.constant('write' as const),
        position: fc.nat(20),
        bytes: fc.uint8Array({ minLength: 1, maxLength: 10 }),
      }),
      fc.record({ kind: fc.constant('resize' as const), size: fc.nat(25) }),
      fc.record({ kind: fc.constant('sync' as const) }),
    )
    const apply = (
      bytes: number[],
      operation: { kind: string; position?: number; bytes?: Uint8Array; size?: number },
    ): number[] => {
      const next = [...bytes]
      if (operation.kind === 'resize') {
        next.length = Math.min(next.length, operation.size as number)
        while (next.length < (operation.size as number)) next.push(0)
      } else {
        while (next.length < (operation.position as number)) next.push(0)
        next.splice(
          operation.position as number,
          (operation.bytes as Uint8Array).length,
          ...(operation.bytes as Uint8Array),
        )
      }
      return next
    }
    fc.assert(
      fc.property(
        fc.array(change, { maxLength: 12 }),
        fc.bigInt(1n, 1_000_000n),
        (changes, seed) => {
          const disk = newDisk(seed)
          perform(disk, [
            write(0, 's'),
            { kind: 'sync', file: A },
            ...changes.map((operation) => ({ file: A, ...operation })),
          ] as DiskOperation[])
          let states: number[][] = [[115]]
          for (const operation of changes) {
            const last = states.at(-1) as number[]
            states = operation.kind === 'sync' ? [last] : [...states, apply(last, operation)]
          }
          expect([...(disk.peek(A) as Uint8Array)]).toEqual(states.at(-1))
          disk.crash('power', 0)
          expect(states).toContainEqual([...(disk.peek(A) as Uint8Array)])
        },
      ),
    )
  })
})
