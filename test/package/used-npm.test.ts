/** The installation on a machine that has used npm before. The registry is a mock on loopback. */
import { execFile, execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import os from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { freePort } from '../../tools/servers.ts'
import { envWithoutNpm } from './npm-env.ts'

/** This runs in a process of its own, because it blocks while it waits for the registry. */
const INSTALL = `
  import { execFileSync } from 'node:child_process'
  import { cleanInstallCommand } from "${new URL('../../scripts/npm.js', import.meta.url)}"
  execFileSync(...cleanInstallCommand('.'))`

let isOnline = true
const failedRequests: string[] = []
const replies = new Map<string, string | Buffer>()
const registry = http.createServer((request, response) => {
  if (!isOnline) {
    failedRequests.push(request.url!)
    request.socket.destroy()
    return
  }

  // This lifetime stands for the months that have passed since npm filled its cache.
  response.setHeader('cache-control', 'public, max-age=0')
  response.end(replies.get(request.url!) ?? '{}')
})

let folder = ''
let address = ''

beforeEach(async () => {
  isOnline = true
  failedRequests.length = 0
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zookeeper-used-npm-'))
  fs.mkdirSync(path.join(folder, 'package'))

  const port = await freePort()
  await once(registry.listen(port, '127.0.0.1'), 'listening')
  address = `http://127.0.0.1:${port}`
})

afterEach(() => {
  registry.close()
  fs.rmSync(folder, { recursive: true, force: true })
})

function writeJson(file: string, value: unknown) {
  fs.writeFileSync(path.join(folder, file), JSON.stringify(value))
}

/** Publishes a version of `tool`, and locks it without an address, as our lockfiles do. */
function publishAndLock(version: string, { optional = false } = {}) {
  const manifest = { name: 'tool', version }
  writeJson('package/package.json', manifest)
  const archive = execFileSync('tar', ['-cz', 'package'], { cwd: folder })
  const integrity = `sha512-${createHash('sha512').update(archive).digest('base64')}`

  const file = `/tool/-/tool-${version}.tgz`
  const versions = { [version]: { ...manifest, dist: { tarball: address + file, integrity } } }
  replies.set(file, archive)
  replies.set('/tool', JSON.stringify({ name: 'tool', versions }))

  const project = { [optional ? 'optionalDependencies' : 'dependencies']: { tool: version } }
  const packages = { '': project, 'node_modules/tool': { version, integrity, optional } }
  writeJson('package.json', project)
  writeJson('package-lock.json', { lockfileVersion: 3, packages })
}

/** Returns the version that has been installed. */
async function install(settings = {}) {
  const env = {
    ...envWithoutNpm,
    npm_config_registry: address,
    npm_config_cache: path.join(folder, 'cache'),
    npm_config_update_notifier: 'false',
    ...settings,
  }
  const args = ['--input-type=module', '--eval', INSTALL]
  await promisify(execFile)(process.execPath, args, { cwd: folder, env })

  const manifest = fs.readFileSync(path.join(folder, 'node_modules/tool/package.json'), 'utf8')
  return JSON.parse(manifest).version
}

it.each(['false', 'true'])(
  'finds a version that an old cache lacks (prefer-offline=%s)',
  async (setting) => {
    publishAndLock('1.0.0')
    await install()

    publishAndLock('1.1.0')

    expect(await install({ npm_config_prefer_offline: setting })).toBe('1.1.0')
  },
)

it('installs optional packages although npm is set to omit them', async () => {
  publishAndLock('1.0.0', { optional: true })

  expect(await install({ npm_config_omit: 'optional' })).toBe('1.0.0')
})

it('installs although TMPDIR names a missing folder', async () => {
  publishAndLock('1.0.0')

  expect(await install({ TMPDIR: path.join(folder, 'not/there') })).toBe('1.0.0')
})

it('installs from a full cache without a network', async () => {
  publishAndLock('1.0.0')
  await install()

  isOnline = false

  expect(await install()).toBe('1.0.0')
  // With as many packages as we have, failed requests make npm 10 give up.
  expect(failedRequests).not.toContain('/tool')
})

it('notices a missing network with npm 10.8, which answers a ping from its cache', async () => {
  const args = ['--yes', '--package=npm@10.8.2', '--call', 'command -v npm']
  const npm = execFileSync('npx', args, { cwd: folder, env: envWithoutNpm, encoding: 'utf8' })
  const oldNpm = { PATH: path.dirname(npm) + path.delimiter + process.env['PATH'] }
  publishAndLock('1.0.0')
  await install(oldNpm)

  isOnline = false

  expect(await install(oldNpm)).toBe('1.0.0')
  expect(failedRequests).not.toContain('/tool')
})
