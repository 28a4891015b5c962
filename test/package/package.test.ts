/**
 * Tests the package as other projects get it: built in a fresh clone, installed in three ways, and
 * used by the usual tools. All paths contain a space.
 */
import { type ExecFileOptions, execFile } from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { freePorts } from '../../src/cli/free-ports.ts'
import { createClient } from '../../src/index.ts'
import { startEnsemble } from '../../src/testing.ts'
import { Running } from './examples.ts'
import { deadLinksIn, describeManual } from './manual.ts'
import { envWithoutNpm } from './npm-env.ts'

const ROOT = path.resolve(import.meta.dirname, '../..')
const CONSUMER = path.join(import.meta.dirname, 'consumer')
/** The tools that a project may have, in the versions that were tried. */
const TOOLS = [
  'node-zookeeper-client@1.1.3',
  'typescript@6.0.3',
  'vitest@4.1.12',
  'jest@30.5.2',
  'publint@0.3.25',
  '@arethetypeswrong/cli@0.18.5',
]
const NODES = [20, 22, 24, 26]
/** The oldest and the newest npm. Version 12 blocks Git URLs and install scripts by default. */
const NPMS = [10, 12]

let area = ''
/** The folders of the projects that use the package, and the file that was packed. */
let linked = ''
let packed = ''
let fromGit = ''
let tarball = ''
let gitUrl = ''

/** Runs a program and returns its stdout and stderr. Throws them if it fails. */
async function run(
  cwd: string,
  program: string,
  args: readonly string[],
  options: ExecFileOptions = {},
): Promise<string> {
  try {
    const ours = {
      cwd,
      env: { ...envWithoutNpm, ...options.env },
      encoding: 'utf8',
      maxBuffer: 2 ** 26,
    } as const
    const { stdout, stderr } = await promisify(execFile)(program, args, { ...options, ...ours })
    return `${stdout}${stderr}`
  } catch (error) {
    const { stdout = '', stderr = '' } = error as { stdout?: string; stderr?: string }
    throw new Error(
      `${program} ${args.join(' ')} in ${cwd} ` +
        `failed:\n${stdout}${stderr}${stdout || stderr ? '' : error}`,
    )
  }
}

/** An empty project with these packages. */
async function project(name: string, ...packages: readonly string[]): Promise<string> {
  const folder = path.join(area, name)
  fs.mkdirSync(folder)
  fs.writeFileSync(path.join(folder, 'package.json'), '{ "private": true }')
  await run(folder, 'npm', ['install', '--no-audit', '--no-fund', ...packages])
  for (const each of fs.readdirSync(CONSUMER))
    fs.copyFileSync(path.join(CONSUMER, each), path.join(folder, each))
  return folder
}

/** A Node of this major version, from the npm package `node` unless it is the running one. */
async function nodeOf(major: number): Promise<string> {
  if (process.version.startsWith(`v${major}.`)) return process.execPath
  return (await run(area, 'npx', ['--yes', `node@${major}`, '--print', 'process.execPath'])).trim()
}

beforeAll(async () => {
  area = fs.mkdtempSync(path.join(os.tmpdir(), 'zookeeper package '))
  const clone = path.join(area, 'zookeeper-from-scratch')
  await run(area, 'git', ['clone', '--quiet', ROOT, clone])
  // Nothing is installed in the clone yet: packing installs and builds it.
  await run(clone, 'npm', ['pack', '--pack-destination', area])
  tarball = path.join(area, fs.readdirSync(area).find((name) => name.endsWith('.tgz'))!)
  gitUrl = `git+file://${clone.replaceAll(' ', '%20')}`
  ;[linked, packed, fromGit] = await Promise.all([
    project('linked', '../zookeeper-from-scratch', 'tsx'),
    project('packed', tarball, ...TOOLS),
    project('from git', '--allow-git=root', gitUrl),
  ])
})

afterAll(() => fs.rmSync(area, { recursive: true, force: true }))

