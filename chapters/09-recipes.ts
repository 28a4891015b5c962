/**
 * Recipes: two printers share a lock. The holder freezes, and a gate checks the fencing tokens.
 * Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/09-recipes.ts --story 1    in the terminal; try --step and --help
 *     npm run lab -- chapters/09-recipes.ts       in the lab
 */
import { Lock } from '../src/recipes/index.ts'
import { about } from './09-recipes/about.ts'
import { candidates } from './09-recipes/candidates.ts'
import { contenders } from './09-recipes/contenders.ts'
import * as explain from './09-recipes/explanations.ts'
import { createGate } from './09-recipes/gate.ts'
import { barrier, herd, lostAnswer, queue, unfenced } from './09-recipes/mistakes.ts'
import { others } from './09-recipes/others.ts'
import { chapter, story } from './support/story.ts'

const printers = story('Two printers, one lock', async (sim, narration) => {
  const { say, ask, answer, table } = narration
  const { print, tickets } = createGate(narration)

  // Each printer is a program, with a session timeout of two seconds.
  let holder = ''
  const p1 = sim.run('p1', async (connect) => {
    const zk = connect()
    const { token } = await new Lock(zk, '/lock').acquire()
    holder = 'p1'
    print('p1', 1, token)
    await zk.sleep(500)
    return print('p1', 2, token)
  })
  await sim.until(() => holder !== '')

  void sim.run('p2', async (connect) => {
    // p2 waits here for as long as p1 holds the lock.
    const { token } = await new Lock(connect(), '/lock').acquire()
    holder = 'p2'
    print('p2', 2, token)
  })
  await sim.sleep(100)
  say(
    `${holder} is first in line for the lock, so it may print tickets. Each ticket passes a gate ` +
      'with the printer’s token: the zxid of its znode, which is higher for each later holder. ' +
      'The gate refuses a token if it has seen a higher one.',
    holder,
    'exclusive',
  )

  sim.process('p1').pause()
  say('The lock lasts as long as the session, which ends after about 2 s of silence.', 'timer p1')
  await sim.sleep(3000)
  const choices = ['It is printed', 'It is refused', 'It is never sent']
  ask(`${holder} holds the lock. ${explain.question(tickets)}`, choices, holder, 'exclusive')

  sim.process('p1').resume()
  const second = await p1
  await sim.sleep(10)
  const { choice, reason } = explain.secondTicket(second)
  answer(choice, reason, 'gate', 'admits')
  table(explain.ticketTable(tickets))
})

const stories = [
  printers,
  unfenced,
  lostAnswer,
  herd,
  barrier,
  queue,
  others,
  contenders,
  candidates,
]
export default chapter(import.meta.url, stories, about)
