/** Parses the table of settings from the lines of zoo.cfg and from system properties. */
import type { Property } from '../../quorum/index.ts'
import type { ConfigErrors, Warn } from './errors.ts'
import { KNOWN_SETTINGS, type Settings } from './known-settings.ts'
import { checkNames, settingOf, WITH_OR_WITHOUT_PREFIX } from './lint.ts'
import { parseSettings, type Setting } from './setting.ts'
import type { SystemProperties } from './system-properties.ts'

/**
 * Returns the value of every setting, or throws with all invalid values at once. As in Java, a line
 * that is not one of zoo.cfg's own keys is added to `properties`, where it replaces a `-D` flag.
 * Source: `QuorumPeerConfig.parseProperties`.
 */
export function readSettings(
  lines: readonly Property[],
  properties: SystemProperties,
  errors: ConfigErrors,
  warn: Warn,
): Settings {
  const inFile = new Map<string, string>()
  for (const { key, value, line } of lines) {
    inFile.set(key, value)
    errors.setLocation(key, value, line)
    if (settingOf(key)?.source !== 'file' && !key.startsWith('metricsProvider.'))
      properties.set(`zookeeper.${key}`, value)
  }

  const textOf = (name: string, { source }: Setting) => {
    if (source === 'file') return inFile.get(name)
    if (source === 'property') return properties.get(name)
    const bare = name === WITH_OR_WITHOUT_PREFIX ? properties.get(name) : undefined
    return properties.get(`zookeeper.${name}`) ?? bare
  }

  const invalid = new Set<string>()
  const settings = parseSettings(KNOWN_SETTINGS, textOf, (name, setting, message) => {
    invalid.add(name)
    const given = `${name}=${textOf(name, setting)}`
    if (!setting.isStrict)
      warn(`${given}: ${message}; using ${setting.type.defaultText.replaceAll('`', '')}`)
    else if (setting.source === 'file' || inFile.has(name)) errors.add(name, message)
    else errors.add(name, `-Dzookeeper.${given}: ${message}`)
  })

  for (const [name, setting] of Object.entries<Setting>(KNOWN_SETTINGS)) {
    const given = Number(textOf(name, setting))
    const used = settings[name as keyof Settings]
    // A negative number is a common way to turn something off, and is not worth a warning.
    if (typeof used === 'number' && used > Math.max(0, given) && !invalid.has(name))
      warn(`${name}=${given} is too small: using ${used}`)
  }

  if (errors.isEmpty) checkCombinations(settings, errors)
  if (errors.isEmpty) return settings
  checkNames(lines, errors)
  return errors.throwAll()
}

/** The shortest and the longest session timeout, in ms. As in Java, -1 means the default. */
export function sessionTimeouts({
  tickTime,
  minSessionTimeout = -1,
  maxSessionTimeout = -1,
}: Settings): readonly [number, number] {
  return [
    minSessionTimeout === -1 ? 2 * tickTime : minSessionTimeout,
    maxSessionTimeout === -1 ? 20 * tickTime : maxSessionTimeout,
  ]
}

/** The stages in which SASL between servers is turned on. Each stage needs the earlier ones. */
const SASL_STAGES = [
  'quorum.auth.enableSasl',
  'quorum.auth.learnerRequireSasl',
  'quorum.auth.serverRequireSasl',
] as const

function checkCombinations(settings: Settings, errors: ConfigErrors): void {
  const [shortest, longest] = sessionTimeouts(settings)
  if (shortest > longest) {
    errors.add(
      (settings.minSessionTimeout ?? -1) === -1 ? 'maxSessionTimeout' : 'minSessionTimeout',
      `minSessionTimeout must not be larger than maxSessionTimeout, ` +
        `but is ${shortest} and ${longest} ms`,
    )
  }
  for (const [index, stage] of SASL_STAGES.entries()) {
    const missing = SASL_STAGES.slice(0, index).find((earlier) => !settings[earlier])
    if (settings[stage] && missing !== undefined)
      errors.add(stage, `${missing} is not true, which this needs: set it, too`)
  }
  for (const port of ['clientPort', 'secureClientPort'] as const) {
    if (settings[`${port}Address`] !== undefined && settings[port] === undefined)
      errors.add(`${port}Address`, `${port}Address is set but ${port} is not set`)
  }
}
