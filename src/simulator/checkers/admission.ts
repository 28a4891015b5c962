/**
 * A serving server refuses a client only if the client has seen something that the server lacks: a
 * transaction, or a later epoch. Otherwise a session could expire beside a healthy server.
 */
import { type Epoch, epochOf, formatId, type Zxid } from '../../kernel/index.ts'
import type { CommittedOrder } from './committed-order.ts'
import { type Checker, holds, type Observed, type Verdict, violated } from './verdict.ts'

export class Admission implements Checker {
  readonly name = 'admission'
  violation: Verdict | null = null
  private readonly order: CommittedOrder
  private readonly epochs = new Map<string, Epoch>()
  private readonly applied = new Map<string, Zxid>()
  private refusals = 0

  constructor(order: CommittedOrder) {
    this.order = order
  }

  observe({ at, host, fact }: Observed): void {
    if (fact.kind === 'serving') this.epochs.set(host, fact.epoch)
    if (fact.kind === 'serving' || fact.kind === 'applied') this.applied.set(host, fact.zxid)
    if (fact.kind !== 'clientRefused') return
    this.refusals++

    const seen = fact.lastZxidSeen
    const applied = this.applied.get(host) ?? 0n
    if (epochOf(seen) > (this.epochs.get(host) ?? 0n)) return
    if (this.order.committed.some((zxid) => applied < zxid && zxid <= seen)) return

    const sentence = `${host} refused a client, although it had all that the client had seen.`
    const evidence = `no transaction lies after ${formatId(applied)} and up to ${formatId(seen)}`
    this.violation ??= violated(this.name, sentence, [evidence], { at, names: [formatId(seen)] })
  }

  judge(): Verdict {
    const sentence = `${this.refusals} clients were refused, each by a server that was behind.`
    return this.violation ?? holds(this.name, sentence)
  }
}
