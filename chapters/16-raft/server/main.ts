/** The small ZooKeeper on Raft. Its tree, sessions and watches are those of the one on Zab. */
import { epochOf, type Kit, type Program } from '../../../exercises/build/kit.ts'
import { Service } from '../../../exercises/build/reference/service.ts'
import { Tree } from '../../../exercises/build/reference/tree.ts'
import { Election } from './election.ts'
import { Follower } from './follower.ts'
import { Leader } from './leader.ts'
import { currentTerm, indexOf, type Message } from './protocol.ts'

export function start(kit: Kit<Message>, random = Math.random): Program<Message> {
  const { disk } = kit
  /** Holds committed entries only, so it outlives every term. */
  const tree = new Tree([])
  let role: Leader | Follower | null = null
  let service: Service | null = null
  const election = new Election(kit, random, () => {
    role = new Leader(kit, apply)
  })

  function apply(commit: number): void {
    for (const txn of disk.log.slice(indexOf(tree.zxid), commit)) (service ?? tree).apply(txn)

    // The tree has all that earlier leaders committed only when it has an entry of this term.
    if (role === null || service !== null || epochOf(tree.zxid) !== currentTerm.get(disk)) return
    service = new Service(tree, role.upstream)
    kit.announce(role instanceof Leader ? 'leader' : 'follower')
  }

  /** Writes that are in flight may be lost now, so their clients must reconnect. */
  function endRole(): void {
    role?.stop()
    service?.stop()
    role = service = null
    kit.announce('looking')
  }

  /** Every message has its sender's term, and a later term ends whatever a server does (3.3). */
  function enter(term: number): void {
    if (term <= currentTerm.get(disk)) return
    currentTerm.set(disk, term)
    election.votes = null
    endRole()
  }

  return {
    onRequest: (client, request) => (service ? service.onRequest(client, request) : client.close()),
    onClientClosed: (client) => service?.onClientClosed(client),
    onTick() {
      role?.onTick()
      if (role instanceof Leader) {
        election.postpone()
        if (!role.hasQuorum()) endRole()
        else if (service !== null) role.preparer.expireSessions()
      } else if (kit.now > election.deadline) {
        enter(currentTerm.get(disk) + 1)
        election.campaign()
      }
    },
    onMessage(from, message) {
      enter(message.term)
      if (message.kind === 'RequestVote') election.onRequestVote(from, message)
      else election.onVote(from, message.term)
    },
    onLinkMessage(link, message) {
      enter(message.term)
      const term = currentTerm.get(disk)

      // The reply's term deposes a leader that has been replaced.
      if (message.term < term) return link.send({ kind: 'Rejected', term, index: 0 })
      if (role instanceof Leader) return role.onLinkMessage(link, message)
      if (message.kind !== 'AppendEntries') return link.close()

      if (role?.link !== link) {
        endRole()
        role = new Follower(kit, link, apply)
      }
      election.postpone()
      role.onAppendEntries(message)
    },
    onLinkClosed(link) {
      if (role instanceof Leader) role.onLinkClosed(link)
      else if (role?.link === link) endRole()
    },
  }
}
