/** The options of chapter 16, and what it shows of a run. */
import type { SimulatedServer, Simulator } from '../../src/simulator/index.ts'
import type { Caption } from '../support/demo.ts'
import type { Narration } from '../support/narration.ts'
import { type About, outcomeOf, plainStory, type Story } from '../support/story.ts'
import { formatMessage } from './messages.ts'
import { type Probe, playOn } from './probe.ts'

export const about: About = {
  description: 'Raft: the same failures on Zab and on Raft.',
  introduction:
    '1.4 is term 1, index 4 in Raft, and epoch 1, counter 4 in Zab. ' +
    'Heartbeats, lost messages and the entries that open sessions are left out.',
  scene: {
    rule:
      'A Raft leader counts copies only for entries of its own term. It commits what it has ' +
      'inherited together with its first entry, an empty one: the no-op.',
    panels: [],
  },
}

/** The views can read neither the bytes nor the state of a Raft server, so this reports both. */
export function raftStory(
  title: string,
  script: (sim: Simulator, probe: Probe, narration: Narration) => Promise<void>,
): Story {
  return plainStory(title, (narration) =>
    playOn('Raft', narration.seed, (sim, probe) => {
      const { trace, caption } = narration
      const shown = new Map<string, string>()
      const showServers = () => {
        for (const server of sim.servers) {
          const state = captionOf(server, probe)
          if (shown.get(server.name) !== JSON.stringify(state)) caption(server.name, state)
          shown.set(server.name, JSON.stringify(state))
        }
      }

      trace.sim = sim
      showServers()
      sim.ensemble.world.onStep = showServers
      sim.onFault = (sentence) => {
        trace.direct({ kind: 'fault', cuts: [...sim.cuts] }, sentence)
        showServers()
      }
      probe.onDelivery = ({ from, to, message }) =>
        trace.recordMessage(from, to, message.kind, formatMessage(message))
      return script(sim, probe, narration)
    }),
  )
}

/** A client that the views show, with its request and what it hears. */
export async function customer(
  name: string,
  server: SimulatedServer,
  sim: Simulator,
  { trace, caption, quietly }: Narration,
) {
  const zk = await quietly(() => sim.client(name, { servers: [server] }))
  caption(name, { lines: ['wants a seat'], tone: 'plain' })
  return {
    name,
    buy(): void {
      trace.recordMessage(name, server.name, 'create', `create /${name}`)
      caption(name, { lines: ['waits for a seat'], tone: 'waiting' })
      void outcomeOf(zk.create(`/${name}`)).then((outcome) => {
        if (outcome === 'ok') caption(name, { lines: ['got a seat'], tone: 'good' })
        else caption(name, { lines: ['outcome unknown'], tone: 'bad' })
      })
    },
  }
}

function captionOf(server: SimulatedServer, probe: Probe): Caption {
  const role = server.isRunning ? probe.roleOf(server) : 'down'
  const log: Caption['log'] = probe.logOf(server).map(({ position, name, isApplied }) => ({
    label: `${position} ${name}`,
    state: isApplied ? 'applied' : 'durable',
  }))
  return { role, term: `term ${probe.termOf(server)}`, lines: [`is ${role}`], log }
}
