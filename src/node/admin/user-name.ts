import os from 'node:os'

/** The user of this process; `?` where the system knows no name, as in a container. */
export function userName(): string {
  try {
    return os.userInfo().username
  } catch {
    return '?'
  }
}
