/**
 * The exhibits of the museum that the lab's menu offers. Each script runs twice, on the broken
 * server and on the right one, and the page shows both step for step.
 */
import type { Demo } from '../../chapters/support/demo.ts'
import { outcomeOf } from '../../chapters/support/story.ts'
import { at, type LabStory } from './lessons.ts'

export interface ExhibitStory extends LabStory {
  /**
   * The bug as an edit of the source. These lines do not run in the lab, where the museum's patch
   * plants the bug; `test/site/editor.test.ts` checks that both give the same story. Each edit
   * replaces a text within one line; null deletes the line.
   */
  readonly change: {
    readonly file: string
    readonly edits: readonly (readonly [find: string, replacement: string | null])[]
  }
}

const unsyncedLog: ExhibitStory = {
  rule: 'A write that is only in the kernel’s cache does not survive a power cut. Sync, then ACK.',
  change: { file: 'src/storage/log-writer.ts', edits: [['.forceSync)', null]] },
  panels: ['logs', 'tree'],
  async script(sim, { say, quietly, trace }) {
    const app = await sim.client('theatre', at(sim, 3))
    await sim.serving()
    say('The theatre sells seat 1.', 'theatre')
    await app.create('/seat-1', { data: 'Ada' })
    await sim.sleep(50)
    say('The theatre has its reply. Next, the power fails everywhere, and comes back.', 'theatre')
    for (const server of sim.servers) server.powerOff()
    await sim.sleep(600)
    for (const server of sim.servers) server.start()
    const leader = await quietly(() => sim.serving())
    if (leader.dataOf('/seat-1') !== null) return say('Every server still has the sale.', 'tree *')
    say('The sale is gone from every server.', 'tree *')
    violation(trace, 'durability', '/seat-1 is gone.')
  },
}

const halfQuorum: ExhibitStory = {
  rule: 'Quorums that are smaller than a majority need not overlap, so both sides can commit.',
  change: {
    file: 'src/quorum/majority.ts',
    edits: [
      ['sids.size <= half', 'sids.size < half'],
      ['count > half', 'count >= half'],
    ],
  },
  async script(sim, { say, quietly }) {
    const ada = await sim.client('Ada', at(sim, 3))
    await sim.sleep(50)
    sim.server(3).partition()
    say('Ada asks the leader s3 for seat 1.', 'Ada')
    const first = outcomeOf(ada.create('/seat-1', { data: 'Ada' }))
    await sim.sleep(50)
    say('s1 and s2 will elect a new leader, and Ben will ask it for the same seat.', 'side s1')
    const ben = await quietly(() => sim.sleep(3000).then(() => sim.client('Ben', at(sim, 2))))
    await ben.create('/seat-1', { data: 'Ben' })
    await sim.sleep(50)
    if ((await first) !== 'ok') return say('Only Ben has the seat.', 'Ada')
    say('Both leaders have committed /seat-1: the seat is sold twice.', 'Ada')
  },
}

const keptTail: ExhibitStory = {
  rule: 'A returning server must drop what the new leader lacks, or the replicas differ for ever.',
  change: { file: 'src/zab/learner-sync.ts', edits: [["kind: 'truncate'", null]] },
  panels: ['logs', 'tree'],
  async script(sim, { say, trace }) {
    const s3 = sim.server(3)
    const app = await sim.client('theatre', at(sim, 3))
    await app.create('/seat-1', { data: 'Ada' })
    await sim.sleep(50)

    s3.partition()
    void outcomeOf(app.create('/seat-2', { data: 'Ben' }))
    await sim.sleep(50)
    s3.powerOff()
    await sim.sleep(3000)
    say('s3 had logged seat 2, and the new leader lacks that sale. s3 will return.', 'log s3 Ben')

    sim.heal()
    s3.start()
    await sim.sleep(1500)

    if (s3.dataOf('/seat-2') === null)
      return say('s3 has dropped seat 2, and all trees are equal.', 'log s3 Ben')
    say('s3 serves a sale that was never committed, and that no other server has.', 'log s3 Ben')
    violation(trace, 'committed-order', 's3 has applied seat 2, and the others have not.')
  },
}

const voteById: ExhibitStory = {
  rule: 'A leader must have every committed write, so votes must compare histories before ids.',
  change: {
    file: 'src/election/supersedes.ts',
    edits: [
      ['candidate.peerEpoch !== current.peerEpoch', null],
      ['candidate.zxid !== current.zxid', null],
    ],
  },
  async script(sim, { say, quietly, trace }) {
    const app = await sim.client('theatre', at(sim, 3))
    await sim.sleep(50)

    sim.server(2).kill()
    await app.create('/seat-1', { data: 'Ada' })
    await sim.sleep(50)
    say('Seat 1 is sold without it. Next, the leader s3 fails, and s2 comes back.', 'log s2')

    sim.server(3).kill()
    sim.server(2).start()
    await sim.sleep(300)
    await quietly(() => sim.sleep(20_000))

    if (sim.currentLeader)
      return say(`${sim.currentLeader} has won, and s2 has copied the sale.`, 'log s2')
    say('s2 wins by its id, finds that s1 has a longer log, gives up, and wins again.', 'log s2')
    violation(trace, 'liveness', 'after 20 seconds, two healthy servers have no leader.')
  },
}

