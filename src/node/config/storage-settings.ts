/** The settings about log and snapshots: from properties. */
import type { PeerSettings } from '../../peer/index.ts'
import { decimalProperty, numberProperty, type SystemProperties } from './system-properties.ts'

/** What the settings say about the disk. */
export type StorageSettings = Pick<
  PeerSettings,
  | 'snapCount'
  | 'snapSizeLimit'
  | 'countsReplayed'
  | 'preAllocSize'
  | 'commitLogCount'
  | 'snapshotSizeFactor'
  | 'juteMaxBuffer'
  | 'forceSync'
  | 'fsyncWarningThreshold'
>

/** Names without `zookeeper.` can be set in JVMFLAGS only, as in Java. */
export function storageSettings(
  properties: SystemProperties,
  warn: (message: string) => void,
): StorageSettings {
  const number = (name: string, fallback: number) =>
    numberProperty(properties, name, fallback, warn)
  return {
    snapCount: Math.max(2, number('zookeeper.snapCount', 100_000)),
    snapSizeLimit: 1024 * Math.max(0, number('zookeeper.snapSizeLimitInKb', 4 << 20)),
    countsReplayed: true,
    preAllocSize: 1024 * Math.max(0, number('zookeeper.preAllocSize', 65_536)),
    commitLogCount: Math.max(500, number('zookeeper.commitLogCount', 500)),
    snapshotSizeFactor: decimalProperty(properties, 'zookeeper.snapshotSizeFactor', 0.33, warn),
    juteMaxBuffer: number('jute.maxbuffer', 0xfffff),
    forceSync: properties.get('zookeeper.forceSync') !== 'no',
    fsyncWarningThreshold: number(
      'zookeeper.fsync.warningthresholdms',
      number('fsync.warningthresholdms', 1000),
    ),
  }
}
