/**
 * Converts replies for programs: a Stat with dates and JSON support, and data in the host's type.
 */
import type { Stat as StatRecord } from '../wire/index.ts'
import type { ClientHost } from './host.ts'

/** The metadata of a znode. Ids and times have 64 bits, so they are bigints. */
export interface Stat extends StatRecord {
  /** When the node was created: `ctime` as a Date. */
  readonly created: Date
  /** When its data was last changed: `mtime` as a Date. */
  readonly modified: Date
}

class NodeStat implements Stat {
  czxid = 0n
  mzxid = 0n
  ctime = 0n
  mtime = 0n
  version = 0
  cversion = 0
  aversion = 0
  ephemeralOwner = 0n
  dataLength = 0
  numChildren = 0
  pzxid = 0n

  constructor(record: StatRecord) {
    Object.assign(this, record)
  }

  get created(): Date {
    return new Date(Number(this.ctime))
  }

  get modified(): Date {
    return new Date(Number(this.mtime))
  }

  /** For `JSON.stringify`, which throws on bigints: they become decimal strings. */
  toJSON(): Record<string, unknown> {
    const fields = Object.entries(this).map(([name, value]) => [
      name,
      typeof value === 'bigint' ? String(value) : value,
    ])
    return { ...Object.fromEntries(fields), created: this.created, modified: this.modified }
  }
}

interface Answer {
  stat?: StatRecord | null
  data?: Uint8Array | null
}

/** Converts the stat and data of a reply, or of a list of replies, in place. */
export function presented(answer: unknown, host: ClientHost): unknown {
  if (Array.isArray(answer)) for (const one of answer) present(one as Answer, host)
  else present(answer as Answer, host)
  return answer
}

function present(answer: Answer, host: ClientHost): void {
  if (answer.stat) answer.stat = new NodeStat(answer.stat)
  if (answer.data && host.dataOf !== undefined) answer.data = host.dataOf(answer.data)
}
