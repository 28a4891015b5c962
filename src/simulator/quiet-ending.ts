/**
 * A client's write can free a server that is stuck, and a spare server can hide one. So after the
 * faults, an idle ensemble must serve without any write, and in half of the runs with a bare
 * quorum.
 */
import type { Millis } from '../kernel/index.ts'
import type { EnsembleConfiguration } from '../quorum/index.ts'
import { type Ensemble, type Member, settingsAsWritten } from './ensemble.ts'

/** Returns the servers that do not serve within `bound`. Afterwards, all servers run again. */
export function stuckWithoutWrites(ensemble: Ensemble, bound: Millis): string[] {
  const { world, members, random } = ensemble
  const running = random.below(2) === 0 ? members : drawBareQuorum(ensemble)
  for (const member of members) {
    if (!running.includes(member)) world.crash(member.name, random.pick(['kill', 'power'] as const))
  }

  // For a while, a follower still serves the epoch of a leader that has just been stopped.
  const notServing = () => {
    const epoch = ensemble.leader()?.serving?.epoch
    return running.filter(({ serving }) => serving === null || serving.epoch !== epoch)
  }
  world.runWhile(() => notServing().length > 0, bound)

  // A reconfiguration that was in flight may have taken the quorum away from these servers.
  const stuck = isQuorum(ensemble, running) ? notServing() : []
  for (const { name } of members) world.start(name)
  return stuck.map(({ name }) => name)
}

/** Leaves out random servers for as long as the rest is a quorum. */
function drawBareQuorum(ensemble: Ensemble): readonly Member[] {
  let quorum = ensemble.members
  for (;;) {
    const without = (spare: Member) => quorum.filter((member) => member !== spare)
    const smaller = quorum.map(without).filter((rest) => isQuorum(ensemble, rest))
    if (smaller.length === 0) return quorum
    quorum = ensemble.random.pick(smaller)
  }
}

/** True if these servers are a quorum of every configuration that any server has on its disk. */
function isQuorum({ members }: Ensemble, servers: readonly Member[]): boolean {
  const sids = new Set(servers.map(({ settings }) => settings.myid))
  return members.flatMap(configurationsOf).every(({ verifier }) => verifier.containsQuorum(sids))
}

function configurationsOf(member: Member): EnsembleConfiguration[] {
  const { ensemble, reconfiguration } = settingsAsWritten(member)
  return [ensemble, reconfiguration?.next ?? null].filter((known) => known !== null)
}
