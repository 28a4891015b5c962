/** Details and actions for the server, link or message that is selected on the stage. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { ActiveFaults, Packet, ServerSnapshot } from '../../src/simulator/index.ts'
import { numberOf } from '../world/entries.ts'
import type { Inspection } from '../world/inspect.ts'
import type { UntimedAction } from './branches.ts'
import { phaseOf, plainNumbers, roleOf } from './labels.ts'
import type { Playback } from './playback.ts'
import { reveal } from './reveal.ts'
import type { Selection } from './selection.ts'
import { meaningOf, Terms } from './terms.tsx'
import type { Lab } from './use-lab.ts'

interface CardProps extends ActiveFaults {
  readonly playback: Playback
  readonly at: number
  readonly selection: Selection
  readonly act: Lab['act']
  readonly select: (selection: Selection | null) => void
  /** Returns a server's tree, sessions and files at the current position. */
  readonly inspect: (host: string) => Promise<Inspection>
}

export function Card(props: CardProps) {
  const { selection, select } = props
  const card = useRef<HTMLElement>(null)
  // On a phone the card covers the bottom of the window.
  const isOver = () => card.current !== null && getComputedStyle(card.current).position === 'fixed'
  const act: Lab['act'] = (...untimed) => {
    if (isOver()) select(null)
    return props.act(...untimed)
  }

  // Closing the card returns the focus to where it was.
  useLayoutEffect(() => {
    const before = document.activeElement as SVGElement | null
    return () => before?.focus({ preventScroll: true })
  }, [])
  useLayoutEffect(() => {
    const { current } = card
    current?.focus({ preventScroll: true })
    // Scroll the stage into view above the card.
    if (current !== null && isOver())
      reveal(document.querySelector('.frame'), current.getBoundingClientRect().top)
  }, [selection])

  return (
    <section class="card" aria-label="Selection" tabIndex={-1} ref={card}>
      <button
        type="button"
        class="close"
        aria-label="Close"
        title="Close (Escape)"
        onClick={() => select(null)}
      >
        ×
      </button>
      {selection.kind === 'host' && <ServerCard {...props} act={act} host={selection.host} />}
      {selection.kind === 'link' && (
        <LinkCard {...props} act={act} from={selection.from} to={selection.to} />
      )}
      {selection.kind === 'packet' && (
        <PacketCard
          {...props}
          act={act}
          packet={props.playback.run.packets.find(({ id }) => id === selection.id)}
        />
      )}
    </section>
  )
}

function ServerCard(props: CardProps & { readonly host: string }) {
  const { playback, at, host, paused, select, inspect } = props
  const snapshot = playback.snapshotOf(host, at)
  const [inside, setInside] = useState<Inspection | null>(null)
  // An inspection is valid for one moment only.
  useEffect(() => setInside(null), [host, at])

  if (snapshot === undefined) return <h2>{host}</h2>
  return (
    <>
      <h2>
        {host} <small>{paused.has(host) ? 'is paused' : roleOf(snapshot)}</small>
      </h2>
      {playback.storyAt(at).observers.includes(host) && (
        <p>An observer: it learns every write, but has no vote.</p>
      )}
      {playback.run.canAct && <FaultButtons {...props} isUp={snapshot.role !== 'down'} />}
      {snapshot.role !== 'down' && <Facts {...snapshot} />}
      <p class="buttons others">
        <span>Connections:</span>
        {playback
          .serversAt(at)
          .filter((other) => other !== host)
          .map((other) => (
            <button
              type="button"
              key={other}
              onClick={() => select({ kind: 'link', from: host, to: other })}
            >
              {other}
            </button>
          ))}
      </p>
      {inside === null && playback.run.canAct && (
        <button type="button" onClick={() => void inspect(host).then(setInside)}>
          Show its tree, sessions and disk
        </button>
      )}
      {inside !== null && <Inside {...inside} />}
    </>
  )
}

/** The faults that the reader can inject into a server. */
function FaultButtons({
  host,
  isUp,
  paused,
  slow,
  act,
}: CardProps & { readonly host: string; readonly isUp: boolean }) {
  if (!isUp) return <ActionButtons act={act} list={[['Start', { do: 'start', server: host }]]} />
  const isPaused = paused.has(host)
  const list: [string, UntimedAction][] = [
    ['Kill', { do: 'kill', server: host }],
    ['Cut the power', { do: 'power', server: host }],
    isPaused
      ? ['Resume', { do: 'resume', server: host }]
      : ['Pause', { do: 'pause', server: host }],
    slow.has(host)
      ? ['Make its disk fast again', { do: 'disk', server: host, times: 1 }]
      : ['Slow its disk', { do: 'disk', server: host, times: 50 }],
  ]
  return <ActionButtons act={act} list={list} />
}

function Facts(snapshot: ServerSnapshot) {
  const { epochs, ranges, durable, applied, proposals, sessions, watches } = snapshot
  const length = ranges.reduce((sum, [first, last]) => sum + Number(last - first) + 1, 0)
  const phase = phaseOf(snapshot)
  return (
    <dl>
      {phase !== null && <dt>Phase</dt>}
      {phase !== null && (
        <dd>
          <Terms text={phase} />
        </dd>
      )}
      <dt>
        <Terms text="Epochs" />
      </dt>
      <dd>
        {epochs.accepted === 0
          ? 'none yet'
          : `current ${epochs.current}, accepted ${epochs.accepted}`}
      </dd>
      <dt>Log</dt>
      <dd>
        {length === 0
          ? 'empty'
          : `${counted(length, 'transaction')}; ` +
            `on disk up to ${numberOf(durable)}, applied up to ${numberOf(applied)}`}
      </dd>
      {proposals.length > 0 && <dt>Proposals</dt>}
      {proposals.map(([zxid, acks]) => (
        <dd key={String(zxid)}>
          {numberOf(zxid)}: acknowledged by{' '}
          {acks.length === 0 ? 'no server yet' : acks.map((sid) => `s${sid}`).join(', ')}
        </dd>
      ))}
      <dt>Clients</dt>
      <dd>
        <Terms text={`${counted(sessions, 'session')}, ${counted(watches, 'watch')}`} />
      </dd>
    </dl>
  )
}

