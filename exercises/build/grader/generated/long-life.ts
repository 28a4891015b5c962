/**
 * Random runs in which processes and sessions live long. The faults come one at a time, and the
 * clients are never late. So these runs can demand what those of `worlds.ts` cannot: every client
 * keeps its lock, a leader with a quorum stays, and all servers show the same tree after each
 * fault.
 */
import { formatId, type Millis } from '../../../../src/kernel/index.ts'
import type { Observed } from '../../../../src/simulator/index.ts'
import type { Call } from '../call.ts'
import type { Check } from '../check.ts'
import { type Scene, SESSION_TIMEOUT } from '../scene.ts'
import { allExcept, loseMessagesOf } from '../scenes/steps.ts'
import {
  DELAY,
  drawEpisodes,
  type Episode,
  type EpisodeOf,
  type Failure,
  formatEpisode,
  STEADY,
} from './episodes.ts'
import { generated } from './generated.ts'
import { LockHolder } from './lock-holder.ts'

/** Shorter than a tick, so that a leader has a new write at each of its ticks. */
const WRITE_INTERVAL: Millis = 80
/** A slow disk finishes its work this often. */
const STALL: Millis = 300
/** How long a slow client stays away. Its session survives that with time to spare. */
const ABSENCE: Millis = SESSION_TIMEOUT / 3
/** The clients rest after this many writes, so that a leader stays below the limit on messages. */
const BURST = { writes: 100, rest: 100 }

const SERVING_RULE =
  'A quorum of connected servers serves its clients, whatever roles these servers had before, ' +
  'and however much or little their logs hold. Without a fault, each server keeps its role.'
const LEADER_RULE =
  'A leader that has links to a quorum keeps leading. It answers a LOOKING vote of any round ' +
  'with its own state, and lets that server join.'
const QUORUM_RULE =
  'Servers without a quorum stop serving, and do not serve again until a quorum is back.'
const ELECTION_RULE =
  'A new leader has every committed write, because every quorum has a server with all of them. ' +
  'Votes are repeated for as long as an election lasts, and a quorum counts servers, not votes.'
const LOCK_RULE =
  'A client that keeps sending requests or pings keeps its session. The leader must learn of ' +
  'them from every server, however busy it is. A new leader gives each session a full timeout.'
const TREE_RULE =
  'Every server shows each committed write exactly once, and no other write. A proposal that ' +
  'was lost leaves nothing behind, even if the same process leads again.'

export const LONG_LIVES: readonly Check[] = [
  { name: 'random runs: a long life of three servers', servers: 3, seeds: 3 },
  { name: 'random runs: a long life of five servers', servers: 5, seeds: 1 },
].map((check) =>
  generated<Episode>(
    { ...check, stage: 5, rule: SERVING_RULE },
    {
      draw: drawEpisodes,
      play: (scene, episodes) => new Life(scene).play(episodes),
      format: (episodes) => episodes.map(formatEpisode),
    },
  ),
)

class Life {
  private readonly s: Scene
  /** Each server has one client that writes, and one that only pings. Empty in early episodes. */
  private readonly clients: LockHolder[] = []
  /** The servers that are down or cut off. The clients avoid them. */
  private failed: string[] = []
  /** The paths of the creates that a server took just before it failed. */
  private readonly inDoubt: string[] = []
  /** Null while a fault gives the leader a reason to stop. */
  private stable: { readonly leader: string; readonly epoch: bigint } | null = null
  /** The highest acceptedEpoch that any server has synced, including the real ones of stage 8. */
  private promised = 0n
  private isWriting = false
  private isQuiet = false
  /** Until then, a client that has lost its server does not look for another. */
  private absentUntil: Millis = 0
  private writes = 0

  constructor(s: Scene) {
    this.s = s
    s.every(WRITE_INTERVAL, () => this.driveClients())
    s.ensemble.listeners.push((observed) => this.watchLeader(observed))
  }

  play(episodes: readonly Episode[]): void {
    const { s } = this
    for (const episode of episodes) {
      this.expectLeaderToStay()
      if (!episode.isEarly && this.clients.length === 0) s.setUp(() => this.takeLocks())
      s.narrate(formatEpisode(episode))
      this.isWriting = true
      this.playEpisode(episode)
      s.untilAllServe()
      this.isWriting = false
      this.isQuiet = false
      this.absentUntil = 0
      this.settle()
      if (!episode.isEarly) this.audit()
    }
  }

  // Faults.

