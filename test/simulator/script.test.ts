import { AsyncLocalStorage } from 'node:async_hooks'
import { randomBytes, randomInt, randomUUID } from 'node:crypto'
import { setImmediate as immediate, setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { createClient, retryOnConnectionLoss } from '../../src/index.ts'
import { type Simulation, simulate, withEachFault } from '../../src/testing.ts'

const alone = { servers: 1 }

describe('a script', () => {
  it('sees logs and epochs, and the truncation of a write that no follower got', () =>
    simulate(async (sim) => {
      const old = await sim.leader()
      const zk = await sim.client('app', { servers: [old] })
      await zk.transaction().create('/a', { data: 'x' }).create('/b').commit()
      expect((await zk.getData('/a')).data).toEqual(Buffer.from('x'))
      old.partition()
      zk.create('/lost').catch(() => {})
      await sim.until(() => old.hasLogged('/lost'))
      old.powerOff()
      expect([old.isRunning, old.mode, old.dataOf('/a')]).toEqual([false, null, null])
      expect((await sim.serving()).currentEpoch).toBe(old.currentEpoch + 1)
      old.heal()
      old.start()
      await sim.serving()
      expect([old.mode, old.acceptedEpoch, old.dataOf('/a')]).toEqual(['follower', 2, 'x'])
      expect(old.log.map(({ type, paths }) => [type, ...paths])).toEqual([
        ['createSession'],
        ['multi', '/a', '/b'],
      ])
    }))

  it('expires sessions, and restarts a server cleanly', () =>
    simulate(async (sim) => {
      const zk = createClient(sim.connectString)
      await zk.create('/mine', { mode: 'EPHEMERAL' })
      await sim.server(1).restart()
      expect((await sim.serving()).dataOf('/mine')).toBe('')
      await sim.expireSession(zk.state().sessionId)
      expect(sim.server(1).dataOf('/mine')).toBeNull()
    }, alone))

  it('stops the timers of a program that is paused or killed', () =>
    simulate(async (sim) => {
      let [starts, ticks] = [0, 0]
      const result = sim.run('app', () => {
        starts++
        return new Promise(() => setInterval(() => ticks++, 100))
      })
      const seen: number[] = []
      await sim.sleep(50)
      for (const verb of ['pause', 'resume', 'kill', 'start'] as const) {
        sim.process('app')[verb]()
        await sim.sleep(250)
        seen.push(ticks)
      }
      expect([seen, starts, await result]).toEqual([[0, 3, 3, 5], 2, undefined])
    }, alone))

  it('is told who waits for what, and where', async () => {
    const stuck = simulate(
      async (sim) => {
        void sim.run(
          'ada',
          async (connect) => (await connect().exists('/go', { watch: true })).watch,
        )
        await sim.until(() => false)
      },
      { timeLimit: 3000 },
    )
    await expect(stuck).rejects.toThrow(
      /the script waits until .*script.test.ts:\d+\n {2}ada waits .* exists \/go, with a watch, at .*script.test.ts:\d+/,
    )
  })

  it('is not blamed if the servers have no first leader in time', async () => {
    await expect(simulate(async () => {}, { timeLimit: 1 })).rejects.toThrow(
      /timeLimit\)\n {2}the script has not begun: .* first leader.*\n {2}the servers: s1 not serving/,
    )
  })

  it.each<[RegExp, (sim: Simulation) => unknown, object?]>([
    [/servers: a whole number from 1 to 9/, () => {}, { servers: 10 }],
    [/no option sede:/, () => {}, { sede: 3 }],
    [/no process ben/, (sim) => sim.process('ben')],
    [/s1 is taken/, (sim) => sim.client('s1')],
    [/partition: a server, such as await/, (sim) => sim.partition(sim.leader() as never)],
    [
      /servers: a server, such as await.*Promise/,
      (sim) => sim.client('a', { servers: [sim.leader() as never] }),
    ],
    [/must not be async/, (sim) => sim.until((async () => true) as never)],
    [/give createClient sim.connectString/, () => createClient('127.0.0.1:2181')],
  ])('is refused with %s', async (message, script, options) => {
    await expect(simulate(async (sim) => script(sim), options ?? alone)).rejects.toThrow(message)
  })
})

