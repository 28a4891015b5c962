/** The codes with which a server refuses a request. Source: `KeeperException.Code`. */
export const KeeperErrorCode = {
  /** The request has succeeded. */
  OK: 0,
  /** Marks the start of the range of system errors, which ends at -99. */
  SYSTEMERROR: -1,
  /** An earlier operation of the same transaction has failed. */
  RUNTIMEINCONSISTENCY: -2,
  /** A server has found its data inconsistent. */
  DATAINCONSISTENCY: -3,
  /** The connection broke, or no server answered. A write may still have been applied. */
  CONNECTIONLOSS: -4,
  /** A request or a reply is malformed or too long. */
  MARSHALLINGERROR: -5,
  /** The server does not know this operation, or has it turned off. */
  UNIMPLEMENTED: -6,
  /** An operation has timed out. Apache's C client reports this. */
  OPERATIONTIMEOUT: -7,
  /** An argument is invalid, such as a path, a time to live or a list of members. */
  BADARGUMENTS: -8,
  /** The server does not know the session. */
  UNKNOWNSESSION: -12,
  /** A quorum of the new members is not connected and in sync. */
  NEWCONFIGNOQUORUM: -13,
  /** Another change of the members is not committed yet. */
  RECONFIGINPROGRESS: -14,
  /** Marks the start of the range of errors in the use of the API. */
  APIERROR: -100,
  /** The znode does not exist, or the parent of a new znode does not. */
  NONODE: -101,
  /** An ACL forbids the request. */
  NOAUTH: -102,
  /** The version in the request is not the current one. */
  BADVERSION: -103,
  /** The parent of the new znode is ephemeral. */
  NOCHILDRENFOREPHEMERALS: -108,
  /** A znode with this path exists already. */
  NODEEXISTS: -110,
  /** The znode has children, so it cannot be deleted. */
  NOTEMPTY: -111,
  /** The session is over, or the client is closed. */
  SESSIONEXPIRED: -112,
  /** A callback is invalid. This client does not use the code. */
  INVALIDCALLBACK: -113,
  /** The ACL is empty or malformed, or uses `auth` although the client has not logged in. */
  INVALIDACL: -114,
  /** The server has refused the credentials. */
  AUTHFAILED: -115,
  /** The request came through a server that the session has left. */
  SESSIONMOVED: -118,
  /** A read-only server has received a write. */
  NOTREADONLY: -119,
  /** A local session cannot own an ephemeral znode. */
  EPHEMERALONLOCALSESSION: -120,
  /** The watch to check or to remove does not exist. */
  NOWATCHER: -121,
  /** No reply came in time. Apache's Java client reports this. */
  REQUESTTIMEOUT: -122,
  /** The servers do not have `reconfigEnabled=true`. */
  RECONFIGDISABLED: -123,
  /** The server demands a login, and the client has not logged in. */
  SESSIONCLOSEDREQUIRESASLAUTH: -124,
  /** The request would exceed a hard quota, or a limit on the server's memory. */
  QUOTAEXCEEDED: -125,
  /** An overloaded server has refused the request without carrying it out. */
  THROTTLEDOP: -127,
} as const
/** The name of an error code. */
export type KeeperErrorName = keyof typeof KeeperErrorCode
export type KeeperErrorCode = (typeof KeeperErrorCode)[KeeperErrorName]

const names = new Map<number, KeeperErrorName>(
  Object.entries(KeeperErrorCode).map(([name, code]) => [code, name as KeeperErrorName]),
)

/** The name of a code, or `undefined` for an unknown number. */
export function keeperErrorName(code: number): KeeperErrorName | undefined {
  return names.get(code)
}
