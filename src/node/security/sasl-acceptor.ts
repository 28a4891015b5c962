/** Runs the SASL login on the quorum and election ports, after TLS and before the peer. */
import type net from 'node:net'
import type { Port } from '../../peer/index.ts'
import { type DedupedLog, dedupe, type Log } from '../log.ts'
import { admitServer, type QuorumAuth } from './quorum-auth.ts'
import { plainAddress } from './tls.ts'

export class SaslAcceptor {
  private readonly auth: QuorumAuth
  private readonly log: DedupedLog
  /** Connections whose login is in progress. */
  private readonly waiting = new Set<net.Socket>()

  constructor(auth: QuorumAuth, log: Log) {
    this.auth = auth
    this.log = dedupe(log)
  }

  /** If the server is accepted, calls `enter` with the bytes that belong to the peer. */
  async admit(port: Port, socket: net.Socket, enter: (head: Uint8Array) => void): Promise<void> {
    const address = plainAddress(socket.remoteAddress ?? 'an unknown address')
    this.waiting.add(socket)
    socket.on('error', () => socket.destroy())
    const { sid, isAccepted, head, user, failure } = await admitServer(
      socket,
      port === 'election',
      this.auth,
    )
    if (!this.waiting.delete(socket)) return

    const from = `${port} port: ${sid === null ? 'the server' : `server ${sid}`} at ${address}`
    if (!isAccepted) {
      this.log(from, 'warn', `${from} has not logged in and is disconnected: ${failure}`)
      socket.destroySoon()
      return
    }

    if (user !== null) this.log(from, 'info', `${from} has logged in as ${user}`)
    if (failure !== null) {
      this.log(
        from,
        'warn',
        `${from} is let in without a login, ` +
          `because quorum.auth.serverRequireSasl=false: ${failure}`,
      )
    }
    enter(head)
  }

  /** Aborts the logins that are in progress. */
  close(): void {
    const waiting = [...this.waiting]
    this.waiting.clear()
    for (const socket of waiting) socket.destroy()
  }
}
