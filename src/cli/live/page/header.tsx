/** The ensemble that the page shows, the state of its session, and the login. */
import { useState } from 'preact/hooks'
import type { ServerState, SessionUpdate } from '../protocol.ts'
import type { Act } from './api.ts'
import { Dialog } from './dialog.tsx'
import { visible } from './paths.ts'

interface HeaderProps {
  readonly session: SessionUpdate | undefined
  readonly servers: readonly ServerState[]
  readonly isOffline: boolean
  readonly act: Act
}

export function Header({ session, servers, isOffline, act }: HeaderProps) {
  const [isLoggingIn, setLoggingIn] = useState(false)
  const isConnected = !isOffline && session?.status === 'connected'

  return (
    <header>
      <h1>The ensemble, live</h1>
      <p id="session" role="status" class={isConnected ? 'connected' : 'disconnected'}>
        {isOffline
          ? 'The program that serves this page has ended.'
          : formatSession(session, servers)}
      </p>
      {session?.user ? (
        <button type="button" onClick={() => act({ do: 'logout' })}>
          Log out {visible(session.user)}
        </button>
      ) : (
        <button type="button" onClick={() => setLoggingIn(true)}>
          Log in
        </button>
      )}
      {isLoggingIn && <LoginDialog act={act} onClose={() => setLoggingIn(false)} />}
    </header>
  )
}

function formatSession(
  session: SessionUpdate | undefined,
  servers: readonly ServerState[],
): string {
  if (session === undefined) return 'Connecting…'

  const { connectString, server, isSecure, status, id, problem } = session
  const chroot = connectString.replace(/^[^/]*/, '')
  const where = status === 'connecting' ? connectString.replaceAll(',', ', ') : server + chroot
  const target = `${where}${isSecure ? ' over TLS' : ''}`

  const looking = servers.filter(({ role }) => role === 'looking').length
  // The last connection's error may come from a dead server, but the cause is the missing leader.
  if (status === 'connecting' && looking > 0 && servers.every(({ zxid }) => zxid === null)) {
    const running = `${looking} of ${servers.length} servers ${looking === 1 ? 'is' : 'are'}`
    return `There is no quorum: ${running} running, without a leader.`
  }

  if (status === 'connecting') return `Connecting to ${target}… ${problem ?? ''}`
  return `Connected${status === 'read-only' ? ' (read-only)' : ''} to ${target}, session ${id}`
}

function LoginDialog({ act, onClose }: { readonly act: Act; readonly onClose: () => void }) {
  const logIn = (field: (name: string) => string) => {
    const scheme = field('scheme') === 'sasl' ? 'sasl' : 'digest'
    return act({ do: 'login', scheme, user: field('user'), password: field('password') })
  }
  return (
    <Dialog title="Log in" verb="Log in" onSubmit={logIn} onClose={onClose}>
      <label>
        User <input name="user" required autocomplete="username" />
      </label>
      <label>
        Password <input name="password" type="password" autocomplete="current-password" />
      </label>
      <label>
        Scheme
        <select name="scheme">
          <option value="digest">digest</option>
          <option value="sasl">SASL (DIGEST-MD5)</option>
        </select>
      </label>
      <p class="note">
        With digest, the servers accept any password. A wrong one just opens nothing.
      </p>
    </Dialog>
  )
}
