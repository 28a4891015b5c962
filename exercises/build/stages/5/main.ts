/** One of several servers. Server 1 always leads. */
import type { Kit, Program } from '../../kit.ts'
import { Follower } from './follower.ts'
import { Leader } from './leader.ts'
import type { Message } from './protocol.ts'

const LEADER = 1

export function start(kit: Kit<Message>): Program<Message> {
  /** Null until the next tick. A role starts with nothing but the disk, as after a crash. */
  let role: Leader | Follower | null = null

  function giveUp(reason: string): void {
    kit.log(`gives up: ${reason}`)
    role?.stop()
    role = null
    kit.announce('looking')
  }

  return {
    onRequest(client, request) {
      if (role?.service) role.service.onRequest(client, request)
      else client.close()
    },
    onClientClosed(client) {
      role?.service?.onClientClosed(client)
    },
    onTick() {
      role ??= kit.id === LEADER ? new Leader(kit, giveUp) : new Follower(kit, LEADER, giveUp)
      role.onTick()
    },
    onLinkMessage(link, message) {
      if (role === null) link.close()
      else role.onLinkMessage(link, message)
    },
    onLinkClosed(link) {
      role?.onLinkClosed(link)
    },
  }
}