describe('the package', () => {
  it.each(NODES)('runs on Node %i, however it was installed', async (major) => {
    const node = await nodeOf(major)
    for (const folder of [linked, packed, fromGit])
      expect(await run(folder, node, ['program.mjs']), folder).toBe('world 0 true\n')
    expect(await run(packed, node, ['program.cjs'])).toBe('2n true\n')
  })

  it.each(NPMS)('is installed by npm %i in each way that the manual gives', async (major) => {
    const tools = await project(`npm ${major}`, `npm@${major}`, 'node@24')
    const PATH = `${path.join(tools, 'node_modules/.bin')}${path.delimiter}${process.env['PATH']}`
    const manual = fs.readFileSync(path.join(ROOT, 'docs/client.md'), 'utf8')
    const commands = manual.match(/(?<=^\|.*`npm )install [^`]+/gm) ?? []
    expect(commands).toHaveLength(3)
    for (const [i, command] of commands.entries()) {
      const folder = await project(`npm ${major} way ${i}`)
      fs.copyFileSync(tarball, path.join(folder, path.basename(tarball)))
      const words = command.split(' ').map((word) => (word.startsWith('git+') ? gitUrl : word))
      await run(folder, 'npm', words, { env: { PATH } })
      expect(await run(folder, process.execPath, ['program.mjs']), command).toBe('world 0 true\n')
    }
  })

  it('runs a program for its first release, with tsx as the README said then', async () => {
    expect(await run(linked, 'npx', ['tsx', 'released-example.mts'])).toBe('world 0\n')
    expect(await run(linked, 'npx', ['tsx', 'released-names.mts'])).toBe('')
  })

  it('can be installed from, and used in, a read-only folder', async () => {
    const clone = path.join(area, 'zookeeper-from-scratch')
    const [folder, home] = ['of a stranger', 'home of a stranger'].map((name) =>
      path.join(area, name),
    ) as [string, string]
    for (const each of [folder, home]) fs.mkdirSync(each)
    fs.writeFileSync(path.join(folder, 'package.json'), '{ "private": true }')
    fs.copyFileSync(path.join(CONSUMER, 'program.mjs'), path.join(folder, 'program.mjs'))
    // Root can write anywhere, so switch to another user.
    const stranger = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {}
    for (const each of [folder, home, path.join(folder, 'package.json')])
      if (stranger.uid !== undefined) fs.chownSync(each, stranger.uid, stranger.gid)
    fs.chmodSync(area, 0o755)
    const as = { ...stranger, env: { HOME: home, npm_config_cache: path.join(home, 'cache') } }
    await run(area, 'chmod', ['-R', 'a-w', clone, packed])
    try {
      // Without this switch npm links to the folder and makes its programs executable, which only
      // their owner may.
      await run(
        folder,
        'npm',
        ['install', '--no-audit', '--no-fund', '--install-links', '../zookeeper-from-scratch'],
        as,
      )
      expect(await run(folder, process.execPath, ['program.mjs'], as)).toBe('world 0 true\n')
      expect(await run(packed, process.execPath, ['program.mjs'], as)).toBe('world 0 true\n')
      expect(await run(packed, 'npx', ['zk-snapshot', '--help'], as)).toContain('zk-snapshot')
    } finally {
      await run(area, 'chmod', ['-R', 'u+w', clone, packed])
    }
  })

  it('contains only its build, examples and documents, and has no dependencies', () => {
    const folder = path.join(packed, 'node_modules/zookeeper-from-scratch')
    expect(new Set(fs.readdirSync(folder))).toEqual(
      new Set([
        'LICENSE',
        'NOTICE',
        'README.md',
        'bin',
        'conf',
        'deploy',
        'dist',
        'docs',
        'examples',
        'package.json',
      ]),
    )
    // A user of the package alone finds the table of recipes in its declarations.
    expect(fs.readFileSync(path.join(folder, 'dist/recipes.d.ts'), 'utf8')).toContain(
      '| You want | Use |',
    )
    expect(
      fs.readdirSync(path.join(fromGit, 'node_modules')).filter((name) => !name.startsWith('.')),
    ).toEqual(['zookeeper-from-scratch'])
  })

  it('has no dead link, and packing it leaves the clone as it was', async () => {
    for (const folder of [packed, fromGit])
      expect(deadLinksIn(path.join(folder, 'node_modules/zookeeper-from-scratch'))).toEqual([])
    expect(
      await run(path.join(area, 'zookeeper-from-scratch'), 'git', ['diff', '--', '*.md']),
    ).toBe('')
  })

  it.each(['vitest', 'jest'])('works in tests run by %s', async (runner) => {
    const program = fs.readFileSync(path.join(packed, 'program.mjs'), 'utf8')
    const [imports, body] = program.split('\n\n')
    const from = runner === 'jest' ? '@jest/globals' : runner
    const text =
      `import { expect, test } from '${from}'\n${imports}\n` +
      `test('works', async () => {\n${body}expect(held.isHeld).toBe(false)\n})\n`
    fs.writeFileSync(path.join(packed, `${runner}.test.mjs`), text)
    const file = {
      vitest: 'node_modules/vitest/vitest.mjs',
      jest: 'node_modules/jest/bin/jest.js',
    }[runner] as string
    const words =
      runner === 'jest' ? ['--testMatch', '**/jest.test.mjs'] : ['run', 'vitest.test.mjs']
    expect(
      await run(packed, process.execPath, ['--experimental-vm-modules', file, ...words]),
    ).toMatch(/1 passed/)
  })

  it("can be required in a test with Jest's default settings", async () => {
    fs.renameSync(path.join(packed, 'jest-default.js'), path.join(packed, 'default.test.js'))
    const jest = ['node_modules/jest/bin/jest.js', 'default.test.js']
    expect(await run(packed, process.execPath, jest)).toMatch(/1 passed/)
  })

  it('can be bundled into an ES module', async () => {
    const outfile = path.join(packed, 'bundled.mjs')
    const entryPoints = [path.join(packed, 'program.mjs')]
    await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' })
    expect(await run(packed, process.execPath, [outfile])).toBe('world 0 true\n')
  })

  it.each(['nodenext', 'bundler'])(
    'passes a strict compiler that reads all declarations, with module resolution %s',
    async (resolution) => {
      const flags =
        '--strict --exactOptionalPropertyTypes --noUncheckedIndexedAccess --declaration ' +
        '--target es2022 --skipLibCheck false'
      const module = resolution === 'bundler' ? 'preserve' : resolution
      const words =
        `${flags} --module ${module} --moduleResolution ${resolution} ` +
        `--outDir out-${resolution} strict.mts released-names.mts mixed.mts`
      expect(
        await run(packed, process.execPath, [
          'node_modules/typescript/bin/tsc',
          ...words.split(' '),
        ]),
      ).toBe('')
    },
  )

  it('passes publint and attw', async () => {
    expect(await run(packed, 'npx', ['publint', '--strict', tarball])).toContain('All good!')
    // It ends with 1 when it has found a problem.
    expect(await run(packed, 'npx', ['attw', tarball])).toContain('zookeeper-from-scratch/testing')
  })

  it('has both programs', async () => {
    const [port] = await freePorts('127.0.0.1', 21_000 + (process.pid % 10_000), 1, new Set())
    fs.writeFileSync(
      path.join(packed, 'zoo.cfg'),
      `dataDir=data\nclientPort=${port}\nadmin.enableServer=false\n`,
    )
    expect(await run(packed, 'npx', ['zk-server', 'start', 'zoo.cfg'])).toContain('STARTED')
    try {
      const zk = (...words: string[]) =>
        run(packed, 'npx', ['zk', '-server', `127.0.0.1:${port}`, ...words])
      await zk('create', '/hello', 'world')
      expect(await zk('get', '/hello')).toContain('world')
      expect(await run(packed, 'npx', ['zk-server', 'status', 'zoo.cfg'])).toContain(
        'Mode: standalone',
      )
    } finally {
      expect(await run(packed, 'npx', ['zk-server', 'stop', 'zoo.cfg'])).toContain('STOPPED')
    }
  })
})

