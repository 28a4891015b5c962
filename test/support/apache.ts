/**
 * Installations of Apache ZooKeeper. Apache's own archive is in no package registry, so they have
 * Debian's copy of its zkServer.sh, and the jars from Debian or Maven Central.
 */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { root } from '../../tools/root.ts'

export const VERSIONS = ['3.8.0', '3.9.5'] as const

/** Makes an installation in `home`. */
export function installApache(version: (typeof VERSIONS)[number], home: string): void {
  fs.mkdirSync(`${home}/bin`, { recursive: true })
  fs.copyFileSync('/usr/share/zookeeper/bin/zkServer.sh', `${home}/bin/zkServer.sh`)
  if (version === '3.9.5') {
    const goal = ['dependency:copy-dependencies', `-DoutputDirectory=${home}/lib`]
    execFileSync('mvn', ['-q', '-B', '-f', `${root}/test/interop/apache-3.9/pom.xml`, ...goal])
  }
  // Debian's jar does not name netty-codec, without which its TLS ports do not work.
  const debian = '/usr/share/java/zookeeper.jar:/usr/share/java/netty-codec.jar'
  fs.writeFileSync(`${home}/bin/zkEnv.sh`, zkEnv(version === '3.8.0' ? debian : `${home}/lib/*`))
}

/** Debian replaces zkEnv.sh by fixed paths. This one knows `--config` and java.env. */
const zkEnv = (classPath: string) => `
if [ "$1" = --config ]; then ZOOCFGDIR=$2; shift 2; else ZOOCFGDIR=$ZOOBINDIR/../conf; fi
ZOOCFG=$ZOOCFGDIR/zoo.cfg
. "$ZOOCFGDIR/java.env"
JAVA=java CLASSPATH='${classPath}' ZOO_LOG_DIR=$HOME/apache-logs JMXDISABLE=true
JVMFLAGS="-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 $JVMFLAGS"
`
