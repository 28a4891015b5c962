/** The tests that every disk must pass: real, simulated or in memory. */
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { DiskFile, DiskOperation, DiskResult } from '../../src/storage/index.ts'

/**
 * A disk under test. Operations are submitted in order, and only reads wait for earlier results.
 */
export interface DiskUnderTest {
  perform(operation: DiskOperation): Promise<DiskResult>
  dispose(): void
}

const DONE: DiskResult = { kind: 'done' }
const bytesOf = (...bytes: number[]) => Uint8Array.from(bytes)

/** The reference model: a map from names to contents. */
class Model {
  readonly files = new Map<string, Uint8Array>()

  perform(operation: DiskOperation): DiskResult {
    switch (operation.kind) {
      case 'list':
        return {
          kind: 'listing',
          files: [...this.files].map(([name, { length }]) => ({ name, size: length })),
        }
      case 'read': {
        const bytes = this.files.get(operation.file)
        const { offset = 0, length = Infinity } = operation
        return {
          kind: 'content',
          bytes: bytes === undefined ? null : bytes.slice(offset, offset + length),
        }
      }
      case 'write':
        this.change(operation.file, operation.position + operation.bytes.length).set(
          operation.bytes,
          operation.position,
        )
        return DONE
      case 'resize':
        this.files.set(
          operation.file,
          this.change(operation.file, operation.size).slice(0, operation.size),
        )
        return DONE
      case 'replace':
        this.files.set(operation.file, operation.bytes)
        return DONE
      case 'delete':
        this.files.delete(operation.file)
        return DONE
      case 'sync':
        this.change(operation.file, 0)
        return DONE
      case 'rename':
      case 'setAside':
        throw new Error('not in the property')
    }
  }

  private change(file: string, length: number): Uint8Array {
    const old = this.files.get(file) ?? bytesOf()
    const bytes = new Uint8Array(Math.max(old.length, length))
    bytes.set(old)
    this.files.set(file, bytes)
    return bytes
  }
}

const file = fc.constantFrom('log/log.1', 'log/log.2', 'snap/snapshot.1', 'snap/currentEpoch')
const small = fc.integer({ min: 0, max: 40 })
const bytes = fc.uint8Array({ minLength: 1, maxLength: 20 })
const operations: fc.Arbitrary<DiskOperation> = fc.oneof(
  fc.record({ kind: fc.constant('list' as const) }),
  fc.record({ kind: fc.constant('read' as const), file }),
  fc.record({ kind: fc.constant('read' as const), file, offset: small, length: small }),
  fc.record({ kind: fc.constant('write' as const), file, position: small, bytes }),
  fc.record({ kind: fc.constant('resize' as const), file, size: small }),
  fc.record({ kind: fc.constant('replace' as const), file, bytes }),
  fc.record({ kind: fc.constant('delete' as const), file }),
)

/** The suite; `createDisk` makes an empty disk. */
export function describeDisk(name: string, createDisk: () => DiskUnderTest): void {
  describe(`${name} keeps the contract of a disk`, () => {
    it('gives the same results as a map of files, for any sequence of operations', async () => {
      await fc.assert(
        fc.asyncProperty(fc.array(operations, { maxLength: 25 }), async (sequence) => {
          const model = new Model()
          const disk = createDisk()
          try {
            const answers: Promise<DiskResult>[] = []
            for (const operation of sequence) {
              const reads = operation.kind === 'list' || operation.kind === 'read'
              if (reads) await Promise.all(answers)
              answers.push(disk.perform(operation))
              if (reads) await answers.at(-1)
            }
            expect((await Promise.all(answers)).map(sorted)).toEqual(
              sequence.map((operation) => sorted(model.perform(operation))),
            )
          } finally {
            disk.dispose()
          }
        }),
        { numRuns: 60 },
      )
    })

    it('returns what was written, after a sync and a rename', async () => {
      const disk = createDisk()
      await disk.perform({
        kind: 'write',
        file: 'snap/unfinished.5',
        position: 0,
        bytes: bytesOf(1, 2, 3),
      })
      expect(await disk.perform({ kind: 'sync', file: 'snap/unfinished.5' })).toEqual(DONE)
      expect(
        await disk.perform({ kind: 'rename', file: 'snap/unfinished.5', to: 'snap/snapshot.5' }),
      ).toEqual(DONE)
      expect(await disk.perform({ kind: 'read', file: 'snap/unfinished.5' })).toEqual({
        kind: 'content',
        bytes: null,
      })
      expect(await disk.perform({ kind: 'read', file: 'snap/snapshot.5' })).toEqual({
        kind: 'content',
        bytes: bytesOf(1, 2, 3),
      })
      disk.dispose()
    })

    it('keeps a file under another name when it is set aside or replaced', async () => {
      const disk = createDisk()
      for (const [file, value] of [
        ['snap/new', 1],
        ['snap/snapshot.5', 2],
        ['log/log.1', 3],
      ] as const) {
        await disk.perform({ kind: 'replace', file, bytes: bytesOf(value) })
      }
      const former = 'snap/replaced.snapshot.5'
      expect(
        await disk.perform({ kind: 'rename', file: 'snap/new', to: 'snap/snapshot.5', former }),
      ).toEqual(DONE)
      await disk.perform({ kind: 'replace', file: 'snap/new', bytes: bytesOf(4) })
      expect(
        await disk.perform({
          kind: 'rename',
          file: 'snap/new',
          to: 'snap/snapshot.6',
          former: 'snap/none',
        }),
      ).toEqual(DONE)
      expect(
        await disk.perform({ kind: 'setAside', file: 'log/log.1', to: 'log/replaced.log.1' }),
      ).toEqual(DONE)
      expect(
        await disk.perform({ kind: 'setAside', file: 'log/log.2', to: 'log/replaced.log.2' }),
      ).toEqual(DONE)
      const left = [
        ['snap/snapshot.5', 1],
        [former, 2],
        ['log/replaced.log.1', 3],
        ['snap/snapshot.6', 4],
      ] as const
      for (const [file, value] of left)
        expect(await disk.perform({ kind: 'read', file })).toEqual({
          kind: 'content',
          bytes: bytesOf(value),
        })
      expect(sorted(await disk.perform({ kind: 'list' }))).toMatchObject({
        files: { length: left.length },
      })
      disk.dispose()
    })

    it('creates a new file when a renamed or deleted name is written again', async () => {
      const disk = createDisk()
      const write = (value: number) =>
        disk.perform({ kind: 'write', file: 'snap/a', position: 0, bytes: bytesOf(value) })
      await write(1)
      await disk.perform({ kind: 'sync', file: 'snap/a' })
      await disk.perform({ kind: 'rename', file: 'snap/a', to: 'snap/b' })
      await write(2)
      await disk.perform({ kind: 'delete', file: 'snap/a' })
      await write(3)
      expect(await disk.perform({ kind: 'read', file: 'snap/a' })).toEqual({
        kind: 'content',
        bytes: bytesOf(3),
      })
      expect(await disk.perform({ kind: 'read', file: 'snap/b' })).toEqual({
        kind: 'content',
        bytes: bytesOf(1),
      })
      disk.dispose()
    })
  })
}

/** The order of a listing does not matter. */
function sorted(result: DiskResult): DiskResult {
  if (result.kind !== 'listing') return result
  return {
    kind: 'listing',
    files: [...result.files].sort((a: DiskFile, b: DiskFile) => (a.name < b.name ? -1 : 1)),
  }
}
