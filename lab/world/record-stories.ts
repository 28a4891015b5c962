/** Plays stories in a row, until they end or the reader takes over, and records them as one run. */
import { type PlayedStory, playStory, renderOptionsOf } from '../../chapters/support/play.ts'
import type { Story } from '../../chapters/support/story.ts'
import { jsonOf } from '../../chapters/support/views.ts'
import type { Millis } from '../../src/kernel/index.ts'
import type { Packet } from '../../src/simulator/index.ts'
import type { Playlist } from '../scenes/index.ts'
import { Recorder } from './recorder.ts'
import type { RunData } from './run-data.ts'
import { isNotKeepAlive, type Recorded, runDataOf } from './run-data-of.ts'
import { clientsOf, endOf, type Scene, takeoverOf } from './scene.ts'
import { StoryObserver } from './story-observer.ts'

/** The messages that a directed scene draws by default. */
const MAIN_MESSAGES = [
  ...'create2 setData delete multi exists getData sync closeSession reply notification'.split(' '),
  ...'REQUEST PROPOSAL ACK COMMIT INFORM SYNC VOTE DIFF TRUNC SNAP'.split(' '),
]
/** A server with a bug still reports steps that it skips, so an exhibit narrates few notes. */
const EXHIBIT_NOTES = ['elected', 'proposed']
/** The notes of the machines that a directed scene narrates. */
const MAIN_NOTES = [
  ...EXHIBIT_NOTES,
  ...['leader-serves', 'recovered', 'committed'],
  ...['sync-decided', 'trunc-received', 'snap-received', 'log-truncated'],
]
/** The interval of the extra moments in which the reader sees the session timers run down. */
const TICK: Millis = 500
/** The most clients of a story that the stage has room for. */
const MAX_CLIENTS = 6

export async function recordStories(
  playlist: Playlist,
  scene: Scene,
  until: Millis,
  halt?: Millis,
): Promise<Recorded> {
  const { name, stories, about, choices, isDirected, offers } = playlist
  const takeover = takeoverOf(scene, halt)
  const played: PlayedStory[] = []
  const runs: RunData[] = []
  let recorder!: Recorder
  for (const story of stories) {
    const view = viewOf(playlist, story)
    // A server's first state must not have the time of the previous story's last event.
    recorder = new Recorder(view, runs.length === 0 ? 0 : Math.ceil(recorder.now) + 1)
    recorder.recordsContents = view.panels.some((panel) => panel !== 'logs')
    const observer = new StoryObserver(recorder, isDirected, takeover)
    const one = await playStory(story, choices, observer)
    const { sim } = observer
    if (sim !== null) recorder.now = recorder.base + sim.now
    const isTakenOver =
      sim !== null &&
      takeover !== undefined &&
      (takeover < Math.ceil(recorder.now) + 1 || story === stories.at(-1))
    if (isTakenOver) {
      sim.abandon()
      await recorder.perform(scene.actions, halt ?? endOf(scene, until))
    }
    played.push(one)
    runs.push(storyRunOf(one, view, recorder, observer, isTakenOver ? scene.actions : []))
    if (isTakenOver) break
  }

  const { seed, servers, variants } = choices
  const flags = Object.keys(about.flags ?? {}).map((flag) => [flag, variants.has(flag)])
  const header = { chapter: name, ...(servers && { servers }), ...Object.fromEntries(flags) }
  return {
    recorder,
    run: { ...joined(runs), ...offers },
    trace: () => jsonOf(played, seed, header),
  }
}

/** A full run shows what the terminal shows. A directed scene has defaults of its own. */
function viewOf({ about, isDirected, offers }: Playlist, story: Story) {
  const hasEnsemble = 'script' in story
  const scene = isDirected ? { ...about.scene, ...story.scene } : {}
  const notes = offers?.bug ? EXHIBIT_NOTES : MAIN_NOTES
  const defaults = isDirected && hasEnsemble ? { hosts: [], messages: MAIN_MESSAGES, notes } : {}
  const options = renderOptionsOf([], about, story, defaults, scene)
  // The terminal leaves out messages to save lines, which would leave the stage still.
  const always = hasEnsemble && !isDirected ? MAIN_MESSAGES : []
  return {
    ...options,
    shows: (packet: Packet) => always.includes(packet.name) || options.shows(packet),
    rule: scene.rule ?? '',
    panels: hasEnsemble ? (scene.panels ?? (['logs'] as const)) : [],
  }
}

