/** Programs that keep every guarantee in an unusual way. The grader must accept them. */
import type { Edit } from '../../exercises/build/mistakes/rule.ts'

/** Runs the reference with a changed kit, and calls `atTick` before each of its ticks. */
function withKit(setUp: string): Edit {
  const start = `
    export function start(kit) {
      ${setUp}
      const program = startReference(kit)
      const onTick = () => {
        atTick()
        program.onTick()
      }
      return { ...program, onTick }
    }
    function startReference(`
  return ['main.ts', 'export function start(', start]
}

export const UNUSUAL_DESIGNS: Record<string, readonly Edit[]> = {
  'syncs only at ticks': [
    withKit(`
      const sync = kit.disk.sync.bind(kit.disk)
      const waiting = []
      kit.disk.sync = (done) => waiting.push(done)
      const atTick = () => waiting.splice(0).forEach(sync)`),
  ],
  "sends a follower's messages only at ticks": [
    withKit(`
      const connect = kit.connect
      const outbox = []
      kit.connect = (to) => {
        const link = connect(to)
        const send = link.send
        link.send = (message) => outbox.push(() => send(message))
        return link
      }
      const atTick = () => outbox.splice(0).forEach((send) => send())`),
  ],
  // The pages forbid both to drop these proposals and to heed a rival's vote. But no client has
  // seen the proposals, no later leader counts on this copy of them, and an election does no harm.
  'departs from the pages harmlessly, by giving up early and dropping uncommitted proposals,': [
    [
      'leader.ts',
      'this.service?.stop()',
      'this.service?.stop()\nif (this.service) this.kit.disk.truncate(this.service.tree.zxid)',
    ],
    [
      'leader.ts',
      'link === link) this.peers.delete(link.peer)',
      `link === link) this.peers.delete(link.peer)
      if (this.service && !isQuorum(this.kit, this.peers.size + 1)) this.giveUp('no quorum')`,
    ],
    [
      'main.ts',
      "if (message.kind === 'VOTE')",
      `if (role && message.state === 'LEADING' && from !== election.vote.leader) giveUp('a rival')
      if (message.kind === 'VOTE')`,
    ],
  ],
}
