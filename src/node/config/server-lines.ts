/** The `server.N`, `group.N` and `weight.N` lines, in zoo.cfg or in the dynamic file. */
import fs from 'node:fs'
import path from 'node:path'
import type { Sid } from '../../kernel/index.ts'
import type { ReconfigurationSettings } from '../../peer/index.ts'
import type { EnsembleConfiguration, QuorumServer } from '../../quorum/index.ts'
import {
  ConfigurationError,
  configurationOf,
  formatPlace,
  idOf,
  type Property,
  parseConfiguration,
  parseGroupLine,
  parseProperties,
  parseServerLine,
  parseWeightLine,
} from '../../quorum/index.ts'
import { nextFileOf, ownLineIn } from './dynamic-config.ts'
import type { ConfigErrors, Warn } from './errors.ts'
import type { Settings } from './known-settings.ts'

/**
 * Returns the members, or null if there are no `server` lines or they have errors. Source:
 * `QuorumPeerConfig.parseDynamicConfig`.
 */
export function readEnsemble(
  lines: readonly Property[],
  settings: Settings,
  errors: ConfigErrors,
  warn: Warn,
): EnsembleConfiguration | null {
  const here = lines.filter(({ key }) => isEnsembleLine(key))
  if (settings.dynamicConfigFile === undefined)
    return buildEnsemble(errors.file, here, 0n, settings, errors)

  for (const { key, line } of here) {
    errors.addAt(
      errors.file,
      line,
      `parameter: ${key} must be in a separate dynamic config file: ` +
        `move it to ${settings.dynamicConfigFile}`,
    )
  }

  const file = settings.dynamicConfigFile
  const dynamic = parseProperties(
    errors.read(file, `${file}: the dynamic configuration file is missing`),
  )
  if (dynamic.length === 0 && settings.standaloneEnabled) {
    warn(
      `${file} names no servers, so this server runs standalone. If it belongs to an ensemble, ` +
        `stop it now, and copy the file from another server`,
    )
  }

  for (const { key, line } of dynamic) {
    if (key === 'version') {
      errors.addAt(
        file,
        line,
        "dynamic file shouldn't have version inside: " +
          "it is the end of the file's name; remove the line",
      )
    } else if (!isEnsembleLine(key)) {
      errors.addAt(
        file,
        line,
        `Unrecognised parameter: ${key}: only server, group and weight lines belong here`,
      )
    }
  }

  return buildEnsemble(file, dynamic, versionOf(file), settings, errors)
}

/** Reads what an earlier reconfig has left on disk. Null without `reconfigEnabled`. */
export function readReconfiguration(
  settings: Settings,
  errors: ConfigErrors,
): ReconfigurationSettings | null {
  if (!settings.reconfigEnabled) return null
  const fewestVoters = settings.standaloneEnabled ? 2 : 1
  const own =
    settings.dynamicConfigFile === undefined
      ? null
      : ownLineIn(errors.read(settings.dynamicConfigFile, ''))
  const file = nextFileOf(path.resolve(errors.file))
  const next = fs.existsSync(file) ? readNext(file, errors) : null
  return { next, fewestVoters, ...(own !== null && { own: parseServerLine(own.key, own.value) }) }
}

function readNext(file: string, errors: ConfigErrors): EnsembleConfiguration | null {
  try {
    return parseConfiguration(errors.read(file, ''))
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error
    errors.addAt(
      file,
      1,
      `the proposed configuration cannot be read: ${error.message}: ` +
        `remove the file if the ensemble serves without this server`,
    )
    return null
  }
}

/**
 * The version at the end of a dynamic file's name, such as `zoo.cfg.dynamic.100000000`. Source:
 * `QuorumPeerConfig.getVersionFromFilename`.
 */
function versionOf(file: string): bigint {
  const suffix = path.extname(file).slice(1)
  return /^[0-9a-f]{1,15}$/i.test(suffix) ? BigInt(`0x${suffix}`) : 0n
}

function isEnsembleLine(key: string): boolean {
  return /^(server|group|weight)\./.test(key)
}

function buildEnsemble(
  file: string,
  lines: readonly Property[],
  version: bigint,
  settings: Settings,
  errors: ConfigErrors,
): EnsembleConfiguration | null {
  const servers = new Map<Sid, QuorumServer>()
  const groups = new Map<bigint, readonly Sid[]>()
  const weights = new Map<Sid, number>()
  const numbered = new Map<Sid, Property>()
  let hasErrors = false

  for (const property of lines) {
    const { key, value, line } = property
    try {
      if (key.startsWith('server.')) {
        checkNumber(property, numbered)
        servers.set(idOf(key), checkAddresses(parseServerLine(key, value), settings))
      }
      if (key.startsWith('group.')) groups.set(idOf(key), parseGroupLine(key, value))
      else if (key.startsWith('weight.')) weights.set(idOf(key), parseWeightLine(key, value))
    } catch (error) {
      if (!(error instanceof ConfigurationError)) throw error
      hasErrors = true
      errors.addAt(file, line, error.message)
    }
  }
  if (hasErrors || (servers.size === 0 && groups.size === 0 && weights.size === 0)) return null

  try {
    return configurationOf(servers.values(), { version, groups, weights })
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error
    errors.addAt(file, lines[0]?.line ?? 1, error.message)
    return null
  }
}

/** Refuses two different lines for the same server. */
function checkNumber(property: Property, numbered: Map<Sid, Property>): void {
  const before = numbered.get(idOf(property.key))
  numbered.set(idOf(property.key), property)
  if (before !== undefined && before.value !== property.value) {
    throw new ConfigurationError(
      `${property.key} is already set in line ${before.line}: give each server its own number`,
    )
  }
}

/** Warns about two servers with the same address, which happens when a line is copied. */
export function warnAboutSharedPorts({ servers }: EnsembleConfiguration, warn: Warn): void {
  const owners = new Map<string, Sid>()
  for (const { id, addresses } of servers.values()) {
    for (const { host, quorumPort, electionPort } of addresses) {
      for (const port of [quorumPort, electionPort]) {
        const address = formatPlace(host, port)
        const owner = owners.get(address)
        if (owner !== undefined) {
          warn(
            `server.${id} has the address of server.${owner}, ${address}: ` +
              `only one of them can be reached`,
          )
        }
        owners.set(address, id)
      }
    }
  }
}

function checkAddresses(server: QuorumServer, settings: Settings): QuorumServer {
  if (server.addresses.length > 1 && !settings['multiAddress.enabled']) {
    throw new ConfigurationError(
      `server.${server.id}: several addresses, but multiAddress.enabled is not true: ` +
        `set it, or keep one address`,
    )
  }
  return server
}
