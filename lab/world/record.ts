/**
 * Plays a scene from its seed and records it: a chapter's story, an exhibit of the museum, or the
 * stage of one's own.
 */
import { traceHook } from '../../chapters/support/trace-hook.ts'
import {
  type Millis,
  type TraceRecord,
  traceHeaderToJson,
  traceRecordToJson,
  type Zxid,
} from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  type Action,
  allCheckers,
  type CreateServer,
  Ensemble,
  type EnsembleOptions,
  type Exhibit,
  ensembleOptions,
  FAULT_KINDS,
  type Fault,
  type Finding,
  formatFault,
  MUSEUM,
  type Packet,
  Player,
  runEnsemble,
  type ServerSnapshot,
  searchOptions,
  type Violation,
  variedOptions,
  withBug,
} from '../../src/simulator/index.ts'
import type { ChapterOptions } from '../stand-ins/options.ts'
import { performed } from '../stand-ins/run-demo.ts'
import { LESSON_DOORS, LESSON_SERVERS, LESSONS, type Lesson } from './lessons.ts'
import { describeAction, type Paragraph } from './narration.ts'
import { Recorder, TakenOver } from './recorder.ts'
import { AddressError, type Scene } from './scene.ts'
import { chooseServers } from './yours.ts'

/** Everything that the page shows of a run. */
export interface RunData {
  readonly hosts: readonly string[]
  readonly packets: readonly Packet[]
  readonly pictures: readonly ServerSnapshot[]
  readonly paragraphs: readonly Paragraph[]
  readonly broken: readonly Violation[]
  readonly transactions: ReadonlyMap<Zxid, string>
  readonly cuts: Recorder['cuts']
  readonly until: Millis
  /** Whether `at` counts milliseconds; otherwise steps. */
  readonly timed: boolean
  /** Whether there are servers that one can do something to. */
  readonly live: boolean
  /** Whether it goes on for as long as somebody looks. */
  readonly endless: boolean
  /** Where a story begins to be worth watching. */
  readonly opening: Millis
  /** Where the show waits, for there is something to read. */
  readonly pauses: readonly Millis[]
  /** Servers that follow without a vote. */
  readonly observers: readonly string[]
  /** What there is to say about this run; empty: what the catalogue says. */
  readonly about: string
  /** Other endings that the scene offers. */
  readonly endings: Readonly<Record<string, string>>
  /** The numbers of servers that the scene offers, the usual one first. */
  readonly counts: readonly number[]
}

export interface Recorded {
  readonly run: RunData
  readonly recorder: Recorder
}

type Offer = Pick<RunData, 'hosts' | 'endless' | 'endings' | 'counts' | 'about'> &
  Partial<Pick<RunData, 'opening' | 'observers' | 'pauses'>>

/** Packets that only keep something alive. */
const KEEP_ALIVES = new Set(['PING', 'ping', 'INITIAL'])
/** What machines say of themselves on a stage without a director. */
const NOTES = new Set([
  ...[
    'recovered',
    'elected',
    'discovery',
    'epoch-proposed',
    'epoch-accepted',
    'epoch-known',
    'learner-ahead',
    'overtaken',
    'histories-checked',
  ],
  ...[
    'sync-decided',
    'trunc-received',
    'snap-received',
    'log-truncated',
    'history-durable',
    'leader-serves',
    'learner-serves',
    'proposed',
    'committed',
  ],
])
/** Of these, what a lesson needs. */
const LESSON_NOTES = new Set([
  'elected',
  'leader-serves',
  'recovered',
  'sync-decided',
  'trunc-received',
  'snap-received',
  'log-truncated',
  'proposed',
  'committed',
])
/** How long one stays to see what comes of one's last action. */
const AFTERMATH: Millis = 6000
/** How often the theatre sells a seat, and the first time. */
const SALES = { first: 1200, every: 500 }
const BUYERS = ['Ada', 'Ben', 'Cleo', 'Dan', 'Eve', 'Finn', 'Gil', 'Hana']

