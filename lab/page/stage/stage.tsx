/** The stage: the clients, the messages in flight, the servers, and the data of each server. */

import { plainNumbers } from '../labels.ts'
import type { Select, Selection } from '../selection.ts'
import type { Lab } from '../use-lab.ts'
import { GROUP_LABEL, type Layout, layoutOf, type Rows, serverAt, splitBy } from './layout.ts'
import { Log, logRowsOf, Zxids } from './logs.tsx'
import { Messages } from './messages.tsx'
import { type Moment, markOf } from './moment.ts'
import { Server } from './server.tsx'
import { headingOf, type Side, sidesOf } from './sides.ts'
import { Timers, Tree } from './tree.tsx'
import { useDrag } from './use-drag.ts'
import { Wires } from './wires.tsx'

/** What the reader can do on a stage. */
export interface Interaction {
  readonly selection: Selection | null
  readonly select: Select
  /** Absent if the reader cannot cut links on this stage. */
  readonly act?: Lab['act']
}

interface StageProps extends Interaction {
  readonly moment: Moment
  readonly beat: number
  readonly rows: Rows
  /** The width before scaling. */
  readonly width: number
  readonly scale: number
  readonly isStill: boolean
}

export function Stage(props: StageProps) {
  const { moment, beat, rows, width, scale, selection, isStill, select, act } = props
  const { playback, at } = moment
  const { panels } = playback.run

  const sides = sidesOf(moment)
  const partners = new Map(
    playback.clientsAt(at).map((client) => [client, playback.partnerOf(client, beat)]),
  )
  const layout = layoutOf(rows, width, sides, partners, panels.includes('logs'))
  const { left, column, order, height } = layout
  const zxids = panels.includes('logs') ? logRowsOf(moment, rows.log) : []

  const { line, handlers } = useDrag(scale, (from, to) => {
    const a = serverAt(from, layout)
    const b = serverAt(to, layout)
    const side = splitBy(from, to, layout)
    if (a && b) {
      const ways = [
        { from: a, to: b },
        { from: b, to: a },
      ].filter((way) => a !== b && !moment.faults.cuts.has(`${way.from}>${way.to}`))
      if (ways.length > 0) void act?.(...ways.map((way) => ({ do: 'cut', ...way }) as const))
    } else if (side.length > 0) void act?.({ do: 'partition', servers: side.join() })
  })

  return (
    <div
      class={`stage${layout.isNarrow ? ' narrow' : ''}${rows.isCompact ? ' compact' : ''}`}
      style={{ width, height, scale: String(scale), '--server': `${rows.server}px` }}
      {...(act && handlers)}
    >
      {sides.length > 1 &&
        sides.map((side) => <Region key={side.servers[0]} {...{ moment, layout, side }} />)}
      {order.length + partners.size === 0 && <p class="faint">This part has only text.</p>}
      <Groups moment={moment} layout={layout} />
      {[...partners.keys()].map((client) => (
        <Client key={client} {...{ moment, layout, client }} />
      ))}
      <div class="zxids" style={{ right: width - left, top: rows.servers + rows.server }}>
        <Zxids moment={moment} rows={zxids} />
      </div>
      {playback.serversAt(at).map((host) => (
        <div
          key={host}
          class="column"
          style={{ left: left + column * order.indexOf(host), top: rows.servers, width: column }}
        >
          <Server
            {...{ moment, host }}
            isSelected={selection?.kind === 'host' && selection.host === host}
            onClick={() => select({ kind: 'host', host })}
          />
          {rows.log > 0 && <Log {...{ moment, host }} rows={zxids} height={rows.log} />}
          {rows.tree > 0 && <Tree {...{ moment, host }} height={rows.tree} />}
          {panels.includes('sessions') && <Timers {...{ moment, host }} />}
        </div>
      ))}
      <svg {...{ width, height }} role="group" aria-label="Links and messages">
        <Wires {...{ moment, layout, sides, partners, selection, select }} />
        <Messages {...{ playback, beat, layout, sides, isStill, select }} />
        {line && (
          <path class="splitter" d={`M${line[0].x} ${line[0].y}L${line[1].x} ${line[1].y}`} />
        )}
      </svg>
    </div>
  )
}

interface PartProps {
  readonly moment: Moment
  readonly layout: Layout
}

/** The left edge and the width of the columns from the first to the last of these servers. */
function spanOf({ left, column, order }: Layout, servers: readonly string[], inset: number) {
  const places = servers.map((host) => order.indexOf(host))
  const first = Math.min(...places)
  const last = Math.max(...places)
  return { left: left + column * first + inset, width: column * (last - first + 1) - 2 * inset }
}

/** One side of a partition. */
function Region({ moment, layout, side }: PartProps & { readonly side: Side }) {
  const { text, tone } = headingOf(moment, side)
  const mark = side.servers.some((host) => markOf(moment, 'side', host)) ? ' marked' : ''
  const span = spanOf(layout, side.servers, layout.isNarrow ? 2 : 5)
  return (
    <div class={`region ${tone}${mark}`} style={{ ...span, height: layout.height - 1 }}>
      <b>{text}</b>
    </div>
  )
}

/** Outlines the sets of servers that the script names, such as two quorums. */
function Groups({ moment, layout }: PartProps) {
  const groups = moment.playback.run.highlights.findLast((one) => one.at <= moment.at)?.groups ?? []
  return groups.flatMap(({ label, members }, i) => {
    const top = layout.servers - 8 + 4 * i
    const height = layout.bottom + GROUP_LABEL * (i + 1) - top
    // An outline must not enclose a server that is not a member. The widest one has the label.
    return neighboursAmong(members, layout.order).map((part, j) => (
      <div
        key={`${label} ${j}`}
        class={`group ${i === 0 ? 'one' : 'two'}${markOf(moment, 'group', label)}`}
        data-members={part.join()}
        style={{
          ...spanOf(layout, part, layout.isNarrow ? 1 + i : 8 + 4 * i),
          top,
          height,
          // The label stands on the side where the other group is not.
          justifyContent: part.includes(layout.order[0] ?? '') ? 'start' : 'end',
        }}
      >
        {j === 0 && <b>{label}</b>}
      </div>
    ))
  })
}

/** Splits servers into lists of those that stand next to each other, the longest first. */
function neighboursAmong(members: readonly string[], order: readonly string[]): string[][] {
  const parts: string[][] = [[]]
  for (const host of order) {
    if (members.includes(host)) parts.at(-1)!.push(host)
    else parts.push([])
  }
  return parts.filter((part) => part.length > 0).sort((a, b) => b.length - a.length)
}

/** A client, and what it knows. */
function Client({ moment, layout, client }: PartProps & { readonly client: string }) {
  const belief = moment.playback.beliefOf(client, moment.at)
  const width = layout.clientWidths.get(client) ?? 0
  const place = { left: layout.ports.get(client)?.x, bottom: layout.height - layout.clients }
  return (
    <div
      class={`client ${belief?.tone ?? 'plain'}${markOf(moment, client)}`}
      data-client={client}
      style={{ ...place, maxWidth: width, maxHeight: Math.max(62, layout.clients) }}
    >
      <b>
        {client}
        {moment.faults.paused.has(client) && ' (paused)'}
      </b>
      {/* Many clients on a phone have room only for their names. */}
      {width > 70 && belief?.text && <span>{plainNumbers(belief.text)}</span>}
    </div>
  )
}
