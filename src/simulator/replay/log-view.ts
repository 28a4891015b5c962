/** Reconstructs the log of each server from its observations. */
import type { Zxid } from '../../kernel/index.ts'
import { decodeTransaction } from '../../wire/index.ts'
import type { Observed } from '../ensemble.ts'

/** The log of one server, together with the snapshot that it builds on. */
export interface Log {
  /** What was written, in order. */
  readonly zxids: readonly Zxid[]
  /** Everything up to this zxid survives a power cut. */
  readonly durable: Zxid
  /** The zxids that were truncated. */
  readonly cut: readonly Zxid[]
  /** The leader that the server elected last. */
  readonly leader: string
}

const EMPTY: Log = { zxids: [], durable: 0n, cut: [], leader: '' }

export class LogBook {
  /** What each transaction does, in a few words. */
  readonly texts = new Map<Zxid, string>()
  private readonly logs = new Map<string, Log>()

  of(host: string): Log {
    return this.logs.get(host) ?? EMPTY
  }

  observe({ host, fact }: Observed): void {
    const log = this.of(host)
    switch (fact.kind) {
      case 'elected':
        return this.set(host, { ...log, leader: `s${fact.leader}` })
      case 'appended':
        this.texts.set(fact.zxid, textOf(fact.bytes))
        return this.set(host, { ...log, zxids: [...log.zxids, fact.zxid] })
      case 'flushed':
        return this.set(host, { ...log, durable: fact.zxid })
      case 'truncated':
        return this.set(host, upTo(log, fact.zxid))
      case 'restored':
        // The leader's snapshot represents the leader's history up to that zxid.
        return this.set(
          host,
          fact.from === 'leader'
            ? replaced(log, this.of(log.leader), fact.zxid)
            : upTo(log, fact.zxid),
        )
      default:
        return
    }
  }

  private set(host: string, log: Log): void {
    this.logs.set(host, log)
  }
}

function upTo(log: Log, last: Zxid): Log {
  const cut = log.zxids.filter((zxid) => zxid > last)
  return {
    ...log,
    zxids: log.zxids.filter((zxid) => zxid <= last),
    durable: last,
    cut: [...log.cut, ...cut],
  }
}

/** Replaces a learner's history with the leader's. */
function replaced(log: Log, { zxids }: Log, last: Zxid): Log {
  const theirs = upTo({ ...log, zxids }, last).zxids
  return {
    ...log,
    zxids: theirs,
    durable: last,
    cut: [...log.cut, ...log.zxids.filter((zxid) => !theirs.includes(zxid))],
  }
}

function textOf(bytes: Uint8Array): string {
  const { txn } = decodeTransaction(bytes)
  if (txn.kind === 'createSession') return 'a session begins'
  if (txn.kind === 'closeSession') return 'a session ends'
  if (txn.kind === 'error') return 'a refused request'
  return 'path' in txn ? `${txn.kind.replace(/2$/, '')} ${txn.path}` : txn.kind
}
