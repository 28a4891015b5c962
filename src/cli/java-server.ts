/** Apache ZooKeeper itself, in Java, as Debian's package `zookeeper` installs it. */
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'

const JARS = '/usr/share/java'
const ZOOKEEPER = `${JARS}/zookeeper.jar`
/**
 * Needed for the AdminServer, TLS and Snappy, but not in the manifest of ZooKeeper's jar. Java
 * ignores jars that do not exist.
 */
const MORE_JARS = ['jetty9-util-ajax', 'servlet-api', 'netty-codec', 'snappy-java'].map(
  (name) => `${JARS}/${name}.jar`,
)

/** Lists what has to be installed before a Java server can start. */
export function missingForJava(): string[] {
  return [
    ...(fs.existsSync(ZOOKEEPER) ? [] : [`Apache ZooKeeper (${ZOOKEEPER})`]),
    ...(spawnSync('java', ['-version']).status === 0 ? [] : ['the program java']),
  ]
}

/**
 * The arguments of `java` that run one server in the foreground. Like zkServer.sh, but without JMX,
 * and with a heap that lets five servers share a small machine.
 * @param flags additional JVM flags
 * @param jars additions to the class path
 */
export function javaArguments(
  file: string,
  flags: readonly string[] = [],
  jars: readonly string[] = [],
): readonly string[] {
  const classPath = [ZOOKEEPER, ...MORE_JARS, ...jars].join(':')
  return [
    '-Xmx256m',
    ...flags,
    '-cp',
    classPath,
    'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    file,
  ]
}

/** The command for a Java server that logs to stdout and is killed when this process ends. */
export function javaChild(file: string): readonly [program: string, ...args: string[]] {
  const logging = Object.entries({
    showDateTime: true,
    dateTimeFormat: 'yyyy-MM-dd HH:mm:ss,SSS',
    showThreadName: false,
    showShortLogName: true,
  })
  const flags = logging.map(([name, value]) => `-Dorg.slf4j.simpleLogger.${name}=${value}`)
  return [
    'setpriv',
    '--pdeathsig',
    'KILL',
    'java',
    ...javaArguments(file, flags, [`${JARS}/slf4j-simple.jar`]),
  ]
}
