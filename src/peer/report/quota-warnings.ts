import type { DataTree } from '../../tree/index.ts'
import type { PeerEffect } from '../boundary.ts'

/**
 * Logs a warning when a subtree exceeds its quota, once until it falls below again. Source:
 * `ZooKeeperServer.checkQuota`.
 */
export class QuotaWarnings {
  private known: ReadonlySet<string> = new Set()

  /** Called every half tick. */
  tick({ quotas }: DataTree, out: PeerEffect[]): void {
    const exceeded = new Set<string>()
    for (const { path, counted, value, name, limit } of quotas.exceeded()) {
      const key = `${path} ${name}`
      exceeded.add(key)
      if (this.known.has(key)) continue
      out.push({
        kind: 'log',
        level: 'warn',
        message: `Quota exceeded: ${path} [current ${counted}=${value}, ${name}=${limit}]`,
      })
    }
    this.known = exceeded
  }
}
