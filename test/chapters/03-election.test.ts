import { describe, expect, it } from 'vitest'
import { ask } from '../../chapters/03-election/question.ts'
import { scenesOf } from '../../chapters/support/quotations.ts'
import { fileAt } from '../../scripts/book/library.ts'
import { DEMO_TIMEOUT, demoOf } from './demo.ts'

describe('the demo of chapter 03', { timeout: DEMO_TIMEOUT }, () => {
  const { printed } = demoOf('03-election')

  it.each(['1', '2', '5', '-7'])(
    'elects the best log, but a dead server if a rule is missing: seed %s',
    async (seed) => {
      const [, scene, first, poll, late, noRounds, rounds, hearsay, checked, connections] =
        scenesOf(await printed(`--seed ${seed}`))
      // The scene shows both halves of its rule, and nothing else.
      expect(scene?.replaceAll('\n', ' ')).toMatch(
        /Answer: s2\. .* breaks the tie.*Answer: s1\. .* a later epoch/,
      )
      // A vote has one form, in the messages and in the notes.
      for (const vote of `${scene}\n${poll}`.match(/[►◄].*LOOKING: .*/g)!)
        expect(vote).toMatch(/LOOKING: s\d \(epoch \d, zxid 0x\w+\),/)
      expect(poll).toMatch(/votes for s2 \(epoch 1, zxid/)
      expect(first).toMatch(/highest number +s3 +no server +IS FREE: the sale is lost\n/)
      expect(first).toMatch(/with a check +none +s1, [1-9]\d* times +no server answers\n/)
      expect(first).toMatch(/epoch, zxid, number +s1 +no server +is Ben's/)
      expect(roles(poll)).toEqual({ 1: 'LEADING', 2: 'FOLLOWING', 3: 'FOLLOWING' })
      expect(poll).toMatch(/s3 sees a quorum for s3/)
      expect(roles(late)).toEqual({ 3: 'FOLLOWING' })
      expect(roles(noRounds)).toEqual({ 1: 'FOLLOWING', 2: 'FOLLOWING' })
      expect(roles(rounds)).toEqual({ 1: 'FOLLOWING', 2: 'LEADING' })
      expect([roles(hearsay), roles(checked)]).toEqual([{ 1: 'FOLLOWING' }, {}])
      expect(checked).toContain('s1 does not follow s5')
      expect(connections).toMatch(
        /s1 has the smaller number, and waits[\s\S]*s2 has the larger number, and calls/,
      )
    },
  )

  it.each(['14', '21'])('plays to its end, and names every server: seed %s', async (seed) => {
    const output = await printed(`--seed ${seed}`)

    expect(output).toMatch(/highest number +s3 +no server +IS FREE/)
    expect(output).not.toContain('undefined')
  })

  it('shows that finalizeWait finds the best log, and that backoff saves messages', async () => {
    const scenes = scenesOf(await printed())
    const shares = [...(scenes[10] ?? '').matchAll(/ms +(\d+) %/g)].map(([, share]) =>
      Number(share),
    )
    expect(shares[0]).toBeLessThan(80)
    expect(shares.at(-1)).toBe(100)
    const rows = [...(scenes[11] ?? '').matchAll(/^ {2}\d +[2-4] +(\d+) +(\d+)$/gm)]
    expect(rows).toHaveLength(3)
    for (const [, backingOff, asking] of rows)
      expect(Number(asking)).toBeGreaterThan(5 * Number(backingOff))
  })
})

describe('the question of chapter 03', () => {
  it('has each of its choices as the answer for some seed', () => {
    const answers = new Set(Array.from({ length: 300 }, (_, seed) => ask(BigInt(seed)).answer))
    expect(answers.size).toBe(10)
  })

  it('is about the epoch, the log and the number', () => {
    const reasons = Array.from({ length: 100 }, (_, seed) => ask(BigInt(seed)).because).join('\n')
    for (const reason of [
      'is the only running server that has entered epoch',
      'has the highest zxid',
      'the largest server number wins',
    ])
      expect(reasons).toContain(reason)
  })
})

/** The final role of each server in a scene, by its number. */
function roles(scene = ''): Record<string, string> {
  return Object.fromEntries(
    [...scene.matchAll(/s(\d) is (LEADING|FOLLOWING)/gi)].map(([, sid, role]) => [sid, role]),
  )
}

it('the picture of the overlap claims no more than chapter 03 proves', () => {
  expect(fileAt('diagrams/ideas-overlap.svg')).not.toContain('The winner of an election has')
})
