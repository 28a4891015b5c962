/** The scenes of stages 5 to 8. */
import { epochOf, formatId } from '../../../src/kernel/index.ts'
import { JOURNAL_FILE } from '../runtime/journal.ts'
import type { Check } from './check.ts'
import { type Scene, SESSION_TIMEOUT, scene } from './scene.ts'

/** A client comes, creates a znode and leaves. Afterwards, nothing is in flight. */
function write(s: Scene, server: string, path: string): bigint {
  const client = s.visitor(server)
  const { zxid } = client.create(path).ok()
  client.close()
  s.pass(500)
  return zxid
}

/** A client comes, finds all these znodes and leaves. */
function expectZnodes(s: Scene, server: string, ...paths: string[]): void {
  const client = s.visitor(server)
  client.sync()
  for (const path of paths) client.exists(path).ok()
  client.close()
  s.pass(500)
}

const BROADCAST: readonly Check[] = [
  scene(
    {
      stage: 5,
      name: 'three servers hold one tree',
      rule: 'A client can write through any server. After a sync, every server shows the write.',
    },
    (s) => {
      const clients = ['ada', 'ben', 'cy'].map((name, i) => s.client(name, `s${i + 1}`))
      for (const writer of clients) {
        const path = `/${writer.name}`
        const { stat } = writer.create(path, 'here')
        for (const reader of clients) {
          reader.sync()
          reader.getData(path).hasData('here').hasStat(stat)
        }
      }
    },
  ),
  scene(
    {
      stage: 5,
      name: 'a write waits until a quorum has it on disk',
      rule:
        'A server acknowledges a proposal only after disk.sync has called back, and the leader ' +
        'counts itself only then. The leader commits only what a quorum has acknowledged.',
    },
    (s) => {
      const ada = s.client('ada', s.leader)
      for (const healthy of s.servers) {
        const stalled = s.servers.filter((server) => server !== healthy)
        s.stallDisks(stalled, 1000)
        const call = ada.create(`/only-${healthy}`)
        const failure = `the create was acknowledged while only ${healthy} had it on disk`
        s.never(failure, () => call.hasSucceeded, 950)
        call.ok()
        s.pass(500)
      }
    },
  ),
  scene(
    {
      stage: 5,
      name: 'a server acknowledges only what was synced',
      rule: 'A sync covers what was appended before the call. It does not cover what came later.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada', s.leader), s.client('ben', s.leader)]
      const [slow, stalled] = s.followers as [string, string]
      s.pass(100)
      s.stallDisks([stalled], 1400)
      s.stallDisks([slow], 300)
      ada.create('/first')
      s.pass(100)
      s.stallDisks([slow], 1300)
      const second = ben.create('/second')
      const failure = `ben's create was acknowledged while only ${s.leader} had it on disk`
      s.never(failure, () => second.hasSucceeded, 1200)
      second.ok()
    },
  ),
  scene(
    {
      stage: 5,
      name: 'each server counts once towards a quorum',
      rule: 'Of five servers, three different ones must have a write on disk.',
      servers: 5,
    },
    (s) => {
      const clients = [s.client('ada', s.leader), s.client('ben', s.leader)]
      s.pass(500)
      s.stallDisks(s.followers.slice(1), 1000)
      const calls = clients.map((client) => {
        s.pass(100)
        return client.create(`/${client.name}`)
      })
      const failure = 'a create was acknowledged while only two servers had it on disk'
      s.never(failure, () => calls.some((call) => call.hasSucceeded), 750)
      for (const call of calls) call.ok()
    },
  ),
  scene(
    {
      stage: 5,
      name: 'a follower can fail, and catches up when it returns',
      rule:
        'Two of three servers are enough to commit. A follower that returns ' +
        'gets all that it has missed before it serves clients.',
    },
    (s) => {
      for (const follower of s.followers) {
        s.cutPower(follower)
        write(s, s.leader, `/without-${follower}`)
        s.start(follower)
        s.untilAllServe()
        expectZnodes(s, follower, `/without-${follower}`)
      }
    },
  ),
  scene(
    {
      stage: 5,
      name: 'a follower shows only committed writes',
      rule: 'A follower applies a transaction when the leader commits it, not when it arrives.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada', s.leader), s.client('ben')]
      s.stallDisks(
        s.servers.filter((server) => server !== ben.server),
        1000,
      )
      const call = ada.create('/seat')
      s.pass(300)
      const read = ben.exists('/seat')
      s.never(`ben saw /seat while only ${ben.server} had it`, () => read.hasSucceeded, 600)
      call.ok()
    },
  ),
  scene(
    {
      stage: 5,
      name: 'a client never goes back in time',
      rule:
        'After a sync, and after a client has resumed its session, the server shows every ' +
        'write that was acknowledged before. A server that lags must make the client wait.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada', s.leader), s.client('ben')]
      const lagging = ben.server
      const delay = (duration: number) => {
        s.narrate(`messages from ${s.leader} to ${lagging} are delayed by ${duration} ms`)
        s.world.network.clog(s.leader, lagging, s.world.now + duration)
      }
      delay(500)
      ada.create('/first').ok()
      ben.sync()
      ben.exists('/first').ok()
      s.pass(500)
      delay(1500)
      ada.create('/second').ok()
      ada.moveTo(lagging)
      ada.exists('/second').ok()
    },
  ),
  scene(
    {
      stage: 5,
      name: 'a delayed write cannot overtake a later one',
      rule:
        'When a session has moved to another server, the leader refuses the requests that ' +
        'still arrive from its old server (SESSIONMOVED).',
      seeds: 3,
    },
    (s) => {
      const ada = s.client('ada')
      ada.create('/config').ok()
      s.narrate(`messages from ${ada.server} to ${s.leader} are delayed by 1500 ms`)
      s.world.network.clog(ada.server, s.leader, s.world.now + 1500)
      ada.setData('/config', 'old')
      s.pass(20)
      ada.moveTo(s.leader)
      ada.setData('/config', 'new').ok()
      s.pass(2000)
      ada.getData('/config').hasData('new')
    },
  ),
  scene(
    {
      stage: 5,
      name: 'a follower that has lost the leader sends its clients away',
      rule:
        'A follower that hears nothing from the leader for about 2 s closes its clients, and ' +
        "announces 'looking'. Otherwise their sessions would expire without their knowledge.",
    },
    (s) => {
      const ada = s.client('ada')
      const follower = ada.server
      s.partition(follower)
      const hasStopped = () => !ada.isConnected && !s.isServing(follower)
      s.until(`${follower} to stop serving ada`, hasStopped, 4000)
      s.heal()
      s.untilAllServe()
    },
  ),
]

