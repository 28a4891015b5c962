/**
 * A worker process of `jobs.ts`: it runs the seeds that it receives, and sends back the results.
 */
import { on } from 'node:events'
import { createPeer } from '../../src/peer/index.ts'
import { runEnsemble } from '../../src/simulator/index.ts'
import type { JobRequest } from './jobs.ts'
import { allowanceOf, worldOf } from './options.ts'
import { Watchdog } from './watchdog.ts'

let watchdog: Watchdog | undefined

for await (const [order] of on(process, 'message')) {
  const { options, seed } = order as JobRequest
  watchdog ??= new Watchdog(allowanceOf(options))
  watchdog.begin(seed)
  const result = runEnsemble(worldOf(options, seed), createPeer)
  // Flush the result before the next run begins, because that run may never end.
  const failure = await new Promise((resolve) => process.send?.(result, undefined, {}, resolve))
  if (failure) break
}
