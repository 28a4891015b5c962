/** The sentences of chapter 06's first story that depend on how the run went. */
import type { ZooKeeper } from '../../src/client/index.ts'
import { formatId, type Millis } from '../../src/kernel/index.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { type Deletion, seconds, whoHolds } from './hold.ts'

export function endOfHold([first]: readonly Deletion[], lastMessage: Millis) {
  if (first === undefined)
    return { choice: 'Not at all', reason: 'The timer has not run out so far.' }

  const silence = first.at - lastMessage
  const deletion = `That deleted /hold-7, ${seconds(silence)} after the last message.`
  if (silence < 500) return { choice: 'At once', reason: `The session was closed. ${deletion}` }

  const reason = `No ping came, so the leader closed the session. ${deletion}`
  return { choice: 'When the timer runs out', reason }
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