const ELECTION: readonly Check[] = [
  scene(
    {
      stage: 6,
      name: 'another server takes over when the leader dies',
      rule: 'As long as a quorum is running, it elects a leader and serves clients.',
      seeds: 3,
    },
    (s) => {
      const paths: string[] = []
      for (const fail of [s.kill, s.cutPower, s.kill]) {
        const old = s.leader
        paths.push(`/before-${paths.length + 1}`)
        write(s, old, paths.at(-1) as string)
        fail.call(s, old)
        s.until('a new leader', () => s.ensemble.leader() !== null)
        s.pass(500)
        s.untilAllServe()
        expectZnodes(s, s.leader, ...paths)
        s.start(old)
        s.untilAllServe()
      }
    },
  ),
  scene(
    {
      stage: 6,
      name: 'the server with the most recent log wins',
      rule:
        'Every quorum has a server with all committed writes. That server must win, ' +
        'whatever its id is.',
      seeds: 2,
    },
    (s) => {
      for (const pick of [0, 1, 1]) {
        const [old, behind] = [s.leader, s.followers[pick] as string]
        s.kill(behind)
        const path = `/missed-${Math.floor(s.world.now)}`
        write(s, old, path)
        s.kill(old)
        s.pass(200)
        s.start(behind)
        s.untilAllServe()
        expectZnodes(s, s.leader, path)
        s.start(old)
        s.untilAllServe()
      }
    },
  ),
  scene(
    {
      stage: 6,
      name: 'a minority has no leader',
      rule:
        "A leader that has lost its quorum announces 'looking' within a few seconds. " +
        'Servers without a quorum elect no leader. The majority elects one.',
      servers: 5,
      seeds: 2,
    },
    (s) => {
      const minority = [s.leader, s.followers[0] as string]
      const majority = s.followers.slice(1)
      const serves = () => minority.some((server) => s.isServing(server))
      s.partition(...minority)
      s.until(`${minority.join(' and ')} to stop serving`, () => !serves(), 8000)
      s.never('a server of the minority serves again', serves, 6000)
      s.untilAllServe(majority)
      write(s, s.leader, '/majority')
      s.heal()
      s.untilAllServe()
      expectZnodes(s, minority[0] as string, '/majority')
    },
  ),
  scene(
    {
      stage: 6,
      name: 'a server that returns joins the leader',
      rule: 'A server that finds a working leader follows it, even if its own id is higher.',
    },
    (s) => {
      const old = s.leader
      s.kill(old)
      s.until('a new leader', () => s.ensemble.leader() !== null)
      s.pass(500)
      s.untilAllServe()
      const { leader } = s
      s.start(old)
      s.never(`${leader} has stopped leading`, () => !s.isServing(leader), 5000)
      s.untilAllServe()
    },
  ),
  scene(
    {
      stage: 6,
      name: 'an election ends even if the favourite dies',
      rule: 'If the server that was winning crashes, the others start again and elect another.',
      servers: 5,
      seeds: 2,
    },
    (s) => {
      const favourite = s.followers.at(-1) as string
      s.kill(s.leader)
      s.until(`${favourite} to notice`, () => !s.isServing(favourite))
      // After one tick, the favourite has sent its vote, but has not counted the answers.
      s.pass(100)
      s.cutPower(favourite)
      s.pass(3000)
      s.untilAllServe()
      write(s, s.leader, '/after')
    },
  ),
  scene(
    {
      stage: 6,
      name: 'a session outlives the leader',
      rule: 'A new leader gives every session a full timeout, and expires it if no client returns.',
    },
    (s) => {
      const [ada, ben] = [s.client('ada'), s.client('ben', s.leader)]
      ada.create('/ada', '', 'EPHEMERAL').ok()
      ben.create('/ben', '', 'EPHEMERAL').ok()
      s.pass(SESSION_TIMEOUT + 1000)
      s.kill(s.leader, 'ben')
      s.until('ada to be sent away', () => !ada.isConnected)
      s.untilAllServe()
      ada.exists('/ada').ok()
      s.pass(SESSION_TIMEOUT + 3000)
      ada.exists('/ben').gives('NONODE')
      ada.exists('/ada').ok()
    },
  ),
]

