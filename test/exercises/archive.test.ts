/** The ZIP files and the patterns that `learn grade` is given. */
import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { strToU8, zipSync } from 'fflate'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { unpack } from '../../exercises/support/archive.ts'
import { expandPattern } from '../../exercises/support/hand-in.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

const MEGABYTE = 2 ** 20

let folder: string

beforeEach(() => {
  folder = tempFolder('zk-archive-')
})
afterEach(() => rmSync(folder, { recursive: true }))

/** Each file holds the word "seat". */
function zipOf(names: readonly string[]): Buffer {
  const files = names.map((name) => [name, strToU8('seat')])
  return Buffer.from(zipSync(Object.fromEntries(files), { level: 0 }))
}

function unpackBytes(zip: Uint8Array, size = zip.length): void {
  writeFileSync(join(folder, 'my.zip'), zip)
  truncateSync(join(folder, 'my.zip'), size)
  unpack(join(folder, 'my.zip'), join(folder, 'a/b'), () => () => true)
}

describe('unpacking', () => {
  it.each([
    ['my/x.ts', 'my/x.ts'],
    ['my\\x.ts', 'my/x.ts'],
    ['../my/x.ts', 'my/x.ts'],
    ['my\\..\\..\\x.ts', 'my/x.ts'],
    ['/my/x.ts', 'my/x.ts'],
    ['C:\\x.ts', 'C_/x.ts'],
  ])('writes the entry %s to %s, and nowhere else', (name, path) => {
    unpackBytes(zipOf(['my/', 'my\\', name]))

    expect(readFileSync(join(folder, 'a/b', path), 'utf8')).toBe('seat')
    expect(readdirSync(folder)).toEqual(['a', 'my.zip'])
    expect(readdirSync(join(folder, 'a'))).toEqual(['b'])
  })

  it('reads a name as UTF-8 even if the entry lacks the flag for it', () => {
    const zip = zipOf(['größe.ts'])
    const flagsAt = zip.indexOf('PK\x01\x02') + 8
    zip.writeUInt16LE(0, flagsAt)
    unpackBytes(zip)

    expect(readdirSync(join(folder, 'a/b'))).toEqual(['größe.ts'])
  })

  it('refuses a file that is empty, cut off, or changed in one byte', () => {
    const whole = zipOf(['my/x.ts'])
    const changed = Buffer.from(whole)
    changed.write('m', whole.indexOf('seat'))

    for (const zip of [Buffer.alloc(0), whole.subarray(0, -30), changed]) {
      expect(() => unpackBytes(zip)).toThrow('damaged, cut off or encrypted')
    }
  })

  it('refuses a file beyond a limit, and unpacks nothing of it', () => {
    const manyNames = Array.from({ length: 5001 }, (_, i) => `${i}/`)
    const claimsMuch = zipOf(['x.ts'])
    const originalSizeAt = claimsMuch.indexOf('PK\x01\x02') + 24
    claimsMuch.writeUInt32LE(20 * MEGABYTE + 1, originalSizeAt)

    expect(() => unpackBytes(zipOf([]), 500 * MEGABYTE + 1)).toThrow('larger than 500 MB')
    expect(() => unpackBytes(claimsMuch)).toThrow('unpacks to more than 20 MB')
    expect(() => unpackBytes(zipOf(manyNames))).toThrow('more than 5000 entries')
    expect(() => unpackBytes(zipOf([`${'a/'.repeat(20)}x.ts`]))).toThrow('more than 20 levels')
    expect(readdirSync(folder)).toEqual(['my.zip'])
  })
})

describe('a pattern', () => {
  it.each([
    ['*', ['Ada (1)', 'ben.ZIP', 'benzip']],
    ['*.zip', ['ben.ZIP']],
    ['*/my', ['Ada (1)/my']],
    ['Ada (?)/*', ['Ada (1)/my']],
    ['benzip', ['benzip']],
    ['cy*', []],
    ['missing/*', []],
  ])('%s matches %j', (pattern, expected) => {
    mkdirSync(join(folder, 'Ada (1)/my'), { recursive: true })
    for (const name of ['ben.ZIP', 'benzip', '.DS_Store']) writeFileSync(join(folder, name), '')

    const found = expandPattern(join(folder, pattern))

    expect(found.map((path) => relative(folder, path))).toEqual(expected.map((path) => join(path)))
  })
})
