/** Turns writes into transactions, and expires sessions. Only the leader has a sequencer. */
import type { Change, Kit, Txn, WriteRequest } from '../../../exercises/build/kit.ts'
import { Tree } from './tree.ts'

export class Sequencer {
  /** Includes the transactions in flight. */
  private readonly future = new Tree()
  private readonly lastSeen = new Map<bigint, number>()
  private readonly owners = new Map<bigint, number>()
  private readonly kit: Pick<Kit, 'disk' | 'now' | 'timeOfDay'>
  private readonly propose: (txn: Txn) => void
  private zxid: bigint

  constructor(kit: Sequencer['kit'], zxid: bigint, propose: (txn: Txn) => void) {
    this.kit = kit
    this.zxid = zxid
    this.propose = propose
    for (const txn of kit.disk.log) this.future.apply(txn)
  }

  touch(session: bigint): void {
    this.lastSeen.set(session, this.kit.now)
  }

  submit(server: number, session: bigint, request: WriteRequest): void {
    this.touch(session)
    if (request.op === 'createSession' || request.op === 'resumeSession')
      this.owners.set(session, server)
    if (this.owners.get(session) === server)
      this.order(session, request.xid, this.future.prepare(session, request))
    else this.order(session, request.xid, { kind: 'error', error: 'SESSIONMOVED' })
  }

  expire(): void {
    for (const [session, timeout] of this.future.sessions) {
      const seen = this.lastSeen.get(session)
      if (seen === undefined) this.touch(session)
      else if (this.kit.now - seen > timeout)
        this.order(session, 0, this.future.prepare(session, { op: 'closeSession', xid: 0 }))
    }
  }

  private order(session: bigint, xid: number, change: Change): void {
    const txn = { ...change, zxid: ++this.zxid, time: this.kit.timeOfDay, session, xid }
    this.future.apply(txn)
    this.propose(txn)
  }
}
