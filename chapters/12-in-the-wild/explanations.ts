/** The sentences of chapter 12's first story that depend on how the run went. */
import type { Simulator } from '../../src/simulator/index.ts'
import { LOCK } from './hdfs.ts'

export function whoWrites(writers: ReadonlySet<string>): string {
  const [writer = 'Neither has written during the last wait'] = writers
  return writers.size > 1 ? 'Both' : writer
}

export function takeover(sim: Simulator, breadcrumb: string): string {
  const nameNodes = [...sim.programs.keys()]
  const [first = '', second = ''] = nameNodes
  const running = nameNodes.filter((name) => sim.process(name).isRunning)
  const holder = sim.currentLeader?.dataOf(LOCK)

  if (holder === first && running.includes(second))
    return `The session of ${first} has survived, so ${second} still waits.`

  if (holder === second && breadcrumb === second) {
    const lock =
      `The session of ${first} ended, so ${second} got the lock, ` +
      `and found ${first} in the breadcrumb.`
    if (running.includes(first)) return `${lock} But ${first} is still running.`
    return `${lock} As ${first} might write again, ${second} first made sure that it is dead.`
  }

  const states = nameNodes.map(
    (name) => `${name} is ${running.includes(name) ? 'running' : 'dead'}`,
  )
  return `${states.join(', and ')}.`
}
