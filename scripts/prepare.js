/**
 * Builds the package into `dist/` if that is out of date. npm runs this after `npm ci`, before it
 * packs, and when another project installs this folder or its git URL. It is JavaScript because it
 * may run in a clone in which nothing is installed yet.
 */
import '../src/cli/node-version.js'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { installMissingPackages, ROOT } from './packages.js'

process.chdir(ROOT)
const built = fs.statSync('dist', { throwIfNoEntry: false })?.mtimeMs
// npx runs this too, and hides its output. It needs only the launchers, which run a clone's source.
const isForNpx =
  process.env['npm_command'] === 'exec' && process.env['npm_lifecycle_event'] === 'prepare'

if (isOutdated()) process.exitCode = isWritable() ? await build() : useAsItIs()

// For a git URL, npm packs a temporary clone without running `prepack`.
if (/[\\/]_cacache[\\/]tmp[\\/]git-clone/.test(process.cwd()))
  process.exitCode ||= runNode('scripts/package-links.js', 'cut')

function isOutdated() {
  if (built === undefined) return true
  if (isForNpx && fs.existsSync('node_modules/tsx')) return false

  const hasTypes = fs.existsSync('dist/index.d.ts')
  return !hasTypes || built < newest('src', 'scripts/build.ts', 'package.json')
}

async function build() {
  await installMissingPackages()

  // Another project may be using the types of an earlier build.
  const flags = isForNpx && built === undefined ? ['--no-types'] : []
  return runNode('--import', 'tsx', 'scripts/build.ts', ...flags)
}

function runNode(...args) {
  return spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1
}

/** For a folder that belongs to another user, or is mounted read-only. */
function useAsItIs() {
  const wrong = `${process.cwd()} cannot be written`
  const advice = "run 'npm ci' there as a user who may write it"
  if (built === undefined) {
    console.error(`${wrong}, and holds no build of the package: ${advice}`)
    return 1
  }

  console.error(`${wrong}, so its build is used, which is outdated or lacks types: ${advice}`)
  return 0
}

function isWritable() {
  try {
    fs.accessSync('.', fs.constants.W_OK)
    return true
  } catch {
    return false
  }
}

/**
 * The latest modification time in these files and folders. Deleting a file changes its folder's.
 */
function newest(...names) {
  return Math.max(
    ...names.map((name) => {
      const { mtimeMs } = fs.statSync(name)
      const below = fs.statSync(name).isDirectory()
        ? fs.readdirSync(name).map((each) => path.join(name, each))
        : []
      return Math.max(mtimeMs, newest(...below))
    }),
    0,
  )
}
