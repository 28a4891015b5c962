/** A server that gives up history keeps the bytes, and says what went. */
import { describe, expect, it } from 'vitest'
import { fromUtf8, utf8 } from '../../src/kernel/index.ts'
import { givenUpHistory } from '../../src/peer/disk/given-up-history.ts'
import { createPeer, type Peer, type PeerSettings } from '../../src/peer/index.ts'
import {
  type CreateServer,
  checkersFor,
  Ensemble,
  ensembleOptions,
  type FinishedRun,
} from '../../src/simulator/index.ts'
import { ttlOwner } from '../../src/tree/index.ts'
import { OPEN_ACL_UNSAFE } from '../../src/wire/index.ts'
import { databaseAt, wholeSnapshot } from '../storage/support.ts'
import { HandClient } from '../support/hand-client.ts'
import { createFrame, LoneServer } from '../support/lone-server.ts'
import { MemoryDisk } from '../support/memory-disk.ts'

/** Three servers. `reports` are their log lines about given-up history. */
function threeServers(createServer: CreateServer = createPeer) {
  const ensemble = new Ensemble(ensembleOptions(1n, { clients: 0 }), createServer)
  const { world } = ensemble
  const checker = checkersFor(ensemble).find(({ name }) => name === 'kept-history')!
  ensemble.checkers = [...ensemble.checkers, checker]
  ensemble.start()
  world.runWhile(() => !ensemble.isWhole(), 60_000)
  const reports: string[] = []
  const warnings: string[] = []
  world.onStep = ({ effects }) => {
    for (const one of effects) {
      if (one.kind !== 'log') continue
      if (/kept as/.test(one.message)) reports.push(`${one.level} ${one.message}`)
      if (one.level === 'warn') warnings.push(one.message)
    }
  }
  const leader = ensemble.leader()!.name
  const client = new HandClient(ensemble)
  return {
    ensemble,
    world,
    reports,
    warnings,
    verdict: () => checker.judge({ faults: [] } as unknown as FinishedRun).outcome,
    client,
    leader,
    followers: ['s1', 's2', 's3'].filter((name) => name !== leader),
    connect: () => client.connect(ensemble.leader()!).connection,
    write: (connection: number, path: string) => client.create(connection, 1, path),
    wipe(...names: string[]) {
      ensemble.allowDamage()
      for (const name of names) world.diskOf(name).wipe()
    },
    kill(...names: string[]) {
      world.runUntil(world.now + 100)
      for (const name of names) world.crash(name, 'kill')
    },
    start(...names: string[]) {
      for (const name of names) world.start(name)
      const isWaiting = () => names.some((name) => !ensemble.member(name)!.serving)
      expect(world.runWhile(isWaiting, 60_000)).toBe(true)
    },
    has: (name: string, path: string) =>
      (ensemble.member(name)!.server as Peer).database.tree.getNode(path) !== undefined,
    filesWith(name: string, path: string) {
      const disk = world.diskOf(name)
      const files = disk.list().map((file) => file.name)
      return files.filter((file) => fromUtf8(disk.peek(file)!).includes(path)).join()
    },
  }
}

/** The leader logs `/late` alone, and returns after the others have elected a new one. */
function afterLeaderChange(createServer?: CreateServer) {
  const servers = threeServers(createServer)
  const { client, connect, kill, start, leader, followers } = servers
  const connection = connect()
  kill(...followers)
  client.send(connection, createFrame(1, '/late'))
  kill(leader)
  start(...followers)
  start(leader)
  return servers
}

