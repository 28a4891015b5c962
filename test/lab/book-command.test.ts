/** What `npm run book` does before it builds. */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { delimiter, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { npmCommand } from '../../scripts/npm.js'
import { changedSince, needsBuild } from '../../scripts/site/freshness.ts'
import { install } from '../../scripts/site/install.ts'
import { movingAdvice, PORT, rememberFormerBuild } from '../../scripts/site/port.ts'
import { holdPort } from '../../src/cli/free-ports.ts'
import { root } from '../../tools/root.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

it.each([
  ['chapters/04-zab.ts', false],
  ['src/zab/sync-decision.ts', false],
  ['chapters/04-zab.md', true],
  ['lab/page/app.tsx', true],
  ['site/editor/worker.ts', true],
])('after a change of %s, builds again: %s', (path, builds) => {
  const { mtimeMs } = statSync(join(root, path))
  expect(changedSince(mtimeMs - 1)).toContain(path)
  expect(changedSince(mtimeMs)).not.toContain(path)
  expect(needsBuild([path])).toBe(builds)
})

it('installs its tools with NODE_ENV=production, also after npm has left them out', async () => {
  const site = tempFolder('zk-install-')
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(site, { recursive: true })
  })
  mkdirSync(join(site, 'tool'))
  writeFileSync(join(site, 'tool/package.json'), '{"name":"tool","version":"1.0.0"}')
  writeFileSync(join(site, 'package.json'), '{"devDependencies":{"tool":"file:tool"}}')

  vi.stubEnv('NODE_ENV', 'production')
  execFileSync(...npmCommand(['install', '--offline', '--no-audit']), { cwd: site })
  expect(existsSync(join(site, 'node_modules/tool'))).toBe(false)

  await install(site)
  expect(existsSync(join(site, 'node_modules/tool'))).toBe(true)
})

it('refuses a port that is in use, instead of opening at another', async () => {
  const other = (await holdPort('127.0.0.1', 0))!
  onTestFinished(() => void other.close())
  const { port } = other.address() as AddressInfo

  const args = ['--import', 'tsx', 'scripts/site.ts', '--open', '--port', String(port)]
  const book = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8', timeout: 100_000 })
  expect(book.stderr).toContain(`port ${port} is in use`)
  expect(book.status).toBe(1)
})

it('names the former port to a reader of an earlier build, until the book has opened there', () => {
  const site = tempFolder('zk-site-')
  onTestFinished(() => rmSync(site, { recursive: true }))
  rememberFormerBuild(site)
  expect(movingAdvice(site, PORT)).toEqual([])

  mkdirSync(join(site, 'dist'))
  writeFileSync(join(site, 'dist/index.html'), '')
  rememberFormerBuild(site)
  rmSync(join(site, 'dist'), { recursive: true })
  for (const port of [PORT, PORT, 8080])
    expect(movingAdvice(site, port).join()).toContain('--port 8080')
  expect(movingAdvice(site, PORT)).toEqual([])
})

it.skipIf(process.platform === 'win32')('leaves no npm behind after Ctrl-C', async () => {
  const folder = tempFolder('zk-install-')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  // Like npm during its downloads, this goes on after the signal.
  const npm = `#!${process.execPath}
    if (process.argv[2] === 'ping') process.exit()
    process.on('SIGINT', () => {})
    console.error(process.pid)
    setTimeout(() => {}, 60_000)`
  writeFileSync(join(folder, 'npm'), npm, { mode: 0o755 })
  const program = `import { install } from './scripts/site/install.ts'; await install('${folder}')`
  const book = spawn(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', program], {
    cwd: root,
    env: { ...process.env, PATH: folder + delimiter + process.env['PATH'] },
    detached: true,
  })
  const pid = Number(String(await once(book.stderr, 'data')))
  process.kill(-book.pid!, 'SIGINT')
  await once(book, 'exit')
  expect(() => process.kill(pid, 0)).toThrow('ESRCH')
})