const CHAPTERS: Readonly<Record<string, () => Promise<unknown>>> = {
  '00': () => import('../../chapters/00-first-steps.ts'),
  '01': () => import('../../chapters/01-quorums.ts'),
  '02': () => import('../../chapters/02-paxos.ts'),
  '03': () => import('../../chapters/03-election.ts'),
  '04': () => import('../../chapters/04-zab.ts'),
  '05': () => import('../../chapters/05-znodes.ts'),
  '06': () => import('../../chapters/06-sessions.ts'),
  '07': () => import('../../chapters/07-watches.ts'),
  '08': () => import('../../chapters/08-storage.ts'),
  '09': () => import('../../chapters/09-recipes.ts'),
  '10': () => import('../../chapters/10-ensemble.ts'),
  '11': () => import('../../chapters/11-operations.ts'),
  '12': () => import('../../chapters/12-in-the-wild.ts'),
  '13': () => import('../../chapters/13-claims.ts'),
}

/**
 * Plays a scene. A stage of one's own goes on until `until`, the others to their end, or for as
 * long if the reader has interfered.
 * @param halt where everything stops, if not there
 */
export async function record(scene: Scene, until: Millis, halt?: Millis): Promise<Recorded> {
  chooseServers(scene.yours)
  if (Object.hasOwn(CHAPTERS, scene.play)) return recordChapter(scene, until, halt)
  const exhibit = MUSEUM.find(({ name }) => name === scene.play)
  if (exhibit !== undefined) return recordExhibit(exhibit, scene, until, halt)
  if (scene.play === 'storm') return recordStorm(scene, until, halt)
  if (scene.play === 'ensemble') return recordEnsemble(scene, until, halt)
  const lesson = LESSONS.find(({ play }) => play === scene.play)
  if (lesson !== undefined) return recordLesson(lesson, scene, until, halt)
  throw new AddressError(`play=${scene.play}: the lab does not know this scene`)
}

async function recordChapter(scene: Scene, until: Millis, halt?: Millis): Promise<Recorded> {
  await CHAPTERS[scene.play]?.()
  const found = performed.find(({ options }) => options.chapter.startsWith(scene.play))
  if (found === undefined) throw new AddressError(`play=${scene.play}: this chapter plays nothing`)
  const { chapter, options } = found
  const { endings, counts } = options
  const chosen = {
    ...options,
    seed: scene.seed,
    servers: scene.servers || options.servers,
    ...endingOf(scene),
  }
  const telling = chapter.telling(chosen)
  const recorder = new Recorder(telling, scene.actions, allCheckers, halt)
  traceHook.by = recorder
  try {
    const lines = await directed(recorder, until, () => chapter.play(chosen))
    // The first line says how to repeat the run.
    recorder.lines.unshift(lines?.[0] ?? '')
  } finally {
    traceHook.by = null
  }
  // A chapter that only counts names no hosts: then its ensemble is on the stage.
  const { members = [] } = recorder.open?.ensemble ?? {}
  const [hosts, tells] =
    telling.hosts.length > 0
      ? [telling.hosts, telling.tells]
      : [members.map(({ name }) => name), isShown]
  return {
    recorder,
    run: runDataOf(recorder, tells, { hosts, endless: false, endings, counts, about: '' }),
  }
}

/** A number names something that the chapter has many of, a word another ending. */
function endingOf({ variant }: Scene): Pick<ChapterOptions, 'argument' | 'variants'> {
  const isNumber = /^\d+$/.test(variant)
  return {
    argument: isNumber ? variant : null,
    variants: new Set(isNumber || variant === '' ? [] : [variant]),
  }
}

/** Lets a director work until the reader takes over. */
async function directed<T>(
  recorder: Recorder,
  until: Millis,
  direct: () => T | Promise<T>,
): Promise<T | null> {
  try {
    return await direct()
  } catch (error) {
    if (!(error instanceof TakenOver)) throw error
    await recorder.continueWithActions(until)
    return null
  }
}

async function recordExhibit(
  exhibit: Exhibit,
  scene: Scene,
  until: Millis,
  halt?: Millis,
): Promise<Recorded> {
  const { default: found } = (await import('../../test/museum/found.json')) as {
    default: Readonly<Record<string, Finding>>
  }
  const finding = found[exhibit.name]
  if (finding === undefined)
    throw new AddressError(`play=${scene.play}: the museum does not know a run that shows this bug`)
  const { clients, pace, duration, faults } = finding.small
  const options = { ...searchOptions(exhibit, BigInt(finding.seed)), clients, pace, duration }
  const createServer = scene.variant === 'right' ? createPeer : withBug(exhibit)
  const ticket = exhibit.ticket === null ? '' : ` It happened to ZooKeeper: ${exhibit.ticket}.`
  const about = `${exhibit.story}${ticket}`
  return recordRun(
    { options, createServer, faults, endings: { right: 'the right server' }, about },
    scene,
    until,
    halt,
  )
}

