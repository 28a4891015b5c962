/** Finds each `@example` in the source, and starts it as a program in the simulator. */
import { readdirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { format } from 'node:util'
import { type CallOptions, createClient, type ZooKeeper } from '../../src/index.ts'
import type { Simulation } from '../../src/testing.ts'
import { root } from '../../tools/root.ts'
import { compileExample, sourceOf } from '../support/example-code.ts'

const CODE_AND_NAME =
  /```ts\n(?<code>.*?)```.*?\*\/\s+(?:\w+ )*?(?<name>\w+)(?:[(<]| \{| ext| impl)/s

/** The code of each example, by the name of the method, function or class that it documents. */
export const EXAMPLES = readdirSync(`${root}/src`, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .flatMap((file) => sourceOf(`src/${file}`).split('@example').slice(1))
  .map((text) => {
    const { name = '', code = '' } = CODE_AND_NAME.exec(text)!.groups!
    return { name, run: compileExample(code.replace(/^ *\*/gm, '')) }
  })

/** In ms. It is long enough for a test to cause a fault during the job. */
export const JOB_TIME = 5000

export type Job = (options: CallOptions, zk: ZooKeeper) => Promise<unknown>

/** Like `fetch`, it rejects when its signal is aborted. */
const longJob: Job = (options) => sleep(JOB_TIME, null, options)

/** Starts an example as the program `app`. The result changes while the program runs. */
export function startExample(sim: Simulation, name: string, job = longJob) {
  const example = EXAMPLES.find((one) => one.name === name)!

  return sim.run('app', async () => {
    const connect = () => createClient({ servers: sim.connectString, timeout: 4000 })
    const app = {
      zk: connect(),
      lines: [] as string[],
      /** `runs`, `returns`, or the name or code of the error with which the example has ended. */
      outcome: 'runs',
    }

    const log = (...values: unknown[]) => app.lines.push(format(...values))
    const work = async (options: CallOptions = {}) => {
      await job(options, app.zk)
      log('job done')
    }
    const workOn = (_: unknown, options: CallOptions) => work(options)

    const running = example.run({
      zk: app.zk,
      createClient() {
        app.zk = connect()
        return app.zk
      },
      servers: sim.connectString,
      signal: new AbortController().signal,
      console: { log },
      ticket: 'a ticket',
      url: 'an address',
      compute: work,
      doOneJob: work,
      exportTable: work,
      download: workOn,
      print: workOn,
      transfer: workOn,
      bookTheSeat: () => log('booked'),
      removeOldFiles: () => log('removed'),
    })

    const end = (outcome: string) => {
      app.outcome = outcome
    }
    running.then(
      () => end('returns'),
      (error: NodeJS.ErrnoException) => end(error.code ?? error.name),
    )
    return app
  })
}
