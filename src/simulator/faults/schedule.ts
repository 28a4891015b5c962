/** Draws a schedule of faults from the seed, and injects them. */
import type { Millis, Prng } from '../../kernel/index.ts'
import type { Ensemble } from '../ensemble.ts'
import { DAMAGES } from '../world/damage.ts'
import type { Outage } from '../world/disk.ts'
import { flood, proposeUnknown } from './bad-input.ts'
import { drawBenign, FOLLOWER } from './benign.ts'
import { type Fault, type FaultKind, LEADER, REBUILD_SOURCES, type Victim } from './fault.ts'
import { move } from './move.ts'
import { Operator } from './operator.ts'
import { emptyWithdrawnServers, restoreBackup } from './restore.ts'
import { faultsDuringWrite, writeOnce } from './single-write.ts'

/**
 * Draws the faults of a run, in the order of time. The first comes after the first election has had
 * time to end.
 */
export function drawFaults({ options, members, faultRandom: random }: Ensemble): Fault[] {
  const { kinds, interval, gentle = false } = options.faults
  const faults: Fault[] = []
  const names = members.map(({ name }) => name)
  if (gentle) return drawBenign(options.duration, interval, names, random)
  if (kinds.length === 0) return faults

  const others = [...names, ...Array.from({ length: options.clients }, (_, i) => `c${i + 1}`)]
  for (
    let at = 1000 + random.below(3000);
    at < options.duration;
    at += 1 + Math.floor(2 * interval * random.float())
  ) {
    const fault = draw(random.pick(kinds), at, names, others, random)
    faults.push(fault, ...(fault.kind === 'hang' ? correlatedFaults(fault, random) : []))
    if (fault.kind === 'damage') faults.push(...readersOfDamage(fault, names, random))
    if (fault.kind === 'singleWrite') faults.push(...faultsDuringWrite(fault, names, random))
  }
  return faults.sort((a, b) => a.at - b.at)
}

/**
 * Damage does harm only when the file is read. So usually a server is down while the others restart
 * and begin a new epoch in a new log, and that server returns just after the damage.
 */
function readersOfDamage({ at }: Fault, names: readonly string[], random: Prng): Fault[] {
  if (at < 9000 || random.below(4) === 0) return []
  return [
    { kind: 'crash', at: at - 8000, lasts: 8100, server: random.pick(names), outage: 'kill' },
    { kind: 'blackout', at: at - 4000, lasts: 100, outage: 'kill' },
  ]
}

/**
 * Real faults are correlated: a machine whose disk hangs is often partitioned too, and rejoins
 * before the disk has recovered.
 */
function correlatedFaults(
  { at, lasts, server }: Extract<Fault, { kind: 'hang' }>,
  random: Prng,
): Fault[] {
  if (random.below(2) === 0) return []
  const span = { at: at + random.below(Math.ceil(lasts / 3)), lasts: 2500 + random.below(3000) }
  return [
    {
      kind: 'partition',
      ...span,
      servers: [server],
      direction: 'both',
      clients: false,
      breaks: false,
    },
  ]
}

/**
 * If one server changes, an old and a new majority always overlap. So some changes are larger: only
 * those need the rule of two quorums. Some servers are also partitioned for long enough to elect
 * their own leader under the old configuration.
 */
function drawChange(at: Millis, names: readonly string[], server: Victim, random: Prng): Fault {
  const others = Array.from({ length: random.below(3) }, () => random.pick(names))
  const part = random.pick(['participant', 'participant', 'observer', 'gone', 'gone'] as const)
  const change = { kind: 'reconfig', at, server, others, part } as const
  if (random.below(2) === 0) return { ...change, lasts: 0, cutOff: [] }
  return {
    ...change,
    lasts: 3000 + random.below(6000),
    cutOff: [server, ...others, random.pick(names)],
  }
}

/** Schedules the start and the end of each fault. */
export function planFaults(ensemble: Ensemble, faults: readonly Fault[]): void {
  const { world } = ensemble
  if (faults.some(({ kind }) => kind === 'restore')) emptyWithdrawnServers(ensemble)

  const operator = new Operator(ensemble)
  let isQuiet = false
  for (const fault of faults) {
    world.plan(fault.at, () => {
      isQuiet = (isQuiet || fault.kind === 'quiet') && !ensemble.isWhole()
      if (isQuiet) return

      const undo = begin(ensemble, operator, fault)
      if (undo !== null) world.plan(fault.at + fault.lasts, undo)
    })
  }
}

/** How long an administrator takes to see that a server has gone. */
const NOTICED_AFTER: Millis = 1000

