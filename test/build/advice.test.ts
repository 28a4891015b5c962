/** What the stages' pages only advise. The grader does not demand it, but our solutions do it. */
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { referenceOf } from '../../exercises/build/commands/stages.ts'
import type { Connection } from '../../exercises/build/grader/connection.ts'
import { subjectOf } from '../../exercises/build/grader/grade.ts'
import { playScene, type Scene } from '../../exercises/build/grader/scene.ts'
import { ALL, restartAll, SHORT } from '../../exercises/build/grader/scenes/steps.ts'
import type { Kit } from '../../exercises/build/kit.ts'
import { Preparer } from '../../exercises/build/reference/preparer.ts'
import { Tree } from '../../exercises/build/reference/tree.ts'
import { loadProgram } from '../../exercises/build/runtime/load.ts'
import { root } from '../../tools/root.ts'

interface Solution {
  readonly stage: number
  readonly folder: string
}

const RAFT: Solution = { stage: 7, folder: 'chapters/16-raft/server' }

function references(...stages: number[]): Solution[] {
  return stages.map((stage) => ({ stage, folder: referenceOf(stage) }))
}

async function play({ stage, folder }: Solution, servers: number, script: (s: Scene) => void) {
  const subject = subjectOf(await loadProgram(join(root, folder)), stage)
  const options = { name: 'advice', stage, rule: '', servers, own: ALL }
  for (const seed of [1, 2, 3]) {
    expect(playScene(options, script, subject, seed)?.seen[0]).toBeUndefined()
  }
}

/** kazoo begins each connection with xid 1, and node-zookeeper-client begins with xid 0. */
function setNextXid(connection: Connection, xid: number): void {
  Object.assign(connection, { lastXid: xid - 1 })
}

describe.each([...references(6, 7, 8), RAFT])('the election of $folder', (solution) => {
  it.each(['busy', 'idle'])('goes on without a server whose %s disk hangs', (disk) =>
    play(solution, 5, (s) => {
      const healthy = s.followers.slice(0, -1)
      s.pass(300)
      s.stallDisks(s.followers.slice(-1), 120_000)
      if (disk === 'busy') s.session('ada', s.leader).create('/a').ok()
      s.pass(300)

      s.kill(s.leader)
      s.pass(500)
      s.until('the healthy servers', () => healthy.every((server) => s.isServing(server)))

      // In stage 6, a leader needs no disk of its own, so the servers would serve anyway.
      if (disk === 'busy') expect(healthy).toContain(s.leader)
    }),
  )
})

describe.each([...references(5, 6, 7, 8), RAFT])('a repeated xid in $folder', (solution) => {
  /** Ada's create with xid 1 is delayed at one follower, and she resumes at the other. */
  function moveDuringCreate(s: Scene) {
    const [first, second] = s.followers as [string, string]
    const old = s.session('ada', first)
    s.delay(first, s.leader, 500)
    const delayed = old.create('/old')
    s.pass(20)

    const ada = s.reconnect(old, second)
    ada.opening.ok()
    setNextXid(ada, 1)
    return { ada, delayed }
  }

  it("does not give the old write's result to the new connection", () =>
    play(solution, 3, (s) => {
      const { ada } = moveDuringCreate(s)
      s.delay(ada.server, s.leader, 600)
      ada.create('/new').ok()
    }))

  it("does not give the new write's result to the old connection", () =>
    play(solution, 3, (s) => {
      s.session('ben', s.leader).create('/seat').ok()
      const { ada, delayed } = moveDuringCreate(s)
      ada.delete('/seat').ok()
      delayed.gives('SESSIONMOVED')
    }))
})

it.each([...references(3, 4, 5, 6, 7, 8), RAFT])(
  '$folder does not take an expiry for the reply to xid 0',
  (solution) =>
    play(solution, solution.stage < 5 ? 1 : 3, (s) => {
      const ada = s.session('ada', s.leader, SHORT)
      s.pass(SHORT - 100)
      s.stallDisks(s.servers, 700)
      s.pass(500)

      // The expiry is waiting for the disk.
      setNextXid(ada, 0)
      const call = ada.delete('/missing')
      s.until('the end of the connection', () => ada.isClosed)
      expect(call.hasSucceeded).toBe(false)
    }),
)

it('each connection gets its own xid, on every server and after a restart', () =>
  play({ stage: 7, folder: referenceOf(7) }, 3, (s) => {
    for (const name of ['ada', 'ben']) {
      for (const server of s.servers) s.session(name, server)
      s.kill(...s.servers)
      restartAll(s)
    }

    const xids = s.disk(s.leader).log.map(({ xid }) => xid)
    expect(new Set(xids).size).toBe(6)
    expect(Math.max(...xids)).toBeLessThan(-1)
  }))

it('a late touch of a closed session leaves no entry', () => {
  const preparer = new Preparer({ now: 0, timeOfDay: 0n } as Kit, new Tree([]), () => {})
  preparer.submit(1, 7n, { op: 'createSession', xid: 1, timeout: SHORT })
  preparer.submit(1, 7n, { op: 'closeSession', xid: 2 })

  preparer.touch(7n)
  expect(preparer).toHaveProperty('lastHeard.size', 0)
})
