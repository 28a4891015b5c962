/** Resolves the host names of the servers. */
import dns from 'node:dns'
import type net from 'node:net'

/** How long to wait for the name server if an earlier result is available, in ms. */
const STALE_AFTER = 300

interface Result {
  readonly error: NodeJS.ErrnoException | null
  readonly address: string | dns.LookupAddress[]
  readonly family: number
}

/**
 * Looks a name up each time, because its addresses may change. If the look-up fails or is slow, the
 * last successful result is used, so an ensemble can still elect a leader while DNS is down.
 */
export class Resolver {
  /** By name and options. */
  private readonly lastResults = new Map<string, Result>()
  /**
   * The callers that wait for each look-up in flight. They share it, because a look-up blocks one
   * of Node's few threads until the name server responds.
   */
  private readonly waiting = new Map<string, Set<(result: Result) => void>>()

  /** Replaces `dns.lookup`. */
  readonly lookup: net.LookupFunction = (host, options, callback) => {
    const key = JSON.stringify([host, options])
    const waiting = this.waiting.get(key) ?? new Set()
    const finish = ({ error, address, family }: Result) => {
      clearTimeout(timer)
      waiting.delete(finish)
      callback(error, address, family)
    }

    const last = this.lastResults.get(key)
    const timer = last && setTimeout(finish, STALE_AFTER, last)
    waiting.add(finish)
    if (this.waiting.has(key)) return

    this.waiting.set(key, waiting)
    dns.lookup(host, options, (error, address, family) => {
      const result = { error, address, family }
      if (error === null) this.lastResults.set(key, result)
      this.waiting.delete(key)
      for (const caller of waiting) caller(this.lastResults.get(key) ?? result)
    })
  }
}

/**
 * Finds the address at which to listen. If a name has several, an IPv4 one is preferred, as in
 * Java: `localhost` often has both kinds, and clients connect to 127.0.0.1.
 */
export function resolveForListening(
  host: string,
  lookup: net.LookupFunction = dns.lookup,
): Promise<string> {
  return new Promise((resolve, reject) => {
    lookup(host, { order: 'ipv4first' }, (error, address) => {
      if (error === null) resolve(address as string)
      else reject(error)
    })
  })
}