/** Ends all faults: heals the links and disks, restarts the processes, and stops reconfiguring. */
export function heal(ensemble: Ensemble): void {
  const { world, members } = ensemble
  ensemble.dismissAdministrator()

  // A process that is running now may still exit because of an earlier fault, which it has not
  // noticed yet. A process that starts from now on must not exit.
  const ofBefore = new Set(members.map(({ name }) => name).filter((name) => world.isUp(name)))
  world.onEnding = ({ host }) => {
    if (ofBefore.delete(host))
      world.plan(world.now + NOTICED_AFTER, () => startRepaired(ensemble, host))
  }

  world.network.heal()
  for (const { name } of members) {
    world.diskOf(name).heal()
    world.cancelCrash(name)
    world.resume(name)
    startRepaired(ensemble, name)
  }
}

/** If a server refuses to start on a corrupt log, its administrator truncates the garbage. */
function startRepaired({ world }: Ensemble, server: string): void {
  if (!world.isUp(server)) world.diskOf(server).repairTail()
  world.start(server)
}

function draw(
  kind: FaultKind,
  at: Millis,
  names: readonly string[],
  others: readonly string[],
  random: Prng,
): Fault {
  const victim = () => (random.below(3) === 0 ? LEADER : random.pick(names))
  const lasts = 100 + random.below(random.below(4) === 0 ? 15_000 : 3000)
  const outage: Outage = random.below(2) === 0 ? 'kill' : 'power'
  const span = { at, lasts }

  switch (kind) {
    case 'crash':
      return { kind, ...span, server: victim(), outage }
    case 'crashAtDisk':
      return { kind, ...span, server: victim(), operations: 1 + random.below(40), outage }
    case 'blackout':
      return { kind, at, lasts: 100 + random.below(2000), outage }
    case 'partition': {
      const count = 1 + random.below(Math.max(1, Math.floor(names.length / 2)))
      const servers = [victim(), ...Array.from({ length: count - 1 }, () => random.pick(names))]
      return {
        kind,
        ...span,
        servers,
        direction: random.pick(['both', 'both', 'in', 'out']),
        clients: random.below(3) === 0,
        breaks: random.below(2) === 0,
      }
    }
    case 'break':
      return { kind, at, lasts: 0, server: victim(), other: random.pick(others) }
    case 'clog':
      return { kind, ...span, server: victim(), other: random.pick(others) }
    case 'slowLink':
      return {
        kind,
        ...span,
        server: victim(),
        other: random.pick(others),
        factor: 2 + random.below(100),
      }
    case 'slowDisk':
      return { kind, ...span, server: victim(), factor: 2 + random.below(100) }
    case 'diskError':
    case 'diskFull':
    case 'pause':
      return { kind, ...span, server: victim() }
    case 'corruptTail':
      return { kind, ...span, server: victim(), remains: random.pick(['torn', 'garbage']) }
    case 'damage':
      return {
        kind,
        at,
        lasts: 3000 + random.below(12_000),
        server: random.pick([LEADER, victim()]),
        how: random.pick(DAMAGES),
        age: random.pick([0, 0, 0, 1, 2]),
      }
    case 'hang':
      // Long enough for an election and what comes after it.
      return {
        kind,
        at,
        lasts: 1000 + random.below(12_000),
        server: victim(),
        work: random.pick(['log', 'snapshot', 'snapshot', 'epoch', 'reading']),
      }
    case 'stop':
      return { kind, ...span, server: victim(), held: random.below(600) }
    case 'reconfig':
      return drawChange(at, names, victim(), random)
    case 'restore':
    case 'backup':
    case 'empty':
      return { kind, at, lasts: 0, server: victim() }
    case 'rebuild':
      return { kind, ...span, server: victim(), from: random.pick(REBUILD_SOURCES) }
    case 'singleWrite':
      return { kind, at, lasts: 1000, server: LEADER }
    case 'flood':
      return { kind, ...span, server: victim(), reads: 1 + random.below(600) }
    case 'quiet':
    case 'unknownProposal':
      return { kind, at, lasts: 0 }
    case 'move':
      return { kind, at, lasts: 500 + random.below(1300), held: random.pick(['log', 'forward']) }
    case 'stepWall':
      return { kind, ...span, server: victim(), by: random.below(7_200_000) - 3_600_000 }
  }
}

