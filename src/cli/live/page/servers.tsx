/** One card for each server. */
import type { Act, MeasuredServer } from './api.ts'
import { count } from './paths.ts'

interface ServersProps {
  readonly servers: readonly MeasuredServer[]
  readonly act: Act
}

export function Servers({ servers, act }: ServersProps) {
  return (
    <ul id="servers" aria-label="Servers">
      {servers.map((server) => (
        <Card key={server.address} server={server} act={act} />
      ))}
    </ul>
  )
}

function Card({ server, act }: { readonly server: MeasuredServer; readonly act: Act }) {
  const { name, address, role, zxid, epoch, sid, znodes, connections, outstanding, rate } = server
  const isRunning = !['killed', 'stopped', 'failed'].includes(role)
  const position = [
    name !== address && address,
    epoch !== null && `epoch ${epoch}`,
    zxid && `zxid ${zxid}`,
  ]
  const load = [
    count(znodes, 'znode'),
    count(connections, 'connection'),
    `${count(rate, 'packet')}/s`,
    outstanding > 0 && `${count(outstanding, 'request')} waiting`,
  ]

  return (
    <li class={classOf(server)}>
      <div>
        <strong>
          {name} · {role}
        </strong>
        <p>{position.filter(Boolean).join(', ')}</p>
        {zxid !== null && <p class="load">{load.filter(Boolean).join(', ')}</p>}
      </div>
      {sid !== null && (
        <button
          type="button"
          onClick={() => act({ do: isRunning ? 'kill' : 'restart', server: sid })}
        >
          {isRunning ? 'Kill' : 'Start'}
        </button>
      )}
    </li>
  )
}

function classOf({ role, zxid }: MeasuredServer): string {
  if (role === 'leader') return 'leader'
  return zxid === null ? 'off' : ''
}
