/** The sentences of chapter 06's first story that depend on how the run went. */
import type { ZooKeeper } from '../../src/client/index.ts'
import { formatId, type Millis } from '../../src/kernel/index.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { awake } from '../support/servers.ts'
import { type Deletion, seconds, whoHolds } from './hold.ts'

export function endOfHold(
  sim: Simulator,
  app: ZooKeeper,
  [first]: readonly Deletion[],
  lastMessage: Millis,
) {
  const { sessionId, timeout } = app.state()
  if (first === undefined) {
    const isOpen = awake(sim).some(({ peer }) => peer.database.sessions.has(sessionId))
    const reason = isOpen
      ? 'The timer has not run out so far.'
      : 'The session has ended, but that deletes only its ephemeral znodes.'
    return { choice: 'Not at all', reason }
  }

  const silence = first.at - lastMessage
  const deletion = `That deleted /hold-7, ${seconds(silence)} after the last message.`
  if (silence < 500) return { choice: 'At once', reason: `The session was closed. ${deletion}` }

  const cause =
    silence < timeout
      ? `The leader closed the session too early: its timeout is ${seconds(timeout)}.`
      : 'No ping came, so the leader closed the session.'
  return { choice: 'When the timer runs out', reason: `${cause} ${deletion}` }
}

export function deletionTable(deletions: readonly Deletion[]): string[][] {
  const rows = deletions.map(({ server, at, zxid }) => [
    server,
    (at / 1000).toFixed(4),
    formatId(zxid),
  ])
  return [['', 'deleted /hold-7 at', 'in transaction'], ...rows]
}

export function stateOfApp(sim: Simulator, app: ZooKeeper): string {
  const state = sim.process('app').isRunning ? app.state().session : 'not running'
  return `The app is ${state}, and ${whoHolds(sim)}.`
}