describe('ordinary code', () => {
  const inProgram = <T>(code: (sim: Simulation) => Promise<T>, seed = 1) =>
    simulate((sim) => sim.run('app', () => code(sim)), { ...alone, seed })

  it('gets simulated timers, which keep their order and their context', () =>
    inProgram(async (sim) => {
      const [begun, storage, order] = [sim.now, new AsyncLocalStorage(), [] as unknown[]]
      await immediate()
      expect(sim.now).toBe(begun)
      clearTimeout(setTimeout(() => order.push('cleared'), 5))
      const refreshed = setTimeout((word) => order.push(word), 30_000, 'refreshed')
      storage.run('stored', () => setTimeout(() => order.push(storage.getStore()), 40_000).unref())
      await sleep(20_000)
      refreshed.refresh()
      await expect(sleep(90_000, 0, { signal: AbortSignal.timeout(40_000) })).rejects.toThrow()
      storage.disable()
      expect(order).toEqual(['stored', 'refreshed'])
      expect(Math.abs(sim.now - begun - 60_000)).toBeLessThan(700)
    }))

  it('gets the same clocks and random numbers beside other runs, and the runner keeps its own', async () => {
    const originals = [Date, Date.now, Math.random, console.log]
    const sample = async () => {
      await sleep(Math.random() * 5000)
      return [
        new Date(),
        performance.now(),
        process.hrtime.bigint(),
        randomUUID(),
        randomBytes(8),
        randomInt(1e9),
        crypto.getRandomValues(new Uint32Array(1)),
      ]
    }
    const [first, before] = [await inProgram(sample), Date.now()]
    const runs = Promise.all([inProgram(sample, 2), inProgram(sample)])
    await immediate()
    expect(Date.now()).toBeGreaterThanOrEqual(before)
    const [other, second] = await runs
    expect(second).toEqual(first)
    for (const [i, value] of other!.entries()) expect(value).not.toEqual(first![i])
    expect([Date, Date.now, Math.random, console.log]).toEqual(originals)
  })
})

describe('the search', () => {
  const ordering = (most: number) => async (sim: Simulation) => {
    const admin = await sim.client('admin')
    await sim.run(
      'ben',
      async (connect) => {
        const zk = connect()
        await retryOnConnectionLoss(zk, () =>
          zk.create('/order-', { mode: 'PERSISTENT_SEQUENTIAL' }),
        )
      },
      { restart: true },
    )
    const orders = (await admin.getChildren('/')).children.length - 1
    if (orders < 1 || orders > most) throw new Error(`saw ${orders} orders`)
  }

  it('names the fault, keeps the stack, and repeats the run', async () => {
    const failure = await withEachFault(ordering(1)).catch((error) => error)
    expect(failure.message).toMatch(
      /^ben lost the reply to create \/order-.*, and then: saw 2 orders/,
    )
    expect(failure.stack).toMatch(/ben#1 lost-reply' }\n +at .*script.test.ts/)
    await expect(withEachFault(ordering(1), { repeat: failure.repeat })).rejects.toThrow(
      failure.message,
    )
  })

  it('passes on every kind of request, and long replies', async () => {
    const script = (sim: Simulation) =>
      sim.run('app', async (connect) => {
        const zk = connect({ auth: [{ scheme: 'digest', auth: 'ada:secret' }] })
        await zk.create('/a', { mode: 'PERSISTENT_WITH_TTL', ttl: 9000, data: 'x'.repeat(500_000) })
        await zk.setACL('/a', (await zk.getACL('/')).acl)
        await zk.multiRead([
          { op: 'getData', path: '/a' },
          { op: 'getChildren', path: '/' },
        ])
        await Promise.all([zk.addWatch('/a'), zk.whoAmI(), zk.getEphemerals(), zk.getConfig()])
        await zk.removeWatches('/a')
        await zk.close()
      })
    expect((await withEachFault(script, { runs: 1 })).requests).toBe(10)
  })

  it('shows the error of a failed multi among the requests', async () => {
    const script = (sim: Simulation) =>
      sim.run('app', (connect) => connect().transaction().create('/a').delete('/b').commit())
    await expect(withEachFault(script)).rejects.toThrow('create /a and delete /b: NONODE')
  })

  it('combines faults', async () => {
    await expect(withEachFault(ordering(2), { faults: ['lost-reply'] })).rejects.toThrow(
      /^ben lost [^;]+; ben lost [^;]+, and then: saw 3/,
    )
  })

  it('keeps to its budget, and says what it left out', async () => {
    let runs = 0
    const report = await withEachFault((sim) => ordering(9)(sim).then(() => runs++), { runs: 20 })
    expect(runs).toBeLessThanOrEqual(20)
    expect(report).toMatchObject({ runs, requests: 1 })
    expect(report.summary).toContain(`left out ${report.leftOut} single faults`)
  })

  it('does not pass a script without programs, and notices one that keeps state', async () => {
    await expect(withEachFault(async () => {})).rejects.toThrow('No program sent a request')
    let runs = 0
    await expect(withEachFault(async () => expect(++runs).not.toBe(2))).rejects.toThrow(
      'keep state',
    )
    await expect(withEachFault(ordering(1), { repeat: 'ben' })).rejects.toThrow(
      "a failure's report",
    )
  })
})
