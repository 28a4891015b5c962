import { type Millis, type Now, utf8 } from '../../kernel/index.ts'
import { newRequest, type Request } from '../../pipeline/index.ts'
import { containerCandidates, type DataTree } from '../../tree/index.ts'
import { OpCode } from '../../wire/index.ts'
import type { PeerSettings } from '../settings.ts'
import { lookInterval } from '../timers.ts'

const MINUTE = 60_000

/** Where its requests go. */
export interface RequestSink {
  submit(request: Request, now: Now): void
}

/** A node that has had its time. If the path has another `mzxid` later, a client has replaced the node or changed its data. */
interface Candidate {
  readonly path: string
  readonly mzxid: bigint | undefined
}

/**
 * Deletes containers and nodes with a time to live that have had their time. Only the server that prepares transactions does
 * it, by a request of its own that goes the way of all writes. A bound per minute keeps a great sweep from holding up clients.
 * So a node may have to wait, and a client may replace or renew it meanwhile: then it stays. Writes that are still under way
 * are considered when the request is prepared. Source: `ContainerManager`.
 */
export class ContainerManager {
  private readonly settings: PeerSettings
  private readonly tree: DataTree
  private readonly pipeline: RequestSink
  private nextCheck: Millis
  private waiting: Candidate[] = []
  private allowance = 0

  constructor(settings: PeerSettings, tree: DataTree, pipeline: RequestSink, now: Now) {
    this.settings = settings
    this.tree = tree
    this.pipeline = pipeline
    this.nextCheck = now.elapsed + settings.containerCheckInterval
  }

  /** Half a tick has passed: looks through the nodes if it is time, and deletes as many as may be by now. */
  tick(now: Now): void {
    const { containerCheckInterval, containerMaxNeverUsedInterval } = this.settings
    if (now.elapsed >= this.nextCheck && this.waiting.length === 0) {
      this.nextCheck = now.elapsed + containerCheckInterval
      const paths = containerCandidates(this.tree, now.wall, containerMaxNeverUsedInterval)
      this.waiting = paths.map((path) => ({ path, mzxid: this.tree.getNode(path)?.mzxid }))
    }
    for (const { path, mzxid } of this.waiting.splice(0, this.takeAllowance())) {
      if (this.tree.getNode(path)?.mzxid !== mzxid) continue
      this.pipeline.submit(
        newRequest(0n, 0, OpCode.deleteContainer, utf8(path), [], 0, now.elapsed),
        now,
      )
    }
  }

  /** A half tick's share of the bound per minute; what is left of a whole one is kept for the next time. */
  private takeAllowance(): number {
    const share = (this.settings.containerMaxPerMinute * lookInterval(this.settings)) / MINUTE
    const allowed = Math.min(this.allowance + share, Math.max(1, share))
    const whole = Math.min(Math.floor(allowed), this.waiting.length)
    this.allowance = allowed - whole
    return whole
  }
}
