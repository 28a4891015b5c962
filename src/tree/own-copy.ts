/** The memory in which the data of znodes is kept. */

const NO_BYTES = new Uint8Array(0)

/** Up to this many bytes, V8 keeps an array inside its heap, which is cheap. */
const TINY = 64
/**
 * Up to this many bytes, a buffer of its own would cost more time and memory than the data. So a
 * few znodes share one block.
 */
const SMALL = 256
/**
 * A block stays in memory while any znode uses it. That is why it is so short: at worst, a znode
 * keeps 1 KiB alive.
 */
const BLOCK_LENGTH = 1024

let block = new ArrayBuffer(BLOCK_LENGTH)
let used = 0

/**
 * Copies bytes that are a view into a larger buffer, such as a received frame. Otherwise they would
 * keep the whole buffer in memory.
 */
export function ownCopy(data: Uint8Array | null): Uint8Array | null {
  if (data === null || data.byteLength === data.buffer.byteLength) return data
  if (data.length === 0) return NO_BYTES
  if (data.length <= TINY || data.length > SMALL) return new Uint8Array(data)
  if (used + data.length > BLOCK_LENGTH) {
    block = new ArrayBuffer(BLOCK_LENGTH)
    used = 0
  }
  const copy = new Uint8Array(block, used, data.length)
  used += data.length
  copy.set(data)
  return copy
}
