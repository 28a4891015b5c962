/** Repeated waits with a time limit, for a watch that never fires. */
import { expect, it, vi } from 'vitest'
import { untilFired } from '../../src/recipes/waiting.ts'

it('many aborted waits for one watch attach a single callback to its promise', async () => {
  const idle = new Promise<void>(() => undefined)
  const then = vi.spyOn(idle, 'then')
  for (let i = 0; i < 3; i++) {
    const stop = new AbortController()
    const waiting = untilFired([idle], { signal: stop.signal })
    stop.abort(new Error('enough'))
    await expect(waiting).rejects.toThrow('enough')
  }
  expect(then).toHaveBeenCalledTimes(1)
})

it('a watch wakes all waiters, including those that come after it has fired', async () => {
  let fire = () => {}
  const watch = new Promise<void>((resolve) => {
    fire = resolve
  })
  const both = [untilFired([watch]), untilFired([new Promise(() => undefined), watch])]
  fire()
  await Promise.all(both)
  await untilFired([watch])
})
