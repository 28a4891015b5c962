/**
 * Sessions: an app holds a seat. It loses its connection and comes back in time, and then it comes
 * back too late. Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/06-sessions.ts --story 1
 */
import { about } from './06-sessions/about.ts'
import { deadline, givesUp, isolated } from './06-sessions/deadlines.ts'
import * as explain from './06-sessions/explanations.ts'
import { firstVersion, secondVersion } from './06-sessions/first-versions.ts'
import { deletionsOfHold, seconds, serverOf, whoHolds } from './06-sessions/hold.ts'
import { ids, local, password } from './06-sessions/ids.ts'
import { chapter, outcomeOf, story } from './support/story.ts'

const tunnel = story('A client falls silent', async (sim, narration) => {
  const { say, ask, answer, table, quietly } = narration
  const timeout = 4000
  const app = await quietly(() => sim.client('app', { servers: sim.followers, timeout }))
  const phone = sim.process('app')
  const { path } = await quietly(() => app.create('/hold-7', { mode: 'EPHEMERAL', data: 'app' }))
  await sim.serving()
  say(
    `The app holds seat 7 with the ephemeral znode ${path}, which lasts as long as its session. ` +
      `The session timeout is ${seconds(app.state().timeout)}, and each ping resets the ` +
      'leader’s timer to that, rounded up to the leader’s next tick, which comes every 0.5 s.',
    'timer app',
  )

  phone.disconnect()
  await sim.sleep(2000)
  const holder = whoHolds(sim, path)
  const where = `The app is ${app.state().session} at ${serverOf(app)}, and ${holder}.`
  say(`A session does not end with its connection. ${where}`, 'app', 'touchSession')

  // The app sends a last request, and the phone enters a tunnel.
  const lastMessage = await quietly(() => app.exists(path).then(() => sim.now))
  phone.partition()
  ask(`When does ${path} go?`, ['At once', 'When the timer runs out', 'Not at all'], 'timer app')

  // The tunnel ends when the hold is gone, or after six seconds.
  const deletions = await deletionsOfHold(sim, 6000, path)
  const { choice, reason } = explain.endOfHold(sim, app, deletions, lastMessage, path)
  answer(choice, reason, 'tree *', 'update')
  if (deletions.length > 0) table(explain.deletionTable(deletions, path))

  const bob = await quietly(() => sim.client('bob'))
  const outcome = await outcomeOf(bob.create(path, { mode: 'EPHEMERAL', data: 'bob' }))
  phone.heal()
  phone.resume()
  await sim.sleep(1000)
  const state = explain.stateOfApp(sim, app, path, phone)
  say(`Bob asked for the seat, and got ${outcome}. ${state}`, 'app')
})

const others = [firstVersion, secondVersion, deadline, givesUp, isolated, password, ids, local]
export default chapter(import.meta.url, [tunnel, ...others], about)
