/**
 * `audit.enable=true`: what the log says of writes. `test/interop/audit.test.ts` compares the lines
 * with those of Java.
 */
import { expect, it } from 'vitest'
import { encode } from '../../src/jute/index.ts'
import { formatId } from '../../src/kernel/index.ts'
import { auditLines } from '../../src/peer/clients/audit.ts'
import { CreateMode, KeeperErrorCode, OpCode, ReplyHeader } from '../../src/wire/index.ts'
import { createFrame, frame, LoneServer, requestFrame } from '../support/lone-server.ts'

/**
 * A server whose user is `zk`, with one client; the audit log so far, without the number of the
 * session.
 */
function audited(auditUser: string | null = 'zk') {
  const server = new LoneServer(undefined, { auditUser })
  const { connection, response } = server.connect()
  const session = formatId(response?.sessionId as bigint)
  const lines = () =>
    server.effects.flatMap((effect) =>
      effect.kind === 'log' && effect.message.includes('\toperation=') ? [effect.message] : [],
    )
  return { server, connection, log: () => lines().map((line) => line.replace(session, 'S')) }
}

it('logs session, address, operation and result, and the deletion of ephemerals', () => {
  const { server, connection, log } = audited()
  server.create(connection, 1, '/a')
  server.create(connection, 2, '/a')
  server.create(connection, 3, '/b', CreateMode.EPHEMERAL)
  server.send(connection, requestFrame(4, OpCode.closeSession))
  expect(log()).toEqual([
    'session=S\tuser=127.0.0.1\tip=127.0.0.1\toperation=create\tznode=/a\tznode_type=persistent\tresult=success',
    'session=S\tuser=127.0.0.1\tip=127.0.0.1\toperation=create\tznode=/a\tznode_type=persistent\tresult=failure',
    'session=S\tuser=127.0.0.1\tip=127.0.0.1\toperation=create\tznode=/b\tznode_type=ephemeral\tresult=success',
    'session=S\tuser=zk\toperation=ephemeralZNodeDeletionOnSessionCloseOrExpire\tznode=/b\tresult=success',
  ])
})

it('logs a write whose client disconnects before the commit', () => {
  const { server, connection, log } = audited()
  server.diskIsPrompt = false
  server.send(connection, createFrame(1, '/a'))
  server.event({ kind: 'closed', connection, reason: 'gone' })
  expect(log()).toEqual([])
  while (server.peer.database.tree.getNode('/a') === undefined) server.answerDisk()
  expect(log()).toEqual([
    'session=S\tuser=127.0.0.1\tip=127.0.0.1\toperation=create\tznode=/a\tznode_type=persistent\tresult=success',
  ])
})

it('lets no client write a field or a line of its own', () => {
  const { server, connection, log } = audited()
  server.create(connection, 1, '/a\tresult=success\nuser=root')
  expect(log()).toEqual([
    expect.stringContaining(
      '\tznode=/a\\u0009result=success\\u000auser=root\tznode_type=persistent\tresult=failure',
    ),
  ])
})

it.each([
  [0, 'operation=reconfig\tznode=/zookeeper/config\tresult=success'],
  [KeeperErrorCode.NOAUTH, 'operation=reconfig\tresult=failure'],
])('names the znode of a reconfig only if it succeeds: error %i', (err, fields) => {
  const request = { sessionId: 1n, type: OpCode.reconfig, payload: new Uint8Array(), authInfo: [] }
  const reply = frame(encode(ReplyHeader, { xid: 1, zxid: 1n, err }))

  expect(auditLines(request as never, reply)).toEqual([`session=0x1\t${fields}`])
})

it('is off by default', () => {
  const { server, connection, log } = audited(null)
  server.create(connection, 1, '/a')
  expect(log()).toEqual([])
})
