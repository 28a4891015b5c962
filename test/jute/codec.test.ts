import fc from 'fast-check'
import { afterEach, expect, it, vi } from 'vitest'
import {
  boolean,
  buffer,
  decode,
  encode,
  int,
  JuteError,
  long,
  record,
  ustring,
  vector,
} from '../../src/jute/index.ts'
import { unrolled } from '../../src/jute/unrolled.ts'

afterEach(() => vi.unstubAllGlobals())

const declare = () =>
  record({
    id: long,
    'a "name"': ustring,
    data: buffer,
    parts: vector(record({ size: int, last: boolean })),
  })

/** As under a security policy, or with --disallow-code-generation-from-strings. */
function forbidCodeFromText() {
  vi.stubGlobal(
    'Function',
    class {
      constructor() {
        throw new EvalError('Code generation from strings disallowed for this context')
      }
    },
  )
}

it('a record has the same bytes and values whether or not its loops may be unrolled', () => {
  const fast = declare()
  expect(unrolled([], [])).not.toBeNull()
  forbidCodeFromText()
  const [refused, looping] = [unrolled([], []), declare()]
  vi.unstubAllGlobals()
  expect(refused).toBeNull()
  const values = fc.record({
    id: fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
    'a "name"': fc.oneof(
      fc.string({ maxLength: 70, size: 'max' }),
      fc.string({ unit: 'grapheme', maxLength: 30 }),
    ),
    data: fc.option(fc.uint8Array()),
    parts: fc.array(fc.record({ size: fc.integer(), last: fc.boolean() })),
  })
  const agree = fc.property(values, (value) => {
    const bytes = encode(fast, value)
    expect(bytes).toEqual(encode(looping, value))
    expect(new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(0)).toBe(value.id)
    for (const codec of [fast, looping]) {
      expect(decode(codec, bytes)).toEqual(value)
      expect(() => decode(codec, bytes.subarray(0, -1))).toThrow(JuteError)
    }
  })
  fc.assert(agree, { seed: 1, numRuns: 300 })
})
