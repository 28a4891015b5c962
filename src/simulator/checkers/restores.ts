/**
 * A restore that has reported success stays. Every server that serves in its epoch or a later one
 * has that backup, unless another restore has taken effect since.
 */
import type { Epoch } from '../../kernel/index.ts'
import type { Peer } from '../../peer/index.ts'
import type { Ensemble } from '../ensemble.ts'
import { backupOf } from '../faults/restore.ts'
import { type Checker, holds, type Observed, type Verdict, violated } from './verdict.ts'

export class Restores implements Checker {
  readonly name = 'restores'
  violation: Verdict | null = null
  private readonly ensemble: Ensemble
  private readonly successes: { readonly backup: string | null; readonly epoch: Epoch }[] = []
  private failures = 0

  constructor(ensemble: Ensemble) {
    this.ensemble = ensemble
  }

  observe({ at, host, fact }: Observed): void {
    if (fact.kind === 'digestMismatch') {
      const evidence = [`${host} at ${at.toFixed(1)} ms`]
      this.violation ??= violated(
        this.name,
        'A server found a wrong digest of its tree.',
        evidence,
        { at },
      )
    }

    if (fact.kind !== 'restoreEnded' && fact.kind !== 'serving') return
    const member = this.ensemble.member(host)!
    const backup = backupOf(member)
    if (fact.kind === 'restoreEnded') {
      const epoch = (member.server as Peer).store.currentEpoch
      if (fact.isInForce) this.successes.push({ backup, epoch })
      else this.failures++
      return
    }

    const before = this.successes.filter(({ epoch }) => epoch <= fact.epoch)
    const due = before.sort((a, b) => Number(a.epoch - b.epoch)).pop()
    // A backup whose restore reported no success may still have taken effect.
    const isOutdated = backup === null || before.some((earlier) => earlier.backup === backup)
    if (due === undefined || backup === due.backup || !isOutdated) return

    this.violation ??= violated(
      this.name,
      'A restore reported success, and was then undone.',
      [
        `the backup of ${due.backup} was reported to be in force in epoch ${due.epoch}`,
        `${host} at ${at.toFixed(1)} ms serves epoch ${fact.epoch} without it`,
      ],
      { at },
    )
  }

  judge(): Verdict {
    const counts = `${this.successes.length} reported success, and ${this.failures} a failure`
    return this.violation ?? holds(this.name, `No successful restore was undone: ${counts}.`)
  }
}
