/** What the client port finds out about a connection before there is a session: whether there is room for it, and what it speaks. */

import { formatId, type Now, type Zxid } from '../../kernel/index.ts'
import type { ConnectRequest } from '../../wire/index.ts'
import type { PeerSettings } from '../settings.ts'
import type { ConnectionThrottle } from './connection-throttle.ts'

/** Why a client gets no session here at the moment; null when it may have one. */
export function refusalOf(
  { sessionId, readOnly, lastZxidSeen }: ConnectRequest,
  service: {
    readonly serving: boolean
    readonly readOnly: boolean
    readonly database: { readonly lastProcessedZxid: Zxid }
  },
  throttle: ConnectionThrottle,
  { localSessionsEnabled }: PeerSettings,
  now: Now,
): string | null {
  if (!service.serving) return 'not serving'
  if (service.readOnly && readOnly !== true)
    return 'this server can only be read from at the moment'
  const { lastProcessedZxid } = service.database
  if (lastZxidSeen > lastProcessedZxid)
    return `client has seen zxid ${formatId(lastZxidSeen)}, our last zxid is ${formatId(lastProcessedZxid)}`
  const wish =
    sessionId !== 0n ? 'renewedSession' : localSessionsEnabled ? 'localSession' : 'globalSession'
  return throttle.admits(wish, now.elapsed) ? null : 'too many clients come at once'
}

/**
 * How many connections there are from each address. It is counted, because thousands of clients come at once when a leader has
 * failed, and the server cannot look through all connections for each of them.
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

/** Why there is no room for one more connection; null when there is. @param total how many there are from anywhere */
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

/**
 * The four-letter words by the number that their four bytes are, which come where the length of the first frame is expected: as a
 * length they would be absurdly large. Source: `FourLetterCommands`.
 */
export const FOUR_LETTER_WORDS: ReadonlyMap<number, string> = new Map(
  'conf cons crst dirs dump envi gtmk ruok stmk srst srvr stat wchc wchp wchs mntr isro hash'
    .split(' ')
    .map((word) => [
      [...word].reduce((number, letter) => (number << 8) | letter.charCodeAt(0), 0),
      word,
    ]),
)
