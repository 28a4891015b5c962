/** The queue of a world, against a list that is sorted after every change. */
import { describe, expect, it } from 'vitest'
import { Prng } from '../../src/kernel/index.ts'
import { EventQueue } from '../../src/simulator/index.ts'

describe('EventQueue', () => {
  it.each([1n, 2n, 3n])(
    'gives things out by time, and in the order of planning at equal times (seed %s)',
    (seed) => {
      const random = new Prng(seed)
      const queue = new EventQueue<number>()
      const list: { at: number; item: number }[] = []
      for (let item = 0; item < 2000; item++) {
        if (random.below(2) === 0) {
          const at = random.below(8)
          queue.add(at, item)
          list.push({ at, item })
          list.sort((a, b) => a.at - b.at)
        } else expect(queue.take()).toBe(list.shift()?.item)
        expect([queue.size, queue.nextAt]).toEqual([list.length, list[0]?.at])
      }
    },
  )
})
