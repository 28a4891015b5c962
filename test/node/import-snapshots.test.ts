/** Data folders of Java servers with other settings or of older versions. */
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { makeReadable } from '../../src/node/disk/import-snapshots.ts'
import { decompressSnappy } from '../../src/node/disk/snappy.ts'

function folderWith(files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-foreign-'))
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  for (const [name, content] of Object.entries(files))
    fs.writeFileSync(path.join(folder, name), content)
  return folder
}

async function readable(
  folder: string,
  trustsEmpty = false,
): Promise<{ readonly names: readonly string[]; readonly log: readonly string[] }> {
  const log: string[] = []
  await makeReadable(folder, folder, trustsEmpty, (_, message) => log.push(message))
  return { names: fs.readdirSync(folder).sort((a, b) => (a < b ? -1 : 1)), log }
}

const stream = (...block: number[]) =>
  Buffer.from([
    0x82,
    ...Buffer.from('SNAPPY\0'),
    0,
    0,
    0,
    1,
    0,
    0,
    0,
    1,
    0,
    0,
    0,
    block.length,
    ...block,
  ])

it('snappy: literals, and copies that overlap their own output', () => {
  // 9 bytes: the text "ab", then 7 bytes that begin 2 before the end.
  const bytes = stream(9, (2 - 1) << 2, 0x61, 0x62, 1 | ((7 - 4) << 2), 2)
  expect(Buffer.from(decompressSnappy(bytes)).toString()).toBe('ababababa')
  expect(() => decompressSnappy(stream(9, 1, 5))).toThrow('a copy begins before the text')
  expect(() => decompressSnappy(Buffer.from('text'))).toThrow('it does not begin as Snappy does')
})

const COMPLETE = 'it ends with a seal\0\0\0\x01/'

it('decompresses only the newest snapshot', async () => {
  const packed = gzipSync(COMPLETE)
  const folder = folderWith({ 'snapshot.9.gz': packed, 'snapshot.1f.gz': packed })
  expect((await readable(folder)).names).toEqual(['snapshot.1f', 'snapshot.9.gz'])
  expect(fs.readFileSync(path.join(folder, 'snapshot.1f'), 'utf8')).toBe(COMPLETE)
})

it.each([
  ['snapshot.1f.gz', gzipSync(COMPLETE).subarray(0, 20)],
  ['snapshot.1f.snappy', stream(1, 0, 0x61)],
  ['snapshot.1f.snappy', ''],
  ['snapshot.1f', 'it ends with'],
])('decompresses the snapshot before a torn %s', async (name, torn) => {
  const folder = folderWith({ 'snapshot.9.gz': gzipSync(COMPLETE), [name]: torn })
  expect((await readable(folder)).names).toEqual([expect.stringContaining('.1f'), 'snapshot.9'])
})

it('does not take an error of the file system for a damaged snapshot', async () => {
  const folder = folderWith({})
  fs.mkdirSync(path.join(folder, 'snapshot.1.gz'))
  await expect(readable(folder)).rejects.toThrow('snapshot.1.gz cannot be decompressed')
})

it('a compressed snapshot that cannot be read stays, and the log says why', async () => {
  const { names, log } = await readable(folderWith({ 'snapshot.1.gz': 'no gzip' }))
  expect(names).toEqual(['snapshot.1.gz'])
  expect(log).toEqual([expect.stringContaining('snapshot.1.gz cannot be read: ')])
})

it('a log without a snapshot is trusted only when the settings say so', async () => {
  const folder = folderWith({ 'log.1': 'x' })
  expect((await readable(folder)).names).toEqual(['log.1'])
  expect((await readable(folder, true)).names).toEqual(['log.1', 'snapshot.0'])
})
