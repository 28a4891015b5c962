/** Apache ZooKeeper itself, in Java, as Debian's package `zookeeper` installs it. */
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'

const JARS = '/usr/share/java'
const ZOOKEEPER = `${JARS}/zookeeper.jar`
/** What the AdminServer, TLS and snappy need and the manifest of ZooKeeper's jar does not name. Java passes over jars that do not exist. */
const MORE_JARS = ['jetty9-util-ajax', 'servlet-api', 'netty-codec', 'snappy-java'].map(
  (name) => `${JARS}/${name}.jar`,
)

/** What a server in Java needs and this machine lacks; empty when one can be started. */
export function missingForJava(): string[] {
  return [
    ...(fs.existsSync(ZOOKEEPER) ? [] : [`Apache ZooKeeper (${ZOOKEEPER})`]),
    ...(spawnSync('java', ['-version']).status === 0 ? [] : ['the program java']),
  ]
}

/**
 * Arguments of the program `java` that run one server in the foreground with the configuration `file`: what zkServer.sh runs, without JMX, and with
 * a heap that lets five servers share a small machine.
 * @param flags more of Java's own arguments
 * @param jars more jars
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

/**
 * The command that runs such a server as a child of ours: it prints its log, and it is killed when this process ends. (Servers of this project notice
 * that by themselves.)
 */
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
