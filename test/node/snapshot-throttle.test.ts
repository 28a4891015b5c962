import { describe, expect, it } from 'vitest'
import { SnapshotThrottle } from '../../src/node/disk/snapshot-throttle.ts'

const PIECE = 1 << 16
/** How long it takes to write a chunk and to make the next, in ms. */
const WORK = 1

/**
 * How many MB per second a snapshot grows beside a log that grows by `logSpeed`. The time is made
 * up.
 */
function snapshotSpeed(logSpeed: number, isLogBusy = true): number {
  const pace = new SnapshotThrottle()
  const chunks = 1000
  let now = 0
  for (let i = 0; i < chunks; i++) {
    const passed = pace.pauseBefore(PIECE, isLogBusy, now) + WORK
    pace.countLogged(passed * logSpeed * 1000)
    now += passed
  }
  return (chunks * PIECE) / now / 1000
}

describe('the pace of a snapshot', () => {
  it.each([6, 10, 15, 20, 30, 45, 60])(
    'is about a quarter of that of a log of %d MB per second',
    (logSpeed) => {
      expect(snapshotSpeed(logSpeed) / logSpeed).toBeGreaterThanOrEqual(0.249)
      expect(snapshotSpeed(logSpeed) / logSpeed).toBeLessThan(0.3)
    },
  )

  it.each([0, 0.01, 1, 5])(
    'is 1.4 MB per second beside a log of only %d, so that the snapshot ends',
    (logSpeed) => {
      expect(snapshotSpeed(logSpeed)).toBeCloseTo(1.4, 1)
    },
  )

  it.each([70, 1000])('is no more than 16 MB per second beside a log of %d', (logSpeed) => {
    expect(snapshotSpeed(logSpeed)).toBeCloseTo(16.4, 1)
  })

  it('is not slowed down while the log is idle', () => {
    expect(snapshotSpeed(5, false)).toBe(PIECE / WORK / 1000)
  })

  it('lets the first chunk of the next snapshot pass at once', () => {
    const pace = new SnapshotThrottle()
    expect([1000, 1001, 5000].map((now) => pace.pauseBefore(PIECE, true, now))).toEqual([0, 47, 0])
  })
})
