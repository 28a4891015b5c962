/**
 * An operator keeps a network's clients out by binding the client ports to an address in another
 * network. The AdminServer listens on all addresses by default, and must not be a way around that.
 */
import net from 'node:net'
import os from 'node:os'
import type { ClientAddresses } from '../config/client-addresses.ts'
import type { NodeHost } from '../host.ts'
import { resolveForListening } from '../net/dns.ts'
import { isLoopbackAddress, isWildcard } from '../net/port-listener.ts'
import { plainAddress } from '../security/tls.ts'
import type { HttpRequest } from './http.ts'

/**
 * True if a request has come from another host, to an address that the operator has chosen neither
 * for a client port nor for the AdminServer.
 * @param clientAddresses the IP addresses of the client ports
 */
export function isAtOtherAddress(
  request: Pick<HttpRequest, 'remoteAddress' | 'localAddress' | 'listenAddress'>,
  clientAddresses: readonly string[],
): boolean {
  const { remoteAddress, localAddress, listenAddress } = request
  // An operator who binds the AdminServer to one address has chosen its callers.
  if (!isWildcard(listenAddress)) return false
  if (clientAddresses.some((address) => isWildcard(address) || address === localAddress))
    return false

  return remoteAddress !== localAddress && !isOwnAddress(remoteAddress)
}

/**
 * Leaves out further addresses on the loopback interface, because the hosts behind a load balancer
 * share those.
 */
function isOwnAddress(address: string): boolean {
  if (isLoopbackAddress(address)) return true
  try {
    const interfaces = Object.values(os.networkInterfaces()).flatMap((list) => list ?? [])
    return interfaces.some((own) => !own.internal && own.address === address)
  } catch {
    // A sandbox may forbid listing the interfaces. The caller can still send credentials.
    return false
  }
}

/**
 * Returns a function that lists the IP addresses of the client ports. It asks the sockets, because
 * a reconfig can move a port, and a name can change its address. But the ports open only after the
 * data has been loaded, so until then it uses the settings.
 */
export async function trackClientAddresses(
  { clientPort, clientPortAddress, secureClientPort, secureClientPortAddress }: ClientAddresses,
  host: Pick<NodeHost, 'addressesOf'>,
): Promise<() => readonly string[]> {
  const plain = clientPort === null ? [] : await resolve(clientPortAddress)
  const secure = secureClientPort === null ? [] : await resolve(secureClientPortAddress)

  return () => [
    ...(host.addressesOf('client') ?? plain),
    ...(host.addressesOf('secureClient') ?? secure),
  ]
}

/** Returns the address as a socket spells it, or none. The port itself reports an unknown name. */
async function resolve(host: string): Promise<readonly string[]> {
  try {
    const address = await resolveForListening(host)
    const family = net.isIPv6(address) ? 'ipv6' : 'ipv4'
    return [plainAddress(new net.SocketAddress({ address, family }).address)]
  } catch {
    return []
  }
}
