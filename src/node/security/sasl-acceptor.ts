/** What stands between the ports for other servers and the peer with `quorum.auth.enableSasl`, behind the door for TLS. */
import type net from 'node:net'
import type { Port } from '../../peer/index.ts'
import { type DedupedLog, dedupe, type Log } from '../log.ts'
import { admitServer, type QuorumAuth } from './quorum-auth.ts'
import { plainAddress } from './tls.ts'

/** Lets other servers in that prove who they are. */
export class SaslAcceptor {
  readonly #auth: QuorumAuth
  readonly #tell: DedupedLog
  /** Connections that are not through yet. */
  readonly #waiting = new Set<net.Socket>()

  constructor(auth: QuorumAuth, log: Log) {
    this.#auth = auth
    this.#tell = dedupe(log)
  }

  /** @param enter called with what the server has said so far when it may go on */
  async admit(port: Port, socket: net.Socket, enter: (head: Uint8Array) => void): Promise<void> {
    const address = plainAddress(socket.remoteAddress ?? 'an unknown address')
    this.#waiting.add(socket)
    socket.on('error', () => socket.destroy())
    const { sid, mayGoOn, head, user, failure } = await admitServer(
      socket,
      port === 'election',
      this.#auth,
    )
    if (!this.#waiting.delete(socket)) return
    const from = `${port} port: ${sid === null ? 'the server' : `server ${sid}`} at ${address}`
    if (!mayGoOn) {
      this.#tell(from, 'warn', `${from} has not logged in and is disconnected: ${failure}`)
      socket.destroySoon()
      return
    }
    if (user !== null) this.#tell(from, 'info', `${from} has logged in as ${user}`)
    if (failure !== null)
      this.#tell(
        from,
        'warn',
        `${from} is let in without a login, because quorum.auth.serverRequireSasl=false: ${failure}`,
      )
    enter(head)
  }

  /** Breaks off the logins that are under way. */
  close(): void {
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    for (const socket of waiting) socket.destroy()
  }
}