describe('TRUNC and SNAP', () => {
  it('keep the last proposal of a former leader, without a warning', () => {
    const { leader, reports, filesWith } = afterLeaderChange()
    expect(reports).toEqual([expect.stringMatching(/^info .* after 0x100000001 up to 0x100000002/)])
    expect(filesWith(leader, '/late')).toMatch(/^log.truncated-.*-after-100000001.log.100000002$/)
  })

  it('warn if one emptied voter has cost a write that this server knows to be committed', () => {
    const { world, connect, write, kill, start, leader, followers, ...seen } = threeServers()
    const connection = connect()
    kill(followers[0]!)
    expect(write(connection, '/paid')?.err).toBe(0)
    kill(followers[1]!)
    seen.wipe(followers[1]!)
    world.pause(leader)
    start(...followers)
    world.resume(leader)
    world.runUntil(world.now + 30_000)
    expect(seen.has(leader, '/paid')).toBe(false)
    expect(seen.reports).toEqual([expect.stringMatching(/^warn .* 0x100000002 was committed/)])
    expect(seen.filesWith(leader, '/paid')).toContain('-keep.log.')
  })

  it('warn of a longer history of the same epoch, and do not mix it with the new one', () => {
    const { wipe, connect, write, kill, start, reports, has, filesWith } = threeServers()
    for (const path of ['/old', '/older']) write(connect(), path)
    kill('s1', 's2', 's3')
    wipe('s2', 's3')
    start('s2', 's3')
    write(connect(), '/new')
    start('s1')
    expect([has('s1', '/old'), has('s1', '/new')]).toEqual([false, true])
    expect(reports).toEqual([expect.stringMatching(/^warn .* of its own epoch/)])
    expect(filesWith('s1', '/older')).toContain('-keep.log.')
  })

  it('warn if two empty servers replace the data of a standalone server', () => {
    const { world, wipe, kill, start, reports, filesWith } = threeServers()
    kill('s1')
    wipe('s1')
    world.diskOf('s1').plant('snap/snapshot.5', wholeSnapshot(databaseAt(5n)))
    start('s1')
    expect(reports).toEqual([expect.stringMatching(/^warn .* a standalone server wrote/)])
    expect(filesWith('s1', '/n5')).toContain('-keep.snapshot.5')
  })

  it('take the start of an epoch for a position, and not for a committed transaction', () => {
    const [committed, before, after] = [0x200000000n, 0x200000001n, 0x100000005n]
    const change = { committed, before, after, leaderEpoch: 3n, wasStandalone: false }
    const { report } = givenUpHistory({ by: 'TRUNC', ...change }, 0)
    expect(report).toMatchObject([{ level: 'info' }])
  })
})

