/** A reader's first command, in a clone in which nothing is installed. */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { freePort, until } from '../../tools/servers.ts'
import { envWithoutNpm } from './npm-env.ts'

const ROOT = path.resolve(import.meta.dirname, '../..')
/** The tsx of this checkout stands for one that is installed globally. */
const CHAPTER = [path.join(ROOT, 'node_modules/tsx/dist/cli.mjs'), 'chapters/04-zab.ts']

let area = ''
let clone = ''

beforeAll(() => {
  area = fs.mkdtempSync(path.join(os.tmpdir(), 'zookeeper clone '))
  clone = path.join(area, 'zookeeper-from-scratch')
  execFileSync('git', ['clone', '--quiet', ROOT, clone])
})

afterAll(() => fs.rmSync(area, { recursive: true, force: true }))

function npm(args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const options = { cwd: clone, env: { ...envWithoutNpm, ...env }, encoding: 'utf8' } as const
  return spawnSync('npm', ['--silent', ...args], options)
}

/** Starts a command in a process group of its own, as a shell does. */
function start(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const child = spawn(program, args, {
    cwd: clone,
    env: { ...envWithoutNpm, ...env },
    detached: true,
  })
  const command = {
    output: '',
    status: once(child, 'close').then(([status]) => status),
    signal: (name: NodeJS.Signals) => process.kill(-child.pid!, name),
    prints: (text: string) =>
      until(
        text,
        () => command.output.includes(text),
        () => command.output,
      ),
  }

  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => (command.output += text))
  return command
}

/** Returns the path of the program. */
function fetchNode(version: string): string {
  const args = ['--yes', `node@${version}`, '--print', 'process.execPath']
  return String(execFileSync('npx', args, { cwd: area, env: envWithoutNpm })).trim()
}

const exists = (file: string) => fs.existsSync(path.join(clone, file))

/** The installations that have unpacked tsx, but have not ended. */
function halfInstallations(): string[] {
  const names = exists('node_modules') ? fs.readdirSync(path.join(clone, 'node_modules')) : []
  return names.filter((name) => exists(`node_modules/${name}/node_modules/tsx/package.json`))
}

it('every command installs the packages if they are missing', () => {
  const { scripts } = JSON.parse(fs.readFileSync(path.join(ROOT, 'package.json'), 'utf8'))
  const without = Object.keys(scripts).filter(
    (name) => !/scripts\/(setup|with-tsx)\.js/.test(scripts[name]),
  )
  expect(without).toEqual(['prepare', 'prepack', 'postpack'])
})

it('Node 18 gets one line that names the version needed', () => {
  const node = fetchNode('18')
  const { scripts } = JSON.parse(fs.readFileSync(path.join(clone, 'package.json'), 'utf8'))

  for (const args of [CHAPTER, scripts.start.split(' ').slice(1), ['bin/zk.js']]) {
    const { status, stderr } = spawnSync(node, args, { cwd: clone, encoding: 'utf8' })
    expect(stderr).toMatch(/^error: you need Node 20\.19.*this is Node 18\S+\n$/)
    expect(status).toBe(1)
  }
})

it('pnpm, like npm, is told to skip the install scripts, because it fails otherwise', () => {
  const read = (file: string) => fs.readFileSync(path.join(clone, file), 'utf8')
  for (const name of Object.keys(JSON.parse(read('package.json')).allowScripts))
    expect(read('pnpm-workspace.yaml')).toContain(`  ${name}: false`)
})

it('without a network, npm start fails with one message', async () => {
  const { status, stderr } = npm(['start'], {
    npm_config_registry: `http://127.0.0.1:${await freePort()}`,
    npm_config_cache: path.join(area, 'empty cache'),
    npm_config_fetch_retries: '0',
  })
  expect(stderr.trim().split('\n')).toEqual([
    expect.stringMatching(/^Packages are missing/),
    expect.stringMatching(/^error: npm cannot reach its registry \(ECONNREFUSED\)/),
  ])
  expect(status).toBe(1)
})

it.each(['SIGINT', 'SIGKILL'] as const)(
  '%s during the installation leaves no package',
  async (signal) => {
    const earlier = halfInstallations()
    const chapter = start(process.execPath, CHAPTER)
    await until('a package', () => halfInstallations().some((name) => !earlier.includes(name)))

    chapter.signal(signal)
    await chapter.status
    expect(exists('node_modules/tsx')).toBe(false)
  },
)