/** Such as `1 watch` or `2 watches`. */
function counted(number: number, what: string): string {
  if (number === 1) return `1 ${what}`
  return `${number} ${what}${what.endsWith('ch') ? 'es' : 's'}`
}

function Inside({ tree, sessions, watches, disk }: Inspection) {
  return (
    <div class="inside">
      <h3>Tree</h3>
      <ul>
        {tree.map(({ path, data, owner }) => (
          <li key={path}>
            <code>{path}</code> {data} {owner !== null && <small>ephemeral</small>}
          </li>
        ))}
        {tree.length === 0 && <li class="faint">nothing yet</li>}
      </ul>
      {sessions.length > 0 && <h3>Sessions</h3>}
      <ul>
        {sessions.map(({ id, timeout }) => (
          <li key={id}>
            <code>{id}</code> ends after {timeout / 1000} s of silence
          </li>
        ))}
      </ul>
      {watches.length > 0 && <h3>Watches</h3>}
      <ul>
        {watches.map((watch) => (
          <li key={watch.path}>
            <code>{watch.path}</code> by {watch.sessions.join(', ')}
          </li>
        ))}
      </ul>
      <h3>Disk</h3>
      <ul>
        {disk.map(({ name, size }) => (
          <li key={name}>
            <code>{name}</code> {size} bytes
          </li>
        ))}
      </ul>
    </div>
  )
}

function LinkCard({
  playback,
  from,
  to,
  cuts,
  slow,
  act,
}: CardProps & { readonly from: string; readonly to: string }) {
  const directions: [string, string][] = [
    [from, to],
    [to, from],
  ]
  return (
    <>
      <h2>
        {from} ↔ {to}
      </h2>
      <p>
        A connection can fail in one direction only. Messages in that direction then wait, and no
        server is notified.
      </p>
      {playback.run.canAct &&
        directions.map(([a, b]) => {
          const way = `${a}>${b}`
          const cut: [string, UntimedAction] = cuts.has(way)
            ? [`Heal ${a} → ${b}`, { do: 'mend', from: a, to: b }]
            : [`Cut ${a} → ${b}`, { do: 'cut', from: a, to: b }]
          const times = slow.has(way) ? 1 : 40
          return (
            <ActionButtons
              key={way}
              act={act}
              list={[
                cut,
                [
                  `${times === 1 ? 'Speed up' : 'Slow down'} ${a} → ${b}`,
                  { do: 'delay', from: a, to: b, times },
                ],
              ]}
            />
          )
        })}
    </>
  )
}

/** The zxid of a packet that does not belong to a transaction. */
const NO_ZXID = '0xffffffffffffffff'
/** How long a message is held back, in ms. */
const HELD = 100

function PacketCard({
  playback,
  packet,
  act,
}: CardProps & { readonly packet: Packet | undefined }) {
  if (packet === undefined) return null

  const { from, to, name, text, fields = {}, record, sent, arrived } = packet
  const meaning = meaningOf(name)
  const said = plainNumbers(text)
  const what = playback.storyAt(sent).transactions.get(zxidOf(record))
  // Cut the link just before the message is sent: a message in flight cannot be stopped.
  const before = Math.max(0, sent - 0.001)

  return (
    <>
      <h2>
        {name} <small>{`${from} → ${to}`}</small>
      </h2>
      {meaning !== undefined && <p>{meaning}</p>}
      <dl>
        {what !== undefined && <dt>write</dt>}
        {what !== undefined && <dd>{what}</dd>}
        {what === undefined && said !== name && <dt>says</dt>}
        {what === undefined && said !== name && <dd>{said}</dd>}
        {Object.entries(fields)
          .filter(([field, value]) => value !== name && value !== NO_ZXID && field !== 'txn')
          .flatMap(([field, value]) => [
            <dt key={field}>
              <Terms text={field} />
            </dt>,
            <dd key={`${field}=`}>{field === 'zxid' ? plainNumbers(value) : value}</dd>,
          ])}
        {playback.run.live && <dt>in flight</dt>}
        {playback.run.live && (
          <dd>{arrived === null ? 'it does not arrive' : `${(arrived - sent).toFixed(2)} ms`}</dd>
        )}
      </dl>
      {playback.run.canAct && (
        <p class="buttons">
          <button
            type="button"
            title="Later messages on this connection wait too, because TCP keeps their order"
            onClick={() =>
              void act(
                { at: before, do: 'cut', from, to },
                { at: sent + HELD, do: 'mend', from, to },
              )
            }
          >
            Delay it by {HELD} ms
          </button>
          <button type="button" onClick={() => void act({ at: before, do: 'cut', from, to })}>
            Hold it until I heal the link
          </button>
        </p>
      )}
    </>
  )
}

function zxidOf(record: Packet['record']): bigint {
  if (record?.kind === 'vote') return record.notification.zxid
  return record && 'zxid' in record ? record.zxid : 0n
}

function ActionButtons({
  list,
  act,
}: {
  readonly list: readonly (readonly [string, UntimedAction])[]
  readonly act: Lab['act']
}) {
  return (
    <p class="buttons">
      {list.map(([label, action]) => (
        <button type="button" key={label} onClick={() => void act(action)}>
          {label}
        </button>
      ))}
    </p>
  )
}
