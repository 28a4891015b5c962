/** The only load of an idle ensemble: a client that connects, writes once, and leaves. */
import { type Prng, utf8 } from '../../kernel/index.ts'
import { CreateMode } from '../../wire/index.ts'
import type { Ensemble, Member } from '../ensemble.ts'
import { ListedWorkload } from '../workload/workload.ts'
import { type Fault, LEADER } from './fault.ts'

/** Starts the client. Returns a function that ends it, whether or not it has got its replies. */
export function writeOnce(ensemble: Ensemble, { address }: Member): () => void {
  const { world } = ensemble
  const name = `writer-${world.now}`
  const workload = new ListedWorkload([
    { kind: 'create', path: `/${name}`, data: utf8(name), mode: CreateMode.PERSISTENT },
    { kind: 'closeSession' },
  ])

  ensemble.addClient(name, workload, [address])
  return () => world.crash(name, 'kill')
}

/**
 * A rare write seldom meets a fault by chance. So half of them meet a partition, and reach only the
 * leader and one other server.
 */
export function faultsDuringWrite({ at }: Fault, names: readonly string[], random: Prng): Fault[] {
  if (random.below(2) === 0) return []
  const servers = [LEADER, random.pick(names)]
  const span = { at: at + random.pick([0, random.below(50)]), lasts: 500 + random.below(2000) }
  return [{ kind: 'partition', ...span, servers, direction: 'out', clients: false, breaks: true }]
}
