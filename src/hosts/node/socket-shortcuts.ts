/**
 * Two shortcuts past Node's streams, for TCP without TLS. They matter when many clients send one request each.
 *
 * Both need the handle behind a socket, which Node does not document. This is the only file that touches it. If a socket has no handle
 * with a file descriptor, as on Windows, both functions leave the work to the stream.
 */
import fs from 'node:fs'
import net from 'node:net'

type SocketWithHandle = net.Socket & { _handle?: { readonly fd?: number } | null; readonly encrypted?: boolean }

/** Every read of this thread lands here. A stream would take this much new memory for each read. */
const landing = new Uint8Array(64 << 10)

/**
 * Returns a socket that replaces `accepted`. The bytes of its `data` events are valid only until the listeners return, and they are lost
 * if there is no listener. So add one at once.
 *
 * Node lets a socket read into a given buffer, but a server cannot pass that option on. So the connection moves to a new socket.
 *
 * @param accepted comes from a server with `pauseOnConnect`, so it has read nothing yet
 */
export function withSharedReadBuffer(accepted: SocketWithHandle): net.Socket {
  if (descriptorOf(accepted) === null) return accepted.resume()
  const handle = accepted._handle
  accepted._handle = null
  accepted.destroy()
  const callback = (length: number) => {
    socket.emit('data', landing.subarray(0, length))
    return true
  }
  const socket: net.Socket = new net.Socket({ handle, onread: { buffer: landing, callback } } as net.SocketConstructorOpts)
  return socket
}

/** Does what `socket.write` does. But the stream gets only those bytes that the system does not take at once. */
export function writeDirectly(socket: net.Socket, bytes: Uint8Array): void {
  const taken = socket.writableLength === 0 ? tryToWrite(descriptorOf(socket), bytes) : 0
  if (taken < bytes.length) socket.write(bytes.subarray(taken))
}

/** Returns how many bytes the system has taken. The descriptor of a socket never blocks. */
function tryToWrite(descriptor: number | null, bytes: Uint8Array): number {
  if (descriptor === null) return 0
  try {
    return fs.writeSync(descriptor, bytes)
  } catch {
    // The connection is full or broken. The stream finds out the same, and then it waits or reports the error.
    return 0
  }
}

/** Null for a socket with TLS too: its descriptor is that of the connection below, which must carry no plain text. */
function descriptorOf(socket: SocketWithHandle): number | null {
  const descriptor = socket.encrypted ? undefined : socket._handle?.fd
  return descriptor !== undefined && descriptor >= 0 ? descriptor : null
}
