import { SnapshotSerializer } from '../../storage/index.ts'
import type { ZKDatabase } from '../../tree/index.ts'
import type { ConnectionId, PeerEffect } from '../boundary.ts'

/**
 * Snapshots on their way to learners. A database may be larger than what is left of the memory, and
 * to write it down may take half a minute. So each snapshot is made chunk by chunk, the next chunk
 * when the learner has taken the last one, and transactions are applied in between. What that means
 * for the learner is told in `zab/learner-sync.ts`. Source: `LearnerHandler.run`, which has a
 * thread for each learner.
 */
export class SnapshotStreams {
  private readonly database: ZKDatabase
  private readonly chunkLength: number | undefined
  private readonly out: PeerEffect[]
  private readonly serializers = new Map<ConnectionId, SnapshotSerializer>()

  /** @param chunkLength as for `SnapshotSerializer` */
  constructor(database: ZKDatabase, chunkLength: number | undefined, out: PeerEffect[]) {
    this.database = database
    this.chunkLength = chunkLength
    this.out = out
  }

  /** A learner is to get the database: {@link sendChunk} does it. */
  begin(connection: ConnectionId): void {
    this.serializers.set(
      connection,
      new SnapshotSerializer(this.database, 'stream', this.chunkLength),
    )
  }

  /**
   * Sends the next chunk, if the learner is getting a snapshot. Returns whether it was the last
   * one.
   */
  sendChunk(connection: ConnectionId): boolean {
    const serializer = this.serializers.get(connection)
    const bytes = serializer?.next()
    if (serializer === undefined || !bytes) return false
    this.out.push({ kind: 'send', connection, bytes })
    if (serializer.isComplete) return this.serializers.delete(connection)
    this.out.push({ kind: 'askDrained', connection })
    return false
  }

  /** The learner is no longer there. */
  drop(connection: ConnectionId): void {
    this.serializers.delete(connection)
  }
}
