/** Runs the clients and recipes of earlier releases beside today's, and opens their data. */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { pathToFileURL } from 'node:url'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { createClient as createClientOn } from '../../src/client/index.ts'
import * as client from '../../src/index.ts'
import * as recipes from '../../src/recipes/index.ts'
import * as testing from '../../src/testing.ts'
import { root } from '../../tools/root.ts'
import { until } from '../../tools/servers.ts'
import {
  git,
  HAS_HISTORY,
  RELEASES,
  skipWithoutHistory,
  VERSIONS,
  type Version,
  versionsBefore,
} from '../support/releases.ts'
import { observe } from './behaviour.ts'

const today = { client, recipes, testing, createClientOn }
/** Earlier releases have only a part of these types. The tests use the names that all have. */
type Release = typeof today
type Take = (r: Release['recipes'], zk: client.ZooKeeper, path: string) => Promise<recipes.Lease>

const releases = new Map<string, Release>([['today', today]])
const clients: client.ZooKeeper[] = []
let folder = ''
let ensemble: testing.TestEnsemble
let paths = 0

async function load(commit: string): Promise<Release> {
  const source = path.join(folder, commit)
  fs.mkdirSync(source)
  git('archive', '-o', `${source}.tar`, commit, 'src', 'package.json')
  execFileSync('tar', ['-xf', `../${commit}.tar`], { cwd: source })
  const contents = `export * as client from './src/index.ts'
    export { createClient as createClientOn } from './src/client/index.ts'
    export * as recipes from './src/recipes/index.ts'
    export * as testing from './src/testing.ts'`
  const outfile = path.join(source, 'release.mjs')
  await build({
    stdin: { contents, resolveDir: source },
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    nodePaths: [path.join(root, 'node_modules')],
  })
  return import(pathToFileURL(outfile).href)
}

/** A new client of a release, with that release's recipes. */
function programOf(name: string) {
  const release = releases.get(name) as Release
  const zk = release.client.createClient({ servers: ensemble.connectString })
  clients.push(zk)
  return { zk, r: release.recipes }
}

skipWithoutHistory()
beforeAll(async () => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-releases-'))
  if (!HAS_HISTORY) return

  for (const version of VERSIONS) releases.set(version, await load(RELEASES[version]))
  const settings = { 'znode.container.checkIntervalMs': 20 }
  ensemble = await testing.startEnsemble({ servers: 1, settings })
})
afterAll(async () => {
  await Promise.all(clients.map((zk) => zk.close()))
  await ensemble?.close()
  fs.rmSync(folder, { recursive: true, force: true })
})

const lock: Take = (r, zk, at) => new r.Lock(zk, at).acquire()
const lead: Take = (r, zk, at) => new r.Election(zk, at).lead()
const read: Take = (r, zk, at) => new r.ReadWriteLock(zk, at).read()
const write: Take = (r, zk, at) => new r.ReadWriteLock(zk, at).write()
const lease: Take = (r, zk, at) => new r.Semaphore(zk, at, 1).acquire()
const kazooLease: Take = (r, zk, at) => new r.Semaphore(zk, at, 1, { layout: 'kazoo' }).acquire()
const join: Take = (r, zk, at) => new r.Group(zk, at).join('name')

const CONFLICTS: readonly (readonly [string, Take, Take])[] = [
  ['a lock', lock, lock],
  ['an election', lead, lead],
  ['a name in a group', join, join],
]
/** The first release gives these recipes other znodes. `docs/upgrading.md` says so. */
const LATER_CONFLICTS: typeof CONFLICTS = [
  ['a writer behind a reader', read, write],
  ['a reader behind a writer', write, read],
  ['a semaphore', lease, lease],
  ["a semaphore in kazoo's layout", kazooLease, kazooLease],
]

const PAIRS = VERSIONS.flatMap((old) => [[old, 'today'] as const, ['today', old] as const])

