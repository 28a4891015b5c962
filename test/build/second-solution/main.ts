/** A second solution of stage 7, written from the pages alone. The grader must accept it. */
import type { Kit, Program } from '../../../exercises/build/kit.ts'
import { Election } from './election.ts'
import { Follower } from './follower.ts'
import { Leader } from './leader.ts'
import type { Message, Role } from './role.ts'

export function start(kit: Kit<Message>): Program<Message> {
  let election = new Election(kit, 1)
  let role: Role | undefined

  /** The current role. Begins it after an election, and a new election after it has ended. */
  function current(): Role | undefined {
    if (role?.isOver) {
      role = undefined
      election = new Election(kit, election.vote.round + 1)
    }
    const { leader } = election
    if (leader !== undefined)
      role ??= leader === kit.id ? new Leader(kit) : new Follower(kit, leader)
    return role
  }

  return {
    onRequest(client, request) {
      if (current()) role?.onRequest(client, request)
      else client.close()
    },
    onLinkMessage(link, message) {
      if (current()) role?.onLinkMessage(link, message)
      else link.close()
    },
    onMessage(from, message) {
      current()
      if (message.kind === 'VOTE') election.onVote(from, message)
      current()
    },
    onClientClosed: (client) => current()?.onClientClosed(client),
    onLinkClosed: (link) => current()?.onLinkClosed(link),
    onTick: () => (current() ?? election).onTick(),
  }
}
