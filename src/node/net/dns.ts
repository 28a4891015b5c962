/** Finds the addresses of other servers, and of this one, by their names. */
import dns from 'node:dns'
import type net from 'node:net'

interface Answer {
  readonly address: string | dns.LookupAddress[]
  readonly family: number
}

/**
 * Looks up a name each time, because its addresses may change. If that fails, the last answer
 * counts: an ensemble can still change its leader when DNS is down.
 */
export class Resolver {
  /** By name and options. */
  private readonly lastAnswers = new Map<string, Answer>()

  /** Takes the place of `dns.lookup`. */
  readonly lookup: net.LookupFunction = (host, options, tell) => {
    const question = JSON.stringify([host, options])
    dns.lookup(host, options, (error, address, family) => {
      if (error === null) this.lastAnswers.set(question, { address, family })
      const last = this.lastAnswers.get(question)
      if (last === undefined) tell(error, address, family)
      else tell(null, last.address, last.family)
    })
  }
}
