/** Information about this process and its machine. */
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import v8 from 'node:v8'
import type { Now } from '../../kernel/index.ts'
import type { HostFacts } from '../../operations/index.ts'
import type { ServerConfiguration } from '../config/load.ts'
import { heap } from '../heap.ts'
import { fullVersion } from '../version.ts'

type Configuration = Pick<ServerConfiguration, 'clientPortListenBacklog' | 'text' | 'properties'>

/**
 * Collects the facts for a report. `snap` and `logs` are the two `version-2` folders. Each look-up
 * may fail: in a container a user id may have no name, and the process may be out of file
 * descriptors. The other facts are still reported.
 */
export function gatherFacts(
  configuration: Configuration,
  snap: string,
  logs: string,
  now: Now,
  certificateExpiry?: number,
): HostFacts {
  return {
    version: fullVersion(),
    elapsed: now.elapsed,
    dataDir: snap,
    dataLogDir: logs,
    clientPortListenBacklog: configuration.clientPortListenBacklog,
    initialConfiguration: configuration.text,
    properties: configuration.properties,
    certificateExpiry,
    // These take time, so they are computed only for the reports that read them.
    get dateOf() {
      return dateFormat(now)
    },
    get dataDirSize() {
      return sizeOf(snap)
    },
    get dataLogSize() {
      return sizeOf(logs)
    },
    get environment() {
      return describeSystem()
    },
    get openFileDescriptors() {
      return orDefault(() => fs.readdirSync('/proc/self/fd').length, -1)
    },
    get maxFileDescriptors() {
      return maxFileDescriptors()
    },
    get processGauges() {
      return processGauges()
    },
  }
}

/** Returns the result of `ask`, or `unknown` if it throws. */
function orDefault<T>(ask: () => T, unknown: T): T {
  try {
    return ask()
  } catch {
    return unknown
  }
}

/** The total size of the files in a folder, or -1 if it cannot be read. */
function sizeOf(folder: string): number {
  const sum = () =>
    fs
      .readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .reduce(
        (sum, { name }) =>
          sum + (fs.statSync(path.join(folder, name), { throwIfNoEntry: false })?.size ?? 0),
        0,
      )
  return orDefault(sum, -1)
}

/**
 * The keys of `envi` that mean something without a JVM. Like Java, `?` for a user without a name.
 */
function describeSystem(): [string, string][] {
  const { username, homedir } = orDefault<{ username: string; homedir: string }>(
    () => os.userInfo(),
    {
      username: '?',
      homedir: '?',
    },
  )
  const {
    total_heap_size: total,
    used_heap_size: used,
    heap_size_limit: most,
  } = v8.getHeapStatistics()

  return [
    ['host.name', os.hostname()],
    ['java.version', `none: Node.js ${process.version}`],
    ['java.io.tmpdir', os.tmpdir()],
    ['os.name', os.type()],
    ['os.arch', os.arch()],
    ['os.version', os.release()],
    ['user.name', username],
    ['user.home', homedir],
    ['user.dir', orDefault(() => process.cwd(), '?')],
    ['os.memory.free', megabytes(total - used)],
    ['os.memory.max', megabytes(most)],
    ['os.memory.total', megabytes(total)],
  ]
}

function megabytes(bytes: number): string {
  return `${Math.floor(bytes / 2 ** 20)}MB`
}

/** The limit on open files, or -1 if it is not available. */
function maxFileDescriptors(): number {
  const limits = orDefault(() => fs.readFileSync('/proc/self/limits', 'utf8'), '')
  return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? -1)
}

/** The process metrics that Prometheus' client libraries export, and the heap limit. */
function processGauges(): [string, number][] {
  const { user, system } = process.cpuUsage()
  const { used, limit } = heap()
  return [
    ['process_cpu_seconds_total', (user + system) / 1e6],
    ['process_start_time_seconds', performance.timeOrigin / 1000],
    ['process_resident_memory_bytes', orDefault(() => process.memoryUsage.rss(), -1)],
    ['nodejs_heap_size_used_bytes', used],
    ['nodejs_heap_size_limit_bytes', limit],
  ]
}

/**
 * Prints moments on the clock of `Now.elapsed` as `java.util.Date` does: `Fri Nov 20 10:05:10 UTC
 * 2026`.
 */
function dateFormat({ elapsed, wall }: Now): (elapsed: number) => string {
  const parts = new Intl.DateTimeFormat('en-US', {
    weekday: 'short',
    month: 'short',
    day: '2-digit',
    year: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    hourCycle: 'h23',
    timeZoneName: 'short',
  })
  return (at) => {
    const part = Object.fromEntries(
      parts.formatToParts(wall + at - elapsed).map(({ type, value }) => [type, value]),
    )
    return (
      `${part['weekday']} ${part['month']} ${part['day']} ` +
      `${part['hour']}:${part['minute']}:${part['second']} ${part['timeZoneName']} ` +
      `${part['year']}`
    )
  }
}
