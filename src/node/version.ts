import fs from 'node:fs'
import path from 'node:path'
import { packageRoot } from './package-root.ts'

/** Defined by `scripts/build.ts`. File times are useless in an archive: npm sets them to 1985. */
declare const BUILT_ON: string | undefined

/** The release of ZooKeeper that this server behaves like. */
const BEHAVES_AS = '3.8.0'

/**
 * Version and date in the format of `Version.getFullVersion`, which programs parse: `3.8.0-…, built
 * on …`.
 */
export function fullVersion(): string {
  const { version, date } = readPackage()
  return `${BEHAVES_AS}-zookeeper-from-scratch-${version}, built on ${date}`
}

/** The line of `zk-server version`. */
export function versionLine(): string {
  const { version, date } = readPackage()
  return `zookeeper-from-scratch, version ${BEHAVES_AS}-${version} ${date}`
}

/** Cached, so that four-letter words still work when the process is out of file descriptors. */
let known: { readonly version: string; readonly date: string } | undefined

function readPackage(): { readonly version: string; readonly date: string } {
  known ??= lookUp()
  return known
}

function lookUp(): { readonly version: string; readonly date: string } {
  const file = path.join(packageRoot(), 'package.json')
  const { version } = JSON.parse(fs.readFileSync(file, 'utf8')) as { version: string }
  const builtOn = typeof BUILT_ON === 'string' ? BUILT_ON : fs.statSync(file).mtime.toISOString()
  const [day, time] = builtOn.split('T') as [string, string]
  return { version, date: `${day} ${time.slice(0, 5)} UTC` }
}
