/** Checks on a new connection before it has a session: limits, and four-letter words. */

import { formatId, type Now, type Zxid } from '../../kernel/index.ts'
import { memoryBudget } from '../../pipeline/index.ts'
import type { ConnectRequest } from '../../wire/index.ts'
import type { PeerSettings } from '../settings.ts'
import type { ConnectionThrottle } from './connection-throttle.ts'

/** Returns why this server refuses the connect request, or null if it accepts it. */
export function refusalOf(
  { sessionId, readOnly, lastZxidSeen }: ConnectRequest,
  service: {
    readonly serving: boolean
    readonly readOnly: boolean
    readonly sessionCount: number
    readonly epochStart: Zxid
    readonly database: { readonly lastProcessedZxid: Zxid }
  },
  throttle: ConnectionThrottle,
  { localSessionsEnabled, heapLimit }: PeerSettings,
  now: Now,
): string | null {
  if (!service.serving) return 'not serving'
  if (service.readOnly && readOnly !== true)
    return 'this server can only be read from at the moment'

  // A new leader replies with the start of its epoch. A learner has everything before that zxid,
  // although its last transaction has a lower one. Java refuses such a client until the next write.
  const { lastProcessedZxid } = service.database
  if (lastZxidSeen > lastProcessedZxid && lastZxidSeen > service.epochStart) {
    return (
      `client has seen zxid ${formatId(lastZxidSeen)}, ` +
      `our last zxid is ${formatId(lastProcessedZxid)}`
    )
  }

  if (sessionId === 0n && service.sessionCount >= memoryBudget(heapLimit).sessions)
    return `the heap has no room for more than ${service.sessionCount} sessions`

  const kindIfNew = localSessionsEnabled ? 'localSession' : 'globalSession'
  const kind = sessionId === 0n ? kindIfNew : 'renewedSession'
  return throttle.admits(kind, now.elapsed) ? null : 'too many clients come at once'
}

/**
 * The number of connections from each address. Thousands of clients reconnect at once after a
 * leader fails, so scanning all connections for each of them would be too slow.
 */
export class Addresses {
  private readonly counts = new Map<string, number>()

  countOf(address: string): number {
    return this.counts.get(address) ?? 0
  }

  add(address: string): void {
    this.counts.set(address, this.countOf(address) + 1)
  }

  remove(address: string): void {
    const left = this.countOf(address) - 1
    if (left > 0) this.counts.set(address, left)
    else this.counts.delete(address)
  }
}

/** Returns which connection limit a new connection would exceed, or null. */
export function tooManyConnections(
  total: number,
  addresses: Addresses,
  remoteAddress: string,
  settings: PeerSettings,
): string | null {
  const { maxClientCnxns, maxCnxns } = settings
  if (maxCnxns > 0 && total >= maxCnxns) return `Too many connections - max is ${maxCnxns}`
  if (maxClientCnxns === 0 || addresses.countOf(remoteAddress) < maxClientCnxns) return null
  return `Too many connections from ${remoteAddress} - max is ${maxClientCnxns}`
}

// biome-ignore format: a list of words
const WORDS = [
  'conf', 'cons', 'crst', 'dirs', 'dump', 'envi', 'gtmk', 'ruok', 'stmk',
  'srst', 'srvr', 'stat', 'wchc', 'wchp', 'wchs', 'mntr', 'isro', 'hash',
] as const

/** `operations/` must have an answer to each of these. */
export type FourLetterWord = (typeof WORDS)[number]

/**
 * The four-letter words, keyed by their four bytes as an int. They arrive in place of the first
 * frame's length, where such a number would be far too large. Source: `FourLetterCommands`.
 */
export const FOUR_LETTER_WORDS: ReadonlyMap<number, string> = new Map(
  WORDS.map((word) => [
    [...word].reduce((number, letter) => (number << 8) | letter.charCodeAt(0), 0),
    word,
  ]),
)
