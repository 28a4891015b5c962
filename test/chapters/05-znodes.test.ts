import { describe, expect, it } from 'vitest'
import { ask } from '../../chapters/05-znodes/question.ts'
import { Outputs } from '../../scripts/book/outputs.ts'
import { startEnsemble } from '../../src/testing.ts'
import { DEMO_TIMEOUT, demoOf } from './demo.ts'

const { scenes } = demoOf('05-znodes')

/** The columns of the servers in the last table of a scene, times left out. */
function servers(scene: string | undefined): string[][] {
  const table = (scene ?? '').split('\n\n').at(-1) ?? ''
  const rows = table
    .split('\n')
    .slice(1)
    .filter((row) => !row.includes('created at'))
    .map((row) => row.trim().split(/ {2,}/).slice(1))
  return [0, 1, 2].map((column) => rows.map((row) => row[column] as string))
}

describe('chapter 05', () => {
  it.each([1, 2, 3])(
    'shows that replaying requests diverges, and replaying transactions does not: seed %i',
    async (seed) => {
      const [, , first, rule] = await scenes(`--seed ${seed}`)
      const [s1, s2, s3] = servers(first)
      expect(s1).toEqual(s2)
      expect(s3).not.toEqual(s1)
      expect(s3?.filter((owner) => owner === 'Ada')).toHaveLength(2)
      const [leader, ...others] = servers(rule)
      expect(leader?.slice(0, 3)).toEqual(['"38" version 2', 'Ada', 'Ben'])
      expect(others).toEqual([leader, leader])
    },
  )

  it('loses an update only if the leader ignores outstanding changes', async () => {
    const underWay = (await scenes('--seed 1'))[6] ?? ''
    const [careful = '', forgetful = ''] = underWay.split(
      'sent to a leader that looks only at its tree',
    )
    expect(careful.match(/error BADVERSION/g)).toHaveLength(2)
    expect(careful).toContain('then /free is "38", version 2')
    expect(forgetful.match(/→ setData \/free "39", version 1/g)).toHaveLength(2)
  })

  it('asks varied questions whose answer is among the choices', () => {
    const questions = Array.from({ length: 40 }, (_, seed) => ask(BigInt(seed)))
    expect(questions.filter(({ choices, answer }) => !choices?.includes(answer))).toEqual([])
    expect(new Set(questions.map(({ answer }) => answer)).size).toBeGreaterThan(3)
    expect(questions.every(({ choices = [] }) => choices.length > 1)).toBe(true)
  })
})

it('the listed client works on a real server, also twice', { timeout: DEMO_TIMEOUT }, async () => {
  await using ensemble = await startEnsemble({ servers: 1 })
  const command = `npx tsx chapters/05-znodes/client.ts ${ensemble.connectString}`
  const success = { status: 0, stdout: '39 tickets are left\n' }

  expect(await new Outputs().run(command)).toMatchObject(success)
  expect(await new Outputs().run(command)).toMatchObject(success)
})
