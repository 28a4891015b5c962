/** Claims about what a read returns, and which server answers it. */
import type { ZooKeeper } from '../../src/client/index.ts'
import { formatId } from '../../src/kernel/index.ts'
import { columns } from '../support/columns.ts'
import type { Claim, Topic } from './claim.ts'
import { readsFromMemory } from './live.ts'
import type { Run } from './run.ts'

const BUYERS = ['Ben', 'Cleo', 'Dan', 'Eve', 'Finn']

const noStrongConsistency: Claim = {
  number: 12,
  claim: 'Updates take time, so there is no strong consistency: add a clock',
  verdict: 'half',
  truth:
    'Writes are strongly consistent, but a read may return old data. ' +
    'If you call sync first, the read normally returns current data. ' +
    'The exception is when an old leader does not know yet that it has been replaced. ' +
    'If you complete a write first, the read always returns current data.',
  evidence: async (run) => {
    const { leader, behind, reader, app } = await laggard(run)
    const old = await run.answer(reader.getData('/seat-1'))
    run.found(
      text(old.data) !== 'Ada',
      'the app has sold seat 1 to Ada, ' +
        `but a reader connected to ${behind} sees "${text(old.data)}"`,
    )
    const synced = run.begun(reader.sync('/'))
    run.ensemble.world.network.unblock(leader, behind)
    await run.until('sync has ended', () => synced.outcome !== null)
    const fresh = await run.answer(reader.getData('/seat-1'))
    run.found(text(fresh.data) !== 'Ada', `after a sync, the reader sees "${text(fresh.data)}"`)
    const clock = fresh.stat.mzxid > old.stat.mzxid
    run.found(
      !clock,
      `the zxids (${formatId(old.stat.mzxid)}, ` +
        `${formatId(fresh.stat.mzxid)}) show which answer is newer, so you need no other clock`,
    )
    run.cut(
      run.linksBetween([leader], run.followers),
      'fault',
      `Now ${leader} is cut off from the other servers, but has not noticed yet. ` +
        `The app is still connected to ${leader}.`,
    )
    const outside = run.followers
    await run.until('the others have a leader', () => outside.includes(run.leader))
    const web = await run.client('web', outside)
    await run.answer(web.setData('/seat-1', 'Ben'))
    // The app is connected to the old leader, which has not yet missed its followers.
    await run.outcome(app.sync('/'))
    const deposed = await run.answer(app.getData('/seat-1'))
    run.found(
      text(deposed.data) !== 'Ben',
      `the client "web" has sold seat 1 to Ben through the new leader ${run.leader}; ` +
        `even after a sync on ${leader}, the app reads "${text(deposed.data)}"`,
    )
    const writing = run.begun(app.create('/mark'))
    await run.until('the write has ended', () => writing.outcome !== null)
    run.found(
      writing.outcome === 'ok',
      `a write before the read would have warned the app: on ${leader}, ` +
        `a write returns ${writing.outcome}`,
    )
  },
}

const alwaysLatest: Claim = {
  number: 28,
  claim: 'What a client sees is always the latest state',
  verdict: 'false',
  truth:
    'A client may see an old state. ' +
    'But once a client has seen a newer state, it never sees the old one again.',
  evidence: async (run) => {
    const cast = await beginning(run)
    const { behind, reader, app } = cast
    const seen = async () => text((await run.answer(reader.getData('/seat-1'))).data)
    let latest = 0
    for (const buyer of BUYERS) {
      await run.answer(app.setData('/seat-1', buyer))
      await run.settled()
      if ((await seen()) === buyer) latest++
    }
    run.aside(
      `At first, the network is healthy. The app writes ${BUYERS.length} times, ` +
        `and a reader connected to ${behind} sees the new value ${latest} times.`,
    )
    await lag(run, cast)
    const shown = await seen()
    run.found(
      shown === 'Ada',
      `the sale of seat 1 to Ada is confirmed, but the reader on ${behind} sees "${shown}"`,
    )
  },
}

const knownToAll: Claim = {
  number: 22,
  claim: 'When a znode changes, all clients know about it immediately',
  verdict: 'half',
  truth:
    'The client that made the change gets "ok" only after a quorum has logged it. Each of the ' +
    'other servers either receives the change within syncLimit ticks or stops serving clients.',
  evidence: async (run) => {
    const { behind, logged } = await laggard(run)
    const having = run.ensemble.members
      .filter(({ name }) => run.dataAt(name, '/seat-1') === 'Ada')
      .map(({ name }) => name)
    run.found(
      logged.length >= 2,
      `when the app gets "ok", ${logged.join(' and ')} have the change in their logs`,
    )
    run.found(
      having.length === 3,
      `at that moment, the change is visible only to clients of ${having.join(' and ')}`,
    )
    const since = run.now
    const { tickTime, syncLimit } = run.ensemble.members[0]?.settings ?? {
      tickTime: 0,
      syncLimit: 0,
    }
    await run.until('it serves no longer', () => run.ensemble.member(behind)?.serving == null)
    const ticks = (run.now - since) / tickTime
    run.found(
      ticks <= syncLimit,
      `${behind} serves old data for ${ticks.toFixed(1)} ticks, ` +
        `and then stops (syncLimit is ${syncLimit})`,
    )
  },
}