describe('a member that has run standalone', () => {
  const MARK = 'snap/standaloneEpoch'
  const OLD_MARK = 'snap/currentEpoch.tmp'

  /** Three servers, of which s1 can leave. */
  function withStray() {
    let isAlone = false
    const servers = threeServers((settings) =>
      createPeer(isAlone ? { ...settings, ensemble: null } : settings),
    )
    const { ensemble, world, client, write, kill, start } = servers
    ensemble.allowDamage()

    /** s1 is down before and afterwards. */
    function writeAlone(...paths: string[]) {
      isAlone = true
      start('s1')
      for (const path of paths)
        expect(write(client.connect(ensemble.member('s1')!).connection, path)?.err).toBe(0)
      kill('s1')
      isAlone = false
    }

    const disk = world.diskOf('s1')
    const marks = () => [MARK, OLD_MARK].filter((file) => disk.peek(file))
    return { ...servers, writeAlone, disk, marks }
  }

  /** s1 acknowledges `/alone` as a standalone server, and all three servers are down. */
  function scaledDown(hasQuietEpoch = false) {
    const servers = withStray()
    const { connect, write, kill, start, writeAlone } = servers
    write(connect(), '/together')
    if (hasQuietEpoch) {
      kill('s1', 's2', 's3')
      start('s1', 's2', 's3')
    }
    kill('s1', 's2', 's3')
    writeAlone('/alone')
    return servers
  }

  /** s1 makes two writes and the ensemble `count`, with the same zxids. s1 is down. */
  function diverged(count: number) {
    const servers = withStray()
    const { connect, write, kill, writeAlone, leader } = servers
    expect(leader).not.toBe('s1')
    write(connect(), '/together')
    kill('s1')
    writeAlone('/alone', '/alone-too')
    for (let i = 0; i < count; i++) write(connect(), `/meanwhile${i}`)

    const writesOn = (name: string) =>
      ['/alone', '/meanwhile0'].filter((path) => servers.has(name, path))
    return { ...servers, writesOn }
  }

  it.each([1, 2, 3])("gets the leader's tree, after 2 writes against %i", (count) => {
    const { start, reports, writesOn, filesWith, marks } = diverged(count)
    expect(marks()).toEqual([MARK])

    start('s1')
    expect(writesOn('s1')).toEqual(['/meanwhile0'])
    expect(reports).toEqual([expect.stringMatching(/^warn .* a standalone server wrote/)])
    expect(filesWith('s1', '/alone')).toMatch(/replaced-.*-keep.log./)
    expect(marks()).toEqual([])
  })

  it('counts for the quorum of a new leader at the first attempt', () => {
    const { kill, start, writesOn, disk } = diverged(2)
    kill('s2', 's3')
    start('s1', 's2')
    expect(writesOn('s1')).toEqual(['/meanwhile0'])
    expect(fromUtf8(disk.peek('snap/currentEpoch')!)).toBe('2')
  })

  it('joins a leader that has no transaction', () => {
    const { kill, start, writeAlone, has } = withStray()
    kill('s1', 's2', 's3')
    writeAlone('/alone')
    start('s2', 's3')
    kill('s2', 's3')
    start('s1', 's2')
    expect(has('s1', '/alone')).toBe(false)
  })

  it('sends its whole tree, and warns, if it wins the election', () => {
    const { kill, start, writesOn, filesWith, warnings } = diverged(1)
    kill('s2', 's3')
    start('s1', 's2')
    start('s3')
    for (const name of ['s2', 's3']) {
      expect(writesOn(name)).toEqual(['/alone'])
      expect(filesWith(name, '/meanwhile0')).toContain('replaced-')
    }
    expect(warnings).toContainEqual(expect.stringContaining('was written standalone'))
  })

  it('keeps its mark if it enters an epoch as the leader, but never serves', () => {
    const { world, ensemble, kill, start, writesOn } = diverged(1)
    kill('s2', 's3')
    for (const name of ['s1', 's2']) world.start(name)
    world.runWhile(() => (ensemble.member('s1')!.server as Peer).store.currentEpoch < 2n, 60_000)
    for (const name of ['s1', 's2']) world.crash(name, 'kill')

    start('s2', 's3')
    start('s1')
    expect(writesOn('s1')).toEqual(['/meanwhile0'])
  })

  it.each(['standalone', 'as a member'])('converts the mark of 0.4.0 when it starts %s', (how) => {
    const { world, kill, start, writeAlone, writesOn, disk, marks } = diverged(3)
    kill('s2', 's3')
    const files = disk.list().map(({ name }) => ({ name, bytes: disk.peek(name)! }))
    disk.wipe()
    for (const { name, bytes } of files) if (name !== MARK) disk.plant(name, bytes)
    disk.plant(OLD_MARK, utf8('0'))

    if (how === 'standalone') {
      writeAlone()
    } else {
      world.start('s1')
      world.runWhile(() => marks().includes(OLD_MARK), 60_000)
      kill('s1')
    }
    expect(marks()).toEqual([MARK])

    start('s1', 's2')
    expect(writesOn('s1')).toEqual(['/meanwhile0'])
  })

  it('deletes a mark that Apache ZooKeeper has carried into a later epoch', () => {
    const { connect, write, kill, start, reports, disk, marks } = withStray()
    kill('s1', 's2', 's3')
    start('s1', 's2', 's3')
    write(connect(), '/together')
    kill('s1')
    disk.plant(MARK, utf8('1'))
    reports.length = 0

    start('s1')
    expect(reports).toEqual([])
    expect(marks()).toEqual([])
  })

  it.each([
    { hasNewWrite: false, hasQuietEpoch: false },
    { hasNewWrite: true, hasQuietEpoch: false },
    { hasNewWrite: true, hasQuietEpoch: true },
  ])('warns if the others have returned without it: %o', ({ hasNewWrite, hasQuietEpoch }) => {
    const { connect, write, start, reports, filesWith } = scaledDown(hasQuietEpoch)
    start('s2', 's3')
    if (hasNewWrite) write(connect(), '/meanwhile')
    start('s1')
    expect(reports).toEqual([expect.stringMatching(/^warn .* a standalone server wrote/)])
    expect(filesWith('s1', '/alone')).toMatch(/replaced-.*-keep.log./)
  })

  it('is an ordinary member again once the ensemble has adopted its writes', () => {
    const { world, client, connect, kill, start, reports, has, marks } = scaledDown()
    start('s1', 's2')
    start('s3')
    expect(has('s3', '/alone')).toBe(true)
    const connection = connect()
    kill('s2', 's3')
    client.send(connection, createFrame(1, '/late'))
    world.runUntil(world.now + 100)
    world.pause('s1')
    start('s2', 's3')
    world.resume('s1')
    world.runUntil(world.now + 30_000)
    expect(reports.at(-1)).toMatch(/^info The leader lacks/)
    expect(marks()).toEqual([])
  })
})

