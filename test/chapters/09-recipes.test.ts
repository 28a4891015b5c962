import { describe, expect, it } from 'vitest'
import { lock } from '../../chapters/09-recipes/lock.ts'
import { ask } from '../../chapters/09-recipes/question.ts'
import chapter from '../../chapters/09-recipes.ts'
import type { ScriptEvent } from '../../chapters/support/demo.ts'
import { DEFAULT_CHOICES, playStory } from '../../chapters/support/play.ts'
import { runtime } from '../../chapters/support/runtime.ts'
import { outcomeOf } from '../../chapters/support/story.ts'
import { lock as repairedLock } from '../../exercises/09d/lock.ts'
import { Simulator } from '../../src/simulator/index.ts'
import { DEMO_TIMEOUT, demoOf } from './demo.ts'

describe('chapter 09', { timeout: DEMO_TIMEOUT }, () => {
  const { scenes } = demoOf('09-recipes')

  it('draws the fencing tokens on the printers and the gate', async () => {
    const captions: Record<string, readonly string[]> = {}
    await playStory(chapter.stories(DEFAULT_CHOICES)[0]!, DEFAULT_CHOICES, {
      recorded(step) {
        const event = step.event as ScriptEvent
        if (event.kind === 'caption') captions[event.host] = event.lines
      },
    })
    const tokenOf = (host: string) => captions[host]![0]!.replace('token ', '')
    expect(BigInt(tokenOf('p1'))).toBeLessThan(BigInt(tokenOf('p2')))
    expect(captions['gate']).toEqual([`highest ${tokenOf('p2')}`, 'p1: refused'])
  })

  it.each([1, 2])(
    'shows that each first version fails and the real recipe works: seed %i',
    async (seed) => {
      const [, fenced = '', first = '', lost = '', herd = '', barrier = '', queue = ''] =
        await scenes(`--seed ${seed}`)
      expect(first.match(/ p\d +2$/gm)).toHaveLength(2)
      expect(fenced).toMatch(/ p1 +2 +0x\w+ +refused/)
      expect(lost.match(/^ {2}tries again .*$/gm)).toHaveLength(2)
      expect(lost.match(/^ {2}looks first .*$/gm)).toHaveLength(1)
      expect(herd).toMatch(/all watch the list +5050 +5050 /)
      expect(herd).toMatch(/each watches one +99 +199 /)
      expect(barrier).toMatch(/count the members +waits to leave +waits to enter$/m)
      expect(barrier).toMatch(/use an extra znode +has left +has left$/m)
      const [naive = 0, right = 0] = [...queue.matchAll(/^ {2}\w.*seat.*$/gm)].map(
        ([row]) => new Set(row.match(/seat \d/g)).size,
      )
      expect(naive).toBeLessThan(4)
      expect(right).toBe(4)
    },
  )

  it.each([1, 2])(
    'elects each printer in turn, and ends with two leaders: seed %i',
    async (seed) => {
      const election = (await scenes(`--seed ${seed}`)).at(-1)!
      const prints = [...election.matchAll(/(p\d) +prints, with token (\w+)/g)]
      const [newToken, oldToken] = prints.map(([, , token]) => BigInt(token!))

      expect(election.match(/p\d(?= +leads)/g)).toEqual(['p1', 'p2', 'p3'])
      expect(election.match(/(?<=tickets to )p\d/g)).toEqual(['p1', 'p2', 'p3'])
      expect(prints.map(([, name]) => name)).toEqual(['p3', 'p2'])
      expect(oldToken).toBeLessThan(newToken!)
    },
  )

  it('asks about readers and writers that wait, and some that do not', () => {
    const questions = Array.from({ length: 60 }, (_, seed) => ask(BigInt(seed)))
    expect(questions.every(({ choices, answer }) => choices?.includes(answer))).toBe(true)
    const waiting = questions.filter(({ answer }) => !answer.startsWith('none')).length
    expect(waiting).toBeGreaterThan(10)
    expect(waiting).toBeLessThan(60)
  })
})

describe('the lock that chapter 09 lists', () => {
  it.each([
    { crashes: 'p1', expected: 'p1 locks, p2 locks, p2 unlocks, p3 locks, p3 unlocks' },
    { crashes: 'p2', expected: 'p1 locks, p1 unlocks, p3 locks, p3 unlocks' },
  ])('serves three contenders in turn if $crashes crashes', ({ crashes, expected }) =>
    new Simulator(runtime, {}).play(async (sim) => {
      await (await sim.client('app')).create('/lock')
      const events: string[] = []
      const tokens: bigint[] = []
      const contend = (name: string) =>
        sim.run(name, async (connect) => {
          const zk = connect()
          const { token, unlock } = await lock(zk, '/lock')
          events.push(`${name} locks`)
          tokens.push(token)
          // The session of a crashed waiter expires meanwhile.
          await zk.sleep(5000)
          events.push(`${name} unlocks`)
          await unlock()
        })

      const programs: Promise<void>[] = []
      for (const name of ['p1', 'p2', 'p3']) {
        programs.push(contend(name))
        await sim.sleep(100)
      }
      sim.process(crashes).kill()
      await Promise.all(programs)

      expect(events.join(', ')).toBe(expected)
      for (const [i, token] of tokens.entries()) expect(token).toBeGreaterThan(tokens[i - 1] ?? 0n)
    }),
  )

  it('neither waits for nor watches a znode that has gone since it read the list', () =>
    new Simulator(runtime, {}).play(async (sim) => {
      const zk = await sim.client('app')
      await zk.create('/lock')
      const first = await lock(zk, '/lock')
      const { children } = await zk.getChildren('/lock')

      // A session's requests run in order, so the delete comes between getChildren and exists.
      const second = lock(zk, '/lock')
      await zk.sync('/lock')
      await first.unlock()
      expect((await second).token).toBeGreaterThan(first.token)

      const removal = zk.removeWatches(`/lock/${children[0]}`)
      expect(await outcomeOf(removal)).toBe('NOWATCHER')
    }))

  it('returns a path with which a multi can check that the lock is still held', () =>
    new Simulator(runtime, {}).play(async (sim) => {
      const zk = await sim.client('app')
      await zk.create('/lock')
      const { path, unlock } = await lock(zk, '/lock')
      const sell = (seat: string) =>
        outcomeOf(zk.transaction().check(path, -1).create(seat).commit())

      expect(await sell('/seat-1')).toBe('ok')
      await unlock()
      expect(await sell('/seat-2')).toBe('NONODE')
    }))

  it.each([
    ['before', lock],
    ['after', repairedLock],
  ])('makes a second task of the same client wait, %s its repair', (_, acquire) =>
    new Simulator(runtime, {}).play(async (sim) => {
      const zk = await sim.client('app')
      await zk.create('/lock')
      const first = await acquire(zk, '/lock')

      const second = acquire(zk, '/lock')
      expect(await Promise.race([second, sim.sleep(1000).then(() => 'waits')])).toBe('waits')

      await first.unlock()
      expect((await second).token).toBeGreaterThan(first.token)
    }),
  )
})
