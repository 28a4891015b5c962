/**
 * Claims about the history: its zxids, its order, and what happens to it when the leader changes.
 */
import { counterOf, epochOf, formatId, makeZxid, type Zxid } from '../../src/kernel/index.ts'
import { type LeaderState, stepLeader } from '../../src/zab/index.ts'
import { columns } from '../support/columns.ts'
import type { Claim } from './claim.ts'
import type { Run } from './run.ts'

export const uniqueZxid: Claim = {
  number: 16,
  claim: 'Every transaction has a unique 64-bit number, the zxid',
  verdict: 'true',
  truth:
    'The upper half of the zxid is the epoch of the leader, and the lower half is a counter. ' +
    'Before the counter overflows, a new epoch begins.',
  evidence: async (run) => {
    await run.open()
    const app = await run.client(
      'app',
      run.ensemble.members.map(({ name }) => name),
      { timeout: 10_000 },
    )
    const zxids: Zxid[] = []
    const epochs = new Set<bigint>()
    const sell = async (path: string) => {
      const outcome = await run.outcome(app.create(path))
      // The connection was lost, so the outcome is unknown: retry.
      if (outcome === 'CONNECTIONLOSS') return sell(path)
      zxids.push((await run.answer(app.exists(path))).stat?.czxid ?? 0n)
      epochs.add(run.ensemble.leader()?.serving?.epoch ?? 0n)
    }
    for (const seat of [1, 2]) await sell(`/seat-${seat}`)
    run.kill(run.leader)
    await run.gathered()
    for (const seat of [3, 4]) await sell(`/seat-${seat}`)
    run.show(
      columns([
        ['zxid', 'epoch', 'count'],
        ...zxids.map((zxid) => [formatId(zxid), String(epochOf(zxid)), String(counterOf(zxid))]),
      ]),
    )
    run.found(
      new Set(zxids).size === zxids.length,
      `${zxids.length} transactions have ${new Set(zxids).size} different zxids`,
    )
    run.found(
      zxids.every((zxid, i) => i === 0 || zxid > (zxids[i - 1] as Zxid)),
      `the zxids keep increasing, even when the leader changes`,
    )
    run.found(
      [...new Set(zxids.map(epochOf))].join() === [...epochs].join(),
      `the upper halves of the zxids are the epochs of the two leaders: ${[...epochs].join(', ')}`,
    )
    const { last, next } = atTheEnd(run)
    run.found(
      next.includes('abdicate'),
      `after ${formatId(last)}, the last zxid of its epoch, the leader steps down (${next})`,
    )
  },
}

export const twoLeaders: Claim = {
  number: 34,
  claim: 'The majority rule makes two leaders at the same time impossible',
  verdict: 'half',
  truth:
    'For a while, two servers may both believe that they are the leader. But only one of them ' +
    'can commit. A commit needs a quorum, and no server follows two leaders at once.',
  evidence: async (run) => {
    await run.open({ servers: 5 })
    const old = run.leader
    const [mate = '', ...rest] = run.followers
    const app = await run.client('app', [old], { timeout: 10_000 })
    await run.settled()
    run.cut(
      run.linksBetween([old, mate], rest),
      'fault',
      `The network breaks. The leader ${old} can reach only ${mate}. ` +
        'The other three servers can reach each other.',
    )
    const sold = run.begun(app.create('/seat-1', { data: 'Ada' }))
    await run.until('the three have a leader', () => rest.includes(run.leader))
    const leading = run.ensemble.members
      .filter(({ serving }) => serving?.role === 'leader')
      .map(({ name }) => name)
    run.found(
      leading.length === 1,
      `at ${(run.now / 1000).toFixed(4)} s, ` +
        `${leading.join(' and ')} each believe that they are the leader`,
    )
    const web = await run.client('web', rest)
    const other = await run.outcome(web.create('/seat-1', { data: 'Ben' }))
    await run.until('the app is told', () => sold.outcome !== null)
    const outcome = sold.outcome
    run.found(
      (outcome === 'ok') !== (other === 'ok'),
      `a write sent to ${old} returns ${outcome}, ` +
        `while a write sent to ${run.leader} returns ${other}`,
    )
    await run.until(
      'the old leader gives up',
      () => run.ensemble.member(old)?.serving?.role !== 'leader',
    )
    run.found(true, `${old} steps down at ${(run.now / 1000).toFixed(4)} s`)
  },
}

