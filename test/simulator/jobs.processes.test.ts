import { spawnSync } from 'node:child_process'
import { expect, it } from 'vitest'

function simulate(...args: string[]) {
  const command = [
    '--import',
    'tsx',
    'scripts/simulate.ts',
    '--minutes',
    '0.05',
    '--no-picture',
    ...args,
  ]
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' })
  return {
    status,
    told: stdout.replace(/.* seeds per second\.\n/, ''),
    complaint: stderr.replace(/.* seeds\/s, .*\n/g, ''),
  }
}

it('several jobs stop at the same first violation as one job, with the same sums', () => {
  const lying = ['--from', '3', '--seeds', '40', '--lie', '300', '--interval', '500']
  const alone = simulate(...lying, '--jobs', '1')
  expect(alone).toMatchObject({
    status: 1,
    told: expect.stringMatching(/Seeds 3 to ([4-9]|\d\d): 1 with violations/),
    complaint: '',
  })
  expect(simulate(...lying, '--jobs', '2')).toEqual(alone)
})

it('rejects an invalid number of jobs', () => {
  expect(simulate('--jobs', '0')).toMatchObject({
    status: 1,
    complaint: 'error: --jobs 0: expected at least 1\n',
  })
})
