/** The sections "On your own servers" are true. Each number here is that of a step on the page. */
import { expect, it } from 'vitest'
import { CAN_PAUSE } from '../../src/cli/processes.ts'
import { until } from '../../tools/servers.ts'
import { Reader } from './own-servers.ts'

it('01: five servers lose their quorum, and regain it', async () => {
  await using reader = new Reader('01-quorums')
  expect(reader.steps).toHaveLength(11)

  for (const step of [1, 2, 3]) {
    await reader.follow(step)
    await reader.settles()
  }
  await reader.follow(4)
  await reader.sees('B', 'Created /seat-1')
  await reader.outputOf('B')

  await reader.follow(5)
  await reader.sees('A', 'no quorum')
  await reader.seesRole(1, 'looking')
  await reader.follow(6)
  await reader.sees('B', 'ConnectionLoss')

  for (const step of [7, 8, 9]) await reader.follow(step)
  await reader.settles()
  await reader.seesRole(1, 'leader')
  await reader.follow(10)
  await reader.sees('B', 'Ada')

  await reader.follow(11)
  await reader.outputOf('A')
})

// The retry is the page's "begin again", for a leader that steps down just before the last sale.
it.each(['quick', 'slow'])('04: s3 forgets a sale, for a %s reader', { retry: 1 }, async (pace) => {
  await using reader = new Reader('04-zab')
  const log = () => reader.fileAt(/Now open `(.+?)`/.exec(reader.section)![1]!)
  expect(reader.steps).toHaveLength(12)

  await reader.follow(1)
  await reader.settles()
  await reader.follow(2)
  expect(await reader.outputOf('B')).toContain('Created /seat-1')

  await reader.follow(3)
  await reader.settles()
  await reader.seesRole(3, 'leader')
  await reader.follow(4)
  expect(await reader.outputOf('B')).toContain('Created /seat-2')

  await reader.follow(5)
  await reader.sees('B', 'Cleo is ready')
  await reader.follow(6)
  await reader.sees('B', 'CONNECTIONLOSS')
  await reader.follow(7)
  await reader.follow(8)
  await reader.sees('B', 'create /seat-3')

  await reader.follow(9)
  await reader.follow(10)
  await reader.seesRole(1, 'leader')
  if (pace === 'slow') await until('an old session expires', () => log().includes('has expired'))

  await reader.follow(11)
  await reader.seesRole(3, 'follower')
  await reader.follow(12)
  await reader.sees('B', '[seat-1, seat-2, zookeeper]')

  const quotations = [...reader.section.matchAll(/^\* .*`(.+?)`/gm)].map(([, text]) => text!)
  expect(quotations).toHaveLength(3)
  for (const quotation of quotations) expect(log()).toContain(quotation)

  const [, method] = /log of s3 ends at \w+: the leader sends (\w+)/.exec(log())!
  expect(method).toBe(pace === 'slow' ? 'SNAP' : 'TRUNC')
  expect(reader.section).toContain(`the leader sends ${method}`)
})

it('06: a session survives its server, and later expires', async () => {
  await using reader = new Reader('06-sessions')
  expect(reader.steps).toHaveLength(10)

  for (const step of [1, 2]) {
    await reader.follow(step)
    await reader.settles()
  }
  await reader.follow(3)
  await reader.waitsFor('B', 'SyncConnected')
  await reader.follow(4)
  await reader.waitsFor('B', 'Created /hold-7')

  await reader.follow(5)
  await reader.seesRole(2, 'follower')
  await reader.follow(6)
  await reader.sees('B', 'Disconnected')
  await reader.sees('B', 'SyncConnected')

  await reader.follow(7)
  await reader.follow(8)
  const stat = await reader.sees('C', 'ephemeralOwner')
  const [, session] = /ephemeralOwner = (\w+)/.exec(stat)!

  await reader.follow(9)
  await reader.sees('C', 'NodeDeleted')
  await reader.sees('B', 'Expired')

  const logOf = (sid: number) => reader.fileAt(`data/5-servers/server.${sid}/server.log`)
  const deciders = [1, 2, 3, 4, 5].filter((sid) => logOf(sid).includes(`${session} has expired`))
  expect(deciders).toHaveLength(1)
  await reader.seesRole(deciders[0]!, 'leader')

  await reader.follow(10)
  await reader.outputOf('A')
})

it('09: a lock passes on when its holder is killed', async () => {
  await using reader = new Reader('09-recipes')
  const tokenIn = (output: string) => BigInt(/token (\w+)/.exec(output)![1]!)
  expect(reader.steps).toHaveLength(8)

  await reader.follow(1)
  await reader.settles()
  await reader.follow(2)
  const first = await reader.sees('B', 'Holding the lock')

  // The program says that it waits just before it joins the queue.
  await reader.follow(3)
  await reader.sees('C', 'Waiting for the lock')
  await until('both are in the queue', async () => {
    await reader.follow(4)
    return (await reader.outputOf('D')).includes(', n-')
  })
  await reader.sees('D', '[n-0000000000, n-0000000001]')

  await reader.follow(5)
  const second = await reader.sees('C', 'Holding the lock')
  expect(tokenIn(second)).toBeGreaterThan(tokenIn(first))
  await reader.follow(6)
  await reader.sees('D', '[n-0000000001]')

  await reader.follow(7)
  await reader.follow(8)
  await reader.outputOf('A')
})

it.skipIf(!CAN_PAUSE)('09: a frozen holder learns that it has lost the lock', async () => {
  await using reader = new Reader('09-recipes')
  await reader.follow(1)
  await reader.settles()
  await reader.follow(2)
  await reader.sees('B', 'Holding the lock')

  reader.signal('B', 'SIGSTOP')
  await reader.follow(3)
  await reader.waitsFor('C', 'Holding the lock')
  reader.signal('B', 'SIGCONT')

  expect(await reader.outputOf('B')).toMatch(/the lock is lost\.\n$/)
})

it('10: a follower of the small ZooKeeper gives up, and then leads', async () => {
  await using reader = new Reader('10-ensemble')
  expect(reader.steps).toHaveLength(8)

  await reader.follow(1)
  await reader.settles()
  await reader.follow(2)
  await reader.sees('B', 'Created /seat-1')
  await reader.outputOf('B')

  await reader.follow(3)
  await reader.settles()
  await reader.seesRole(3, 'leader')
  await reader.follow(4)
  expect(await reader.outputOf('B')).toContain('Created /seat-2')

  await reader.follow(5)
  await reader.seesRole(1, 'looking')
  await reader.follow(6)
  await reader.seesRole(1, 'leader')
  await reader.seesRole(2, 'follower')
  await reader.follow(7)
  await reader.sees('B', 'Ben')

  await reader.follow(8)
  await reader.outputOf('A')

  const log = reader.fileAt(/Now open `(.+?)`/.exec(reader.section)![1]!)
  const quotations = [...reader.section.matchAll(/^\* `(.+?)`/gm)].map(([, text]) => text)
  expect(quotations).toHaveLength(3)
  expect(log).toMatch(new RegExp(quotations.join('.*'), 's'))
})
