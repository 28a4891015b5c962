import fc from 'fast-check'
import { expect, it } from 'vitest'
import { Prng, Queue, ShortLivedMap, takeAll } from '../../src/kernel/index.ts'

it('a short-lived map holds what a Map holds, across many renewals', () => {
  const random = new Prng(1n)
  const [ours, plain] = [new ShortLivedMap<number, number>(), new Map<number, number>()]
  for (let step = 0; step < 20_000; step++) {
    const key = random.below(40)
    const isAdded = random.below(2) === 0
    for (const map of [ours, plain]) isAdded ? map.set(key, step) : map.delete(key)
    const other = random.below(40)
    expect([ours.size, ours.get(key), ours.get(other)]).toEqual([
      plain.size,
      plain.get(key),
      plain.get(other),
    ])
  }
})

it('Queue returns its oldest and newest element like an array', () => {
  const actions = fc.array(fc.constantFrom('push', 'push', 'shift', 'pop'), { size: 'large' })
  const agrees = fc.property(actions, (steps) => {
    const [ours, plain] = [new Queue<number>(), [] as number[]]
    for (const [i, step] of steps.entries()) {
      if (step === 'push') for (const queue of [ours, plain]) queue.push(i)
      else expect(ours[step]()).toBe(plain[step]())
    }
    expect(ours.toArray()).toEqual(plain)
  })
  fc.assert(agrees, { seed: 1 })
})

it('takeAll moves the elements into a new array, and the old one can be filled again', () => {
  const items = [1, 2, 3]
  const taken = takeAll(items)
  items.push(4)
  expect([taken, items]).toEqual([[1, 2, 3], [4]])
})
