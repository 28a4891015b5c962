/**
 * Guarantees: the board does not see a confirmed sale, and then reads again after a sync.
 * Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/14-guarantees.ts --story 1    in the terminal; try --step and --help
 *     npm run lab -- chapters/14-guarantees.ts       in the lab
 */
import { about } from './14-guarantees/about.ts'
import * as explain from './14-guarantees/explanations.ts'
import { deposed, fiveHistories, pipelined } from './14-guarantees/more-histories.ts'
import { recorder } from './14-guarantees/recorder.ts'
import { chapter, story } from './support/story.ts'

const staleRead = story('Does a read return the latest write?', async (sim, narration) => {
  const { say, ask, answer, heading } = narration
  const leader = await sim.leader()
  const slow = sim.followers[0]!

  // `write` and `read` are setData and getData on /seat-1. `judge` prints their history.
  const { connect, judge } = recorder(sim, narration)
  const app = await connect('app', leader)
  const board = await connect('board', slow)
  say(
    `Seat 1 is free. The app uses ${app.server}, and a display board uses ${board.server}. ` +
      `${leader} leads.`,
    'tree * /seat-1',
  )

  sim.cut(leader, slow)
  await app.write('Ada')
  await sim.sleep(100)
  const question = 'The app has sold the seat to Ada, and has its reply. What does the board read?'
  ask(question, ['Ada', 'free'], 'board')
  const seen = await board.read()
  answer(seen, explain.firstRead(board, seen), `tree ${board.server} /seat-1`, 'getData')
  judge()

  // A session's requests are carried out in order, so the read waits behind the sync.
  heading('THE BOARD TRIES AGAIN')
  void board.sync()
  let again = ''
  const reading = board.read().then((value) => (again = value))
  await sim.sleep(1000)
  say(explain.wait(board, again), 'board', 'process')
  sim.heal()
  say(explain.secondRead(board, await reading), 'board', 'syncAnswered')
})

export default chapter(import.meta.url, [staleRead, fiveHistories, pipelined, deposed], about)
