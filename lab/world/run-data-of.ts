/** Turns a finished recording into the data that the page displays. */
import { formatId } from '../../src/kernel/index.ts'
import type { Packet } from '../../src/simulator/index.ts'
import { beliefsOf } from './beliefs.ts'
import { withNames, withOneZnodePerContender } from './contents.ts'
import type { Recorder } from './recorder.ts'
import { EMPTY_RUN, type RunData } from './run-data.ts'

export interface Recorded {
  readonly run: RunData
  /** Of several stories, this has recorded the last. */
  readonly recorder: Recorder
  /** The trace, as `--json` prints it. */
  readonly trace: () => string
}

export function isNotKeepAlive({ name }: Pick<Packet, 'name'>): boolean {
  return !['PING', 'ping', 'INITIAL'].includes(name)
}

/**
 * @param scene the part of the data that depends on the kind of scene
 * @param messages those that were not sent as bytes
 */
export function runDataOf(
  recorder: Recorder,
  isDrawn: (packet: Packet) => boolean,
  scene: Pick<RunData, 'hosts'> & Partial<RunData>,
  messages: readonly Packet[] = [],
): RunData {
  const hosts = new Set(scene.hosts)
  const packets = [...recorder.camera.packets, ...messages].filter(
    (packet) => hosts.has(packet.from) && hosts.has(packet.to) && isDrawn(packet),
  )
  return {
    ...EMPTY_RUN,
    ...ensembleOf(recorder),
    packets: packets.toSorted((a, b) => a.sent - b.sent),
    paragraphs: recorder.paragraphs.toSorted((a, b) => a.at - b.at),
    until: recorder.now,
    ...scene,
  }
}

function ensembleOf({ open, base, camera, contents, endings }: Recorder): Partial<RunData> {
  if (open === null) return {}

  const { servers, observers } = open.ensemble.options
  const { byZxid, reconfiguredAt, sessionEnds } = open.entries
  const names = open.ensemble.members.map(({ name }) => name)
  // The lab does not follow a reconfiguration, and would rather show no count than a wrong one.
  const later = reconfiguredAt === null ? [] : [{ at: base + reconfiguredAt, hosts: [] }]
  const sessions = Array.from(sessionEnds, ([id, at]) => ({ at: base + at, session: formatId(id) }))

  return {
    snapshots: camera.pictures,
    violations: camera.broken,
    transactions: camera.transactions,
    faults: camera.faults,
    votes: camera.packets.flatMap(({ sent, from, record }) => {
      const vote = record?.kind === 'vote' ? record.notification : null
      if (vote?.state !== 'LOOKING' || vote.leader < 0n) return []
      return { at: sent, host: from, leader: `s${vote.leader}`, zxid: vote.zxid }
    }),
    contents: withNames(contents, camera.packets).map(withOneZnodePerContender),
    observers: names.slice(servers, servers + observers),
    entries: [{ at: base, byZxid }],
    voters: [{ at: base, hosts: names.slice(0, servers) }, ...later],
    beliefs: beliefsOf(camera.packets, [...endings, ...sessions]),
    panels: ['logs'],
    live: true,
    canAct: true,
  }
}
