/** What leaders and followers have in common. */
import type {
  Client,
  Kit,
  Link,
  Request,
  Txn,
  Vote,
  WriteRequest,
} from '../../../exercises/build/kit.ts'
import { Clients } from './clients.ts'

export type Message =
  | Vote
  | { kind: 'FOLLOWERINFO' | 'LEADERINFO'; epoch: number }
  | { kind: 'ACKEPOCH'; currentEpoch: number; lastZxid: bigint; isNew: boolean }
  | { kind: 'NEWLEADER'; epoch: number; common: bigint; txns: readonly Txn[] }
  | { kind: 'APPEND'; txns: readonly Txn[] }
  | { kind: 'ACK' | 'COMMIT'; zxid: bigint }
  | { kind: 'PING'; sessions: readonly bigint[] }
  | { kind: 'REQUEST'; session: bigint; request: WriteRequest }

export const TIMEOUT = 2000

export abstract class Role {
  isOver = false
  protected isServing = false
  protected readonly kit: Kit<Message>
  protected readonly clients = new Clients((session, request) => this.submit(session, request))
  /** How many transactions of the log are in the tree. */
  private applied = 0

  constructor(kit: Kit<Message>) {
    this.kit = kit
  }

  abstract onTick(): void
  abstract onLinkMessage(link: Link<Message>, message: Message): void
  abstract onLinkClosed(link: Link<Message>): void
  protected abstract submit(session: bigint, request: WriteRequest): void
  protected abstract touch(session: bigint): void

  onRequest(client: Client, request: Request): void {
    if (!this.isServing) return client.close()
    this.touch(client.session)
    this.clients.onRequest(client, request)
  }

  onClientClosed(client: Client): void {
    this.clients.forget(client)
  }

  protected giveUp(): void {
    this.isOver = true
    this.clients.closeAll()
    this.kit.announce('looking')
  }

  /** Like `disk.sync`, but does not call back after this role has ended. */
  protected sync(done: () => void): void {
    this.kit.disk.sync(() => this.isOver || done())
  }

  protected applyUpTo(zxid: bigint): void {
    for (;;) {
      const txn = this.kit.disk.log[this.applied]
      if (txn === undefined || txn.zxid > zxid) return
      this.applied++
      this.clients.commit(txn)
    }
  }
}