/** Extracts the program from the API reference of an entry point. */
function firstProgramIn(file: string): string {
  const text = fs.readFileSync(path.join(ROOT, file), 'utf8')
  const lines = text.split('\n')
  const begin = lines.findIndex((line) => line.startsWith(' *     '))
  const end = lines.findIndex((line, i) => i > begin && !/^ \*( {5}|$)/.test(line))
  return lines
    .slice(begin, end)
    .map((line) => line.slice(7))
    .join('\n')
}

describe('the first program of', () => {
  it.each([
    ['src/index.ts', 'world 0\n'],
    ['src/recipes/index.ts', 'no other program prints now\n'],
    ['src/testing.ts', 'world\n'],
  ])('%s runs', async (file, printed) => {
    await using ensemble = await startEnsemble({ servers: 1 })
    fs.writeFileSync(
      path.join(packed, 'first.mjs'),
      firstProgramIn(file).replace('127.0.0.1:2181', ensemble.connectString),
    )
    expect(await run(packed, process.execPath, ['first.mjs'])).toBe(printed)
  })
})

describeManual(() => packed)

describe('the simulator', () => {
  it.each([20, 24])('judges programs that use node-zookeeper-client, on Node %i', async (major) => {
    const printed = await run(packed, await nodeOf(major), ['other-client.cjs'])
    expect(printed.match(/judged/g)).toHaveLength(3)
  })

  it('gives the same run on each version of Node, and in each test runner', async () => {
    const print = ['--eval', "require('./simulated.cjs')().then(console.log)"]
    const printed = await run(packed, process.execPath, print)
    expect(printed).toMatch(/paused for .* and then: an update was lost/)
    for (const major of NODES) expect(await run(packed, await nodeOf(major), print)).toBe(printed)

    const report = JSON.stringify(printed.replace('printing is allowed', '').trim())
    const body = `async () => require('node:assert').equal(await require('./simulated.cjs')(), ${report})`
    fs.writeFileSync(
      path.join(packed, 'simulated.test.js'),
      `(globalThis.test ?? require('node:test'))('runs', ${body})`,
    )
    for (const runner of [
      '--test',
      'node_modules/jest/bin/jest.js --testTimeout=120000',
      'node_modules/vitest/vitest.mjs run --globals --testTimeout=120000',
    ])
      expect(
        await run(packed, process.execPath, [...runner.split(' '), 'simulated.test.js']),
      ).toMatch(/1 passed|pass 1/)
  })

  it('is not loaded by a program that imports only the client and the recipes', () => {
    const dist = path.join(packed, 'node_modules/zookeeper-from-scratch/dist')
    const has = (file: string) =>
      file.endsWith('.cjs') &&
      fs.readFileSync(path.join(dist, file), 'utf8').includes('SimulatedNetwork')
    expect(fs.readdirSync(dist).filter(has)).toEqual(['testing.cjs'])
  })
})

