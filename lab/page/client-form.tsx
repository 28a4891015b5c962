/** The reader can act as a client, or as several. */
import { useState } from 'preact/hooks'
import type { Deed } from './card.tsx'

const WISHES = {
  create: 'create',
  ephemeral: 'create, until the session ends',
  sequential: 'create, with a sequence number',
  set: 'set',
  delete: 'delete',
  read: 'read',
  list: 'list the children',
  watch: 'watch',
  lock: 'take the lock',
  unlock: 'give back the lock',
  leave: 'close the session',
} as const

type Wish = keyof typeof WISHES

const WRITES: readonly Wish[] = ['create', 'ephemeral', 'sequential', 'set']
const LOCKS: readonly Wish[] = ['lock', 'unlock']

export function ClientForm({ act }: { readonly act: (deed: Deed) => Promise<void> }) {
  const [client, setClient] = useState('Zoe')
  const [wish, setWish] = useState<Wish>('create')
  const [path, setPath] = useState('/mine')
  const [data, setData] = useState('hello')
  const hasData = WRITES.includes(wish)
  const choose = (next: Wish) => {
    setWish(next)
    if (LOCKS.includes(next) !== LOCKS.includes(wish))
      setPath(LOCKS.includes(next) ? '/lock' : '/mine')
  }
  return (
    <form
      class="client-form"
      aria-label="Act as a client"
      onSubmit={(event) => {
        event.preventDefault()
        void act({
          do: wish,
          client,
          ...(wish !== 'leave' && { path }),
          ...(hasData && { data }),
        } as Deed)
      }}
    >
      <p class="title">Send a request yourself:</p>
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
        value={wish}
        onChange={(event) => choose(event.currentTarget.value as Wish)}
      >
        {Object.entries(WISHES).map(([name, meaning]) => (
          <option key={name} value={name}>
            {meaning}
          </option>
        ))}
      </select>
      <div class="row">
        {wish !== 'leave' && (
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
  )
}
