/** A client sends a write and further requests, and disconnects before the write is committed. */
import { expect, it } from 'vitest'
import { concatBytes } from '../../src/kernel/index.ts'
import {
  AddWatchRequest,
  OpCode,
  PathWatchRequest,
  SetDataRequest,
  SetWatches,
} from '../../src/wire/index.ts'
import { LoneServer, requestFrame } from '../support/lone-server.ts'

it('leaves no watches behind, whichever request sets them', () => {
  const server = new LoneServer()
  const { connection } = server.connect()
  server.create(connection, 1, '/a')
  server.diskIsPrompt = false
  const watched = { path: '/a', watch: true }
  const lists = {
    relativeZxid: 100n,
    dataWatches: ['/a', '/b'],
    existWatches: ['/c'],
    childWatches: ['/'],
  }
  server.send(
    connection,
    concatBytes([
      requestFrame(2, OpCode.setData, SetDataRequest, { path: '/a', data: null, version: -1 }),
      requestFrame(3, OpCode.getData, PathWatchRequest, watched),
      requestFrame(4, OpCode.exists, PathWatchRequest, { ...watched, path: '/none' }),
      requestFrame(5, OpCode.getChildren, PathWatchRequest, watched),
      requestFrame(6, OpCode.addWatch, AddWatchRequest, { path: '/a', mode: 1 }),
      requestFrame(7, OpCode.setWatches, SetWatches, lists),
    ]),
  )
  server.event({ kind: 'closed', connection, reason: 'gone' })
  const { tree } = server.peer.database
  while (tree.getNode('/a')?.version !== 1) server.answerDisk()
  expect(server.peer.watches.watchCount).toBe(0)
})
