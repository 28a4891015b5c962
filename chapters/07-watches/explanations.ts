/** The sentences of chapter 07's first story that depend on how the run went. */
import type { ZooKeeper } from '../../src/client/index.ts'
import type { SimulatedProcess } from '../../src/simulator/index.ts'
import { serverOf } from '../06-sessions/hold.ts'

export function eventCount(events: number, sales: number): string {
  if (events === 0 && sales === 0) return 'No sale has been confirmed yet.'
  if (events === 0) return 'No event has arrived. A sale fires only a watch on that seat’s data.'
  if (events === sales) return 'A watch fires once, but each read has set a new one.'
  return (
    'The first change fired the watch, and used it up. The board had not read again, so no ' +
    'watch was left for the next change.'
  )
}

/** What the board has learned of a change during which it lost its server, `home`. */
export function missedChange(
  screen: SimulatedProcess,
  board: ZooKeeper,
  home: string,
  events: readonly string[],
  shown: readonly string[],
): string {
  if (!screen.isRunning) return 'The board is not running, so it gets no event.'

  const result = `This time the board got ${events[0] ?? 'no event'}, and shows ${shown.at(-1)}.`
  if (events.length === 0 || serverOf(board) === home) return result

  return (
    `${result} It has moved to ${serverOf(board)}, and has set its watch again there, with the ` +
    'last zxid that it had seen. A later change fires such a watch at once.'
  )
}
