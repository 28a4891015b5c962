/** Unpacks a ZIP file that a stranger has handed in. */
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'
import { type UnzipFileInfo, unzipSync } from 'fflate'
import { decodeText } from '../../src/node/config/text-file.ts'

/** For the file. A clone may come with its Git history and its packages. */
const MAX_PACKED_MEGABYTES = 500
/** For what is unpacked. The book has the same limit. */
const MAX_MEGABYTES = 20
export const MAX_ARCHIVE_BYTES = MAX_MEGABYTES * 2 ** 20
const MAX_ENTRIES = 5000
const MAX_DEPTH = 20

/** Each entry of the central directory begins with this signature, and has a CRC-32. */
const ENTRY_SIGNATURE = 'PK\x01\x02'
const CRC_OFFSET = 16

const DAMAGED = 'damaged, cut off or encrypted: ask for it again'

/** The archive is refused. The message says why. */
export class ArchiveError extends Error {}

/** Gets the paths of all entries, with forward slashes, and returns the test for a wanted one. */
type Selection = (paths: readonly string[]) => (path: string) => boolean

/** Writes only plain files, and only below `folder`. Throws `ArchiveError`. */
export function unpack(archive: string, folder: string, select: Selection): void {
  if (statSync(archive).size > MAX_PACKED_MEGABYTES * 2 ** 20) {
    throw new ArchiveError(`larger than ${MAX_PACKED_MEGABYTES} MB`)
  }
  const files = filesIn(readFileSync(archive), select)

  mkdirSync(folder, { recursive: true })
  for (const [name, bytes] of files) {
    const isFolder = /[\\/]$/.test(name)
    if (isFolder) continue

    const path = join(folder, ...segmentsOf(name))
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, bytes)
  }
}

/** Some tools write backslashes. A root, a drive or `..` would lead out of the folder. */
function segmentsOf(name: string): string[] {
  return name
    .split(/[\\/]/)
    .filter((segment) => !/^[. ]*$/.test(segment))
    .map((segment) => segment.replaceAll(/[:\p{Cc}]/gu, '_'))
}

function pathOf({ name }: UnzipFileInfo): string {
  return segmentsOf(name).join('/')
}

function filesIn(zip: Buffer, select: Selection): [name: string, bytes: Uint8Array][] {
  try {
    const isWanted = select(pathsIn(zip))
    const isWithinLimits = withinLimits()
    const files = extract(zip, (entry) => isWanted(pathOf(entry)) && isWithinLimits(entry))

    // fflate ignores checksums, and a damaged solution would lose its points without a remark.
    const checksums = checksumsIn(zip)
    if (files.some(([, bytes]) => !checksums.has(crc32(bytes)))) throw new ArchiveError(DAMAGED)
    return files
  } catch (error) {
    throw error instanceof ArchiveError ? error : new ArchiveError(DAMAGED)
  }
}

function pathsIn(zip: Buffer): string[] {
  const paths: string[] = []
  extract(zip, (entry) => {
    paths.push(pathOf(entry))
    return false
  })
  return paths
}

function extract(zip: Buffer, filter: (entry: UnzipFileInfo) => boolean) {
  // Some tools write names in UTF-8 without saying so.
  return Object.entries(unzipSync(zip, { filter, filenameDecoder: decodeText }))
}

/** Returns a filter that sees each entry before it is unpacked, and throws at a limit. */
function withinLimits(): (entry: UnzipFileInfo) => boolean {
  let entries = 0
  let bytes = 0

  return ({ name, size, originalSize }) => {
    entries++
    bytes += Math.max(size, originalSize)

    if (entries > MAX_ENTRIES) throw new ArchiveError(`has more than ${MAX_ENTRIES} entries`)
    if (bytes > MAX_ARCHIVE_BYTES) {
      throw new ArchiveError(`unpacks to more than ${MAX_MEGABYTES} MB`)
    }
    if (segmentsOf(name).length > MAX_DEPTH) {
      throw new ArchiveError(`has more than ${MAX_DEPTH} levels of folders`)
    }
    return true
  }
}

function checksumsIn(zip: Buffer): Set<number> {
  const checksums = new Set<number>()
  let at = zip.indexOf(ENTRY_SIGNATURE)
  while (at !== -1) {
    checksums.add(zip.readUInt32LE(at + CRC_OFFSET))
    at = zip.indexOf(ENTRY_SIGNATURE, at + 1)
  }
  return checksums
}
