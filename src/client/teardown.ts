/** Ends connections and sessions, and fails the calls that wait. */
import { formatId, note, type Zxid } from '../kernel/index.ts'
import { KeeperErrorCode, type KeeperErrorName, type KeeperStateName } from '../wire/index.ts'
import type { ClientTimer, WatchedEvent } from './boundary.ts'
import { FrameReader } from './frames.ts'
import type { Cnxn, Out, Waiting } from './state.ts'

/**
 * Closes the connection and the probe, and cancels their timers. The expiry timer keeps running.
 */
export function dropLink(cnxn: Cnxn, out: Out, gone: boolean): void {
  if (cnxn.link !== 0 && !gone) out.push({ kind: 'close', connection: cnxn.link })
  dropProbe(cnxn, out)

  cnxn.link = 0
  cnxn.server = null
  cnxn.inbox = new FrameReader(cnxn.options.maxFrameLength)
  cnxn.login = null
  cnxn.pingsSent = []
  cnxn.watchesInFlight.clear()
  cnxn.staleRecursive.clear()
  cnxn.weakenedAt.clear()
  cnxn.keepsAllKinds = undefined
  cnxn.refusesAddWatch = false

  for (const timer of ['connect', 'ping', 'silence', 'probe'] as const)
    out.push({ kind: 'cancelTimer', timer })
}

export function dropProbe(cnxn: Cnxn, out: Out): void {
  if (cnxn.probe !== null) out.push({ kind: 'close', connection: cnxn.probe.link })
  cnxn.probe = null
}

const endings = {
  Expired: { connection: 'CLOSED', code: 'SESSIONEXPIRED' },
  Closed: { connection: 'CLOSED', code: 'SESSIONEXPIRED' },
  AuthFailed: { connection: 'AUTH_FAILED', code: 'AUTHFAILED' },
} as const

/**
 * Ends the client for good: fails all pending calls, and sends every watch its last event. `zxid`
 * comes from the reply to closeSession, if there was one. Source: `ClientCnxn.SendThread.run`,
 * `EventThread.queueEventOfDeath`.
 */
export function endSession(
  cnxn: Cnxn,
  out: Out,
  ending: keyof typeof endings,
  detail: string,
  zxid: Zxid = -1n,
): void {
  const { connection, code } = endings[ending]
  dropLink(cnxn, out, cnxn.link === 0)
  for (const timer of ['expiry', 'heartbeat', 'reconnect', 'close'] satisfies ClientTimer[])
    out.push({ kind: 'cancelTimer', timer })

  cnxn.connection = connection
  cnxn.session = 'LOST'
  failAll(out, takeSent(cnxn), ending === 'AuthFailed' ? code : 'CONNECTIONLOSS', true, detail)
  failAll(out, cnxn.queue.splice(0), code, false, detail)

  out.push(
    note(
      'session-ended',
      `session ${formatId(cnxn.sessionId)} is over for this client: ${ending}, ${detail}`,
      'ClientCnxn.SendThread',
    ),
  )
  out.push({ kind: 'sessionEvent', event: sessionEvent(ending) })
  cnxn.watches.clear()
  for (const token of cnxn.closing.splice(0))
    out.push({ kind: 'settle', token, outcome: { ok: true, zxid, reply: {} } })
}

/** Removes and returns the calls in flight, except `close`, which settles last. */
export function takeSent(cnxn: Cnxn): Pick<Waiting, 'token'>[] {
  const sent = cnxn.sent.splice(0).filter((waiting) => waiting.request.op !== 'closeSession')
  return [...sent, ...cnxn.authSent.splice(0).map((token) => ({ token }))]
}

export function failAll(
  out: Out,
  waiting: readonly Pick<Waiting, 'token'>[],
  code: KeeperErrorName,
  maybeApplied: boolean,
  detail: string,
): void {
  for (const { token } of waiting) {
    if (token !== 0) {
      out.push({
        kind: 'settle',
        token,
        outcome: { ok: false, zxid: -1n, code: KeeperErrorCode[code], maybeApplied, detail },
      })
    }
  }
}

export function sessionEvent(state: KeeperStateName): WatchedEvent {
  return { type: 'None', state, path: null, zxid: -1n }
}
