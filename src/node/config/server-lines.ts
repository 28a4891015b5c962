/** The `server.N`, `group.N` and `weight.N` lines, in zoo.cfg or in the dynamic file that it names. */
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
import type { ConfigErrors } from './errors.ts'
import type { StaticKeys } from './schema.ts'

/** The members of the ensemble; null when no line names one. Faults are added to `faults`. Source: `QuorumPeerConfig.parseDynamicConfig`. */
export function readEnsemble(
  lines: readonly Property[],
  keys: StaticKeys,
  faults: ConfigErrors,
): EnsembleConfiguration | null {
  const here = lines.filter(({ key }) => isEnsembleLine(key))
  if (keys.dynamicConfigFile === undefined)
    return buildEnsemble(faults.file, here, 0n, keys, faults)
  for (const { key, line } of here)
    faults.addAt(
      faults.file,
      line,
      `parameter: ${key} must be in a separate dynamic config file: move it to ${keys.dynamicConfigFile}`,
    )
  const file = keys.dynamicConfigFile
  const dynamic = parseProperties(
    faults.read(file, `${file}: the dynamic configuration file is missing`),
  )
  for (const { key, line } of dynamic) {
    if (key === 'version')
      faults.addAt(
        file,
        line,
        "dynamic file shouldn't have version inside: it is the end of the file's name; remove the line",
      )
    else if (!isEnsembleLine(key))
      faults.addAt(
        file,
        line,
        `Unrecognised parameter: ${key}: only server, group and weight lines belong here`,
      )
  }
  return buildEnsemble(file, dynamic, versionOf(file), keys, faults)
}

/** What a server that may be reconfigured finds beside its configuration; null without `reconfigEnabled`. */
export function readReconfiguration(
  keys: StaticKeys,
  faults: ConfigErrors,
): ReconfigurationSettings | null {
  if (!keys.reconfigEnabled) return null
  const fewestVoters = keys.standaloneEnabled ? 2 : 1
  const own =
    keys.dynamicConfigFile === undefined ? null : ownLineIn(faults.read(keys.dynamicConfigFile, ''))
  const file = nextFileOf(path.resolve(faults.file))
  const next = fs.existsSync(file) ? readNext(file, faults) : null
  return { next, fewestVoters, ...(own !== null && { own: parseServerLine(own.key, own.value) }) }
}

function readNext(file: string, faults: ConfigErrors): EnsembleConfiguration | null {
  try {
    return parseConfiguration(faults.read(file, ''))
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error
    faults.addAt(
      file,
      1,
      `the proposed configuration cannot be read: ${error.message}: remove the file if the ensemble serves without this server`,
    )
    return null
  }
}

/** The version at the end of a dynamic file's name, such as `zoo.cfg.dynamic.100000000`. Source: `QuorumPeerConfig.getVersionFromFilename`. */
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
  keys: StaticKeys,
  faults: ConfigErrors,
): EnsembleConfiguration | null {
  const servers = new Map<Sid, QuorumServer>()
  const groups = new Map<bigint, readonly Sid[]>()
  const weights = new Map<Sid, number>()
  const numbered = new Map<Sid, Property>()
  let faulty = false
  for (const property of lines) {
    const { key, value, line } = property
    try {
      if (key.startsWith('server.')) {
        checkNumber(property, numbered)
        servers.set(idOf(key), checkAddresses(parseServerLine(key, value), keys))
      }
      if (key.startsWith('group.')) groups.set(idOf(key), parseGroupLine(key, value))
      else if (key.startsWith('weight.')) weights.set(idOf(key), parseWeightLine(key, value))
    } catch (error) {
      if (!(error instanceof ConfigurationError)) throw error
      faulty = true
      faults.addAt(file, line, error.message)
    }
  }
  if (faulty || (servers.size === 0 && groups.size === 0 && weights.size === 0)) return null
  try {
    return configurationOf(servers.values(), { version, groups, weights })
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error
    faults.addAt(file, lines[0]?.line ?? 1, error.message)
    return null
  }
}

/** Two different lines for one server are surely a mistake. */
function checkNumber(property: Property, numbered: Map<Sid, Property>): void {
  const before = numbered.get(idOf(property.key))
  numbered.set(idOf(property.key), property)
  if (before !== undefined && before.value !== property.value)
    throw new ConfigurationError(
      `${property.key} is already set in line ${before.line}: give each server its own number`,
    )
}

/** Warns of servers that are told to share a port: a line was copied, and only its number was changed. */
export function tellOfSharedPorts(
  { servers }: EnsembleConfiguration,
  warn: (message: string) => void,
): void {
  const owners = new Map<string, Sid>()
  for (const { id, addresses } of servers.values()) {
    for (const { host, quorumPort, electionPort } of addresses) {
      for (const port of [quorumPort, electionPort]) {
        const place = formatPlace(host, port)
        const owner = owners.get(place)
        if (owner !== undefined)
          warn(
            `server.${id} has the address of server.${owner}, ${place}: only one of them can be reached`,
          )
        owners.set(place, id)
      }
    }
  }
}

function checkAddresses(server: QuorumServer, keys: StaticKeys): QuorumServer {
  if (server.addresses.length > 1 && !keys['multiAddress.enabled']) {
    throw new ConfigurationError(
      `server.${server.id}: several addresses, but multiAddress.enabled is not true: set it, or keep one address`,
    )
  }
  return server
}
