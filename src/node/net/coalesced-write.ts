/** Many small pieces as one write to a socket, without new memory for each write. */
import type { Socket } from 'node:net'
import { writeDirectly } from './socket-fast-path.ts'

/** Up to this many bytes, the pieces are copied into one; above, they are handed over as they are. */
const COPY_LIMIT = 256 << 10

/**
 * Where the pieces are joined. Usually the system takes the bytes during the call, so the next write can use the same memory. New
 * memory for each write would make the engine collect all its garbage several times a second.
 */
let memory = Buffer.alloc(0)

/** Writes the pieces in their order. @param length the sum of their lengths, in bytes */
export function writeJoined(socket: Socket, pieces: readonly Uint8Array[], length: number): void {
  if (pieces.length === 1) return writeDirectly(socket, pieces[0] as Uint8Array)
  if (length > COPY_LIMIT) return writeEach(socket, pieces)
  // These bytes will have to wait, and must not keep all of the shared memory alive meanwhile.
  if (socket.writableLength > 0) return void socket.write(Buffer.concat(pieces, length))
  if (length > memory.length) memory = Buffer.allocUnsafeSlow(COPY_LIMIT)
  let at = 0
  for (const piece of pieces) {
    memory.set(piece, at)
    at += piece.length
  }
  writeDirectly(socket, memory.subarray(0, length))
  // The socket still needs the bytes, so this part of the memory is never used again.
  if (socket.writableLength > 0) memory = memory.subarray(length)
}

function writeEach(socket: Socket, pieces: readonly Uint8Array[]): void {
  socket.cork()
  for (const piece of pieces) socket.write(piece)
  socket.uncork()
}
