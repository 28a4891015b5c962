import { once } from 'node:events'
import net from 'node:net'
import { expect, it } from 'vitest'
import { writeCoalesced } from '../../src/node/net/coalesced-write.ts'

it('bytes queued for a slow reader are not overwritten by writes to other sockets', async () => {
  const server = net.createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const pairs: { reader: net.Socket; writer: net.Socket; sent: Uint8Array[] }[] = []
  for (let i = 0; i < 3; i++) {
    const reader = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1').pause()
    const [writer] = (await once(server, 'connection')) as [net.Socket]
    pairs.push({ reader, writer, sent: [] })
  }
  server.close()
  // Until every socket has been full for a while. Each chunk has a content of its own.
  for (let count = 0; pairs.some(({ writer }) => writer.writableLength < 1 << 20); count++) {
    for (const [i, { writer, sent }] of pairs.entries()) {
      const chunks = [
        Buffer.alloc(1 + ((count * 7919) % 300_000), `${i}:${count},`),
        Buffer.from(`end of ${count}`),
      ]
      sent.push(...chunks)
      writeCoalesced(writer, chunks, Buffer.concat(chunks).length)
    }
  }
  for (const { reader, writer, sent } of pairs) {
    writer.end()
    expect(Buffer.concat(await reader.toArray()).equals(Buffer.concat(sent))).toBe(true)
  }
})