/** Injects a fault. Returns a function that ends it, or null if there is nothing to end. */
function begin(ensemble: Ensemble, operator: Operator, fault: Fault): (() => void) | null {
  const { world } = ensemble
  const server = 'server' in fault ? resolve(ensemble, fault.server) : ''
  if (server === null) return null

  switch (fault.kind) {
    case 'crash':
      world.crash(server, fault.outage)
      return () => world.start(server)
    case 'crashAtDisk':
      world.crashAtDisk(server, fault.operations, fault.outage, () =>
        world.plan(world.now + fault.lasts, () => world.start(server)),
      )
      return null
    case 'blackout':
      return blackout(ensemble, fault.outage)
    case 'partition':
      return partition(ensemble, fault)
    case 'break':
      world.network.breakConnections(server, fault.other)
      return null
    case 'clog':
      world.network.clog(fault.other, server, world.now + fault.lasts)
      return null
    case 'slowLink':
      world.network.slow(server, fault.other, fault.factor)
      return () => world.network.slow(server, fault.other, 1)
    case 'slowDisk':
      world.diskOf(server).slowness = fault.factor
      return () => (world.diskOf(server).slowness = 1)
    case 'diskError':
      world.diskOf(server).failNext = true
      return () => {
        world.diskOf(server).failNext = false
        world.start(server)
      }
    case 'diskFull':
      world.diskOf(server).full = true
      return () => {
        world.diskOf(server).full = false
        world.start(server)
      }
    case 'corruptTail':
      world.crash(server, 'power')
      world.diskOf(server).corruptTail(fault.remains)
      world.plan(world.now + fault.lasts / 2, () => world.start(server))
      return () => startRepaired(ensemble, server)
    case 'damage':
      if (!ensemble.member(server)?.serving) return null
      world.diskOf(server).damageFile(fault.how, fault.age)
      return () => {
        world.diskOf(server).repairFiles()
        world.start(server)
      }
    case 'pause':
      world.pause(server)
      return () => world.resume(server)
    case 'hang':
      world.diskOf(server).hang(fault.work, world.now + fault.lasts)
      return null
    case 'stop':
      world.pause(server)
      ensemble.stop(server)
      world.plan(world.now + fault.held, () => world.resume(server))
      return () => world.start(server)
    case 'reconfig':
      reconfigure(ensemble, server, fault)
      return null
    case 'restore':
      restoreBackup(ensemble, ensemble.member(server)!)
      return null
    case 'backup':
      operator.backUp(ensemble.member(server)!)
      return null
    case 'empty':
      operator.empty(ensemble.member(server)!)
      return null
    case 'rebuild':
      operator.rebuild(ensemble.member(server)!, fault)
      return null
    case 'singleWrite':
      return writeOnce(ensemble, ensemble.member(server)!)
    case 'quiet':
      return null
    case 'flood':
      return flood(ensemble, ensemble.member(server)!, fault.reads)
    case 'unknownProposal':
      proposeUnknown(ensemble)
      return null
    case 'move':
      move(ensemble, fault)
      return null
    case 'stepWall':
      world.clockOf(server).stepWall(fault.by)
      return null
  }
}

function blackout({ world, members }: Ensemble, outage: Outage): () => void {
  const up = members.filter(({ name }) => world.isUp(name))
  for (const { name } of up) world.crash(name, outage)
  return () => {
    for (const { name } of up) world.start(name)
  }
}

function reconfigure(
  ensemble: Ensemble,
  server: string,
  { others = [], cutOff = [], lasts, part }: Extract<Fault, { kind: 'reconfig' }>,
): void {
  const resolved = (victims: readonly Victim[]) =>
    victims.flatMap((victim) => resolve(ensemble, victim) ?? [])
  const servers = resolved(cutOff)
  ensemble.reconfigure([server, ...resolved(others)], part, () => {
    if (servers.length === 0) return
    const { world } = ensemble
    world.plan(
      world.now + lasts,
      partition(ensemble, { servers, direction: 'both', clients: false, breaks: false }),
    )
  })
}

type Partition = Pick<
  Extract<Fault, { kind: 'partition' }>,
  'servers' | 'direction' | 'clients' | 'breaks'
>

function partition(
  ensemble: Ensemble,
  { servers, direction, clients, breaks }: Partition,
): () => void {
  const { network } = ensemble.world
  const inside = new Set(servers.flatMap((victim) => resolve(ensemble, victim) ?? []))
  const outside = ensemble.members.map(({ name }) => name).filter((name) => !inside.has(name))
  if (clients) outside.push(...ensemble.load.map(({ name }) => name))

  const ways: [string, string][] = []
  for (const a of inside) {
    for (const b of outside) {
      if (direction !== 'out') ways.push([b, a])
      if (direction !== 'in') ways.push([a, b])
      if (breaks) network.breakConnections(a, b)
    }
  }

  for (const [from, to] of ways) network.block(from, to)
  return () => {
    for (const [from, to] of ways) network.unblock(from, to)
  }
}

/**
 * Resolves a victim to a name; without a leader, `leader` is the first server. Returns null if no
 * follower can be spared now.
 */
function resolve(ensemble: Ensemble, victim: Victim): string | null {
  if (victim === FOLLOWER) {
    return ensemble.isWhole()
      ? (ensemble.members.find(({ serving }) => serving?.role !== 'leader')?.name ?? null)
      : null
  }
  if (victim !== LEADER) return victim
  const { name } = ensemble.leader() ?? ensemble.members[0]!
  return name
}