/**
 * Leaves the leader with five transactions that no other server has, and then kills it. The other
 * two servers elect a new leader. Returns the old one.
 */
function strandProposals(s: Scene): string {
  const old = s.leader
  const clients = [1, 2, 3, 4, 5].map(() => s.visitor(old))
  s.pass(200)
  s.partition(old)
  for (const client of clients) client.create(`/stranded-${client.name}`)
  s.pass(200)
  for (const follower of s.followers) s.world.network.breakConnections(old, follower)
  s.cutPower(old, ...clients.map(({ name }) => name))
  s.heal()
  s.until('a new leader', () => s.ensemble.leader() !== null)
  s.pass(500)
  s.untilAllServe()
  return old
}

/** These scenes read the disks of all servers, so in stage 8 all of them run the program. */
const ALL = [1, 2, 3]

/** Kills the leader twice. Each time, `test` gets another survivor, and the old leader's epoch. */
function withEachSurvivor(s: Scene, test: (survivor: string, epoch: number) => void): void {
  for (const pick of [0, 1]) {
    const [old, survivor] = [s.leader, s.followers[pick] as string]
    s.pass(100)
    s.kill(old)
    test(survivor, s.disk(old).currentEpoch)
    s.start(old)
    s.pass(500)
    s.untilAllServe()
  }
}

