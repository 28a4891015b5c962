/** An ensemble that begins with one server, as with `standaloneEnabled=false`, and is to grow. */
import { expect, test } from 'vitest'
import type { Port } from '../../src/peer/index.ts'
import type { PeerTimer } from '../../src/peer/timers.ts'
import { parseConfiguration } from '../../src/quorum/index.ts'
import { OpCode, ReconfigRequest } from '../../src/wire/index.ts'
import { LoneServer } from '../support/lone-server.ts'

/** A server that is a whole ensemble, with timers and persisted configurations. */
class OnlyVoter extends LoneServer {
  quorumPort = 0
  /** A port that another program has. */
  takenPort = 0
  private readonly timers = new Map<PeerTimer, number>()

  constructor() {
    const ensemble = parseConfiguration('server.1=127.0.0.1:2888:3888:participant;2181')
    super(undefined, { ensemble, reconfiguration: { next: null, fewestVoters: 1 }, skipACL: true })
  }

  live(duration: number): void {
    for (const end = this.elapsed + duration; this.elapsed < end; this.elapsed += 50) {
      this.takeEffects()
      const due = [...this.timers].filter(([, at]) => at <= this.elapsed)
      for (const [timer] of due) {
        this.timers.delete(timer)
        this.event({ kind: 'timeout', timer })
        this.takeEffects()
      }
    }
  }

  private takeEffects(): void {
    for (let effect = this.effects.shift(); effect !== undefined; effect = this.effects.shift()) {
      if (effect.kind === 'setTimer') this.timers.set(effect.timer, this.elapsed + effect.delay)
      else if (effect.kind === 'cancelTimer') this.timers.delete(effect.timer)
      else if (effect.kind === 'configure') this.event({ kind: 'configured' })
      else if (effect.kind === 'listen') this.listen(effect.port, effect.number)
    }
  }

  private listen(port: Port, number: number): void {
    if (port === 'quorum') this.quorumPort = number
    if (number === this.takenPort)
      this.event({ kind: 'listenFailed', port, message: `port ${number} is taken` })
    else this.event({ kind: 'listening', port })
  }

  /** Changes its own line. */
  move(joiningServers: string): void {
    const { connection } = this.connect()
    this.request(connection, 1, OpCode.reconfig, ReconfigRequest, {
      joiningServers,
      leavingServers: null,
      newMembers: null,
      curConfigId: -1n,
    })
    this.live(3000)
  }
}

test('the only voter can move to other ports', () => {
  const server = new OnlyVoter()
  server.live(3000)
  expect(server.quorumPort).toBe(2888)
  server.move('server.1=127.0.0.1:2999:3999:participant;2181')
  expect(server.quorumPort).toBe(2999)
  expect(server.peer.serving).toBe(true)
})

test('keeps running if it cannot open the client port that a reconfig gives it', () => {
  const server = new OnlyVoter()
  server.live(3000)
  server.takenPort = 2182
  server.move('server.1=127.0.0.1:2888:3888:participant;2182')
  expect(server.peer.lifecycle.phase).toBe('role')
  expect(server.peer.serving).toBe(true)
})
