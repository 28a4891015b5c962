/** Joins many small chunks into one socket write, without allocating memory for each write. */
import type { Socket } from 'node:net'
import { writeDirectly } from './socket-fast-path.ts'

/**
 * Up to this many bytes, the chunks are copied into one buffer. Above it, they are written as they
 * are.
 */
const COPY_LIMIT = 256 << 10

/**
 * The buffer in which chunks are joined. The kernel usually takes the bytes during the call, so the
 * next write can reuse it. Allocating for each write would cause several full garbage collections a
 * second.
 */
let memory = Buffer.alloc(0)

/** Writes the chunks in order. `length` is the sum of their lengths. */
export function writeCoalesced(
  socket: Socket,
  chunks: readonly Uint8Array[],
  length: number,
): void {
  if (chunks.length === 1) return writeDirectly(socket, chunks[0]!)
  if (length > COPY_LIMIT) return writeEach(socket, chunks)
  // These bytes will have to wait, and must not keep all of the shared memory alive meanwhile.
  if (socket.writableLength > 0) return void socket.write(Buffer.concat(chunks, length))

  if (length > memory.length) memory = Buffer.allocUnsafeSlow(COPY_LIMIT)
  let at = 0
  for (const chunk of chunks) {
    memory.set(chunk, at)
    at += chunk.length
  }

  writeDirectly(socket, memory.subarray(0, length))
  // The socket still needs the bytes, so this part of the memory is never used again.
  if (socket.writableLength > 0) memory = memory.subarray(length)
}

function writeEach(socket: Socket, chunks: readonly Uint8Array[]): void {
  socket.cork()
  for (const chunk of chunks) socket.write(chunk)
  socket.uncork()
}
