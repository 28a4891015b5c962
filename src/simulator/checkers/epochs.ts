/**
 * An epoch has at most one leader. The two epochs on a disk never decrease, and currentEpoch never
 * exceeds acceptedEpoch.
 * Source: Zab's TLA+ specification (Leadership 1 and 2) and ZooKeeper's system specification.
 */
import type { Epoch } from '../../kernel/index.ts'
import {
  type Checker,
  type FinishedRun,
  holds,
  type Observed,
  type Verdict,
  violated,
} from './verdict.ts'

export class Epochs implements Checker {
  readonly name = 'epochs'
  private readonly leaders = new Map<Epoch, { readonly host: string; readonly at: number }>()
  /** The epochs that each server has written since its process started. */
  private readonly accepted = new Map<string, Epoch>()
  private readonly current = new Map<string, Epoch>()
  violation: Verdict | null = null

  observe({ at, host, fact }: Observed): void {
    if (fact.kind === 'rebuilt') {
      this.current.delete(host)
      // Only the epoch files keep a rebuilt ensemble from using an epoch again.
      if (!fact.hasEpochFiles) this.leaders.clear()
    }

    if (fact.kind !== 'established' && fact.kind !== 'epochWritten' && fact.kind !== 'ended') return
    const place = `${host} at ${at.toFixed(1)} ms`

    if (fact.kind === 'established') {
      const first = this.leaders.get(fact.epoch)
      if (first === undefined) {
        this.leaders.set(fact.epoch, { host, at })
      } else {
        this.fail(
          at,
          `${place} leads epoch ${fact.epoch}, ` +
            `which ${first.host} has led since ${first.at.toFixed(1)} ms.`,
        )
      }
    }

    // A write that was in flight when the process ended may or may not be on the disk.
    if (fact.kind === 'ended') this.accepted.delete(host)
    if (fact.kind !== 'epochWritten') return

    const files = fact.file === 'acceptedEpoch' ? this.accepted : this.current
    const before = files.get(host) ?? -1n
    if (fact.epoch < before)
      this.fail(at, `${place} wrote ${fact.file} ${fact.epoch} over ${before}.`)
    files.set(host, fact.epoch)

    const accepted = this.accepted.get(host)
    if (fact.file === 'currentEpoch' && accepted !== undefined && fact.epoch > accepted) {
      this.fail(
        at,
        `${place} wrote currentEpoch ${fact.epoch}, but has accepted no epoch after ${accepted}.`,
      )
    }
  }

  judge(_run: FinishedRun): Verdict {
    return this.violation ?? holds(this.name, `${this.leaders.size} epochs, each with one leader.`)
  }

  private fail(at: number, sentence: string): void {
    this.violation ??= violated(this.name, sentence, [], { at })
  }
}
