/** What was chosen on the stage: what is known of it, and what one can do to it. */
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Action, Packet, ServerSnapshot } from '../../src/simulator/index.ts'
import type { Inspection } from '../world/inspect.ts'
import type { ActiveFaults } from './branches.ts'
import { numberOf, phaseOf, plainNumbers, roleOf } from './labels.ts'
import type { Playback } from './playback.ts'
import { reveal } from './reveal.ts'
import type { Choice } from './stage.tsx'
import type { Lab } from './use-lab.ts'
import { meaningOf, Words } from './words.tsx'

/** An action without its time: that is now, unless it names another one. */
export type Deed = Action extends infer One
  ? One extends Action
    ? Omit<One, 'at'> & { readonly at?: number }
    : never
  : never

export interface CardProps extends ActiveFaults {
  readonly show: Playback
  readonly at: number
  readonly choice: Choice
  readonly act: Lab['act']
  readonly choose: (choice: Choice | null) => void
  /** Looks into a server at this moment. */
  readonly inspect: (host: string) => Promise<Inspection>
}

export function Card(props: CardProps) {
  const { choice, choose } = props
  const card = useRef<HTMLElement>(null)
  // On a phone the card lies over the page, at the bottom of the window.
  const isOver = () => card.current !== null && getComputedStyle(card.current).position === 'fixed'
  const act: Lab['act'] = (...deeds) => {
    if (isOver()) choose(null)
    return props.act(...deeds)
  }
  // The keyboard goes on from here, and when the card is closed, from where it was before.
  useLayoutEffect(() => {
    const before = document.activeElement as SVGElement | null
    return () => before?.focus({ preventScroll: true })
  }, [])
  useLayoutEffect(() => {
    const { current } = card
    current?.focus({ preventScroll: true })
    // The servers come into view above it.
    if (current !== null && isOver())
      reveal(document.querySelector('.frame'), current.getBoundingClientRect().top)
  }, [choice])
  return (
    <section class="card" aria-label="What you have chosen" tabIndex={-1} ref={card}>
      <button
        type="button"
        class="close"
        aria-label="Close"
        title="Close (Escape)"
        onClick={() => choose(null)}
      >
        ×
      </button>
      {choice.kind === 'host' && <ServerCard {...props} act={act} host={choice.host} />}
      {choice.kind === 'way' && <WayCard {...props} act={act} from={choice.from} to={choice.to} />}
      {choice.kind === 'packet' && (
        <PacketCard
          {...props}
          act={act}
          packet={props.show.reel.packets.find(({ id }) => id === choice.id)}
        />
      )}
    </section>
  )
}

function ServerCard(props: CardProps & { readonly host: string }) {
  const { show, at, host, paused, choose, inspect } = props
  const picture = show.pictureOf(host, at)
  const [inside, setInside] = useState<Inspection | null>(null)
  // What was seen inside belongs to its moment.
  useEffect(() => setInside(null), [host, at])
  if (picture === undefined) return <h2>{host}</h2>
  return (
    <>
      <h2>
        {host} <small>{paused.has(host) ? 'is paused' : roleOf(picture)}</small>
      </h2>
      {show.reel.observers.includes(host) && (
        <p>An observer: it learns every write, but has no vote.</p>
      )}
      {show.reel.live && <Harm {...props} isUp={picture.role !== 'down'} />}
      {picture.role !== 'down' && <Facts {...picture} />}
      <p class="deeds others">
        <span>Connections:</span>
        {show.servers
          .filter((other) => other !== host)
          .map((other) => (
            <button
              type="button"
              key={other}
              onClick={() => choose({ kind: 'way', from: host, to: other })}
            >
              {other}
            </button>
          ))}
      </p>
      {inside === null ? (
        <button type="button" onClick={() => void inspect(host).then(setInside)}>
          Show its tree, sessions and disk
        </button>
      ) : (
        <Inside {...inside} />
      )}
    </>
  )
}

/** All that one can do to a server. */
function Harm({
  host,
  isUp,
  paused,
  slow,
  act,
}: CardProps & { readonly host: string; readonly isUp: boolean }) {
  if (!isUp) return <Deeds act={act} list={[['Start', { do: 'start', server: host }]]} />
  const isPaused = paused.has(host)
  const list: [string, Deed][] = [
    ['Kill', { do: 'kill', server: host }],
    ['Cut the power', { do: 'power', server: host }],
    isPaused
      ? ['Resume', { do: 'resume', server: host }]
      : ['Pause', { do: 'pause', server: host }],
    slow.has(host)
      ? ['Make its disk fast again', { do: 'disk', server: host, times: 1 }]
      : ['Slow its disk', { do: 'disk', server: host, times: 50 }],
  ]
  return <Deeds act={act} list={list} />
}

