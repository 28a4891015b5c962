/**
 * Decompresses ZooKeeper's Snappy snapshots: a header, then blocks that each start with their
 * length. Source: `SnappyInputStream` of snappy-java; the Snappy format description.
 */

/** The start of the header. Two 32-bit version numbers follow. */
const MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0])

/** Throws if the input is not a Snappy stream. */
export function decompressSnappy(stream: Uint8Array): Uint8Array {
  const bytes = Buffer.from(stream.buffer, stream.byteOffset, stream.length)
  if (!bytes.subarray(0, MAGIC.length).equals(MAGIC))
    throw new Error('it does not begin as Snappy does')
  const blocks: Uint8Array[] = []
  for (let at = MAGIC.length + 8; at < bytes.length; ) {
    const length = bytes.readUInt32BE(at)
    blocks.push(decompressBlock(bytes.subarray(at + 4, at + 4 + length)))
    at += 4 + length
  }
  return Buffer.concat(blocks)
}

/** A block is its uncompressed length, followed by literals and copies of earlier output. */
function decompressBlock(block: Buffer): Uint8Array {
  let at = 0
  let length = 0
  for (let shift = 0; ; shift += 7) {
    const byte = block.readUInt8(at++)
    length += (byte & 0x7f) * 2 ** shift
    if (byte < 0x80) break
  }

  const out = Buffer.alloc(length)
  let end = 0
  while (at < block.length) {
    const tag = block.readUInt8(at++)
    const kind = tag & 3
    const size = tag >> 2

    if (kind === 0) {
      const extra = Math.max(0, size - 59)
      const count = 1 + (extra === 0 ? size : block.readUIntLE(at, extra))
      at += extra
      end += block.copy(out, end, at, at + count)
      at += count
    } else {
      const bytes = kind === 3 ? 4 : kind
      const offset =
        kind === 1 ? ((tag >> 5) << 8) | block.readUInt8(at) : block.readUIntLE(at, bytes)
      const count = kind === 1 ? 4 + (size & 7) : 1 + size
      at += bytes
      if (offset === 0 || offset > end) throw new Error('a copy begins before the text')
      // A copy may overlap its own output, which repeats the bytes.
      for (let i = 0; i < count; i++, end++) out[end] = out[end - offset]!
    }
  }

  if (end !== length) throw new Error(`a block has ${end} bytes instead of ${length}`)
  return out
}