describe('the examples', () => {
  beforeAll(() =>
    fs.cpSync(path.join(ROOT, 'examples'), path.join(packed, 'examples'), { recursive: true }),
  )

  it('follow a configuration', async () => {
    await using ensemble = await startEnsemble({ servers: 1 })
    await using zk = createClient({ servers: ensemble.connectString })
    const example = new Running(
      packed,
      'examples/watch-configuration.mjs',
      ensemble.connectString,
      '/limits',
    )
    await example.prints('/limits does not exist yet\n')
    await zk.create('/limits', { data: '{"requests":5}' })
    await example.prints('version 0: {"requests":5}\n')
    await zk.setData('/limits', '{"requests":10}')
    await example.prints('version 1: {"requests":10}\n')
    // Another ensemble at the same address does not know the session, so the session expires. A
    // client avoids servers that have fewer writes than it has seen.
    await ensemble.close()
    await using next = await startEnsemble({
      servers: 1,
      ports: [Number(ensemble.connectString.split(':')[1])],
    })
    await using other = createClient({ servers: next.connectString })
    await other.create('/limits')
    for (let requests = 1; requests <= 20; requests++)
      await other.setData('/limits', `{"requests":${requests}}`)
    await example.prints('version 20: {"requests":20}\n')
    expect(await example.interrupt()).toBe(0)
  })

  it('elect a worker, and another one when it ends', async () => {
    await using ensemble = await startEnsemble({ servers: 1 })
    const start = (name: string) =>
      new Running(packed, 'examples/elected-worker.mjs', ensemble.connectString, name)
    const anna = start('anna')
    await anna.prints('anna does a piece of work')
    const ben = start('ben')
    await ben.prints('ben waits for its turn')
    expect(await anna.interrupt('SIGTERM')).toBe(0)
    await ben.prints('ben does a piece of work')
    expect(await ben.interrupt()).toBe(0)
  })

  it('kill a leader', async () => {
    await run(packed, process.execPath, ['--test', 'examples/kill-the-leader.test.mjs'])
  })
})