it('the simulator finds a server that does not keep what it truncates', () => {
  const forgetful: CreateServer = (settings) => {
    const peer = createPeer(settings)
    const step = peer.step.bind(peer)
    peer.step = (event, now) =>
      step(event, now).map((effect) =>
        effect.kind === 'disk' &&
        effect.operation.kind === 'sync' &&
        effect.operation.file.includes('/truncated-')
          ? { ...effect, operation: { kind: 'delete', file: effect.operation.file } }
          : effect,
      )
    return peer
  }
  expect(afterLeaderChange(forgetful).verdict()).toBe('violated')
  expect(afterLeaderChange().verdict()).toBe('holds')
})

describe('recovery', () => {
  function diskWithOwner(owner: bigint, hasSession: boolean): MemoryDisk {
    const [disk, database] = [new MemoryDisk(), databaseAt(1n)]
    database.tree.createNode('/owned', utf8('precious'), OPEN_ACL_UNSAFE, owner, -1, 1n, 0n)
    if (hasSession) database.sessions.set(owner, 10_000)
    disk.put('snap/snapshot.1', wholeSnapshot(database))
    return disk
  }

  function startOn(disk: MemoryDisk, settings: Partial<PeerSettings> = {}) {
    const { peer, effects } = new LoneServer(disk, settings)
    return {
      hasNode: peer.database.tree.getNode('/owned') !== undefined,
      said: effects.filter((one) => 'message' in one && one.message.includes('/owned')),
    }
  }

  it('warns of an ephemeral znode without a session, and keeps its data', () => {
    const disk = diskWithOwner(7n, false)
    expect(startOn(disk)).toMatchObject({ hasNode: false, said: [{ level: 'warn' }] })
    const copy = disk.names().find((name) => name.endsWith('.orphans'))!
    expect(fromUtf8(disk.get(copy)!)).toContain('precious')
  })

  it.each([128n, 255n])('keeps the ephemeral znodes of a session of server %s', (sid) => {
    const disk = diskWithOwner(BigInt.asIntN(64, (sid << 56n) + 7n), true)
    expect(startOn(disk)).toEqual({ hasNode: true, said: [] })
  })

  it('refuses to delete a TTL znode because a flag is missing', () => {
    const disk = diskWithOwner(ttlOwner(60_000n), false)
    const message = expect.stringContaining('extendedTypesEnabled=true')
    expect(startOn(disk).said).toEqual([{ kind: 'exit', code: 1, message }])
    expect(startOn(disk, { extendedTypesEnabled: true })).toEqual({ hasNode: true, said: [] })
  })
})
