/** Reads an address of zoo.cfg on which the server opens a port. */

export const LOOPBACK = '127.0.0.1'

/** Returns the host that means to Node's `listen` what the setting means to Java. */
export function listenAddress(setting: string): string {
  // For Node, an empty host means all addresses. Source: `InetAddress.getByName`.
  if (setting === '') return LOOPBACK

  // Node does not accept an IPv6 address in brackets, such as `[::1]`.
  return setting.replace(/^\[(.+)\]$/, '$1')
}