/** A few seconds in which everything that can go wrong does; the seed draws the world too. */
function recordStorm(scene: Scene, until: Millis, halt?: Millis): Promise<Recorded> {
  const options = variedOptions(scene.seed, {
    duration: 5000,
    faults: { kinds: FAULT_KINDS, interval: 1000 },
  })
  return recordRun(
    { options, createServer: createPeer, endings: {}, about: '' },
    scene,
    until,
    halt,
  )
}

/** A run of the simulator from its start to the verdicts. */
interface Run extends Pick<RunData, 'endings' | 'about'> {
  readonly options: EnsembleOptions
  readonly createServer: CreateServer
  /** Those that the seed draws, unless given. */
  readonly faults?: readonly Fault[]
}

async function recordRun(
  { options, createServer, faults, endings, about }: Run,
  scene: Scene,
  until: Millis,
  halt?: Millis,
): Promise<Recorded> {
  const recorder = new Recorder({ notes: NOTES }, scene.actions, allCheckers, halt)
  const onOpen = (ensemble: Ensemble) =>
    recorder.opened(recorder, ensemble, 0, (at) => ensemble.world.runUntil(at))
  const onStep = (step: TraceRecord) => recorder.recorded(recorder, step, traceRecordToJson(step))
  const result = await directed(recorder, until, () =>
    runEnsemble(options, createServer, { ...(faults && { faults }), onOpen, onStep }),
  )
  for (const { checker, outcome, sentence, evidence } of result?.verdicts ?? []) {
    if (outcome !== 'violated' || recorder.camera.broken.some((one) => one.checker === checker))
      continue
    recorder.camera.broken.push({ at: recorder.now, checker, sentence, evidence })
  }
  for (const fault of result?.faults ?? faults ?? [])
    recorder.paragraphs.push({
      at: fault.at,
      kind: 'fault',
      host: '',
      name: '',
      text: formatFault(fault),
    })
  recorder.paragraphs.sort((a, b) => a.at - b.at)
  recorder.lines.unshift(traceHeaderToJson(options.seed, { ...options }))
  const hosts = [
    ...namesOf('c', options.clients),
    ...namesOf('s', options.servers + options.observers),
  ]
  return {
    recorder,
    run: runDataOf(recorder, isShown, { hosts, endless: false, endings, counts: [], about }),
  }
}

/** A stage of one's own: the theatre sells, and the reader does what he or she likes. */
function recordEnsemble(scene: Scene, until: Millis, halt?: Millis): Promise<Recorded> {
  const last = scene.actions.at(-1)
  const end = halt ?? Math.max(until, last === undefined ? 0 : last.at + AFTERMATH)
  const stage = {
    servers: scene.servers || 5,
    observers: 1,
    notes: NOTES,
    endless: true,
    counts: [5, 3, 7],
  }
  return recordStage(stage, salesUntil(end), scene, end)
}

/** A lesson goes as it is written, until the reader interferes. */
async function recordLesson(
  { script, remarks, until: ends }: Lesson,
  scene: Scene,
  until: Millis,
  halt?: Millis,
): Promise<Recorded> {
  const [first] = scene.actions
  const last = scene.actions.at(-1)
  const end = halt ?? (last === undefined ? ends : Math.max(until, last.at + AFTERMATH))
  const isLeft = ({ at }: { readonly at: Millis }) => first === undefined || at <= first.at
  const stage = {
    servers: LESSON_SERVERS,
    observers: 0,
    notes: LESSON_NOTES,
    known: LESSON_DOORS,
    endless: first !== undefined,
    counts: [],
    opening: remarks[0]?.[0] ?? 0,
    pauses: remarks.map(([at]) => at),
  }
  const recorded = await recordStage(stage, script.filter(isLeft), scene, end)
  const { paragraphs } = recorded.recorder
  // How the servers came to be there is another story.
  paragraphs.splice(0, paragraphs.filter(({ at }) => at < (remarks[0]?.[0] ?? 0)).length)
  for (const [at, text] of remarks)
    if (at <= end && isLeft({ at }))
      paragraphs.push({ at, kind: 'aside', host: '', name: '', text })
  paragraphs.sort((a, b) => a.at - b.at)
  return recorded
}

