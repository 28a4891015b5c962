/**
 * Two plausible but wrong servers. Each is the real server with a different rule for ending
 * sessions.
 */

import type { Millis, Now, SessionId } from '../../src/kernel/index.ts'
import { createPeer, type Peer } from '../../src/peer/index.ts'
import { newRequest } from '../../src/pipeline/index.ts'
import type { CreateServer } from '../../src/simulator/index.ts'
import { EndOfTurn, replaceMethod } from '../../src/simulator/museum/patch.ts'
import { OpCode } from '../../src/wire/index.ts'

/** When a client's connection breaks, its session ends. */
export const sessionIsConnection: CreateServer = (settings) => {
  const peer = createPeer(settings)
  const afterwards = new EndOfTurn(peer)
  replaceMethod<[number], void>(peer.clients, 'closed', (original) => (connection) => {
    const session = peer.clients.connections.get(connection)?.sessionId
    original(connection)
    if (session !== undefined) afterwards.do((now) => endSession(peer, session, now))
  })
  return peer
}

/** Each server expires the sessions from which it has received nothing for their timeout. */
export const everyServerExpires: CreateServer = (settings) => {
  const peer = createPeer(settings)
  const deadlines = new Map<SessionId, Millis>()
  replaceMethod<[SessionId, Millis, Now], void>(
    peer,
    'touch',
    (original) => (session, timeout, now) => {
      deadlines.set(session, now.elapsed + timeout)
      original(session, timeout, now)
    },
  )
  replaceMethod<[Now], void>(peer.clients, 'tick', (original) => (now) => {
    original(now)
    for (const [session, deadline] of deadlines) {
      if (deadline > now.elapsed) continue
      deadlines.delete(session)
      endSession(peer, session, now)
    }
  })
  return peer
}

function endSession(peer: Peer, session: SessionId, now: Now): void {
  peer.submit(
    newRequest(session, 0, OpCode.closeSession, new Uint8Array(0), [], 0, now.elapsed),
    now,
  )
}
