/** Java accepts an IPv6 address in brackets, such as `[::1]`, but Node's `listen` does not. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[(.+)\]$/, '$1')
}
