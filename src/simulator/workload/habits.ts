/**
 * The habits in which client libraries differ, as far as a server can see them. A server that is
 * tested with one library comes to rely on that library's habits. So a simulated client can run our
 * own client's machine with the habits of another library.
 *
 * Source: Java's `ClientCnxn`; `zookeeper.c`; kazoo's `connection.py`; go-zookeeper's `conn.go`;
 * node-zookeeper-client's `ConnectionManager.js`.
 */
import { type ClientEffect, type ClientEvent, type Cnxn, clientCnxn } from '../../client/index.ts'
import type { Millis, Now } from '../../kernel/index.ts'

const XID_SET_WATCHES = -8

export interface Habits {
  readonly firstXid: number
  /** Whether each connection begins with `firstXid` again. */
  readonly restartsXids: boolean
  /** Whether the ConnectRequest ends with the flag that ZooKeeper 3.4 added. */
  readonly sendsReadOnly: boolean
  /** The longest pause after it has lost a connection. */
  readonly reconnectPauseMax: Millis
  /** Whether it shuffles its servers again, and so may return to the one that it has just lost. */
  readonly reshuffles: boolean
  /** How it sets its watches again on a new connection. */
  readonly setWatches: 'next xid' | 'reserved xid' | 'never'
  /** Whether it resumes its session to close it again, if no reply came. Otherwise it expires. */
  readonly retriesClose: boolean
}

const JAVA: Habits = {
  firstXid: 1,
  restartsXids: false,
  sendsReadOnly: true,
  reconnectPauseMax: 1000,
  reshuffles: false,
  setWatches: 'reserved xid',
  retriesClose: false,
}
const WITHOUT_PAUSE: Habits = { ...JAVA, reconnectPauseMax: 0 }

export const HABITS = {
  ours: { ...WITHOUT_PAUSE, setWatches: 'next xid', retriesClose: true },
  java: JAVA,
  // The C client counts on from the time at which its process started, in seconds since 1970.
  c: { ...WITHOUT_PAUSE, firstXid: 1_700_000_000 },
  kazoo: { ...WITHOUT_PAUSE, restartsXids: true, reshuffles: true, setWatches: 'never' },
  'go-zookeeper': { ...WITHOUT_PAUSE, sendsReadOnly: false, setWatches: 'next xid' },
  'node-zookeeper-client': { ...WITHOUT_PAUSE, firstXid: 0, sendsReadOnly: false },
} satisfies Record<string, Habits>

export type ClientLibrary = keyof typeof HABITS

export const CLIENT_LIBRARIES = Object.keys(HABITS) as readonly ClientLibrary[]

/** One step of our client's machine, changed to what a library with these habits does. */
export function stepWithHabits(
  habits: Habits,
  cnxn: Cnxn,
  event: ClientEvent,
  now: Now,
): readonly ClientEffect[] {
  const wasConnected = cnxn.connection === 'CONNECTED'
  if (event.kind === 'start' || (habits.restartsXids && !wasConnected))
    cnxn.lastXid = habits.firstXid - 1

  const effects = clientCnxn.step(cnxn, event, now)
  const isConnected = cnxn.connection === 'CONNECTED'

  if (event.kind === 'connected' && !habits.sendsReadOnly) return effects.map(withoutLastByte)
  if (isConnected && !wasConnected) {
    if (habits.setWatches === 'reserved xid') useReservedXid(cnxn)
    if (habits.reshuffles) cnxn.nextServer = cnxn.random.below(cnxn.servers.length)
  }
  if (wasConnected && !isConnected) {
    if (habits.setWatches === 'never') cnxn.watches.clear()
    if (habits.reconnectPauseMax > 0) return withPause(cnxn, effects, habits.reconnectPauseMax)
  }
  return effects
}

function withoutLastByte(effect: ClientEffect): ClientEffect {
  if (effect.kind !== 'send') return effect
  const bytes = effect.bytes.slice(0, -1)
  new DataView(bytes.buffer).setInt32(0, bytes.length - 4)
  return { ...effect, bytes }
}

/** The frames have not left yet: the step's effects hold these same bytes. */
function useReservedXid({ sent }: Cnxn): void {
  for (const waiting of sent) {
    const { request, frame } = waiting
    if (request.op !== 'setWatches' && request.op !== 'setWatches2') continue
    waiting.xid = XID_SET_WATCHES
    new DataView(frame.buffer, frame.byteOffset).setInt32(4, XID_SET_WATCHES)
  }
}

/** Takes back the connection that the machine opens at once, and sets the timer for it instead. */
function withPause(cnxn: Cnxn, effects: readonly ClientEffect[], max: Millis): ClientEffect[] {
  if (cnxn.server === null) return [...effects]

  cnxn.nextServer = cnxn.servers.indexOf(cnxn.server)
  cnxn.server = null
  cnxn.link = 0
  return [
    ...effects.filter(({ kind }) => kind !== 'connect'),
    { kind: 'cancelTimer', timer: 'connect' },
    { kind: 'setTimer', timer: 'reconnect', delay: cnxn.random.below(max) },
  ]
}
