import net from 'node:net'

/**
 * Finds `count` free ports from `first` up. Skips the ports in `used`, and adds the result to it.
 */
export async function freePorts(
  host: string,
  first: number,
  count: number,
  used: Set<number>,
): Promise<number[]> {
  const ports: number[] = []
  for (let port = first; ports.length < count; port++) {
    if (port > 65535)
      throw new RangeError(`no ${count} free ports from ${first} up: choose a lower --port`)
    if (used.has(port) || !(await isFree(host, port))) continue
    used.add(port)
    ports.push(port)
  }
  return ports
}

/**
 * True if no program listens on the port. Listening is not enough of a test: macOS and Windows let
 * us listen on 127.0.0.1 while another program listens on 0.0.0.0, and we would take its clients.
 */
export async function isFree(host: string, port: number): Promise<boolean> {
  const probe = await holdPort(host, port)
  if (probe === null) return false
  await new Promise((resolve) => probe.ref().close(resolve))
  return !(await accepts({ host, port }))
}

/** True if a connection to this port or pipe succeeds. */
export function accepts(address: net.NetConnectOpts): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect(address, () => {
      socket.destroy()
      resolve(true)
    })
    socket.on('error', () => resolve(false))
  })
}

/**
 * Reserves a port by listening on it; returns null if it is taken. Two programs that search at the
 * same moment find the same free ports, but only one of them can hold a port.
 */
export function holdPort(host: string, port: number): Promise<net.Server | null> {
  return new Promise((resolve) => {
    const server = net.createServer((socket) => socket.destroy())
    server.once('error', () => resolve(null))
    server.listen({ host, port }, () => resolve(server.unref()))
  })
}