interface Stage
  extends Pick<RunData, 'endless' | 'counts'>,
    Partial<Pick<RunData, 'opening' | 'pauses'>> {
  readonly servers: number
  readonly observers: number
  readonly notes: ReadonlySet<string>
  /** The servers that the clients know; without them all. */
  readonly known?: readonly string[]
}

async function recordStage(
  { servers, observers, notes, known, ...offer }: Stage,
  script: readonly Action[],
  scene: Scene,
  end: Millis,
): Promise<Recorded> {
  const options = ensembleOptions(scene.seed, {
    servers,
    observers,
    clients: 0,
    sessionTimeout: 4000,
  })
  const ensemble = new Ensemble(options, createPeer)
  const recorder = new Recorder({ notes }, [], allCheckers)
  recorder.lines.push(traceHeaderToJson(scene.seed, { ...options }))
  recorder.opened(recorder, ensemble, 0, (at) => ensemble.world.runUntil(at))
  ensemble.world.onStep = (step) => recorder.recorded(recorder, step, traceRecordToJson(step))
  const starts = namesOf('s', servers).map(
    (server, i): Action => ({ at: 10 * i, do: 'start', server }),
  )
  const onSaid = (client: string, text: string) => recorder.said(client, text)
  const actions = [...starts, ...script, ...scene.actions]
  await new Player(ensemble, actions, { ...(known && { known }), onSaid }).runUntil(end)
  recorder.now = end
  for (const { at, ...action } of script)
    if (action.do === 'cut' || action.do === 'mend')
      recorder.cuts.push({ at, from: action.from, to: action.to, ends: action.do === 'mend' })
  for (const action of scene.actions)
    recorder.paragraphs.push({
      at: action.at,
      kind: 'fault',
      host: '',
      name: '',
      text: describeAction(action),
    })
  recorder.paragraphs.sort((a, b) => a.at - b.at)
  const clients = [
    ...new Set(actions.flatMap((action) => ('client' in action ? [action.client] : []))),
  ]
  const hosts = [...clients, ...namesOf('s', servers + observers)]
  return {
    recorder,
    run: runDataOf(recorder, isShown, {
      hosts,
      observers: hosts.slice(hosts.length - observers),
      endings: {},
      about: '',
      ...offer,
    }),
  }
}

/** What the application does all evening, as data. */
function salesUntil(end: Millis): Action[] {
  const count = Math.ceil((end - SALES.first) / SALES.every)
  return Array.from({ length: Math.max(0, count) }, (_, i) => {
    const data = BUYERS[i % BUYERS.length] as string
    return {
      at: SALES.first + i * SALES.every,
      do: 'create',
      client: 'theatre',
      path: `/seat-${i + 1}`,
      data,
    }
  })
}

function isShown({ name }: Pick<Packet, 'name'>): boolean {
  return !KEEP_ALIVES.has(name)
}

function runDataOf(recorder: Recorder, tells: (packet: Packet) => boolean, offer: Offer): RunData {
  const { camera, messages, paragraphs, cuts, now, open } = recorder
  const hosts = new Set(offer.hosts)
  const packets = [...camera.packets, ...messages].filter(
    (packet) =>
      hosts.has(packet.from) &&
      hosts.has(packet.to) &&
      tells(packet) &&
      !recorder.isOmitted(packet.sent),
  )
  const { pictures, broken, transactions } = camera
  const live = open !== null
  const usual = { opening: 0, observers: [], pauses: [] }
  return {
    ...usual,
    ...offer,
    packets: packets.toSorted((a, b) => a.sent - b.sent),
    pictures,
    paragraphs,
    broken,
    transactions,
    cuts,
    until: now,
    timed: live,
    live,
  }
}

function namesOf(letter: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${letter}${i + 1}`)
}
