import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const TIME = '(BigInt(Math.floor(elapsed)) & 0xff_ffff_ffffn) << 16n'
const ID = 'BigInt.asIntN(64, (sid << 56n) | time)'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'clock-into-the-top-byte',
    tempts:
      'The clock fits into forty bits for 34 years, so a mask seems unnecessary. ' +
      'But a clock that starts in 1970 does not fit (ZOOKEEPER-1622).',
    caughtBy: 'the time is truncated to forty bits, so it cannot overwrite the server’s number',
    edits: [[TIME, 'BigInt(Math.floor(elapsed)) << 16n']],
  },
  {
    name: 'no-room-for-counting',
    tempts:
      'It is simplest to put the clock into the lowest bits. ' +
      'But new sessions then get the ids that a restarted server will use.',
    caughtBy: 'the top byte is followed by forty bits from the clock and then sixteen zero bits',
    edits: [[TIME, TIME.replace('<< 16n', '<< 0n')]],
  },
  {
    name: 'unsigned',
    tempts:
      'A bigint has no sign bit, so the large number looks right until it is written as a long.',
    caughtBy: 'the id is a signed 64-bit number',
    edits: [[ID, ID.replace('asIntN', 'asUintN')]],
  },
  {
    name: 'whole-sid-on-top',
    tempts:
      'Server ids are usually small, so a mask seems unnecessary. ' +
      'But the id of server 257 does not fit into one byte.',
    caughtBy: 'the id is a signed 64-bit number',
    edits: [[ID, '(sid << 56n) | time']],
  },
  {
    name: 'container-mark-given',
    tempts:
      'One reserved number among 2^64 seems unreachable. ' +
      'But server 128 produces it in its first millisecond.',
    caughtBy: 'the value reserved for containers is never used as a session id',
    edits: [['return id === CONTAINER_OWNER ? id + 1n : id', 'return id']],
  },
  {
    name: 'sid-at-the-bottom',
    tempts:
      'With the time first, ids sort by age. ' +
      'But counting upwards then runs into the ids of the next server.',
    caughtBy: 'the top byte of an id is the server’s number',
    edits: [[ID, 'BigInt.asIntN(64, (time << 8n) | BigInt.asUintN(8, sid))']],
  },
  {
    name: 'clock-rounded',
    tempts: 'It is natural to round a fractional time. But it must be rounded down.',
    caughtBy: 'fractions of a millisecond are dropped',
    edits: [['Math.floor(elapsed)', 'Math.round(elapsed)']],
  },
  {
    name: 'limits-crossed',
    tempts: 'It is easy to swap `min` and `max` when clamping a value.',
    caughtBy: 'a client gets the timeout that it asks for, within the server’s limits',
    edits: [['Math.min(Math.max(asked, min), max)', 'Math.max(Math.min(asked, min), max)']],
    visibleIn: 'random worlds',
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'multiplies',
    how: 'It multiplies each part by a power of two instead of shifting it.',
    bodies: {
      initialSessionId: `
        const clock = BigInt(Math.floor(elapsed)) % 2n ** 40n
        const whole = BigInt.asUintN(8, sid) * 2n ** 56n + clock * 2n ** 16n
        const id = BigInt.asIntN(64, whole)
        return id === -(2n ** 63n) ? id + 1n : id`,
      negotiateTimeout: 'if (asked < min) return min\nreturn asked > max ? max : asked',
    },
  },
  {
    name: 'shifts-twice',
    how: 'As in Java: it shifts the clock up and down again to cut off the upper bits.',
    bodies: {
      initialSessionId: `
        const clock = BigInt.asUintN(64, BigInt(Math.trunc(elapsed)) << 24n) >> 8n
        const id = BigInt.asIntN(64, clock | (BigInt.asIntN(8, sid) << 56n))
        return id > CONTAINER_OWNER ? id : CONTAINER_OWNER + 1n`,
      negotiateTimeout: 'return Math.max(min, Math.min(max, asked))',
    },
  },
]
