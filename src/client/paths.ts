/** Checks paths and translates them for a chroot. */
import { validatePath as errorOf } from '../kernel/index.ts'
import { expectArgument } from './arguments.ts'

/** Returns ZooKeeper's message for an invalid path, or `undefined` if the path is valid. */
export function pathError(path: string): string | undefined {
  return errorOf(path) ?? undefined
}

/** A path that is not valid. Thrown before anything is sent; the message is ZooKeeper's. */
export class InvalidPathError extends Error {
  /** The name of this class. */
  override name = 'InvalidPathError'
  /** The path that was refused. */
  readonly path: string
  constructor(path: string, message: string) {
    super(message)
    this.path = path
  }
}

/**
 * Throws a TypeError if `path` is not a string, and an {@link InvalidPathError} if it is invalid.
 * The path of a sequential create is checked with a number appended.
 */
export function validatePath(path: string, sequential = false): void {
  expectArgument(typeof path === 'string', 'path', 'a string', path)
  const error = pathError(sequential ? `${path}1` : path)
  if (error !== undefined) throw new InvalidPathError(path, error)
}

/** The parent of a valid path. The parent of `/` is `/`. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(path.lastIndexOf('/'), 1))
}

/** Converts a client's path to the server's path. Source: `ZooKeeper.prependChroot`. */
export function prependChroot(chroot: string, path: string): string {
  if (chroot === '') return path
  return path === '/' ? chroot : chroot + path
}

/**
 * Converts a server's path to the client's path. A path outside the chroot is unchanged. Source:
 * `ZooKeeper.stripChroot`.
 */
export function stripChroot(chroot: string, path: string): string {
  if (chroot === '') return path
  if (path === chroot) return '/'
  return path.startsWith(`${chroot}/`) ? path.slice(chroot.length) : path
}
