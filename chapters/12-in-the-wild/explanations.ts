/** The sentences of chapter 12's first story that depend on how the run went. */
import type { Simulator } from '../../src/simulator/index.ts'

export function whoWrites(writers: ReadonlySet<string>): string {
  const [writer = 'Neither'] = writers
  return writers.size > 1 ? 'Both' : writer
}

export function takeover(sim: Simulator, breadcrumb: string): string {
  if (breadcrumb === 'nn1') return 'The session of nn1 has survived, so nn2 still waits.'

  const lock = 'The session of nn1 ended, so nn2 got the lock, and found nn1 in the breadcrumb.'
  if (sim.process('nn1').isRunning) return `${lock} But nn1 is still running.`
  return `${lock} As nn1 might write again, nn2 first made sure that it is dead.`
}
