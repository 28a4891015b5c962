/**
 * A client loses its connection while its writes are on their way, and resumes its session on the
 * next server. Other faults seldom open this window: a write is committed within milliseconds, and
 * a client takes longer to reconnect.
 */
import { type Millis, utf8 } from '../../kernel/index.ts'
import { CreateMode } from '../../wire/index.ts'
import type { Ensemble } from '../ensemble.ts'
import type { ClientRequest } from '../specification/requests.ts'
import type { Operation } from '../workload/history.ts'
import type { Fault } from './fault.ts'

const WRITES = 2
/** How long the client stays after the fault has ended, for its last replies. */
const LINGER: Millis = 1000

/** Starts a client that writes, moves, and then looks for its writes, as a careful program does. */
export function move(ensemble: Ensemble, { lasts, held }: Extract<Fault, { kind: 'move' }>): void {
  const { world, members, history } = ensemble
  const name = `mover-${world.now}`
  const until = world.now + lasts
  const habits = ensemble.drawHabits()

  // The extra write is the first request on the next connection, and repeats an xid in flight.
  const requests = Array.from(
    { length: habits.restartsXids ? WRITES + 1 : WRITES },
    (_, i): ClientRequest => ({
      kind: 'create',
      path: `/${name}-${i}`,
      data: utf8(name),
      mode: CreateMode.PERSISTENT,
    }),
  )

  const holdAndBreak = () => {
    const { server } = history.operations.findLast(({ client }) => client === name)!
    for (const member of members) {
      if (held === 'log') world.diskOf(member.name).hang('log', until)
      else world.network.clog(server, member.name, until)
    }
    world.plan(world.now + lasts / 10, () => world.network.breakConnections(name, server))
  }
  let sent = 0
  const workload = {
    next() {
      const request = requests.shift()
      if (request === undefined) return null
      if (++sent === 1) world.plan(world.now, holdAndBreak)
      return { request, after: 0 }
    },
    ended({ request }: Operation) {
      if (request.kind !== 'create') return
      requests.push({ kind: 'sync', path: request.path }, { kind: 'exists', path: request.path })
    },
  }
  ensemble.addClient(name, workload, undefined, WRITES, habits)
  world.plan(until + LINGER, () => world.crash(name, 'kill'))
}