const localSync: ExhibitStory = {
  rule: 'Only the leader knows what is committed, so a sync has to travel to the leader and back.',
  change: {
    file: 'src/pipeline/commit-processor.ts',
    edits: [['this.syncWaits && request.type', 'false && request.type']],
  },
  panels: ['tree'],
  async script(sim, { say, trace }) {
    const app = await sim.client('app', at(sim, 3))
    const board = await sim.client('board', at(sim, 1))
    await app.create('/free', { data: '40' })
    await sim.serving()

    sim.cut(sim.server(3), sim.server(1))
    await app.setData('/free', '39')
    await sim.sleep(20)
    say(
      'The app has set /free to 39, but s1 lags behind. The board wants the latest value, so it ' +
        'sends a sync and then reads.',
      'tree s1 /free',
    )

    const read = board.sync('/free').then(() => board.getData('/free'))
    const reply = await Promise.race([read, sim.sleep(200)])
    if (!reply) return say('The board waits until s1 has caught up.', 'board')
    say('The sync did not help.', 'board')
    violation(trace, 'synced-reads', `the board has read ${reply.data}.`)
  },
}

const earlyExpiry: ExhibitStory = {
  rule: 'A client paces its pings by the agreed timeout, so the leader has to wait that long.',
  change: {
    file: 'src/sessions/session-tracker.ts',
    edits: [['update(id, timeout, now)', 'update(id, timeout / 4, now)']],
  },
  panels: ['sessions', 'tree'],
  messages: ['ping', 'PROPOSAL', 'COMMIT'],
  async script(sim, { say, trace }) {
    const ada = await sim.client('Ada', { ...at(sim, 3), timeout: 12_000 })
    await ada.create('/hold', { mode: 'EPHEMERAL', data: 'seat-1' })
    await sim.serving()
    say('Ada holds a seat. Her session’s timeout is 12 s, so she pings every 4 s.', 'timer Ada')
    await sim.sleep(4500)
    if (sim.server(3).dataOf('/hold') !== null) return say('Ada keeps her seat.', 'tree *')
    say('Ada has lost her seat, although nothing failed.', 'tree *')
    violation(trace, 'expiry', 'Ada’s session has ended before her next ping was due.')
  },
}

const orphanedEphemeral: ExhibitStory = {
  rule: 'The transaction that ends a session must delete its ephemeral znodes on every server.',
  change: {
    file: 'src/tree/database.ts',
    edits: [
      ['of paths2Delete', null],
      ['ephemeralsOf(clientId)', null],
    ],
  },
  panels: ['tree'],
  async script(sim, { say, trace }) {
    const ada = await sim.client('Ada', at(sim, 3))
    await ada.create('/lock', { mode: 'EPHEMERAL', data: 'Ada' })
    await sim.serving()
    say('Ada holds a lock with an ephemeral znode. Now she closes her session.', 'tree * /lock')
    await ada.close()
    await sim.sleep(50)
    if (sim.server(3).dataOf('/lock') === null) return say('The lock is free.', 'tree *')
    say('No client can ever get this lock.', 'tree *')
    violation(trace, 'ephemerals', '/lock exists, and its session does not.')
  },
}

const reusedNumber: ExhibitStory = {
  rule: 'Sequence numbers order a queue, so they must come from a counter that never goes down.',
  change: {
    file: 'src/pipeline/prep/create.ts',
    edits: [['path, parent.cversion)', 'path, parent.childCount)']],
  },
  panels: ['tree'],
  messages: ['create2', 'delete', 'reply'],
  async script(sim, { say, trace }) {
    const app = await sim.client('app', at(sim, 3))
    const join = (data: string) => app.create('/queue/n-', { data, mode: 'PERSISTENT_SEQUENTIAL' })
    await app.create('/queue')
    const ada = await join('Ada')
    await join('Ben')
    await sim.serving()
    say('Ada and Ben wait in a queue. Ada is served and leaves, and then Cleo joins.', 'tree s3')
    await app.delete(ada.path)
    const outcome = await outcomeOf(join('Cleo'))
    await sim.serving()
    if (outcome === 'ok') return say('Cleo has number 2, and stands behind Ben.', 'app')
    say('Cleo cannot join the queue.', 'app')
    violation(trace, 'specification', 'Cleo was given number 1, which Ben has.')
  },
}

function violation(trace: Demo, checker: string, sentence: string): void {
  trace.direct({ kind: 'violation', checker }, sentence)
}

/** By the names of their bugs in the museum. */
export const EXHIBIT_STORIES: Readonly<Record<string, ExhibitStory>> = {
  'ack-before-fsync': unsyncedLog,
  'half-is-a-majority': halfQuorum,
  'trunc-forgotten': keptTail,
  'vote-by-sid-alone': voteById,
  'sync-answered-by-the-follower': localSync,
  'session-expires-early': earlyExpiry,
  'ephemerals-left-over': orphanedEphemeral,
  'sequence-from-child-count': reusedNumber,
}