  private playEpisode(episode: Episode): void {
    const { s } = this
    const followers = rotated(s.followers, episode.pick)
    const follower = followers[0]!
    switch (episode.kind) {
      case 'steady':
        return this.passWithSlowDisk(follower, STEADY)
      case 'delay':
        if (episode.isToLeader) s.delay(follower, s.leader, DELAY)
        else s.delay(s.leader, follower, DELAY)
        return s.pass(DELAY + 300)
      case 'behind':
        if (episode.writes === 0) {
          this.isWriting = false
          // To resume a session is a write too.
          this.absentUntil = s.world.now + ABSENCE
        }
        this.fail(followers.slice(0, followers.length / 2), episode.failure)
        this.writeMany(episode.writes)
        this.untilMajorityServes()
        this.passWithSlowDisk(followers.at(-1)!, 2 * STALL)
        return this.recover()
      case 'failover':
        this.prepareToLoseLeader(episode)
        this.isQuiet = episode.isQuiet
        for (const failure of episode.failures) {
          const { leader } = s
          this.recover()
          this.stable = null
          this.fail([leader], failure)
          this.untilMajorityServes()
          this.expectLeaderToStay()
          this.isWriting = !episode.isEarly
          s.pass(300)
        }
        return this.recover()
      case 'outage':
        return this.playOutage(episode)
    }
  }

  /** Each server of a majority fails by itself. Then they all return at once. */
  private playOutage(episode: EpisodeOf<'outage'>): void {
    const { s } = this
    const isBehind = episode.writes > 0
    const candidates = rotated(isBehind ? s.followers : s.servers, episode.pick)
    const minority = candidates.slice(0, s.servers.length / 2)
    if (isBehind) {
      this.fail(minority, 'kill')
      this.writeMany(episode.writes)
      this.until('the clients to move', () => this.clients.every(({ isConnected }) => isConnected))
    }
    this.prepareToLoseLeader(episode)
    const committed = s.member(s.leader).lastZxid
    this.stable = null
    this.absentUntil = Number.POSITIVE_INFINITY
    for (const server of allExcept(s, ...minority)) this.fail([server], episode.failure)
    if (isBehind) s.start(...minority)

    const members = s.servers.map((server) => s.member(server))
    const serves = () => members.some(({ serving }) => serving !== null)
    s.rule = QUORUM_RULE
    s.until('all servers to stop serving', () => !serves())
    s.never('a server serves without a quorum', serves, episode.duration)
    s.rule = SERVING_RULE
    this.recover()
    s.until('a new leader', () => s.ensemble.leader() !== null)
    if (isBehind && s.member(s.leader).lastZxid < committed) {
      s.rule = ELECTION_RULE
      s.fail(`${s.leader} leads, although it lacks the committed write ${formatId(committed)}`)
    }
    this.absentUntil = 0
  }

  /** Before stage 7, a leader must not fail with a write in flight. */
  private prepareToLoseLeader({ pick }: Episode): void {
    this.isWriting = this.s.stage >= 7
    this.s.pass(300 + 25 * (pick % 4))
  }

  private passWithSlowDisk(slow: string, duration: Millis): void {
    const { s } = this
    const members = allExcept(s, ...this.failed).map((server) => s.member(server))
    const hasStopped = () => members.some(({ serving }) => serving === null)
    s.narrate(`the disk of ${slow} is slow for ${duration} ms`)
    for (let time = 0; time < duration; time += STALL) {
      s.world.diskOf(slow).hang('log', s.world.now + STALL - 20)
      s.never('a server has stopped serving, although its links work', hasStopped, STALL)
      this.expectSessions()
    }
  }

  /** The servers first take writes that they cannot pass on. */
  private fail(servers: string[], failure: Failure): void {
    const { s } = this
    const clients = this.clients.filter(({ connection }) => servers.includes(connection.server))
    this.failed.push(...servers)
    s.partition(...servers)

    if (this.isWriting && this.clients.length === 0) s.connect('early', servers[0]!)
    for (const { connection, canWrite } of this.isWriting ? clients : []) {
      if (!canWrite) continue
      const path = `/in-doubt-${this.inDoubt.length + 1}`
      this.inDoubt.push(path)
      connection.create(path)
    }
    s.pass(20)

    for (const { connection } of clients) connection.disconnect()
    if (failure === 'kill' || failure === 'reset') {
      for (const server of servers) loseMessagesOf(s, server)
    }
    if (failure === 'kill') s.kill(...servers)
    if (failure === 'power') s.cutPower(...servers)
  }

  private untilMajorityServes(): void {
    const { s, failed } = this
    const haveStopped = () => !failed.some((server) => s.isServing(server))
    s.until(`${failed.join(' and ')} to stop serving`, haveStopped)
    s.untilAllServe(allExcept(s, ...failed))
  }

  private recover(): void {
    if (this.failed.length === 0) return
    this.s.heal()
    this.s.start(...this.failed.filter((server) => !this.s.world.isUp(server)))
    this.failed = []
  }

  // Clients.

  private takeLocks(): void {
    const { s, clients } = this
    for (const server of s.servers) {
      for (const isWriter of [true, false]) clients.push(new LockHolder(s, server, isWriter))
    }
    clients[0]!.connection.create('/jobs').ok()
  }