export const fifo: Claim = {
  number: 37,
  claim: 'Updates from one client are applied in the order in which it sent them',
  verdict: 'true',
  truth:
    'The order is preserved even if thousands of updates are under way when the leader fails. ' +
    'Some of these updates may be lost, which leaves a gap. But no update overtakes another.',
  evidence: async (run) => {
    await run.open()
    // Too many steps to show.
    run.ensemble.world.onStep = null
    const app = await run.client('app', run.followers, { timeout: 10_000 })
    await run.answer(app.create('/p'))
    let [sent, done, lost] = [0, 0, 0]
    const send = (count: number) => {
      for (let i = 0; i < count; i++) {
        const creation = app.create('/p/n-', {
          mode: 'PERSISTENT_SEQUENTIAL',
          data: String(sent++),
        })
        void creation.then(
          () => done++,
          () => lost++,
        )
      }
    }
    send(7000)
    await run.until('some are done', () => done > 2500)
    run.kill(run.leader)
    await run.until('the client knows', () => lost > 0)
    await run.until('it is back', () => app.state().session === 'CONNECTED')
    send(3000)
    await run.until('all have ended', () => done + lost === sent)
    await run.gathered()
    const { tree } = run.peer(run.leader).database
    const names = [...(tree.getNode('/p')?.children ?? [])].sort((a, b) => (a < b ? -1 : 1))
    const order = names.map((name) => Number(run.dataAt(run.leader, `/p/${name}`)))
    const gaps = order.filter(
      (number, i) => i > 0 && number !== (order[i - 1] as number) + 1,
    ).length
    run.found(
      order.every((number, i) => i === 0 || number > (order[i - 1] as number)),
      `the leader is killed while a client sends ${sent} writes; ${order.length} of them are ` +
        `applied, all in order, with ${gaps} ${gaps === 1 ? 'gap' : 'gaps'} in the sequence`,
    )
    run.found(
      order.length >= done,
      `${done} writes were confirmed, and no confirmed write is missing`,
    )
  },
}

export const allOrNone: Claim = {
  number: 38,
  claim: 'An update is applied by all servers or by none',
  verdict: 'half',
  truth:
    'All running servers apply the same updates in the same order. ' +
    'A server that was down catches up before it serves clients again. ' +
    'Suppose a leader logs a write, but fails before any other server receives it. ' +
    'When the old leader comes back as a follower, it deletes that write.',
  evidence: async (run) => {
    await run.open()
    const [away = ''] = run.followers
    const app = await run.client(
      'app',
      run.ensemble.members.map(({ name }) => name).filter((name) => name !== away),
      { timeout: 10_000 },
    )
    run.kill(away)
    await run.answer(app.create('/seat-1', { data: 'Ada' }))
    await run.settled()
    const having = () =>
      run.ensemble.members.filter(
        ({ name }) => run.ensemble.world.isUp(name) && run.dataAt(name, '/seat-1') === 'Ada',
      )
    run.found(
      having().length === 3,
      `while ${away} is down, a sale is confirmed even though only ` +
        `${having().length} of 3 servers have it`,
    )
    run.ensemble.world.start(away)
    await run.until('it serves', () => run.ensemble.member(away)?.serving != null)
    run.found(
      having().length === 3,
      `by the time ${away} serves clients again, ${having().length} servers have the sale`,
    )
    const old = run.leader
    const links = run.followers.map((name) => [old, name] as const)
    run.cut(
      links,
      'fault',
      `Messages from ${old} stop getting through. ${old} logs a second sale, and then loses power.`,
    )
    const sale = run.begun(app.create('/seat-2'))
    await run.wait(300)
    run.ensemble.world.crash(old, 'power')
    await run.gathered()
    run.heal(
      'mend',
      `Another server becomes the leader. The network is repaired, and ${old} restarts.`,
    )
    run.ensemble.world.start(old)
    await run.gathered()
    await run.wait(500)
    await run.until('the app is told', () => sale.outcome !== null)
    const kept = run.ensemble.members.filter(
      ({ name }) => run.dataAt(name, '/seat-2') !== null,
    ).length
    run.found(
      kept === 0 || kept === 3,
      `the app gets ${sale.outcome} for the second sale; in the end, ` +
        `${kept} of 3 servers have that sale`,
    )
  },
}

/** Moves the leader's counter close to its limit, and proposes until the leader stops. */
function atTheEnd(run: Run): { readonly last: Zxid; readonly next: string } {
  const { machine } = run.peer(run.leader).role as unknown as { readonly machine: LeaderState }
  machine.lastProposed = makeZxid(machine.epoch, 0xfffffffcn)
  for (;;) {
    const zxid = (machine.lastProposed + 1n) as Zxid
    const effects = stepLeader(
      machine,
      { kind: 'propose', txn: { zxid, bytes: new Uint8Array(0) } },
      { elapsed: 0, wall: 0 },
    )
    if (machine.lastProposed !== zxid)
      return {
        last: machine.lastProposed,
        next: effects
          .map(({ kind }) => kind)
          .filter((kind) => !/note|Timer/.test(kind))
          .join(),
      }
  }
}
