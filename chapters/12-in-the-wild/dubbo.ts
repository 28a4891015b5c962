/**
 * Dubbo: each provider is an ephemeral znode below its service. Consumers cache and watch the list.
 *
 * Real Dubbo also stores consumers, routes and overrides in ZooKeeper. By default, it now registers
 * whole applications instead of single services, on the same principle.
 */
import { retryOnConnectionLoss, type ZooKeeper } from '../../src/client/index.ts'
import { createOwned } from '../../src/recipes/index.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { story } from '../support/story.ts'
import { type Outcome, start } from './programs.ts'

export const RULES = {
  mode: 'EPHEMERAL' as 'EPHEMERAL' | 'PERSISTENT',
  /** Whether a provider whose session has ended registers with the next one. */
  again: true,
  /** Whether a consumer sets its watch again after each event. */
  watchesOn: true,
}

async function provide(zk: ZooKeeper, name: string, { mode } = RULES): Promise<void> {
  if (mode === 'PERSISTENT') return void (await zk.create(`/tickets/${name}`))
  await createOwned(zk, `/tickets/${name}`, null)
  while (zk.state().session !== 'LOST') await zk.sleep(500)
}

/** The providers p2, p1 and later p3 register, while a consumer calls the service. */
export async function script(sim: Simulator, rules = RULES): Promise<Outcome> {
  const { world } = sim.ensemble
  const answers = (name: string) => world.isUp(name) && !world.isPaused(name)
  const provider = (name: string) => start(sim, name, (zk) => provide(zk, name, rules), rules.again)

  let list: string[] = []
  const follow = async (zk: ZooKeeper) => {
    for (let isFirst = true; ; isFirst = false) {
      const read = () => zk.getChildren('/tickets', { watch: true })
      const { children, watch } = await retryOnConnectionLoss(zk, read)
      list = children.toSorted((a, b) => (a < b ? -1 : 1))
      if (!isFirst && !rules.watchesOn) return
      await watch
    }
  }

  // Each call tries the providers on the list until one answers.
  let retries = 0
  let failed = 0
  const call = async (times: number) => {
    for (let i = 0; i < times; i++) {
      if (list.some(answers)) retries += list.findIndex(answers)
      else failed++
      await sim.sleep(200)
    }
  }

  await (await sim.client('admin')).create('/tickets')
  await provider('p2')
  await start(sim, 'consumer', follow, true)
  await provider('p1')
  await call(30)
  await provider('p3')
  await call(20)
  const holds = ['p1', 'p2', 'p3'].filter(answers).join() === list.join() && failed === 0
  const text = `${list.join(', ')}; retries: ${retries}, failed: ${failed}`
  return { text: holds ? text : `WRONG: ${text}`, holds }
}

export const withoutRegistry = story(
  'DUBBO: ZooKeeper itself fails, for five seconds',
  { hosts: [], messages: [] },
  async (sim, { remark }) => {
    const calling = script(sim)
    await sim.sleep(500)
    for (const server of sim.servers) server.powerOff()
    await sim.sleep(5000)
    for (const server of sim.servers) server.start()
    remark(`In the end, the consumer's list is ${(await calling).text}.`)
  },
)
