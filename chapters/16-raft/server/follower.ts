/** Follows one leader over one link. It takes an entry only after the leader's previous one. */
import type { Kit, Link } from '../../../exercises/build/kit.ts'
import type { Upstream } from '../../../exercises/build/reference/service.ts'
import {
  currentTerm,
  indexOf,
  type Message,
  type MessageOf,
  votedInTerm,
  zxidAt,
} from './protocol.ts'

export class Follower {
  readonly link: Link<Message>
  readonly upstream: Upstream
  /** The sessions whose clients were heard since the last tick. */
  private readonly touched = new Set<bigint>()
  private readonly term: number
  private readonly kit: Kit<Message>
  private readonly onCommit: (index: number) => void

  constructor(kit: Kit<Message>, link: Link<Message>, onCommit: (index: number) => void) {
    const term = currentTerm.get(kit.disk)
    this.kit = kit
    this.link = link
    this.term = term
    this.onCommit = onCommit
    this.upstream = {
      submit: (session, request) => link.send({ kind: 'Forward', term, session, request }),
      touch: (session) => this.touched.add(session),
    }

    // This term has its leader, so there is nothing left to vote for.
    votedInTerm.set(kit.disk, term)
  }

  onAppendEntries({ term, prev, entry, commit }: MessageOf<'AppendEntries'>): void {
    const { disk } = this.kit
    // Two logs that share an entry also share all earlier ones: the log matching property (3.5).
    if (zxidAt(disk, indexOf(prev)) !== prev) {
      const index = Math.min(disk.log.length, indexOf(prev) - 1)
      return this.link.send({ kind: 'Rejected', term, index })
    }

    const index = indexOf(entry?.zxid ?? prev)
    if (entry !== null) {
      // Only a conflict truncates. The entries after an equal one may be committed.
      if (zxidAt(disk, index) !== entry.zxid) {
        disk.truncate(prev)
        disk.append(entry)
      }
      disk.sync(() => this.link.send({ kind: 'Appended', term, index }))
    }

    // After `index`, this log may still differ from the leader's.
    this.onCommit(Math.min(commit, index))
  }

  onTick(): void {
    this.link.send({ kind: 'Alive', term: this.term, sessions: [...this.touched] })
    this.touched.clear()
  }

  stop(): void {
    this.link.close()
  }
}
