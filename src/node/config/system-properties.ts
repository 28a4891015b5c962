/** Java's system properties: the `-D` flags in the environment variables of zkServer.sh. */

export type SystemProperties = Map<string, string>

export type Environment = Readonly<Record<string, string | undefined>>

/**
 * Collects the `-Dname=value` flags of `SERVER_JVMFLAGS` and `JVMFLAGS`. The last flag of a name
 * counts. zkServer.sh adds a flag of its own for `ZOO_DATADIR_AUTOCREATE_DISABLE`.
 */
export function propertiesOfEnvironment(environment: Environment): SystemProperties {
  const properties: SystemProperties = new Map()
  if (environment['ZOO_DATADIR_AUTOCREATE_DISABLE'])
    properties.set('zookeeper.datadir.autocreate', 'false')
  for (const [, name = '', value = ''] of flagsOf(environment).matchAll(
    /(?:^|\s)-D([^\s=]+)(?:=(\S*))?/g,
  ))
    properties.set(name, value)
  return properties
}

/** The heap that `-Xmx` or `ZK_SERVER_HEAP` asks for, in MiB. Null if neither is set. */
export function requestedHeap(environment: Environment): number | null {
  const [, size, unit = ''] =
    [...flagsOf(environment).matchAll(/(?:^|\s)-Xmx(\d+)([kmgt]?)(?!\S)/gi)].at(-1) ?? []
  return Math.floor((Number(size) * (UNITS[unit.toLowerCase()] ?? 1)) / 2 ** 20) || null
}

/** Returns a warning if the requested heap is malformed, or is more than `limit` bytes. */
export function heapWarning(environment: Environment, limit: number): string | null {
  const flag = flagsOf(environment)
    .match(/-Xmx\S*/g)
    ?.at(-1)
  if (flag === undefined) return null
  const megabytes = requestedHeap(environment)
  if (megabytes === null)
    return `${flag} is ignored: write a size such as -Xmx2g, or ZK_SERVER_HEAP=2048 in megabytes`
  if (megabytes * 2 ** 20 <= limit) return null
  const remedy = `set NODE_OPTIONS=--max-old-space-size=${megabytes} before you start the server`
  const actual = `the heap may grow to ${Math.floor(limit / 2 ** 20)} MB only`
  return `${flag} has no effect, and ${actual}: for more, ${remedy}`
}

const UNITS: Readonly<Record<string, number>> = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30, t: 2 ** 40 }

/** What zkServer.sh passes to Java. Source: `zkEnv.sh`. */
function flagsOf(environment: Environment): string {
  const heap = environment['ZK_SERVER_HEAP'] ? `-Xmx${environment['ZK_SERVER_HEAP']}m` : ''
  return `${heap} ${environment['SERVER_JVMFLAGS'] ?? ''} ${environment['JVMFLAGS'] ?? ''}`
}