it('npm test then installs, whatever npm is set to omit or allow, while a chapter waits', async () => {
  const env = {
    npm_config_ignore_scripts: 'true',
    npm_config_allow_scripts: 'some-global-tool',
    NODE_ENV: 'production',
  }
  const test = start('npm', ['test', '--', 'test/quorum/majority.test.ts'], env)
  await test.prints('Packages are missing')

  // The installation must not end before the chapter has loaded.
  test.signal('SIGSTOP')
  const chapter = start(process.execPath, CHAPTER)
  await chapter.prints('Another command is installing').finally(() => test.signal('SIGCONT'))

  expect(await chapter.status, chapter.output).toBe(0)
  expect(chapter.output).toContain('loses power')
  expect(chapter.output).not.toContain('Packages are missing')

  expect(await test.status, test.output).toBe(0)
  expect(test.output).toMatch(/^[1-9]\d* passed, 0 failed/m)
  expect(halfInstallations()).toEqual([])
  expect(execFileSync('git', ['status', '--porcelain'], { cwd: clone, encoding: 'utf8' })).toBe('')
  expect(npm(['start', '--', '--help'])).toMatchObject({ status: 0, stderr: '' })
})

it('the first command has built what the examples import, without the types', () => {
  const program = "import('zookeeper-from-scratch/testing')"
  expect(spawnSync(process.execPath, ['--eval', program], { cwd: clone }).status).toBe(0)
  expect(exists('dist/index.d.ts')).toBe(false)
})

it('npx zk runs a changed source without building the package again', () => {
  const builtAt = () => fs.statSync(path.join(clone, 'dist')).mtimeMs
  const before = builtAt()
  fs.appendFileSync(path.join(clone, 'src/kernel/index.ts'), "console.log('changed source')")

  const env = { npm_config_cache: path.join(area, 'cache of npx') }
  expect(npm(['exec', '--no', '--', 'zk', '--help'], env).stdout).toContain('changed source')
  expect(builtAt()).toBe(before)
})

it("a server's commands do not need the course's other files and packages", () => {
  const vitest = path.join(clone, 'node_modules/vitest')
  const scripts = path.join(clone, 'scripts')

  for (const folder of [vitest, scripts]) {
    fs.renameSync(folder, `${folder}.away`)
    const help = spawnSync(process.execPath, ['bin/zk.js', '--help'], { cwd: clone })
    expect([help.status, String(help.stderr)]).toEqual([0, ''])
    fs.renameSync(`${folder}.away`, folder)
  }
})

it("the lab leaves the book's port free, under which a browser stores the reader's edits", () => {
  expect(npm(['run', 'lab', '--', '--help']).stdout).toContain('(default: 8090)')
})

describe('Node 22.11, for which npm leaves out the native part of Vite', () => {
  const ADVICE = /Node 22\.11\.0\. Install Node 26 .* npm ci/
  let env = {}

  beforeAll(() => {
    env = { PATH: path.dirname(fetchNode('22.11.0')) + path.delimiter + process.env['PATH'] }
  })

  it('runs the tests with packages that another Node has installed', () => {
    expect(npm(['test', '--', 'test/quorum/majority.test.ts'], env).status).toBe(0)
  })

  it('installs the packages, and runs the commands that do not need Vite', () => {
    fs.rmSync(path.join(clone, 'node_modules'), { recursive: true })

    for (const command of ['start -- --help', 'run learn', 'run chapter 4'])
      expect(npm(command.split(' '), env).status, command).toBe(0)
  })

  it.each(['test', 'run lab', 'run book', 'run chapter 2 -- --broken out-of-order'])(
    'npm %s says in one line what to install',
    (command) => {
      const { status, stderr } = npm(command.split(' '), env)

      expect(stderr.trim().split('\n')).toEqual([expect.stringMatching(ADVICE)])
      expect(status).toBe(1)
    },
  )

  it('--broken has left no scratch folder in my/', () => {
    const names = exists('my') ? fs.readdirSync(path.join(clone, 'my')) : []

    expect(names.filter((name) => name.startsWith('.scratch-'))).toEqual([])
  })

  it('the doctor says so too, and after a change of Node still asks for npm ci', () => {
    expect(npm(['run', 'learn', 'doctor'], env).stdout).toMatch(ADVICE)
    expect(npm(['run', 'learn', 'doctor']).stdout).toContain('Type: npm ci')
  })
})
