import os from 'node:os'

/** The name of this process's user, or `?` if it has none, as in some containers. */
export function userName(): string {
  try {
    return os.userInfo().username
  } catch {
    return '?'
  }
}
