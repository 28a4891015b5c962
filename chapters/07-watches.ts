/**
 * Watches: a board in the foyer shows who has seat 1, while the app keeps selling it. Change a
 * line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/07-watches.ts --story 1
 */
import { serverOf } from './06-sessions/hold.ts'
import { about } from './07-watches/about.ts'
import { loop } from './07-watches/board.ts'
import * as explain from './07-watches/explanations.ts'
import { eventFirst, eventLate } from './07-watches/order.ts'
import { gap, persistent, polling } from './07-watches/other-ways.ts'
import { chapter, story } from './support/story.ts'

const once = story('One watch, two changes', async (sim, { say, ask, answer, quietly }) => {
  const leader = await sim.leader()
  const app = await quietly(() => sim.client('app', { servers: [leader] }))
  const board = await quietly(() => sim.client('board', { servers: sim.followers }))
  await quietly(() => app.create('/seat-1', { data: 'Ada' }).then(() => sim.serving()))
  let sales = 0
  const sell = async (buyer: string) => {
    await app.setData('/seat-1', buyer)
    sales++
    await sim.sleep(10)
  }

  const shown: string[] = []
  let events: string[] = []
  const read = async () => {
    const { data, watch } = await board.getData('/seat-1', { watch: true })
    const reads = shown.push(`${data}`)
    // Two reads without a change between them share one watch on the server, and one event.
    void watch?.then(({ type }) => reads === shown.length && events.push(type))
  }
  say(
    'A board shows who has seat 1. Each of its reads sets a watch, which asks its server for an ' +
      'event when the znode changes.',
    'board',
  )
  await read()

  const question =
    'Next, the seat goes to Ben, and then to Cleo. How many events will the board get?'
  ask(question, ['0', '1', '2'], 'tree * /seat-1')
  await sell('Ben')
  await sell('Cleo')
  answer(`${events.length}`, explain.eventCount(events.length, sales), 'board', 'triggerHere')
  await read()
  say(`An event carries no data. So far, the board has read ${shown.join(', then ')}.`, 'board')

  // Only the board's server knows the watch. The client's library sets it again on the next one.
  events = []
  const screen = sim.process('board')
  const home = serverOf(board)
  screen.pause()
  sim.followers[0]!.kill()
  await sell('Dan')
  screen.resume()
  screen.heal()

  // A server that falls silent is given up only after two thirds of the session timeout.
  const deadline = sim.now + 15_000
  await sim.until(() => events.length > 0 || sim.now > deadline)
  if (events.length > 0) await read()
  say(explain.missedChange(screen, board, home, events, shown), 'board', 'missedByData')
})

const others = [polling, eventLate, eventFirst, gap, persistent, loop]
export default chapter(import.meta.url, [once, ...others], about)
