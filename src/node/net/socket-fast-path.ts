/**
 * Two shortcuts past Node's streams, for TCP without TLS. They matter when many clients send one
 * request each.
 *
 * Both need the handles behind Node's servers and sockets, which Node does not document. This is
 * the only file that touches them. If a handle lacks what is needed, the work is left to the
 * stream. On Windows, for example, a socket has no file descriptor.
 */
import fs from 'node:fs'
import net from 'node:net'

type ServerWithHandle = net.Server & {
  _handle?: { onconnection?: (error: number, handle: unknown) => void } | null
}
type SocketWithHandle = net.Socket & {
  _handle?: { readonly fd?: number } | null
  readonly encrypted?: boolean
}

/**
 * The buffer that all reads of this thread share. A stream would allocate this much for each read.
 */
const landing = new Uint8Array(64 << 10)

/**
 * Makes a listening server hand out sockets that read into one buffer. The bytes of their `data`
 * events are valid only until the listeners return, and they are lost if nobody listens. So add a
 * listener at once.
 *
 * Node lets a socket read into a given buffer, but a server cannot pass that option on. So we make
 * the sockets in the server's place.
 */
export function shareReadBuffer(
  server: ServerWithHandle,
  { noDelay = false, keepAlive = false }: net.ServerOpts,
): void {
  const listening = server._handle
  const usual = listening?.onconnection
  if (!listening || usual === undefined) return
  listening.onconnection = (error, handle) => {
    if (error !== 0) return usual.call(listening, error, handle)
    server.emit('connection', socketOn(handle).setNoDelay(noDelay).setKeepAlive(keepAlive))
  }
}

function socketOn(handle: unknown): net.Socket {
  const callback = (length: number) => {
    socket.emit('data', landing.subarray(0, length))
    return true
  }
  const onread = { buffer: landing, callback }

  // Node copies the options and sets the last four to these values. If it has to add them, each
  // copy gets a hidden class of its own.
  const options = {
    handle,
    onread,
    allowHalfOpen: false,
    emitClose: false,
    autoDestroy: true,
    decodeStrings: false,
  }
  const socket: net.Socket = new net.Socket(options)
  return socket
}

/**
 * Does what `socket.write` does. But the stream gets only those bytes that the kernel does not take
 * at once.
 */
export function writeDirectly(socket: net.Socket, bytes: Uint8Array): void {
  const taken = socket.writableLength === 0 ? tryToWrite(descriptorOf(socket), bytes) : 0
  if (taken < bytes.length) socket.write(bytes.subarray(taken))
}

/** Returns how many bytes the kernel has taken. The descriptor of a socket never blocks. */
function tryToWrite(descriptor: number | null, bytes: Uint8Array): number {
  if (descriptor === null) return 0
  try {
    return fs.writeSync(descriptor, bytes)
  } catch {
    // The connection is full or broken. The stream finds out the same, and then it waits or reports
    // the error.
    return 0
  }
}

/**
 * Null if the socket does not have one. Also null with TLS: bytes written to that descriptor would
 * not be encrypted.
 */
function descriptorOf(socket: SocketWithHandle): number | null {
  const descriptor = socket.encrypted ? undefined : socket._handle?.fd
  return descriptor !== undefined && descriptor >= 0 ? descriptor : null
}
