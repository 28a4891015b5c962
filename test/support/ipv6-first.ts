import dns from 'node:dns'
import net from 'node:net'
import { onTestFinished, vi } from 'vitest'

/**
 * Until the test ends, each name resolves as `localhost` does on a machine whose /etc/hosts also
 * says `::1 localhost`: the IPv6 address comes first, unless the caller asks for another order.
 */
export function resolveIpv6First(): void {
  const lookup = (host: string, ...rest: readonly unknown[]) => {
    const { order, all } = (rest.length > 1 ? rest[0] : {}) as dns.LookupOptions
    const answer = rest.at(-1) as Parameters<net.LookupFunction>[2]

    // Node looks up an address as well. Since version 22, it asks for a list.
    const preferred = order === 'ipv4first' ? '127.0.0.1' : '::1'
    const address = net.isIP(host) === 0 ? preferred : host
    const family = net.isIP(address)
    process.nextTick(answer, null, all ? [{ address, family }] : address, family)
  }

  const spy = vi.spyOn(dns, 'lookup').mockImplementation(lookup as unknown as typeof dns.lookup)
  onTestFinished(() => spy.mockRestore())
}