function Facts(picture: ServerSnapshot) {
  const { epochs, log, earlier, durable, applied, proposals, sessions, watches } = picture
  const phase = phaseOf(picture)
  return (
    <dl>
      {phase !== null && <dt>Phase</dt>}
      {phase !== null && (
        <dd>
          <Words text={phase} />
        </dd>
      )}
      <dt>
        <Words text="Epochs" />
      </dt>
      <dd>
        {epochs.accepted === 0
          ? 'none yet'
          : `is in epoch ${epochs.current}, and has promised to follow no leader before epoch ${epochs.accepted}`}
      </dd>
      <dt>Log</dt>
      <dd>
        {earlier + log.length === 0
          ? 'empty'
          : `${counted(earlier + log.length, 'transaction')}; on disk up to ${numberOf(durable)}, applied up to ${numberOf(applied)}`}
      </dd>
      {proposals.length > 0 && <dt>Proposals</dt>}
      {proposals.map(([zxid, acks]) => (
        <dd key={String(zxid)}>
          {numberOf(zxid)}: on disk at{' '}
          {acks.length === 0 ? 'no server yet' : acks.map((sid) => `s${sid}`).join(', ')}
        </dd>
      ))}
      <dt>Clients</dt>
      <dd>
        <Words text={`${counted(sessions, 'session')}, ${counted(watches, 'watch')}`} />
      </dd>
    </dl>
  )
}

/** Such as `1 watch` or `2 watches`. */
function counted(number: number, what: string): string {
  return `${number} ${what}${number === 1 ? '' : what.endsWith('ch') ? 'es' : 's'}`
}

function Inside({ tree, sessions, watches, disk }: Inspection) {
  return (
    <div class="inside">
      <h3>Tree</h3>
      <ul>
        {tree.map(({ path, data, ephemeral }) => (
          <li key={path}>
            <code>{path}</code> {data} {ephemeral && <small>ephemeral</small>}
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

function WayCard({
  show,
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
        server is told.
      </p>
      {show.reel.live &&
        directions.map(([a, b]) => {
          const way = `${a}>${b}`
          const cut: [string, Deed] = cuts.has(way)
            ? [`Mend ${a} → ${b}`, { do: 'mend', from: a, to: b }]
            : [`Cut ${a} → ${b}`, { do: 'cut', from: a, to: b }]
          const times = slow.has(way) ? 1 : 40
          return (
            <Deeds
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

/** Stands in a packet that is not about a transaction. */
const NO_ZXID = '0xffffffffffffffff'
/** How long a message is held back, in ms. */
const HELD = 100

function PacketCard({ show, packet, act }: CardProps & { readonly packet: Packet | undefined }) {
  if (packet === undefined) return null
  const { from, to, name, text, fields = {}, sent, arrived } = packet
  const meaning = meaningOf(name)
  const said = plainNumbers(text)
  const what = show.reel.transactions.get(BigInt(fields['zxid'] ?? 0))
  // Just before it leaves: what is on its way cannot be stopped.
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
              <Words text={field} />
            </dt>,
            <dd key={`${field}=`}>{field === 'zxid' ? plainNumbers(value) : value}</dd>,
          ])}
        {show.reel.timed && <dt>on its way</dt>}
        {show.reel.timed && (
          <dd>{arrived === null ? 'it does not arrive' : `${(arrived - sent).toFixed(2)} ms`}</dd>
        )}
      </dl>
      {show.reel.live && (
        <p class="deeds">
          <button
            type="button"
            title="The messages behind it on the same connection wait too: messages do not overtake each other"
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
            Hold it until I mend the connection
          </button>
        </p>
      )}
    </>
  )
}

function Deeds({
  list,
  act,
}: {
  readonly list: readonly (readonly [string, Deed])[]
  readonly act: Lab['act']
}) {
  return (
    <p class="deeds">
      {list.map(([label, deed]) => (
        <button type="button" key={label} onClick={() => void act(deed)}>
          {label}
        </button>
      ))}
    </p>
  )
}