  /** A client that has lost its server finds one that works at once, so it is never late. */
  private driveClients(): void {
    const { s } = this
    const usable = allExcept(s, ...this.failed).filter((server) => s.isServing(server))
    const leader = usable.find((server) => s.member(server).serving?.role === 'leader')
    const since = leader === undefined ? Infinity : s.member(leader).serving!.since
    const mayConnect =
      s.world.now >= Math.max(this.absentUntil, since + (this.isQuiet ? ABSENCE : 0))

    for (const client of this.clients) {
      const { connection, home } = client
      const isHomeReady = usable.includes(home)
      const goesHome = isHomeReady && connection.server !== home && connection.inFlight === 0
      if (mayConnect && (connection.isClosed || goesHome)) {
        client.moveTo(isHomeReady ? home : leader!)
      }
      client.keepAlive()
    }

    if (this.isWriting) this.write()
  }

  private write(): void {
    const writers = this.clients.filter(({ canWrite }) => canWrite)
    if (writers.length > 0) writers[this.writes++ % writers.length]!.write()
  }

  /** Sends writes as fast as the servers take them. */
  private writeMany(count: number): void {
    for (let sent = 1; sent <= count; sent++) {
      this.until('replies to the writes', () => this.clients.some(({ canWrite }) => canWrite))
      this.write()
      if (sent % BURST.writes === 0) this.s.pass(BURST.rest)
    }
  }

  private settle(): void {
    for (const client of this.clients) {
      const { name, home } = client
      this.until(`${home} to answer all requests of ${name}`, () => {
        const { server, inFlight } = client.connection
        return client.isConnected && server === home && inFlight === 0
      })
    }
  }

  // Verdicts.

  private until(what: string, condition: () => boolean): void {
    this.s.until(what, () => condition() || this.clients.some(({ isExpired }) => isExpired))
    this.expectSessions()
  }

  private expectLeaderToStay(): void {
    const leader = this.s.ensemble.leader()
    this.stable = leader && { leader: leader.name, epoch: leader.serving!.epoch }
  }

  private watchLeader({ host, fact }: Observed): void {
    if (fact.kind === 'epochWritten' && fact.epoch > this.promised) this.promised = fact.epoch
    if (fact.kind !== 'stoppedServing' || host !== this.stable?.leader) return
    // A leader must make way for a server that has promised a later epoch, even before its sync.
    const { s } = this
    const { epoch } = this.stable
    const isLater = (server: string) => s.disk(server).acceptedEpoch > epoch
    if (this.promised > epoch || s.servers.some(isLater)) return
    s.abort(LEADER_RULE, `${host} has stopped leading, although a quorum could reach it`)
  }

  private expectSessions(): void {
    const lost = this.clients.find(({ isExpired }) => isExpired)
    if (lost === undefined) return
    this.s.rule = LOCK_RULE
    this.s.fail(`${lost.name}, a client of ${lost.home}, has lost its session and its lock`)
  }

  private audit(): void {
    const { s, clients } = this
    const readers = clients.filter(({ isWriter }) => isWriter).map(({ connection }) => connection)
    const views = readers.map((reader) => {
      reader.send({ kind: 'sync', path: '/' })
      return { at: reader.server, root: reader.getChildren('/'), jobs: reader.getChildren('/jobs') }
    })
    // A delete with a wrong version changes nothing, but shows the tree that prepares writes.
    const probes = this.inDoubt.map((path) => ({ path, call: readers[0]!.delete(path, 7) }))
    this.settle()

    s.rule = TREE_RULE
    const first = views[0]!
    const names = first.jobs.answer.children ?? []
    const pathsIn = (root: Call) => root.ok().answer.children!.map((name) => `/${name}`)
    const top = pathsIn(first.root)
    const locks = clients.map(({ name }) => `/lock-${name}`)
    const held = top.filter((path) => path.startsWith('/lock-'))
    s.expectSame(`the locks at ${first.at}`, held, locks)
    for (const { path, call } of probes) {
      const exists = top.includes(path)
      if (call.outcome() === (exists ? 'BADVERSION' : 'NONODE')) continue
      const reads = `reads at ${first.at} ${exists ? 'find' : 'do not find'} ${path}`
      s.fail(`${reads}, but the leader ${s.leader} answers a delete with ${call.outcome()}`)
    }
    for (const { at, root, jobs } of views) {
      s.expectSame(`the tree of ${at}, compared with ${first.at}`, pathsIn(root), top)
      s.expectSame(`/jobs at ${at}, compared with ${first.at}`, jobs.answer.children ?? [], names)
      jobs.hasStat(first.jobs.stat)
    }
    const paths = new Set(names.map((name) => `/jobs/${name}`))
    for (const call of clients.flatMap(({ creates }) => creates)) {
      if (!call.hasSucceeded || paths.has(call.answer.path!)) continue
      s.fail(`the create of ${call.path} was acknowledged, but the znode is gone`)
    }
    const requests = new Set<string>()
    for (const request of names.map((name) => name.slice(0, -10))) {
      if (requests.has(request)) s.fail(`one create of /jobs/${request} has made two znodes`)
      requests.add(request)
    }
    const numbers = names.map((name) => Number(name.slice(-10)))
    s.expectSame('the sequence numbers in /jobs', numbers, [...names.keys()])
    s.rule = SERVING_RULE
  }
}

function rotated(servers: readonly string[], by: number): string[] {
  return servers.map((_, i) => servers[(i + by) % servers.length]!)
}
