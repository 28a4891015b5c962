import { expect, it } from 'vitest'
import { SnapshotThrottle } from '../../src/node/disk/snapshot-throttle.ts'

function pauses(isLogBusy: boolean, times: readonly number[]): number[] {
  const throttle = new SnapshotThrottle()
  return times.map((now) => throttle.pauseBefore(isLogBusy, now))
}

it('keeps the chunks of a snapshot 4 ms apart while the log is busy', () => {
  expect(pauses(true, [1000, 1001, 1005, 5000])).toEqual([0, 3, 3, 0])
})

it('does not slow down a snapshot while the log is idle', () => {
  expect(pauses(false, [1000, 1001, 1002])).toEqual([0, 0, 0])
})
