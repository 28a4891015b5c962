import { describe, expect, it } from 'vitest'
import { ownCopy } from '../../src/tree/own-copy.ts'

describe('the data of znodes', () => {
  it('stay as they were, whatever their length, and keep at most 1 KiB or their own length alive', () => {
    const frame = new Uint8Array(4096)
    const copies = Array.from({ length: 2000 }, (_, length) =>
      ownCopy(frame.fill(length).subarray(1, 1 + length)),
    )
    frame.fill(0)
    for (const [length, copy] of copies.entries()) {
      expect(Buffer.alloc(length, length & 255).equals(copy as Uint8Array)).toBe(true)
      expect(copy?.buffer.byteLength).toBeLessThanOrEqual(
        length > 64 && length <= 256 ? 1024 : length,
      )
    }
  })
})
