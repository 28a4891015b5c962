import { formatId } from '../../src/kernel/index.ts'
import { initialSessionId, negotiateTimeout } from '../../src/sessions/session-id.ts'
import { combinations, same } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

const SIDS = [1n, 2n, 3n, 127n, 128n, 200n, 255n]
const TIMES = [0, 1, 999, 65_536, 2 ** 39, 2 ** 40 - 1]

export const checks: Checks = {
  'the top byte of an id is the server’s number'() {
    for (const [sid, elapsed] of combinations(SIDS, TIMES)) {
      const id = initialSessionId(sid, elapsed)
      same(BigInt.asUintN(64, id) >> 56n, sid, {
        given:
          `server ${sid} starts when its clock shows ${elapsed} ms, ` +
          `and its first id is ${show(id)}: what is the top byte?`,
        because: 'this byte ensures that different servers generate different ids',
      })
    }
  },

  'the top byte is followed by forty bits from the clock and then sixteen zero bits'() {
    for (const [sid, elapsed] of combinations([1n, 2n, 200n], TIMES)) {
      const id = initialSessionId(sid, elapsed)
      const given =
        `server ${sid} starts when its clock shows ${elapsed} ms, ` +
        `and its first id is ${show(id)}`
      same((BigInt.asUintN(56, id) >> 16n) as bigint, BigInt(elapsed), {
        given: `${given}: what are the forty bits after the top byte?`,
      })
      if (id !== -(1n << 63n) + 1n)
        same(BigInt.asUintN(16, id), 0n, {
          given: `${given}: what are the lowest sixteen bits?`,
          because: 'these bits are a counter that starts at 0',
        })
    }
  },

  'the time is truncated to forty bits, so it cannot overwrite the server’s number'() {
    for (const [sid, elapsed] of combinations(
      [1n, 3n, 200n],
      [2 ** 40, 2 ** 40 + 5, 2 ** 41 + 7, 2 ** 45],
    )) {
      same(show(initialSessionId(sid, elapsed)), show(idOf(sid, elapsed)), {
        given:
          `server ${sid} starts when its clock shows ${elapsed} ms, ` +
          'a value that does not fit in forty bits',
      })
    }
  },

  'fractions of a millisecond are dropped'() {
    same(show(initialSessionId(1n, 12.75)), show(idOf(1n, 12)), {
      given: 'server 1 starts when its clock shows 12.75 ms',
      because:
        'the clock shows fractions of a millisecond, but an id contains only whole milliseconds',
    })
    same(show(initialSessionId(1n, 0.4)), show(idOf(1n, 0)), {
      given: 'server 1 starts when its clock shows 0.4 ms',
    })
  },

  'the id is a signed 64-bit number'() {
    for (const [sid, elapsed] of combinations([...SIDS, 256n, 257n, 1000n], TIMES)) {
      const id = initialSessionId(sid, elapsed)
      // As decimal numbers: in hexadecimal both look the same.
      same(String(id), String(BigInt.asIntN(64, id)), {
        given: `server ${sid} starts when its clock shows ${elapsed} ms`,
        because: 'on the network and in files, an id is a signed 64-bit number',
      })
    }
  },

  'servers 1 and 257 generate the same ids, because their numbers have the same lowest byte'() {
    for (const elapsed of TIMES) {
      same(show(initialSessionId(257n, elapsed)), show(initialSessionId(1n, elapsed)), {
        given: `servers 1 and 257 start when their clocks show ${elapsed} ms`,
        because: 'only the lowest byte of the server’s number fits into the id',
      })
    }
  },

  'the value reserved for containers is never used as a session id'() {
    same(show(initialSessionId(128n, 0)), show(-(1n << 63n) + 1n), {
      given: 'server 128 starts when its clock shows 0 ms',
      because:
        'the value 0x8000000000000000 is reserved for containers, ' +
        'so the server starts with the next number',
    })
    same(show(initialSessionId(128n, 1)), show(idOf(128n, 1)), {
      given: 'server 128 starts when its clock shows 1 ms',
    })
  },

  'a client gets the timeout that it asks for, within the server’s limits'() {
    for (const [asked, expected] of [
      [0, 4000],
      [3999, 4000],
      [4000, 4000],
      [10_000, 10_000],
      [40_000, 40_000],
      [40_001, 40_000],
      [-5, 4000],
    ] as const) {
      same(negotiateTimeout(asked, 4000, 40_000), expected, {
        given:
          'the server allows timeouts from 4000 to 40000 ms, ' +
          `and the client asks for ${asked} ms`,
      })
    }
  },
}

/** The expected id, computed independently with strings of bits. */
function idOf(sid: bigint, elapsed: number): bigint {
  const bits = (value: bigint, width: number) =>
    BigInt.asUintN(width, value).toString(2).padStart(width, '0')
  return BigInt.asIntN(
    64,
    BigInt(`0b${bits(sid, 8)}${bits(BigInt(Math.floor(elapsed)), 40)}${'0'.repeat(16)}`),
  )
}

function show(id: bigint): string {
  return formatId(id)
}
