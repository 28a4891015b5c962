/** The server's log: lines that an operator reads, as ZooKeeper writes them. */

export type LogLevel = 'info' | 'warn' | 'error'
/** Where a server says what happens to it. */
export type Log = (level: LogLevel, message: string) => void

/** How many peers {@link dedupe} and {@link WarnOnce} remember. */
const MOST_PEERS = 1000

/** Says something about a peer, unless it is what was said about this peer last. */
export type DedupedLog = (peer: string, level: LogLevel, message: string) => void

/** For servers that try the same thing again and again: the log hears of it once, and again when the outcome changes. */
export function dedupe(log: Log): DedupedLog {
  const last = new Map<string, string>()
  return (peer, level, message) => {
    if (last.get(peer) === message) return
    last.delete(peer)
    last.set(peer, message)
    // The one that has been silent for the longest time goes.
    if (last.size > MOST_PEERS) last.delete(last.keys().next().value as string)
    log(level, message)
  }
}

/** Trouble with peers that try again and again: the log hears of each cause once, and once more when the trouble is over. */
export class WarnOnce {
  readonly #log: Log
  readonly #causes = new Map<string, Set<string>>()

  constructor(log: Log) {
    this.#log = log
  }

  /** Says `message`, unless it was said about this peer before. */
  tell(peer: string, message: string): void {
    const causes = this.#causes.get(peer) ?? new Set()
    if (causes.has(message)) return
    this.#causes.set(peer, causes.add(message))
    if (this.#causes.size > MOST_PEERS)
      this.#causes.delete(this.#causes.keys().next().value as string)
    this.#log('warn', message)
  }

  /** Says `message` if there was any trouble. */
  end(peer: string, message: string): void {
    if (this.#causes.delete(peer)) this.#log('info', message)
  }
}

/** A log that writes lines such as `2026-11-20 12:00:00,000 [myid:1] - INFO  - serving` with `write`. */
export function lineLog(
  myid: string,
  write: (line: string) => void,
  wall: () => number = Date.now,
): Log {
  return (level, message) =>
    write(`${formatTime(wall())} [myid:${myid}] - ${level.toUpperCase().padEnd(5)} - ${message}\n`)
}

/**
 * From now on, a line that standard output or standard error does not take is lost, and the process goes on, as with Java's `System.out`:
 * the disk may be full, or the reader of a pipe may have ended. If nothing listened to this error, Node would end the process.
 */
export function ignoreStdioErrors(): void {
  for (const stream of [process.stdout, process.stderr] as NodeJS.WriteStream[])
    stream.on('error', () => undefined)
}

/** Local time with milliseconds behind a comma, the default of Java's logging libraries. */
function formatTime(wall: number): string {
  const local = new Date(wall - new Date(wall).getTimezoneOffset() * 60_000)
  return local.toISOString().slice(0, -1).replace('T', ' ').replace('.', ',')
}
