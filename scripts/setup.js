// @ts-check
/**
 * Lets any command be the first one in a fresh clone: if packages are missing, this installs them.
 *
 * The commands load this file themselves, because npm skips `prestart` and its like for a user who
 * has set `ignore-scripts`.
 */
import '../src/cli/node-version.js'
import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import path from 'node:path'
import { installMissingPackages, ROOT } from './packages.js'

const hasInstalled = await installMissingPackages()

// `npx zk` and the examples need the package's code, but not its types, which take much longer.
if (hasInstalled && !fs.existsSync(path.join(ROOT, 'dist'))) {
  console.error('Building the package …')
  // The command runs from the source, so it goes on even if the build fails.
  spawnSync(process.execPath, ['--import', 'tsx', 'scripts/build.ts', '--no-types'], {
    cwd: ROOT,
    stdio: ['ignore', 2, 2],
  })
}
