/** The errors of all operations, with ZooKeeper's code names. Source: `KeeperException`. */
import { type KeeperErrorName, keeperErrorName } from '../wire/index.ts'
import type { MultiResult } from './multi.ts'

/**
 * ZooKeeper's wording of each code, as its messages and its shell print it. Source:
 * `KeeperException.getCodeMessage`.
 */
const wording: Record<KeeperErrorName, string> = {
  OK: 'ok',
  SYSTEMERROR: 'SystemError',
  RUNTIMEINCONSISTENCY: 'RuntimeInconsistency',
  DATAINCONSISTENCY: 'DataInconsistency',
  CONNECTIONLOSS: 'ConnectionLoss',
  MARSHALLINGERROR: 'MarshallingError',
  UNIMPLEMENTED: 'Unimplemented',
  OPERATIONTIMEOUT: 'OperationTimeout',
  BADARGUMENTS: 'BadArguments',
  UNKNOWNSESSION: 'Unknown session',
  NEWCONFIGNOQUORUM: 'NewConfigNoQuorum',
  RECONFIGINPROGRESS: 'ReconfigInProgress',
  APIERROR: 'APIError',
  NONODE: 'NoNode',
  NOAUTH: 'NoAuth',
  BADVERSION: 'BadVersion',
  NOCHILDRENFOREPHEMERALS: 'NoChildrenForEphemerals',
  NODEEXISTS: 'NodeExists',
  NOTEMPTY: 'Directory not empty',
  SESSIONEXPIRED: 'Session expired',
  INVALIDCALLBACK: 'Invalid callback',
  INVALIDACL: 'InvalidACL',
  AUTHFAILED: 'AuthFailed',
  SESSIONMOVED: 'Session moved',
  NOTREADONLY: 'Not a read-only call',
  EPHEMERALONLOCALSESSION: 'Ephemeral node on local session',
  NOWATCHER: 'No such watcher',
  REQUESTTIMEOUT: 'Request timeout',
  RECONFIGDISABLED: 'Reconfig is disabled',
  SESSIONCLOSEDREQUIRESASLAUTH: 'Session closed because client failed to authenticate',
  QUOTAEXCEEDED: 'Quota has exceeded',
  THROTTLEDOP: 'Op throttled due to high load',
}

/** The error of a failed operation. Check its `code`, or use {@link isKeeperError}. */
export class KeeperError extends Error {
  /** The name of this class. */
  override name = 'KeeperError'
  /** The code's name, such as `NONODE`; `UNKNOWN` for a number that ZooKeeper does not define. */
  readonly code: KeeperErrorName | 'UNKNOWN'
  /** The number on the wire. */
  readonly errno: number
  /** The path of the request; null for requests that have none. */
  readonly path: string | null
  /**
   * True if the request may have taken effect although it failed: it had been sent when the
   * connection broke. Check the znode before you try again.
   */
  readonly maybeApplied: boolean

  /**
   * @param detail more information, such as why the connection was lost. It is appended to the
   * message, and becomes the `cause`.
   */
  constructor(errno: number, path: string | null, maybeApplied = false, detail = '') {
    const code = keeperErrorName(errno)
    const words = code === undefined ? `Unknown error ${errno}` : wording[code]
    const message = `KeeperErrorCode = ${words}${path === null ? '' : ` for ${path}`}`
    super(
      detail === '' ? message : `${message}: ${detail}`,
      detail === '' ? undefined : { cause: detail },
    )
    this.code = code ?? 'UNKNOWN'
    this.errno = errno
    this.path = path
    this.maybeApplied = maybeApplied
  }
}

/**
 * The error of a failed multi. No operation was applied. `code` is that of the failed operation.
 */
export class MultiError extends KeeperError {
  /** The name of this class. */
  override name = 'MultiError'
  /** Which operation failed, counted from 0. */
  readonly index: number
  /** One result per operation: err 0 before the failed one, RUNTIMEINCONSISTENCY after it. */
  readonly results: readonly MultiResult[]

  constructor(errno: number, path: string | null, index: number, results: readonly MultiResult[]) {
    super(errno, path)
    this.index = index
    this.results = results
  }
}

/**
 * The reader of a persistent watch was too slow. Events were lost, so the watch has ended. Set a
 * new watch and read again.
 */
export class WatchOverflowError extends Error {
  /** The name of this class. */
  override name = 'WatchOverflowError'
}

/** Whether `error` is a {@link KeeperError} with one of these codes. */
export function isKeeperError(
  error: unknown,
  ...codes: readonly KeeperErrorName[]
): error is KeeperError {
  return (
    error instanceof KeeperError &&
    (codes.length === 0 || codes.includes(error.code as KeeperErrorName))
  )
}
