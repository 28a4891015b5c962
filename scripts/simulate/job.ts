/** The process of one job of `jobs.ts`: it runs the seeds that it is sent, and answers with their results. */
import { on } from 'node:events'
import { createPeer } from '../../src/peer/index.ts'
import { runEnsemble } from '../../src/simulator/index.ts'
import type { Order } from './jobs.ts'
import { allowanceOf, worldOf } from './options.ts'
import { Watchdog } from './watchdog.ts'

let watchdog: Watchdog | undefined

for await (const [order] of on(process, 'message')) {
  const { options, seed } = order as Order
  watchdog ??= new Watchdog(allowanceOf(options))
  watchdog.begin(seed)
  const result = runEnsemble(worldOf(options, seed), createPeer)
  // The answer has to leave before the next run begins, because that run may never end.
  const failure = await new Promise((resolve) => process.send?.(result, undefined, {}, resolve))
  if (failure) break
}
