/** Three printers want the lock of `lock.ts`, and its first holder crashes. */
import { formatId } from '../../src/kernel/index.ts'
import { story } from '../support/story.ts'
import { lock } from './lock.ts'

const view = { hosts: [] }

export const contenders = story(
  'THREE IN LINE: the holder crashes',
  view,
  async (sim, { table }) => {
    const app = await sim.client('app')
    await app.create('/lock')

    const rows = [['time', 'printer', '']]
    const log = (name: string, what: string) => rows.push([(sim.now / 1000).toFixed(4), name, what])
    const printer = (name: string) =>
      sim.run(name, async (connect) => {
        const zk = connect()
        const { token, unlock } = await lock(zk, '/lock')
        log(name, `has the lock, with token ${formatId(token)}`)
        await zk.sleep(500)
        log(name, 'unlocks')
        await unlock()
      })

    const printers: Promise<void>[] = []
    for (const name of ['p1', 'p2', 'p3']) {
      printers.push(printer(name))
      await sim.sleep(100)
    }

    sim.process('p1').kill()
    log('p1', 'crashes')
    await Promise.all(printers)
    table(rows)
  },
)
