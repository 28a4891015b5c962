/** What a story that cannot finish says about its quorum and its client. */
import { describe, expect, it } from 'vitest'
import { playStory } from '../../chapters/support/play.ts'
import { stableLeader } from '../../chapters/support/servers.ts'
import { type Script, type StoryOptions, story } from '../../chapters/support/story.ts'
import { retryOnConnectionLoss } from '../../src/client/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import { hierarchical, majority, type QuorumVerifier } from '../../src/quorum/index.ts'
import type { CreateServer, Simulator } from '../../src/simulator/index.ts'

const NO_QUORUM = 'no server can reach a quorum'
const QUORUM_LEFT = 'A quorum is left'
const UNKNOWN_OUTCOME = 'may or may not take effect'

async function failureOf(script: Script, options: StoryOptions = {}): Promise<string> {
  const { failure } = await playStory(story('Mine', { timeLimit: 30_000, ...options }, script))
  expect(failure).not.toBeNull()
  return failure!
}

function kill(sim: Simulator, ...ids: number[]): void {
  for (const id of ids) sim.server(id).kill()
}

/** A script that waits for ever after these faults. */
function stuckAfter(faults: (sim: Simulator) => unknown): Script {
  return async (sim) => {
    await faults(sim)
    await sim.until(() => false)
  }
}

/** A script whose write is in flight when these servers die. Its client uses s1. */
function writeAndKill(...ids: number[]): Script {
  return async (sim) => {
    const app = await sim.client('app', { servers: [sim.server(1)] })
    const sale = app.create('/seat-1')
    kill(sim, ...ids)
    await sale
  }
}

function withVerifier(verifier: QuorumVerifier): StoryOptions {
  const createServer: CreateServer = (settings) =>
    createPeer({ ...settings, ensemble: { ...settings.ensemble!, verifier } })
  return { createServer }
}

describe('a story without a quorum', () => {
  it('says so after the place of its wait and the states of its servers', async () => {
    const failure = await failureOf(async (sim) => {
      kill(sim, 1, 3)
      await stableLeader(sim)
    })

    expect(failure.split('\n')).toEqual([
      expect.stringMatching(/^The story cannot go on/),
      expect.stringMatching(/waits for a leader .*causes.test.ts:\d+$/),
      '  the servers: s1 down, s2 not serving, s3 down',
      'When the story ends, no server can reach a quorum, which is 2 of the 3 voters: s1 and ' +
        's3 are down. A leader needs a quorum, and so does every write (chapter 01).',
    ])
  })

  it.each<[string, StoryOptions, (sim: Simulator) => void, string]>([
    ['no server runs', {}, (sim) => kill(sim, 1, 2, 3), '3 voters: s1, s2 and s3 are down.'],
    ['half are left', { servers: 4 }, (sim) => kill(sim, 1, 2), '3 of the 4 voters'],
    ['observers are left', { observers: 2 }, (sim) => kill(sim, 1, 2, 4), ': s1 and s2 are down.'],
    [
      'a server is frozen',
      {},
      (sim) => {
        kill(sim, 1)
        sim.server(2).pause()
      },
      ': s1 is down, and s2 is frozen.',
    ],
    [
      'a link is cut in one direction',
      {},
      (sim) => {
        kill(sim, 1)
        sim.cut(sim.server(2), sim.server(3))
      },
      ': s1 is down, and cut links divide s2 and s3.',
    ],
  ])('names the reason if %s', async (_, options, faults, reason) => {
    expect(await failureOf(stuckAfter(faults), options)).toContain(reason)
  })

  it('does not claim that a write in flight is lost', async () => {
    const failure = await failureOf(writeAndKill(1, 2))

    expect(failure).toContain(NO_QUORUM)
    expect(failure).toContain(UNKNOWN_OUTCOME)
  })

  it('says so if a client retries until it gives up its session', async () => {
    const failure = await failureOf(async (sim) => {
      const app = await sim.client('app')
      kill(sim, 1, 2)
      await retryOnConnectionLoss(app, () => app.create('/seat-1'))
    })

    expect(failure).toContain('Session expired')
    expect(failure).toContain(NO_QUORUM)
  })

  it('adds nothing to a mistake in the script', async () => {
    expect(await failureOf(async (sim) => kill(sim, 1, 2, 9))).not.toContain('quorum')
  })
})

describe('a story with a quorum', () => {
  it('explains a lost connection', async () => {
    const failure = await failureOf(writeAndKill(1))

    expect(failure).toMatch(/^The story ends with an error, at .*ConnectionLoss/)
    expect(failure).toContain(QUORUM_LEFT)
    expect(failure).toContain(UNKNOWN_OUTCOME)
    expect(failure).toContain('Chapter 06')
  })

  it('adds nothing to a wait', async () => {
    expect(await failureOf(stuckAfter((sim) => kill(sim, 1)))).toMatch(/the servers: .*$/)
  })
})

describe('the quorum of a story', () => {
  it('does not exist for a standalone server', async () => {
    const failure = await failureOf(writeAndKill(1), { servers: 1 })

    expect(failure).toContain(UNKNOWN_OUTCOME)
    expect(failure).not.toContain('quorum')
  })

  it('consists of the voters after a reconfiguration', async () => {
    const script = stuckAfter(async (sim) => {
      const admin = await sim.client('admin')
      sim.server(4).start()
      await sim.serving()
      await admin.reconfigure({ joining: 'server.4=10.0.0.4:2888:3888;2181' })
      await sim.serving()
      kill(sim, 1, 4)
    })

    const failure = await failureOf(script, { world: { newcomers: 1 } })

    expect(failure).toContain('3 of the 4 voters: s1 and s4 are down.')
  })

  it('is not explained as a majority if the servers have weights', async () => {
    const groups = new Map([[1n, [1n, 2n, 3n]]])
    const options = withVerifier(hierarchical(groups, new Map([[3n, 5]])))

    expect(await failureOf(writeAndKill(1, 3), options)).not.toContain('quorum')
  })

  it('is not called lost if a broken rule lets a minority go on', async () => {
    const containsQuorum = (sids: ReadonlySet<bigint>) => sids.size >= 2
    const broken = { ...majority([1n, 2n, 3n, 4n]), containsQuorum }
    const options = { servers: 4, ...withVerifier(broken) }

    expect(await failureOf(writeAndKill(1, 2), options)).not.toContain('quorum')
  })

  it('is not called lost, or left, if a broken rule refuses a majority', async () => {
    const containsQuorum = (sids: ReadonlySet<bigint>) => sids.size === 3
    const broken = { ...majority([1n, 2n, 3n]), containsQuorum }

    expect(await failureOf(writeAndKill(1), withVerifier(broken))).not.toContain('quorum')
  })
})
