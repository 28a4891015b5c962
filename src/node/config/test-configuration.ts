/** The configuration of a server of `startEnsemble`, whose settings come as an object. */
import fs from 'node:fs'
import path from 'node:path'
import { describeUnknown, settingOf } from './lint.ts'
import { loadConfiguration, type ServerConfiguration } from './load.ts'

export type Settings = Readonly<Record<string, string | number | boolean>>

/** The settings that a server takes only as `-D` flags. */
const SYSTEM_PROPERTY = /^(zookeeper|znode|jute|java|readonlymode)\./

/** Writes a server's `zoo.cfg` and `myid`, and loads them as `zk-server` does. */
export function writeConfiguration(
  folder: string,
  id: number,
  settings: Settings,
): ServerConfiguration {
  const lines: string[] = []
  const flags: string[] = []
  for (const [name, value] of Object.entries({ ...settings, dataDir: folder })) {
    if (SYSTEM_PROPERTY.test(name)) flags.push(`-D${name}=${value}`)
    else lines.push(`${name}=${String(value).replaceAll('\\', '\\\\')}\n`)
  }
  fs.mkdirSync(folder)
  fs.writeFileSync(path.join(folder, 'myid'), `${id}\n`)
  fs.writeFileSync(path.join(folder, 'zoo.cfg'), lines.join(''))
  // Not `process.env`: the developer's own JVMFLAGS must not change a test.
  return loadConfiguration(path.join(folder, 'zoo.cfg'), { JVMFLAGS: flags.join(' ') })
}

/** The warnings that concern `settings`, and not the rest of the configuration. */
export function warningsAbout(settings: Settings, { warnings }: ServerConfiguration): string[] {
  const names = Object.keys(settings)
  const named = warnings.filter((warning) => names.some((name) => warning.includes(name)))

  // A warning about zoo.cfg hides an unknown key that may be a misplaced password. The key of an
  // object is not a password.
  const hidden = names
    .filter((name) => !SYSTEM_PROPERTY.test(name) && settingOf(name) === undefined)
    .map(describeUnknown)
    .filter((text) => !named.some((warning) => warning.endsWith(`: ${text}`)))
  return [...named, ...hidden]
}