const oneImage: Claim = {
  number: 29,
  claim: 'Every server shows the same data',
  verdict: 'half',
  truth:
    'At any one moment, the servers may show different data. ' +
    'But a client never goes back in time. ' +
    'If a server is behind what a client has already seen, it refuses that client’s connection.',
  evidence: async (run) => {
    const cast = await beginning(run)
    const { leader, behind } = cast
    const web = await clientAt(run, 'web', leader, behind)
    await lag(run, cast)
    const shown = run.ensemble.members.map(
      ({ name }) => `${name} has "${run.dataAt(name, '/seat-1')}"`,
    )
    run.found(
      new Set(shown.map((one) => one.slice(4))).size === 1,
      `at the same moment, ${shown.join(', ')}`,
    )
    await run.answer(web.getData('/seat-1'))
    const seen = web.state().lastZxidSeen
    run.cut(
      run.linksBetween(['web'], [leader]),
      'fault',
      `The client "web" has read from ${leader}, and has seen zxid ${formatId(seen)}. ` +
        `Now the client can reach only ${behind}.`,
    )
    run.ensemble.world.network.breakConnections('web', leader)
    await run.wait(1000)
    const refusals = run.logged(behind).filter((line) => line.startsWith('Refusing session'))
    const has = formatId(run.peer(behind).database.lastProcessedZxid)
    run.found(
      refusals.length > 0,
      `${behind} is still at zxid ${has}, so it refuses the client ` +
        `${refusals.length === 1 ? 'once' : `${refusals.length} times`}; ` +
        `the session is ${web.state().session}`,
    )
    run.ensemble.world.network.unblock(leader, behind)
    await run.until('it is let in', () => web.state().session === 'CONNECTED')
    const { data } = await run.answer(web.getData('/seat-1'))
    run.found(
      text(data) === 'Ada',
      `once ${behind} has caught up, it accepts the client, and the client reads "${text(data)}"`,
    )
  },
}

const loadBalancing: Claim = {
  number: 53,
  claim: 'The servers that do not lead are there for load balancing',
  verdict: 'half',
  truth:
    'The clients are spread over all servers, including the leader, ' +
    'so every server answers some of the reads. ' +
    'But each client stays with one server, and all writes go through the leader.',
  evidence: async (run) => {
    await run.open()
    const names = run.ensemble.members.map(({ name }) => name)
    const clients = Array.from({ length: 9 }, (_, i) => `c${i + 1}`)
    const before = run.said().length
    for (const name of clients) {
      const zk = await run.client(name, names)
      for (let i = 0; i < 4; i++) await run.answer(zk.exists('/'))
      await run.answer(zk.create(`/${name}`))
    }
    const heard = run.said().slice(before)
    const reads = heard.filter(({ name, to }) => name === 'exists' && names.includes(to))
    const rows = names.map((server) => {
      const here = reads.filter(({ to }) => to === server)
      const proposed =
        heard.filter(({ name, from }) => name === 'PROPOSAL' && from === server).length / 2
      return {
        server,
        sessions: new Set(here.map(({ from }) => from)).size,
        reads: here.length,
        proposed,
      }
    })
    run.show(
      columns([
        ['', 'sessions', 'reads', 'writes proposed'],
        ...rows.map((row) => Object.values(row).map(String)),
      ]),
    )
    run.found(
      rows.filter(({ reads }) => reads > 0).length > 1,
      'the reads of 9 clients are spread over the servers ' +
        `(${rows.map(({ reads }) => reads).join(', ')}), including the leader`,
    )
    const moving = clients.filter(
      (client) => new Set(reads.filter(({ from }) => from === client).map(({ to }) => to)).size > 1,
    ).length
    run.found(moving > 0, `${moving} of the 9 clients got answers from more than one server`)
    run.found(
      rows.filter(({ proposed }) => proposed > 0).length > 1,
      `the leader ${run.leader} proposed all ` +
        `${rows.reduce((sum, { proposed }) => sum + proposed, 0)} transactions`,
    )
  },
}

export const reads: Topic = {
  name: 'Reads',
  claims: [noStrongConsistency, alwaysLatest, knownToAll, oneImage, loadBalancing, readsFromMemory],
}

interface Cast {
  readonly leader: string
  /** The follower that will lag. */
  readonly behind: string
  /** Connected to the leader. */
  readonly app: ZooKeeper
  /** Connected to the lagging follower. */
  readonly reader: ZooKeeper
}

/**
 * Cuts one follower off from the leader, and then sells seat 1 to Ada. `logged` lists the servers
 * that have the sale on disk when the app gets its reply.
 */
async function laggard(run: Run): Promise<Cast & { readonly logged: readonly string[] }> {
  const cast = await beginning(run)
  return { ...cast, logged: await lag(run, cast) }
}

async function beginning(run: Run): Promise<Cast> {
  await run.open()
  const { leader } = run
  const [behind = ''] = run.followers
  const app = await run.client('app', [leader], { timeout: 10_000 })
  const reader = await run.client('reader', [behind], { timeout: 10_000 })
  await run.answer(app.create('/seat-1', { data: 'nobody' }))
  await run.settled()
  return { leader, behind, app, reader }
}

async function lag(run: Run, { leader, behind, app }: Cast): Promise<readonly string[]> {
  run.ensemble.world.network.block(leader, behind)
  run.fault(
    `${leader} is the leader. From now on, its messages do not reach ${behind}, ` +
      'but neither server has noticed yet.',
  )
  const logged = new Set<string>()
  run.ensemble.onObserved = ({ host, fact }) => {
    if (fact.kind === 'flushed') logged.add(host)
  }
  await run.answer(app.setData('/seat-1', 'Ada'))
  return [...logged]
}

/** A client that knows two servers and is connected to the first. */
async function clientAt(run: Run, name: string, first: string, second: string): Promise<ZooKeeper> {
  const zk = await run.client(name, [first, second], { timeout: 10_000 })
  if (run.serverOf(zk) === second) run.ensemble.world.network.breakConnections(name, second)
  await run.until(
    'it is at the first one',
    () => run.serverOf(zk) === first && zk.state().session === 'CONNECTED',
  )
  return zk
}

function text(data: Uint8Array | null): string {
  return new TextDecoder().decode(data ?? undefined)
}
