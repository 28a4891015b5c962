/** Java's system properties, as far as a server without a JVM has them: `-D` words of the environment and unknown keys of zoo.cfg. */

export type SystemProperties = Map<string, string>

type Environment = Readonly<Record<string, string | undefined>>

/**
 * The `-Dname=value` words of `SERVER_JVMFLAGS` and `JVMFLAGS`, as zkServer.sh passes them to Java; the last of a name counts. The script
 * begins with one for `ZOO_DATADIR_AUTOCREATE_DISABLE`.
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

/** A line for the log when the operator has asked for a larger heap than this process may have; null otherwise. @param limit in bytes */
export function tellOfHeap(environment: Environment, limit: number): string | null {
  const [flag, size = '', unit = ''] =
    [...flagsOf(environment).matchAll(/(?:^|\s)-Xmx(\d+)([kmgt]?)/gi)].at(-1) ?? []
  const megabytes = Math.floor((Number(size) * (UNITS[unit.toLowerCase()] ?? 1)) / 2 ** 20)
  if (flag === undefined || megabytes * 2 ** 20 <= limit) return null
  const remedy = `set NODE_OPTIONS=--max-old-space-size=${megabytes} before you start the server`
  return `${flag.trim()} has no effect, and the heap may grow to ${Math.floor(limit / 2 ** 20)} MB only: for more, ${remedy}`
}

const UNITS: Readonly<Record<string, number>> = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30, t: 2 ** 40 }

/** What zkServer.sh passes to Java. Source: `zkEnv.sh`. */
function flagsOf(environment: Environment): string {
  const heap = environment['ZK_SERVER_HEAP'] ? `-Xmx${environment['ZK_SERVER_HEAP']}m` : ''
  return `${heap} ${environment['SERVER_JVMFLAGS'] ?? ''} ${environment['JVMFLAGS'] ?? ''}`
}

/** The decimal number in a property, otherwise as {@link numberProperty}. Source: `Double.parseDouble`. */
export function decimalProperty(
  properties: SystemProperties,
  name: string,
  fallback: number,
  warn: (message: string) => void,
): number {
  const value = properties.get(name)
  if (value === undefined) return fallback
  if (/^[+-]?(\d+\.?\d*|\.\d+)$/.test(value)) return Number(value)
  warn(`${name}=${value} is not a number: using ${fallback}`)
  return fallback
}

/** The number in a property; `fallback` when it is missing or none, with a warning in the latter case. Source: `Integer.getInteger`. */
export function numberProperty(
  properties: SystemProperties,
  name: string,
  fallback: number,
  warn: (message: string) => void,
): number {
  const value = properties.get(name)
  if (value === undefined) return fallback
  if (/^[+-]?(\d{1,10}|0x[0-9a-f]{1,8})$/i.test(value)) return Number(value)
  warn(`${name}=${value} is not a number: using ${fallback}`)
  return fallback
}
