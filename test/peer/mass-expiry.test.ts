import { describe, expect, it } from 'vitest'
import { LoneServer } from '../support/lone-server.ts'

describe('sessions that expire together', () => {
  it('are closed in batches, between which other clients are served', () => {
    const server = new LoneServer(undefined, { maxClientCnxns: 0 })
    const alive = server.connect({ timeOut: 40_000 }).connection
    for (let i = 0; i < 300; i++) {
      const { connection } = server.connect()
      for (const name of ['a', 'b', 'c']) server.create(connection, 1, `/${name}${i}`, 1)
    }
    const { tree, sessions } = server.peer.database
    server.elapsed += 20_000
    server.diskIsPrompt = false
    server.event({ kind: 'timeout', timer: 'tick' })
    server.create(alive, 1, '/alive')
    expect(server.replies(alive)).toHaveLength(0)
    server.answerDisk()
    server.answerDisk()
    expect(server.replies(alive)).toHaveLength(1)
    expect(tree.ephemerals.size).toBeGreaterThan(0)
    expect(tree.ephemerals.size).toBeLessThan(300)
    while (sessions.size > 1) server.answerDisk()
    expect(tree.ephemerals.size).toBe(0)
    expect(server.peer.metrics.staleSessionsExpired.value).toBe(300)
  })
})
