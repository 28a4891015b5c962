/** A run of a student's own program. `npm run learn -- build lab` records and serves it. */
import { fromJson, OWN_RUNS, type OwnRun } from '../../exercises/build/grader/own-run.ts'
import { fromHex } from '../../src/kernel/index.ts'
import type { Action, FaultSnapshot } from '../../src/simulator/index.ts'
import { decodeTransaction } from '../../src/wire/index.ts'
import { beliefsOf } from './beliefs.ts'
import { entryOf } from './entries.ts'
import type { Paragraph } from './narration.ts'
import { EMPTY_RUN, NO_FAULTS, type RunData } from './run-data.ts'
import { AddressError, type Scene } from './scene.ts'

/** The clients whose names do not matter, such as c3 or audit-s1, share one place on the stage. */
const UNNAMED = /^(c\d+|probe-.*|audit-.*)$/
const SHARED_CLIENT = 'clients'

export async function fetchOwnRun({ seed, variant }: Scene): Promise<RunData> {
  // The worker's script lies one folder below the page.
  const response = await fetch(`../${OWN_RUNS}/${seed}/${encodeURIComponent(variant)}`)
  if (!response.ok) throw new AddressError('To see your own runs: npm run learn -- build lab 1')
  const reply = fromJson(await response.text())
  if ('error' in reply) throw new AddressError(reply.error)
  return runDataOf(reply)
}

function runDataOf({ stage, checks, recording }: OwnRun): RunData {
  const { servers, snapshots, lines, transactions, contents, faults, breach, until } = recording
  const placeOf = (host: string) => (UNNAMED.test(host) ? SHARED_CLIENT : host)
  const packets = recording.packets.map((packet) => ({
    ...packet,
    from: placeOf(packet.from),
    to: placeOf(packet.to),
  }))

  const entries = Array.from(
    contents,
    ([zxid, hex]) => [zxid, entryOf(decodeTransaction(fromHex(hex)).txn)] as const,
  )

  const paragraphs = lines.map(({ at, from, kind, text }): Paragraph => {
    const shown = kind === 'fault' || kind === 'log' ? kind : 'note'
    return {
      at,
      kind: shown,
      host: from ?? '',
      name: '',
      text: shown === 'note' ? `${from} ${text}` : text,
    }
  })

  // The page puts a full stop after the rule, and shows the lines of `seen` as one paragraph.
  const rule = breach?.rule.replace(/\.$/, '') ?? ''
  const sentence = breach?.seen.map((line) => line.replace(/\.$/, '')).join('; ') ?? ''
  return {
    ...EMPTY_RUN,
    hosts: [...new Set([...servers, ...packets.flatMap(({ from, to }) => [from, to])])],
    packets,
    snapshots,
    paragraphs,
    transactions,
    entries: [{ at: 0, byZxid: new Map(entries) }],
    beliefs: beliefsOf(recording.packets).map(({ client, text, ...rest }) => ({
      ...rest,
      client: placeOf(client),
      text: UNNAMED.test(client) ? `${client}: ${text}` : text,
    })),
    faults: cutsAfter(faults),
    violations: breach ? [{ at: breach.at, checker: rule, sentence, evidence: [] }] : [],
    panels: ['logs'],
    until,
    live: true,
    own: { stage, checks },
  }
}

/** As in the simulated network, each `cut` of a link needs its own `mend`. */
function cutsAfter(actions: readonly Action[]): FaultSnapshot[] {
  let cuts: string[] = []
  return actions.map((action) => {
    const link = 'from' in action ? `${action.from}>${action.to}` : ''
    if (action.do === 'cut') cuts.push(link)
    if (action.do === 'mend' && cuts.includes(link)) cuts.splice(cuts.indexOf(link), 1)
    if (action.do === 'heal') cuts = []
    return { ...NO_FAULTS, at: action.at, cuts: new Set(cuts) }
  })
}