type View = ReturnType<typeof viewOf>

function storyRunOf(
  played: PlayedStory,
  view: View,
  recorder: Recorder,
  observer: StoryObserver,
  actions: Scene['actions'],
): RunData {
  const { base, now } = recorder
  const { steps, highlights, faults } = observer
  const { clients, servers } = hostsOf(played, view, observer)
  const hosts = [...clients, ...clientsOf(actions), ...servers]

  const start = steps[0]?.at ?? base
  const skipped = [...observer.skipped, [base, start] as const]
  const takeover = actions[0]?.at ?? Number.POSITIVE_INFINITY
  const isDrawn = (packet: Packet) => {
    if (observer.hiddenPackets.has(packet)) return false
    if (skipped.some(([from, to]) => packet.sent > from && packet.sent < to)) return false
    return packet.sent >= takeover ? isNotKeepAlive(packet) : view.shows(packet)
  }

  const stage = { hosts, steps, highlights, skipped, panels: view.panels }
  const run = runDataOf(recorder, isDrawn, stage, observer.messages)
  const { live, observers, transactions } = run

  // The small worlds of the full runs also try quorums that are not majorities.
  const voters = [{ at: base, hosts: steps.length > 0 ? servers : [] }]
  const ticks = view.panels.some((panel) => panel === 'sessions') ? (now - base) / TICK : 0

  return {
    ...run,
    ...(!live && { faults, voters }),
    title: played.story.title,
    rule: played.failure === null ? view.rule : '',
    failure: played.failure ?? '',
    paragraphs: run.paragraphs.filter(({ at }) => at >= start),
    captions: observer.captions.all,
    ticks: Array.from({ length: ticks }, (_, i) => base + (i + 1) * TICK),
    stories: [{ at: base, hosts, live, observers, transactions }],
    endless: actions.length > 0,
  }
}

/** The hosts on the stage: those that the view names, or else all that appear in the story. */
function hostsOf(played: PlayedStory, view: View, observer: StoryObserver) {
  const captioned = observer.captions.all.map(({ host }) => host)
  const mentioned = view.hosts.length > 0 ? view.hosts : [...played.hosts, ...captioned]
  const hosts = [...new Set(mentioned)]

  const isServer = (host: string) => /^s\d$/.test(host)
  return {
    servers: observer.sim?.servers.map(String) ?? hosts.filter(isServer),
    clients: hosts.filter((host) => !isServer(host)).slice(0, MAX_CLIENTS),
  }
}

/** The runs follow each other in time, so their lists are simply joined. */
function joined(runs: readonly RunData[]): RunData {
  const union = <T>(listOf: (run: RunData) => readonly T[]) => [...new Set(runs.flatMap(listOf))]
  const live = runs.some((run) => run.live)

  return {
    ...runs.at(-1)!,
    packets: union((run) => run.packets).map((packet, id) => ({ ...packet, id })),
    hosts: union((run) => run.hosts),
    observers: union((run) => run.observers),
    panels: union((run) => run.panels),
    stories: union((run) => run.stories),
    snapshots: union((run) => run.snapshots),
    paragraphs: union((run) => run.paragraphs),
    violations: union((run) => run.violations),
    faults: union((run) => run.faults),
    steps: union((run) => run.steps),
    highlights: union((run) => run.highlights),
    votes: union((run) => run.votes),
    entries: union((run) => run.entries),
    voters: union((run) => run.voters),
    beliefs: union((run) => run.beliefs),
    captions: union((run) => run.captions),
    contents: union((run) => run.contents),
    skipped: union((run) => run.skipped),
    ticks: union((run) => run.ticks),
    failure: runs.find(({ failure }) => failure !== '')?.failure ?? '',
    live,
    canAct: live,
  }
}
