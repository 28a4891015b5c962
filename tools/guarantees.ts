/** The guarantee that each checker of the simulator checks. */
const GUARANTEES: Readonly<Record<string, string>> = {
  'no-crash': 'a server breaks no assumption of its own, whatever happens around it',
  'committed-order':
    'all servers deliver the same transactions in the same order, and lose no committed one',
  epochs: 'an epoch has one leader, and epochs on disk only grow',
  durability:
    'what was acknowledged is on every server after the last restart, and all servers are alike',
  membership: 'a change of the members is known to every server after the last restart',
  'client-order': 'a session sees its own requests in order, and never an older state than before',
  'session-order':
    'a write without a reply takes effect before the next write or sync of its session, or never',
  timeliness: 'a server stops serving soon after its leader has been replaced',
  'write-order':
    'there is one order of all writes that agrees with real time and explains every answer',
  'synced-reads': 'a read after a sync shows every write that was acknowledged before it',
  specification: 'every reply, event and tree is that of one server that does one thing at a time',
  admission: 'a server refuses a client only if that client has seen more than the server',
  reads: 'a read shows the tree as it was after one of the committed transactions',
  watches: 'a watch fires once, for a change that happened, before its client sees the change',
  sequence: 'sequential names are given once and rise, and so do versions',
  ephemerals: 'an ephemeral znode lives exactly as long as its session',
  expiry: 'a session expires only when no server has heard from its client for its timeout',
  liveness:
    'once everything is healed, the ensemble serves again and every client can finish its work',
  stability:
    'work on one server delays no request and ends no leadership, ' +
    'and a follower joins under load',
  'kept-history': 'a transaction that a server truncates from its log stays in another file',
  restores: 'a restore that has reported success is not undone',
  memory: 'a leader keeps a bounded number of bytes for a slow server or disk',
  shutdown: 'a server exits after a stop signal, whenever the signal arrives',
}

export function guaranteeOf(checker: string): string {
  return GUARANTEES[checker] ?? checker
}
