/** The links between the hosts, and the votes of an election. */
import { asButton, type Select, type Selection } from '../selection.ts'
import { type Layout, type Wire, wireOf } from './layout.ts'
import { type Moment, markOf } from './moment.ts'
import type { Side } from './sides.ts'

interface WiresProps {
  readonly moment: Moment
  readonly layout: Layout
  readonly sides: readonly Side[]
  readonly partners: ReadonlyMap<string, string | undefined>
  readonly selection: Selection | null
  readonly select: Select
}

export function Wires({ moment, layout, sides, partners, selection, select }: WiresProps) {
  const { playback, at } = moment
  const isDown = (server: string) => playback.snapshotOf(server, at)?.role === 'down'
  // A cut link stays in view, because it shows why the client has no connection.
  const hasLine = (client: string, server: string) =>
    playback.knowledgeOf(client, at)?.isConnected !== false ||
    [`${client}>${server}`, `${server}>${client}`].some((link) => moment.faults.cuts.has(link))
  const isSelected = (...ends: string[]) =>
    selection?.kind === 'link' && ends.includes(selection.from) && ends.includes(selection.to)

  return (
    <g>
      {/* No link crosses a partition: the gap between the sides says enough. */}
      {sides.flatMap(({ servers }) =>
        pairsOf(servers).map(([a, b]) => (
          <Link
            key={`${a} ${b}`}
            {...{ moment, layout, a, b, select }}
            kind={isSelected(a, b) ? 'chosen' : kindOf(moment, a, b)}
          />
        )),
      )}
      {[...partners].map(
        ([a, b]) =>
          b &&
          !isDown(b) &&
          hasLine(a, b) && <Link key={a} {...{ moment, layout, a, b }} kind="of-client" />,
      )}
      {layout.order.map((host) => {
        const leader = playback.voteOf(host, at)?.leader ?? host
        const wire = leader === host ? undefined : wireOf(layout, host, leader)
        return wire && <Arrow key={host} wire={wire} class="ballot" />
      })}
    </g>
  )
}

/** A wire with a tip at its end. */
export function Arrow({ wire, class: name }: { readonly wire: Wire; readonly class: string }) {
  const near = wire.at(0.95)
  const end = wire.at(1)
  const angle = (Math.atan2(end.y - near.y, end.x - near.x) * 180) / Math.PI
  return (
    <g class={`arrow ${name}`}>
      <path d={wire.d} />
      <path
        class="tip"
        d="M-1 0l-10 -4v8z"
        transform={`translate(${end.x} ${end.y}) rotate(${angle})`}
      />
    </g>
  )
}

/** `tied` joins a leader and its follower. An `idle` link is drawn only if it is cut. */
function kindOf({ playback, at }: Moment, a: string, b: string): string {
  const one = playback.snapshotOf(a, at)
  const other = playback.snapshotOf(b, at)
  const isTied =
    one?.serving &&
    other?.serving &&
    one.epochs.current === other.epochs.current &&
    (one.role === 'leading' || other.role === 'leading')
  return isTied ? 'tied' : 'idle'
}

interface LinkProps {
  readonly moment: Moment
  readonly layout: Layout
  readonly a: string
  readonly b: string
  readonly kind: string
  readonly select?: Select
}

function Link({ moment, layout, a, b, kind, select }: LinkProps) {
  const wire = wireOf(layout, a, b)
  if (wire === undefined) return null

  const { cuts } = moment.faults
  const forth = cuts.has(`${a}>${b}`)
  const back = cuts.has(`${b}>${a}`)
  // A cross in the middle marks both directions; otherwise it is near the host that gets nothing.
  const nearReceiver = forth ? 0.68 : 0.32
  const { x, y } = wire.at(forth && back ? 0.5 : nearReceiver)
  const mark = markOf(moment, 'link', a, b) || markOf(moment, 'link', b, a)

  return (
    <g class={`way ${kind}${forth || back ? ' cut' : ''}${mark}`}>
      {mark !== '' && <path class="glow" d={wire.d} />}
      <path class="line" d={wire.d} />
      {(forth || back) && <path class="cross" d={`M${x - 6} ${y - 6}l12 12m0 -12l-12 12`} />}
      {/* The keyboard reaches a link through the card of either server. */}
      {select && (
        <path
          class="touch"
          d={wire.d}
          {...asButton(`The link between ${a} and ${b}`, false, () =>
            select({ kind: 'link', from: a, to: b }),
          )}
        />
      )}
    </g>
  )
}

function pairsOf(hosts: readonly string[]): [string, string][] {
  return hosts.flatMap((a, i) => hosts.slice(i + 1).map((b): [string, string] => [a, b]))
}