describe.each(PAIRS)('a program of %s, and then one of %s', (one, two) => {
  const conflicts = [one, two].includes('0.1.0') ? CONFLICTS : [...CONFLICTS, ...LATER_CONFLICTS]
  it.each(conflicts)('take turns at %s', async (_, hold, wait) => {
    const [a, b, at] = [programOf(one), programOf(two), `/path-${++paths}`]
    const held = await hold(a.r, a.zk, at)
    let isTaken = false
    const waiting = wait(b.r, b.zk, at).finally(() => {
      isTaken = true
    })
    // More round trips than any recipe needs to take what is free.
    for (let i = 0; i < 60; i++) await b.zk.sync()
    expect(isTaken).toBe(false)
    await held.leave()
    expect((await waiting).token).toBeGreaterThan(held.token)
  })

  it('see the same members, instances and subtree', async () => {
    const [a, b, at] = [programOf(one), programOf(two), `/path-${++paths}`]
    await new a.r.ServiceRegistry(a.zk, at).register('web', 'w1', 'here')
    const loops: AsyncIterator<unknown>[] = [
      new b.r.Group(b.zk, `${at}/web`).members(),
      new b.r.ServiceRegistry(b.zk, at).instances('web'),
      new b.r.TreeCache(b.zk, `${at}/web/w1`).changes(),
    ]
    const firsts = await Promise.all(loops.map(async (loop) => (await loop.next()).value))
    expect(firsts).toMatchObject([['w1'], [{ id: 'w1' }], { kind: 'added' }])
  })

  it('share a queue, a counter, settings and a double barrier', async () => {
    const [programs, at] = [[programOf(one), programOf(two)] as const, `/path-${++paths}`]
    const items: recipes.Item[] = []
    for (const { r, zk } of programs) await new r.Queue(zk, `${at}/queue`).put(`${items.length}`)
    for (const { r, zk } of programs) items.push(await new r.Queue(zk, `${at}/queue`).take())
    expect(new Set(items.map(({ name }) => name)).size).toBe(2)
    await Promise.all(
      programs.map(async ({ r, zk }, i) => {
        await items[i]?.done()
        await new r.Counter(zk, `${at}/counter`).add(1n)
        await new r.Configuration(zk, `${at}/settings`, 0).update((value) => value + 1)
        const barrier = new r.DoubleBarrier(zk, `${at}/round`, 2, `member-${i}`)
        await barrier.enter()
        expect(await new r.Counter(zk, `${at}/counter`).get()).toBe(2n)
        const revisions = new r.Configuration(zk, `${at}/settings`, 0).revisions()
        expect((await revisions.next()).value).toMatchObject({ value: 2 })
        await revisions.return()
        await barrier.leave()
      }),
    )
  })
})

it.each(['0.1.0', 'today'])('a program for the first release sees the same on %s', async (name) => {
  const [{ r, zk }, at] = [programOf(name), `/path-${++paths}`]
  const held = await new r.Lock(zk, `${at}/lock`).acquire()
  await zk.setData(`${at}/lock`, 'job 41 is done')
  await held.leave()
  await new r.ReadWriteLock(zk, `${at}/table`).write()
  expect(r.lineOf((await zk.getChildren(`${at}/table`)).children)).toMatchObject([
    { kind: 'write' },
  ])
  // When a later container has been deleted, an earlier one would be gone too.
  await zk.create(`${at}/container`, { mode: 'CONTAINER' })
  await zk.delete((await zk.create(`${at}/container/child`)).path)
  await until('containers are gone', async () => (await zk.exists(`${at}/container`)).stat === null)
  expect(String(Buffer.from((await zk.getData(`${at}/lock`)).data ?? []))).toBe('job 41 is done')
})

it('the earlier names of methods do what they did', async () => {
  const [{ r, zk }, at] = [programOf('today'), `/path-${++paths}`]
  const barrier = new r.Barrier(zk, `${at}/gate`)
  await barrier.close()
  expect((await zk.exists(`${at}/gate`)).stat).not.toBeNull()
  await Promise.all([barrier.pass(), barrier.open()])
  const queue = new r.Queue(zk, `${at}/queue`)
  await queue.put('one')
  await (await queue.take()).giveBack()
  await (await queue.take()).done()
  const both = await new r.MultiLock(zk, [`${at}/a`, `${at}/b`]).acquire()
  expect([both instanceof r.Places, both.places[0] instanceof r.Place]).toEqual([true, true])
  await both.leave()
  expect((await client.untilAnswered(zk, () => zk.getEphemerals(at))).ephemerals).toEqual([])
})

