/** The sentences of chapter 05's first story that depend on how the run went. */
import type { SimulatedServer } from '../../src/simulator/index.ts'

export function whoWaits(leader: SimulatedServer, paths: readonly string[]): string {
  const waiting = paths.flatMap((path) => leader.dataOf(path) ?? []).join(' and ')
  return `The queue now holds ${waiting || 'no customer'}.`
}

export function cleosNumber(cleo: string, ben: string): string {
  const reason =
    cleo > ben
      ? '/queue counts every child that was ever created in it, also the deleted ones.'
      : '/queue does not know that this number was given out before.'
  return `Cleo has ${cleo}. ${reason}`
}

export function race(leader: SimulatedServer, outcomes: readonly string[], path = '/free'): string {
  const sales = ['No sale', 'One sale', 'Two sales'][outcomes.length] ?? `${outcomes.length} sales`
  const result =
    `${sales} tried to lower ${path} at once, and got ${outcomes.join(' and ')}. ` +
    `It is now ${leader.dataOf(path)}.`

  if (outcomes.join() !== 'ok,BADVERSION') return result
  return `${result} Both expected version 0, but the first write raised the version.`
}
