/** Steps that the scenes of several stages share. */
import type { Call } from '../call.ts'
import type { Scene } from '../scene.ts'

/** In stage 8, all servers run the program: the scene reads their disks, or stalls them. */
export const ALL = [1, 2, 3, 4, 5]

/** Until stage 7, a leader that crashes with a write in flight may lose it. */
export const BEFORE_RECOVERY = [5, 6]

/** The shortest timeout that the kit grants, and how much later than that a session may end. */
export const SHORT = 4000
export const GRACE = 3000

/** Enough for messages to arrive and disks to sync, even in a design that waits for ticks. */
export const SETTLING_TIME = 500

/** Longer than the 2 s of silence after which a server gives up. */
export const LONG_STALL = 3000

/** A client comes, creates a znode and leaves. Afterwards, nothing is in flight. */
export function write(s: Scene, server: string, path: string): bigint {
  return s.ordinary(() => {
    const client = s.visitor(server)
    const { zxid } = client.create(path).ok()
    client.close()
    s.pass(500)
    return zxid
  })
}

/** A client comes, finds all these znodes and leaves. */
export function expectZnodes(s: Scene, server: string, ...paths: string[]): void {
  const client = s.visitor(server)
  client.sync()
  for (const path of paths) client.exists(path).ok()
  client.close()
  s.pass(500)
}

/** Fails if this create has got an error, although it has taken effect. */
export function expectNoFalseError(s: Scene, call: Call, path: string): void {
  const outcome = call.outcome()
  if (call.hasSucceeded || !call.isAnswered) return

  const reader = s.visitor(s.leader)
  reader.sync()
  if (reader.exists(path).outcome() !== 'ok') return

  s.rule =
    'An error tells a client that its write has had no effect. A write in flight may still be ' +
    'committed, so a server that gives up closes the connection without a reply.'
  s.fail(`the create of ${path} got the error ${outcome}, but ${path} exists`)
}

/** Starts all servers after a power cut. */
export function restartAll(s: Scene): void {
  s.pass(200)
  s.start(...s.servers)
  s.untilAllServe()
}

/** Waits until the running servers have elected a leader, and all of them serve. */
export function untilNewLeader(s: Scene): void {
  s.until('a new leader', () => s.ensemble.leader() !== null)
  s.pass(500)
  s.untilAllServe()
}

export function allExcept(s: Scene, ...servers: string[]): string[] {
  return s.servers.filter((server) => !servers.includes(server))
}

/** Restarts other leaders until this server wins. With equal logs, the highest id does. */
export function makeLeader(s: Scene, server: string): void {
  s.setUp(() => {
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
  })
}

/** Breaks a server's connections to the other servers, and loses all that it has in flight. */
export function loseMessagesOf(s: Scene, server: string): void {
  const { network, now } = s.world
  for (const other of allExcept(s, server)) {
    // A broken connection may deliver some bytes until its end notices, which takes up to 200 ms.
    network.clog(server, other, now + 1000)
    network.breakConnections(server, other)
  }
}

/**
 * Leaves the leader with five transactions that no other server has, and then kills it. The other
 * two servers elect a new leader. Returns the old one.
 */
export function strandProposals(s: Scene): string {
  return s.setUp(() => {
    const old = s.leader
    const clients = [1, 2, 3, 4, 5].map(() => s.visitor(old))
    s.pass(200)
    s.partition(old)
    for (const client of clients) client.create(`/stranded-${client.name}`)
    s.pass(200)
    loseMessagesOf(s, old)
    s.cutPower(old, ...clients.map(({ name }) => name))
    s.heal()
    untilNewLeader(s)
    return old
  })
}

/** A server that chooses an epoch and then crashes is left with such a promise. */
export function plantPromise(s: Scene, server: string, acceptedEpoch: number): void {
  s.narrate(`${server} has promised epoch ${acceptedEpoch} in an election that failed`)
  s.editDisk(server, (disk) => Object.assign(disk, { acceptedEpoch }))
}

/** True if the log of this server of the student has a create of this path. */
export function hasLogged(s: Scene, server: string, path: string): boolean {
  return s.disk(server).log.some((txn) => txn.kind === 'create' && txn.path === path)
}

/** Waits until the leader has replied to the write in flight. Its COMMIT has not arrived yet. */
export function untilLeaderReplies(s: Scene): void {
  const leader = s.member(s.leader)
  const { lastZxid } = leader
  s.until(`${leader.name} to reply to the write`, () => leader.lastZxid > lastZxid)
}
