/** The reader can act as a client, or as several. */
import { useState } from 'preact/hooks'
import type { UntimedAction } from './branches.ts'

const REQUESTS = {
  create: 'create',
  ephemeral: 'create, until the session ends',
  sequential: 'create, with a sequence number',
  set: 'set',
  delete: 'delete',
  read: 'read',
  list: 'list the children',
  watch: 'watch',
  lock: 'take the lock',
  unlock: 'release the lock',
  leave: 'close the session',
} as const

type RequestKind = keyof typeof REQUESTS

const WRITES: readonly RequestKind[] = ['create', 'ephemeral', 'sequential', 'set']
const LOCKS: readonly RequestKind[] = ['lock', 'unlock']

export function ClientForm({ act }: { readonly act: (action: UntimedAction) => Promise<void> }) {
  const [client, setClient] = useState('Zoe')
  const [kind, setKind] = useState<RequestKind>('create')
  const [path, setPath] = useState('/mine')
  const [data, setData] = useState('hello')

  const hasData = WRITES.includes(kind)
  const choose = (next: RequestKind) => {
    setKind(next)
    if (LOCKS.includes(next) !== LOCKS.includes(kind))
      setPath(LOCKS.includes(next) ? '/lock' : '/mine')
  }

  return (
    <details class="client-form">
      <summary>Send a request yourself</summary>
      <form
        aria-label="Act as a client"
        onSubmit={(event) => {
          event.preventDefault()
          void act({
            do: kind,
            client,
            ...(kind !== 'leave' && { path }),
            ...(hasData && { data }),
          } as UntimedAction)
        }}
      >
        <label>
          <span>As client</span>
          <select value={client} onChange={(event) => setClient(event.currentTarget.value)}>
            {['Zoe', 'Max', 'Kim'].map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <select
          aria-label="What to do"
          value={kind}
          onChange={(event) => choose(event.currentTarget.value as RequestKind)}
        >
          {Object.entries(REQUESTS).map(([name, meaning]) => (
            <option key={name} value={name}>
              {meaning}
            </option>
          ))}
        </select>
        <div class="row">
          {kind !== 'leave' && (
            <input
              aria-label="Path"
              value={path}
              required
              pattern="/[^\s]*[^\s\/]"
              onInput={(event) => setPath(event.currentTarget.value)}
            />
          )}
          {hasData && (
            <input
              aria-label="Data"
              value={data}
              onInput={(event) => setData(event.currentTarget.value)}
            />
          )}
          <button type="submit">Send</button>
        </div>
      </form>
    </details>
  )
}
