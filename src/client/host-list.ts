/**
 * Parses connect strings and orders their servers. Source: `ConnectStringParser`,
 * `StaticHostProvider`.
 */
import type { Prng } from '../kernel/index.ts'
import { expectArgument } from './arguments.ts'
import { validatePath } from './paths.ts'

const DEFAULT_PORT = 2181

/** The address of a server's client port. */
export interface ServerAddress {
  /** A host name or an IP address. */
  readonly host: string
  /** The TCP port. */
  readonly port: number
}

/** A parsed connect string. */
export interface ConnectString {
  readonly servers: readonly ServerAddress[]
  /** The prefix of every path, such as `/app`; empty for none. */
  readonly chroot: string
}

/**
 * Parses `host[:port][,host[:port]…][/chroot]`. An IPv6 address with a port goes in brackets. An
 * array has one server in each element. Throws an Error if the input is invalid.
 */
export function parseConnectString(list: string | readonly string[]): ConnectString {
  const text = typeof list === 'string' || !Array.isArray(list) ? list : list.join(',')
  expectArgument(
    typeof text === 'string',
    'servers',
    "a connect string such as 'localhost:2181', or an array of servers,",
    list,
  )
  const [scheme] = /\w+:\/\//.exec(text) ?? []
  if (scheme !== undefined)
    throw new Error(`'${text}' is not a connect string: write host:port without ${scheme}`)

  const slash = text.indexOf('/')
  const chroot = slash < 0 ? '' : text.slice(slash)
  // A common mistake among Kafka's users: the rest of the list would become part of the path.
  const isInside =
    typeof list === 'string'
      ? /,[^/,]+:\d+/.test(chroot)
      : list.slice(0, -1).some((server) => server.includes('/'))
  if (isInside) {
    throw new Error(
      `'${text}' has servers after the path: write the path once, at the end, ` +
        `as in zk1:2181,zk2:2181/app`,
    )
  }
  if (chroot.length > 1) validatePath(chroot)

  const names = (slash < 0 ? text : text.slice(0, slash)).split(',').map((name) => name.trim())
  const servers = names.filter((name) => name !== '').map(parseAddress)
  if (servers.length === 0) throw new Error(`no server in the connect string '${text}'`)
  return { servers, chroot: chroot.length > 1 ? chroot : '' }
}

function parseAddress(text: string): ServerAddress {
  const match = /^\[([^\]]+)\](?::(.*))?$/.exec(text) ?? /^([^:]+)(?::(.*))?$/.exec(text)
  // Several colons without brackets are a bare IPv6 address.
  if (match === null) return { host: text, port: DEFAULT_PORT }
  const [, host, digits] = match
  const port = digits === undefined ? DEFAULT_PORT : Number(digits)
  if (digits === '' || !Number.isInteger(port) || port < 1 || port > 65535)
    throw new Error(`'${digits}' is not a port in '${text}'`)
  return { host: host!, port }
}

/**
 * Shuffles the servers (Fisher and Yates), so that clients spread over the ensemble. Source:
 * `StaticHostProvider.shuffle`.
 */
export function shuffle(servers: readonly ServerAddress[], random: Prng): readonly ServerAddress[] {
  const order = [...servers]
  for (let i = order.length - 1; i > 0; i--) {
    const j = random.below(i + 1)
    ;[order[i], order[j]] = [order[j]!, order[i]!]
  }
  return order
}