const RECOVERY: readonly Check[] = [
  scene(
    {
      stage: 7,
      name: 'a seat is not sold twice',
      rule:
        'An acknowledged write survives every change of leader. A long log from an old leader ' +
        'must lose against a shorter log from a later one.',
      seeds: 2,
    },
    (s) => {
      const old = strandProposals(s)
      const ada = s.client('ada', s.leader)
      ada.create('/seat', 'Ada').ok()
      s.pass(100)
      s.kill(s.leader, 'ada')
      s.start(old)
      s.pass(500)
      s.untilAllServe()
      const outcome = s.client('ben', s.leader).create('/seat', 'Ben').outcome()
      if (outcome === 'ok') s.fail('ada created /seat, and later ben created /seat too')
      s.expect("the reply to ben's create /seat", outcome, 'NODEEXISTS')
    },
  ),
  scene(
    {
      stage: 7,
      name: 'each leader has a new epoch',
      rule:
        'A leader takes an epoch above all that its quorum has promised, even if it has led ' +
        'before, and even if the last epoch had no transaction. Its zxids begin with that epoch.',
    },
    (s) => {
      const epochOfLeader = () => s.member(s.leader).serving?.epoch ?? 0n
      for (const isWriting of [false, true, true]) {
        const before = epochOfLeader()
        s.cutPower(...s.servers)
        s.pass(200)
        s.start(...s.servers)
        s.untilAllServe()
        const epoch = epochOfLeader()
        if (epoch <= before) s.fail(`${s.leader} leads with currentEpoch ${epoch} after ${before}`)
        if (!isWriting) continue
        const zxid = write(s, s.leader, `/epoch-${epoch}`)
        s.expect('the epoch in the zxid of the create', Number(epochOf(zxid)), Number(epoch))
      }
    },
  ),
  scene(
    {
      stage: 7,
      name: 'a follower drops the proposals that the new leader lacks',
      rule: 'Before a follower serves, it truncates its log to what it shares with the leader.',
    },
    (s) => {
      const old = strandProposals(s)
      write(s, s.leader, '/later')
      s.start(old)
      s.untilAllServe()
      const ada = s.client('ada', old)
      ada.sync()
      ada.exists('/later').ok()
      for (const number of [1, 2, 3, 4, 5]) ada.exists(`/stranded-c${number}`).gives('NONODE')
    },
  ),
  scene(
    {
      stage: 7,
      name: 'a promise is on the disk before it counts',
      rule:
        'A server syncs acceptedEpoch before it sends LEADERINFO or ACKEPOCH. ' +
        'No server sets currentEpoch before a quorum has promised that epoch.',
      own: ALL,
    },
    (s) =>
      withEachSurvivor(s, (slow, epoch) => {
        s.stallDisks([slow], 4000)
        const hasEntered = () => s.servers.some((server) => s.disk(server).currentEpoch > epoch)
        const failure = `a server has set currentEpoch before ${slow} has written its promise`
        s.never(failure, hasEntered, 3900)
      }),
  ),
  scene(
    {
      stage: 7,
      name: 'a leader serves only when a quorum has its log on disk',
      rule:
        'A follower acknowledges NEWLEADER only after disk.sync has called back. ' +
        'The leader waits for a quorum of these ACKs before it serves.',
      own: ALL,
    },
    (s) =>
      withEachSurvivor(s, (slow, epoch) => {
        s.until(`${slow} to promise a new epoch`, () => s.disk(slow).acceptedEpoch > epoch)
        s.stallDisks([slow], 3000)
        const failure = `a leader serves, although ${slow} has not written currentEpoch`
        const isEarly = () => s.ensemble.leader() !== null && s.disk(slow).currentEpoch === epoch
        s.never(failure, isEarly, 2900)
      }),
  ),
  scene(
    {
      stage: 7,
      name: 'a crash during synchronization loses nothing',
      rule:
        'The power can fail after any change to the disk. So a follower never removes a ' +
        "committed transaction, and sets currentEpoch only after it has the leader's log.",
      own: ALL,
    },
    (s) => {
      const returning = s.followers[0] as string
      const older = write(s, s.leader, '/older')
      s.kill(returning)
      const newer = write(s, s.leader, '/newer')
      s.kill(s.leader)
      s.pass(200)
      s.start(...s.servers.filter((server) => server !== returning))
      s.untilAllServe()
      const before = s.disk(returning)
      s.start(returning)
      s.untilAllServe()
      s.pass(100)
      s.disk(returning, ({ size, log, snapshot, currentEpoch }) => {
        if (size <= before.size) return
        const has = (zxid: bigint) => snapshot.zxid >= zxid || log.some((txn) => txn.zxid === zxid)
        const cut = `a power cut could have left ${returning}`
        if (!has(older)) s.fail(`${cut} without ${formatId(older)}, which it had acknowledged`)
        if (currentEpoch === before.currentEpoch || has(newer)) return
        s.fail(`${cut} with currentEpoch ${currentEpoch}, but without ${formatId(newer)}`)
      })
    },
  ),
]

/** Each server writes a znode, and all of them then show all of these znodes. */
function writeEverywhere(s: Scene): void {
  const paths = s.servers.map((server) => `/from-${server}-at-${Math.floor(s.world.now)}`)
  for (const [i, server] of s.servers.entries()) write(s, server, paths[i] as string)
  for (const server of s.servers) expectZnodes(s, server, ...paths)
}