/** The names of methods that are declared `private`, and so were never part of the API. */
function privateNamesOf(commit: string): Set<string> {
  const found = git('grep', '-hoE', 'private (async )?\\*?[a-zA-Z]+\\(', commit, '--', 'src')
  return new Set(found.match(/\w+(?=\()/g))
}

it.each(VERSIONS)('every export of %s still exists, with its methods', (version) => {
  const privateNames = privateNamesOf(RELEASES[version])
  const namesOf = (release: Release) =>
    Object.entries(release).flatMap(([entry, exports]) =>
      Object.entries(exports).flatMap(([name, value]) => {
        const methods: string[] = []
        for (
          let at = value?.prototype;
          at && at !== Object.prototype;
          at = Object.getPrototypeOf(at)
        )
          methods.push(...Object.getOwnPropertyNames(at).filter((key) => !privateNames.has(key)))
        const isClass = /^[A-Z]/.test(name)
        return [
          `${entry} ${name}`,
          ...(isClass ? methods : []).map((key) => `${entry} ${name}.${key}`),
        ]
      }),
    )
  const current = new Set(namesOf(today))
  const earlier = namesOf(releases.get(version) as Release)
  expect(earlier.length).toBeGreaterThan(100)
  expect(earlier.filter((name) => !current.has(name))).toEqual([])
})

const FOURTH = '0.2.0, second release'
const FIFTH = '0.3.0'

/** Faults of the fourth release. In these observations, today's client is like the earlier ones. */
const FAULTS_OF_FOURTH = [
  'requests of an idle member',
  'order of changes',
  'changes of a second loop',
  'advice for a winner',
  'release as a callback',
  'assigning to a NodeCache',
]
/** Faults of the fifth release. In these observations, today's client is like the fourth. */
const FAULTS_OF_FIFTH = [
  "error in a visitor's count",
  'caches where addWatch is refused',
  'caches while srvr has no reply',
  'caches after removeWatches',
  'bytes of refusedAddWatch',
  'bytes of silentProbe',
  'bytes of removedWatch',
  'bytes of failedProbe',
  'bytes of watchedRoot',
]
const BEFORE_FOURTH = versionsBefore(FOURTH)
const BEFORE_FIFTH = versionsBefore(FIFTH)

/** Each observation in which today's client differs on purpose, from which releases, and why. */
const INTENDED: readonly (readonly [string, readonly Version[], string])[] = [
  ['an idle leader sends requests', BEFORE_FOURTH, 'only a committed write proves a lease'],
  ['a member that has checked sends requests', BEFORE_FOURTH, 'it has asked for that proof'],
  ['data that was left out', BEFORE_FOURTH, 'Curator and kazoo fail to read null'],
  [
    'a consumer creates its path',
    BEFORE_FIFTH,
    'that needed a permission, and revived deleted services',
  ],
  [
    'a repeated register returns the same lease',
    BEFORE_FIFTH,
    'each new lease made later calls cost more',
  ],
  [
    'order of changes after a gap',
    BEFORE_FIFTH,
    'with the removals last, a table lost the moved entries',
  ],
  [
    'changes after a loop was left while loading',
    BEFORE_FIFTH,
    'the rest of the nodes was never reported',
  ],
  ["error in a visitor's count", BEFORE_FOURTH, "the loops of a cache took each other's changes"],
  ...FAULTS_OF_FOURTH.map((name) => [name, [FOURTH], 'that release had broken it'] as const),
  ...FAULTS_OF_FIFTH.map((name) => [name, [FIFTH], 'that release had broken it'] as const),
]

/** A program may read fewer bytes than before, or more by less than this factor. */
const TOLERANCE = 1.5

describe('the same seeded programs', () => {
  const SEEDS = [1n, 2n, 3n, 4n, 5n]
  let current: Awaited<ReturnType<typeof observe>>
  beforeAll(async () => {
    current = await observe(today, SEEDS)
  })

  it.each(VERSIONS)(
    'observe the same on %s as today, except for the listed differences',
    async (version) => {
      const earlier = await observe(releases.get(version)!, SEEDS)
      const intended = INTENDED.filter(([, versions]) => versions.includes(version))
      const reasons = new Map(intended.map(([name, , why]) => [name, why]))
      const names = [...earlier.seen.keys(), ...current.seen.keys(), ...reasons.keys()]
      for (const name of new Set(names.filter((name) => !current.bytes.has(name)))) {
        const [before, now] = [earlier.seen.get(name), current.seen.get(name)]
        if (reasons.has(name)) expect.soft(now, `${name}: ${reasons.get(name)}`).not.toEqual(before)
        else expect.soft(now, name).toEqual(before)
      }
      for (const [name, now] of current.bytes) {
        const before = earlier.bytes.get(name)!
        const factor = now / before
        if (!reasons.has(name)) expect.soft(factor, name).toBeLessThan(TOLERANCE)
        else expect.soft(Math.max(factor, 1 / factor), name).toBeGreaterThan(TOLERANCE)
      }
    },
  )
})

/** Starts servers of a release. Returns them with the folders that hold their logs. */
async function serversOf(release: Release, servers: number) {
  // An ensemble does not show its temporary folder.
  const mkdtemp = vi.spyOn(fs, 'mkdtempSync')
  const started = await release.testing.startEnsemble({ servers })
  const parent: string = mkdtemp.mock.results[0]!.value
  mkdtemp.mockRestore()
  onTestFinished(() => started[Symbol.asyncDispose]())

  // Before 0.2.0, a test server kept its logs directly in its folder.
  const subfolder = fs.existsSync(path.join(parent, '1', 'version-2')) ? 'version-2' : ''
  const folders = started.servers.map(({ id }) => path.join(parent, `${id}`, subfolder))
  return { started, folders }
}

function clientOf(servers: string): client.ZooKeeper {
  const zk = client.createClient({ servers, timeout: 60_000 })
  onTestFinished(() => zk.close())
  return zk
}

async function writeEachKind(zk: client.ZooKeeper, at: string): Promise<void> {
  await zk.create(at, { data: new Uint8Array([0, 255, 10]) })
  for (const mode of ['PERSISTENT_SEQUENTIAL', 'EPHEMERAL', 'CONTAINER'] as const) {
    await zk.create(`${at}/${mode}`, { mode, data: mode })
  }

  await zk.transaction().create(`${at}/größe`).create(`${at}/deleted`).commit()
  await zk.delete(`${at}/deleted`)
  await zk.setData(`${at}/größe`, 'changed')
  await zk.setACL(`${at}/größe`, [{ perms: 1, id: { scheme: 'world', id: 'anyone' } }])
}

/** The data, Stat and ACL of each znode in a subtree. */
async function subtreeOf(zk: client.ZooKeeper, at: string): Promise<object[]> {
  const { data, stat } = await zk.getData(at)
  const { acl } = await zk.getACL(at)
  const { children } = await zk.getChildren(at)
  const below = await Promise.all(children.toSorted().map((name) => subtreeOf(zk, `${at}/${name}`)))
  return [{ at, data, stat, acl }, ...below.flat()]
}

describe.each(VERSIONS)('the data folders of %s', (version) => {
  it.each([1, 3])('open whole and take new writes (servers: %i)', async (count) => {
    const old = await serversOf(releases.get(version)!, count)
    const writer = clientOf(old.started.connectString)
    await writer.create('/old')
    await writeEachKind(writer, '/old/before')

    // A standalone server writes a snapshot at its start, and an ensemble begins a second epoch.
    await Promise.all(old.started.servers.map((server) => server.restart()))
    await old.started.serving()
    await client.retryOnConnectionLoss(writer, () => writer.sync())
    await writeEachKind(writer, '/old/after')
    const written = await subtreeOf(writer, '/old')
    await Promise.all(old.started.servers.map((server) => server.kill()))

    const { started, folders } = await serversOf(today, count)
    await Promise.all(started.servers.map((server) => server.kill()))
    for (const [i, folder] of folders.entries()) {
      fs.rmSync(folder, { recursive: true })
      fs.cpSync(old.folders[i]!, folder, { recursive: true })
    }
    for (const server of started.servers) server.start()
    await started.serving()

    for (const { id, address } of started.servers) {
      const zk = clientOf(address)
      expect(await subtreeOf(zk, '/old')).toEqual(written)
      await zk.create(`/new-${id}`)
    }
  })
})
