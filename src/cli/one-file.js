// @ts-check
/**
 * A program of many small files, read as one. Through tsx Node takes five times as long to read the server's files one by one
 * as it takes to read them put together, and that is most of what a server needs to start. So the first start puts the program
 * into one file below `node_modules/.cache`, and later ones take it from there. The source stays the only truth: the file's
 * name is made of the times and sizes of all sources, so that any change makes another file.
 *
 * This file is JavaScript, so that a start that finds the one file needs no tsx at all. tsx runs in a thread of its own, which
 * would double a server's time to start, and stay in its memory.
 */
import { createHash, randomUUID } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
/** What npm writes at each installation: the packages are part of the one file. */
const INSTALLED = 'node_modules/.package-lock.json'

/** How many builds are under way. After the last one we stop esbuild's process, which would otherwise stay as long as the server does. */
let building = 0

/**
 * Runs `entry`, a TypeScript file of ours, in a process that has no tsx yet.
 * @param {URL} entry
 */
export async function runProgram(entry) {
  const file = await asOneFile(entry)
  if (file === entry.href) (await import('tsx/esm/api')).register()
  // The stack of an error then names the source, and not the one file.
  process.setSourceMapsEnabled(true)
  await import(file)
}

/**
 * What to import in place of `entry`, a TypeScript file of ours: the program as one file, or `entry` itself where none can be
 * made (a folder that cannot be written, a syntax error that tsx will explain better) or none is wanted: `ZK_SWAP` names
 * files to be used in place of ours, which only works file by file.
 * @param {URL} entry
 * @param {string} root the folder of the package
 */
export async function asOneFile(entry, root = ROOT) {
  if (process.env['ZK_SWAP']) return entry.href
  try {
    return pathToFileURL(await oneFileOf(fileURLToPath(entry), root)).href
  } catch {
    return entry.href
  }
}

/**
 * @param {string} entry
 * @param {string} root
 */
async function oneFileOf(entry, root) {
  const cache = path.join(root, 'node_modules/.cache/zookeeper-from-scratch')
  const name = path.basename(entry, '.ts')
  const file = path.join(cache, `${name}-${fingerprint(root)}.mjs`)
  if (!fs.existsSync(file)) {
    // Another process may have made this very file a moment ago, so it can be in the list.
    const isOutdated = (/** @type {string} */ other) =>
      other.startsWith(`${name}-`) && other.endsWith('.mjs') && other !== path.basename(file)
    const outdated = fs.existsSync(cache) ? fs.readdirSync(cache).filter(isOutdated) : []
    await put(entry, file)
    for (const other of outdated) fs.rmSync(path.join(cache, other), { force: true })
  }
  return file
}

/**
 * Under its name it is there whole or not at all: several servers may start at once.
 * @param {string} entry
 * @param {string} file
 */
async function put(entry, file) {
  const { build, stop } = await import('esbuild')
  const draft = `${file}.${randomUUID()}`
  building++
  await build({
    entryPoints: [entry],
    outfile: draft,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    sourcemap: 'inline',
    sourcesContent: false,
    logLevel: 'silent',
  }).finally(() => --building === 0 && stop())
  fs.renameSync(draft, file)
}

/** @param {string} root */
function fingerprint(root) {
  const sources = fs
    .readdirSync(path.join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
  const files = [...sources.map((name) => path.join('src', name)), 'package.json', INSTALLED]
  const hash = createHash('sha1')
  for (const file of files) {
    const { mtimeMs, size } = fs.statSync(path.join(root, file), { throwIfNoEntry: false }) ?? {
      mtimeMs: 0,
      size: 0,
    }
    hash.update(`${file} ${mtimeMs} ${size}\n`)
  }
  return hash.digest('hex').slice(0, 16)
}
