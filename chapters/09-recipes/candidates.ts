/** Three printers stand in the election of `election.ts`, and two leaders fail. */
import { formatId } from '../../src/kernel/index.ts'
import { story } from '../support/story.ts'
import { lead, observe } from './election.ts'

const view = { hosts: [] }

export const candidates = story(
  'AN ELECTION: one leader crashes, and the next freezes',
  view,
  async (sim, { table }) => {
    const app = await sim.client('app')
    await app.create('/election')

    const rows = [['time', 'program', '']]
    const log = (name: string, what: string) => rows.push([(sim.now / 1000).toFixed(4), name, what])

    const show = (name: string) => log('office', `sends its tickets to ${name}`)
    void sim.run('office', (connect) => observe(connect(), show))

    for (const name of ['p1', 'p2', 'p3']) {
      void sim.run(name, async (connect) => {
        const zk = connect()
        const token = formatId(await lead(zk, name))
        log(name, `leads, with token ${token}`)

        await zk.sleep(1500)
        log(name, `prints, with token ${token}`)
        await zk.sleep(60_000)
      })
      await sim.sleep(100)
    }

    sim.process('p1').kill()
    log('p1', 'crashes')
    await sim.sleep(3000)

    sim.process('p2').pause()
    log('p2', 'freezes')
    await sim.sleep(4500)

    log('p2', 'wakes up')
    sim.process('p2').resume()
    await sim.sleep(10)
    table(rows)
  },
)