/** Restarts other leaders until this server wins. With equal logs, the highest id does. */
function makeLeader(s: Scene, server: string): void {
  for (let attempt = 0; s.leader !== server; attempt++) {
    if (attempt === 4) s.fail(`${server} has the highest id and the whole log, but does not lead`)
    const old = s.leader
    write(s, old, `/before-${Math.floor(s.world.now)}`)
    s.kill(old)
    s.until('a new leader', () => s.ensemble.leader() !== null)
    s.start(old)
    s.pass(500)
    s.untilAllServe()
  }
}

/** With these settings, a leader sends SNAP to a follower that has missed three transactions. */
const FORGETFUL = { commitLogCount: 2, snapshotSizeFactor: -1 }

const REAL_PROTOCOL: readonly Check[] = [
  scene(
    {
      stage: 8,
      name: 'your server follows a real leader',
      rule: "Server 1 is yours. It joins two of this project's servers, and can rejoin them.",
      own: [1],
    },
    (s) => {
      writeEverywhere(s)
      s.kill('s1')
      write(s, s.leader, '/missed')
      s.start('s1')
      s.untilAllServe()
      expectZnodes(s, 's1', '/missed')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server leads real followers',
      rule: "Server 3 is yours. Two of this project's servers follow it, and can rejoin it.",
      own: [3],
    },
    (s) => {
      makeLeader(s, 's3')
      writeEverywhere(s)
      s.kill('s1')
      write(s, 's3', '/missed')
      s.start('s1')
      s.untilAllServe()
      s.expect('the leader after s1 has returned', s.leader, 's3')
      expectZnodes(s, 's1', '/missed')
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server takes a snapshot, and passes it on',
      rule:
        'Server 5 is yours. After SNAP, its tree begins with the snapshot. As the leader, ' +
        'it sends SNAP to a follower whose log ends before that snapshot.',
      servers: 5,
      own: [5],
      settings: FORGETFUL,
    },
    (s) => {
      s.kill('s1', 's5')
      s.pass(3000)
      s.untilAllServe()
      const ada = s.client('ada', s.leader)
      for (const path of ['/a', '/a/b', '/a/c']) ada.create(path, 'data').ok()
      ada.delete('/a/c').ok()
      const { stat } = ada.exists('/a')
      ada.close()
      s.start('s5')
      s.untilAllServe()
      makeLeader(s, 's5')
      s.start('s1')
      s.untilAllServe()
      for (const server of ['s5', 's1']) {
        const reader = s.visitor(server)
        reader.getChildren('/a').hasChildren('b').hasStat(stat)
        reader.getData('/a/b').hasData('data')
      }
    },
  ),
  scene(
    {
      stage: 8,
      name: 'your server repairs a fuzzy snapshot',
      rule:
        'Server 1 is yours. Znodes change and go while the leader sends its snapshot. ' +
        "After the transactions that follow it, your tree equals the leader's.",
      own: [1],
      settings: { commitLogCount: 500, snapshotSizeFactor: -1, snapshotPiece: 64 },
    },
    (s) => {
      s.kill('s1')
      s.narrate('s1 loses its disk')
      s.world.diskOf('s1').plant(JOURNAL_FILE, new Uint8Array())
      const ada = s.client('ada', s.leader)
      const paths = Array.from({ length: 100 }, (_, i) => `/all/n-${i}`)
      for (const path of ['/all', ...paths]) ada.create(path).ok()
      s.start('s1')
      // From both ends, so that some znodes go before the snapshot reaches them, in any order.
      while (paths.length > 0 && !s.isServing('s1')) {
        for (const path of [...paths.splice(0, 1), ...paths.splice(-1)]) {
          ada.setData(path, 'changed')
          ada.create(`${path}/child`)
          ada.delete(`${path}/child`)
          ada.delete(path).ok()
        }
      }
      s.untilAllServe()
      const ben = s.client('ben', 's1')
      ben.sync()
      ben.getChildren('/all').hasStat(ada.exists('/all').stat)
    },
  ),
]

export const ENSEMBLE_SCENES: readonly Check[] = [
  ...BROADCAST,
  ...ELECTION,
  ...RECOVERY,
  ...REAL_PROTOCOL,
]
