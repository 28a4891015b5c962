/** The programs of `examples/`, from their own text, under faults. */
import { setTimeout } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { ServiceRegistry } from '../../src/recipes/index.ts'
import { type Simulation, simulate, withEachFault } from '../../src/testing.ts'
import { compileExample, sourceOf } from '../support/example-code.ts'

const OPTIONS = { runs: 60 }

function load(file: string, ending = '') {
  return compileExample(sourceOf(`examples/${file}`), ending)
}

/** Runs an example as a supervisor would: again after a crash, or after an exit code of 1. */
function start(
  sim: Simulation,
  main: ReturnType<typeof load>,
  argument: string,
  log: (line: string) => void,
) {
  const supervise = async () => {
    const argv = ['node', 'example', sim.connectString, argument]
    const process = { argv, exitCode: 0, once: () => {} }
    await main({ process, console: { log, error: log }, setTimeout })
    if (process.exitCode !== 0) await supervise()
  }
  return sim.run(argument.replace('/', ''), supervise, { restart: true })
}

it('elected-worker: a standby takes over, and a replaced worker does no more work', async () => {
  const main = load('elected-worker.mjs')
  await withEachFault(async (sim) => {
    const work: string[] = []
    let newest = 0n
    for (const name of ['anna', 'ben']) {
      let token = -1n
      void start(sim, main, name, (line) => {
        token = BigInt(/fencing token (\d+)/.exec(line)?.[1] ?? token)
        if (!line.endsWith('does a piece of work')) return
        expect(token).toBeGreaterThanOrEqual(newest)
        newest = token
        work.push(name)
      })
    }
    await sim.until(() => work.length >= 2)
    const first = work.at(-1)!
    sim.process(first).partition()
    await sim.until(() => work.at(-1) !== first)
    sim.process(first).heal()
    await sim.sleep(2000)
  }, OPTIONS)
})

describe("elected-worker with a job of the reader's", () => {
  function workerWith(job: string) {
    const source = sourceOf('examples/elected-worker.mjs')
    return compileExample(source.replace(/(function doJob\(signal\) \{).*?^\}/ms, `$1 ${job} }`))
  }

  it('survives failovers, although the job rejects when it is aborted', async () => {
    const main = workerWith(`console.log('begun'); await setTimeout(20_000, null, { signal })`)
    await simulate(async (sim) => {
      const lines: string[] = []
      void start(sim, main, 'anna', (line) => lines.push(line))
      const jobsBegun = () => lines.filter((line) => line === 'begun').length

      for (const jobs of [1, 2, 3]) {
        await sim.until(() => jobsBegun() >= jobs)
        await (await sim.leader()).restart()
      }
      await sim.until(() => jobsBegun() >= 4)

      expect(lines.filter((line) => line.includes('fencing token'))).toHaveLength(1)
    })
  })

  it('ends with the error of a job that has a bug', async () => {
    const main = workerWith(`throw new TypeError('a bug in the job')`)
    const run = simulate((sim) => start(sim, main, 'anna', () => {}))
    await expect(run).rejects.toThrow('a bug in the job')
  })
})

it('watch-configuration: prints each new value', async () => {
  const main = load('watch-configuration.mjs')
  await withEachFault(async (sim) => {
    const admin = await sim.client('admin')
    const lines: string[] = []
    void start(sim, main, '/limits', (line) => lines.push(line))
    await sim.until(() => lines.at(-1) === '/limits does not exist yet')
    await admin.create('/limits', { data: 'ten' })
    await sim.until(() => lines.at(-1) === 'version 0: ten')
    await admin.setData('/limits', 'twenty')
    await sim.until(() => lines.at(-1) === 'version 1: twenty')
  }, OPTIONS)
})

it('worker: joins once in each session, follows the task, and stops', async () => {
  const main = load('three-languages/worker.ts')
  await withEachFault(async (sim) => {
    const admin = await sim.client('admin')
    await admin.transaction().create('/workers').create('/task', { data: 'tea' }).commit()
    const lines: string[] = []
    const ended = start(sim, main, 'ben', (line) => lines.push(line))
    await sim.until(() => lines.includes('ben works on: tea'))

    const { children, stat } = await admin.getChildren('/workers')
    expect(stat.cversion).toBeGreaterThan(0)
    const members = await Promise.all(children.map((name) => admin.exists(`/workers/${name}`)))
    const owners = members.flatMap((member) => member.stat?.ephemeralOwner ?? [])
    expect(owners).toEqual([...new Set(owners)])

    await admin.setData('/task', 'coffee')
    await sim.until(() => lines.includes('ben works on: coffee'))
    await admin.setData('/task', 'stop')
    await ended
  }, OPTIONS)
})

it('kill-the-leader: placeOrder places its order exactly once', async () => {
  const placeOrder = await load('kill-the-leader.test.mjs', 'return placeOrder')({ test() {} })
  await withEachFault(async (sim) => {
    const admin = await sim.client('admin')
    await admin.create('/orders')
    await sim.run('ben', (connect) => placeOrder(connect(), 1, 'tea'), { restart: true })
    expect((await admin.getChildren('/orders')).children).toEqual(['1'])
    expect(String((await admin.getData('/orders/1')).data)).toBe('tea')
  }, OPTIONS)
})

it.each([
  ['close()', []],
  ['an expiry', ['SESSIONEXPIRED']],
])('from-node-zookeeper-client: after %s, the watch reports %j', async (ending, expected) => {
  const page = sourceOf('examples/from-node-zookeeper-client.md')
  const snippet = compileExample(/\/\/ zookeeper-from-scratch\n(.*?)```/s.exec(page)![1]!)

  await simulate(async (sim) => {
    const zk = await sim.client('app')
    const values: string[] = []
    const errors: string[] = []
    const use = (value: string) => values.push(value)
    const fail = ({ code }: { code: string }) => errors.push(code)
    const reload = () => snippet({ zk, use, fail, reload })

    await zk.create('/limits', { data: 'ten' })
    await reload()
    await zk.setData('/limits', 'twenty')
    await sim.until(() => values.includes('twenty'))

    await (ending === 'close()' ? zk.close() : sim.expireSession(zk.state().sessionId))
    await sim.sleep(10_000)
    expect(errors).toEqual(expected)
  })
})

it("the manual's loop over instances, without its break, outlasts an empty list", async () => {
  const [loop] = /^for await [^\n]*registry\.instances.*?^\}/ms.exec(sourceOf('docs/recipes.md'))!
  const follow = compileExample(loop.replace('break', ''))

  await simulate(async (sim) => {
    const registry = new ServiceRegistry(await sim.client('app'), '/services')
    const printed: string[] = []
    void follow({ registry, console: { log: (...words: string[]) => printed.push(...words) } })
    await sim.sleep(1000)

    await registry.register('web', 'w1', 'here')
    await sim.sleep(1000)
    expect(printed).toEqual(['w1', 'here'])
  })
})
