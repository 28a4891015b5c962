import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { copyBytes, fromHex, hexOf, intAt, longAt, putInt } from '../../src/kernel/index.ts'

describe('bytes', () => {
  it('longAt does not mix up numbers that share a half', () => {
    const bytes = new Uint8Array(8)
    for (const value of [
      0n,
      1n << 32n,
      0n,
      64n,
      -1n,
      0xffffffffn,
      -1n,
      63n,
      (1n << 32n) + 63n,
      63n,
    ]) {
      new DataView(bytes.buffer).setBigInt64(0, value)
      expect(longAt(bytes, 0)).toBe(value)
    }
  })

  const seeded = { seed: 1 }

  it('reads and writes integers like a DataView', () => {
    const agrees = fc.property(
      fc.uint8Array({ minLength: 16, maxLength: 16 }),
      fc.nat(8),
      fc.integer(),
      (bytes, at, value) => {
        const view = new DataView(bytes.buffer)
        expect(longAt(bytes, at)).toBe(view.getBigInt64(at))
        putInt(bytes, at, value)
        expect([view.getInt32(at), intAt(bytes, at)]).toEqual([value, value])
      },
    )
    fc.assert(agrees, seeded)
  })

  it('copies any range, independently of the original', () => {
    for (const start of [0, 1, 7]) {
      for (let end = start; end <= 100; end++) {
        const bytes = Uint8Array.from({ length: 100 }, (_, i) => i + 1)
        const [copy, wanted] = [copyBytes(bytes, start, end), bytes.slice(start, end)]
        bytes.fill(0)
        expect(copy).toEqual(wanted)
      }
    }
  })
})

describe('hexadecimal', () => {
  it("matches Node's hex, and decodes either case with spaces", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
        const text = Buffer.from(bytes).toString('hex')
        expect(hexOf(bytes)).toBe(text)
        expect(fromHex(text)).toEqual(bytes)
        expect(fromHex(text.toUpperCase().replace(/../g, '$& '))).toEqual(bytes)
      }),
    )
  })
})
