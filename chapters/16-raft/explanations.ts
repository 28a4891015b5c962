/** The sentences of chapter 16's first story that depend on how the run went. */
import type { Simulator } from '../../src/simulator/index.ts'
import { type Server, stateOf } from '../support/servers.ts'

/** How Ben's entry was committed. `last` is the newest entry of that commit. */
export function commit(
  last: { readonly name: string; readonly position: string },
  hasCountedEarlierTerm: boolean,
  old: Server,
  leader: Server,
) {
  const when = `The commit came when a majority had entry ${last.position} (${last.name}).`
  if (last.name !== 'no-op') {
    const count = hasCountedEarlierTerm
      ? 'It has counted the copies of an entry of an earlier term, which Raft forbids.'
      : `${old} could count the copies of an entry of its own term.`
    return { choice: 'By itself', reason: `${leader} leads now. ${count} ${when}` }
  }

  const danger =
    'An election compares the terms of the logs’ last entries. So a server with an entry of a ' +
    'later term than Ben’s could still win, and overwrite Ben’s even on a majority.'
  const remedy = `To rule that out, ${leader} has added an empty entry of its own term.`
  return {
    choice: 'With a newer entry',
    reason: `${leader} leads now. ${danger} ${remedy} ${when}`,
  }
}

export function cleosSale(sim: Simulator, old: Server, buyer = 'Cleo'): string {
  const fate = old.hasLogged(`/${buyer}`) ? 'has' : 'no longer has'
  return `${stateOf(sim, old)}, and ${fate} ${buyer}’s sale.`
}
