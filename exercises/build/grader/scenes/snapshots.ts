/** Stage 8: how a scene makes a real leader send a snapshot. */
import { emptySnapshot } from '../../runtime/snapshot-codec.ts'
import type { Scene } from '../scene.ts'

/** With these settings, a leader sends SNAP to a follower that has missed three transactions. */
export const FORGETFUL = { commitLogCount: 2, snapshotSizeFactor: -1 }
/** With these, a leader sends its snapshot znode by znode, and commits in between. */
export const SLOW_SNAPSHOT = {
  commitLogCount: 500,
  snapshotSizeFactor: -1,
  snapshotChunkLength: 64,
}

/** When this server returns, it needs a snapshot. */
export function killAndEraseLog(s: Scene, server: string): void {
  s.kill(server)
  s.narrate(`${server} loses its log`)
  s.editDisk(server, (disk) => disk.install(emptySnapshot()))
}
