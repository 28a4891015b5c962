/** Runs a scene from its seed and records it. */
import {
  type Millis,
  type TraceRecord,
  traceHeaderToJson,
  traceRecordToJson,
} from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  type Action,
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
  runEnsemble,
  searchOptions,
  variedOptions,
} from '../../src/simulator/index.ts'
import { bugOf, findStories, RIGHT_SERVER, serverOf } from '../scenes/index.ts'
import { recordStories } from './record-stories.ts'
import { Recorder } from './recorder.ts'
import { isNotKeepAlive, type Recorded, runDataOf } from './run-data-of.ts'
import { AddressError, clientsOf, endOf, type Scene, takeoverOf } from './scene.ts'
import { chooseServers } from './yours.ts'

/** Interrupts a run of the simulator when the reader's first action is due. */
class TakenOver extends Error {}

/** The notes that the sandbox and the simulator's runs narrate. */
const NOTES = new Set([
  'recovered',
  'elected',
  'discovery',
  'epoch-proposed',
  'epoch-accepted',
  'epoch-known',
  'learner-ahead',
  'overtaken',
  'histories-checked',
  'sync-decided',
  'trunc-received',
  'snap-received',
  'log-truncated',
  'history-durable',
  'leader-serves',
  'learner-serves',
  'proposed',
  'committed',
])
/** When the sandbox's theatre first sells a seat, and how often. */
const SALES = { first: 1200, every: 500 }
const BUYERS = ['Ada', 'Ben', 'Cleo', 'Dan', 'Eve', 'Finn', 'Gil', 'Hana']

/**
 * Records a scene to its end. The sandbox, and any scene in which the reader has acted, has no end
 * and runs until `until`.
 * @param halt stops any scene at this time
 */
export async function record(scene: Scene, until: Millis, halt?: Millis): Promise<Recorded> {
  chooseServers(scene.yours)
  const playlist = await findStories(scene)
  if (playlist !== undefined) return recordStories(playlist, scene, until, halt)
  const exhibit = MUSEUM.find(({ name }) => name === scene.play)
  if (exhibit !== undefined) return recordExhibit(exhibit, scene, until, halt)
  if (scene.play === 'storm') return recordStorm(scene, until, halt)
  if (scene.play === 'ensemble') return recordSandbox(scene, until, halt)
  throw new AddressError(`play=${scene.play}: the lab does not know this scene`)
}

/** An exhibit without a directed scene: the run in which the simulator found its bug. */
async function recordExhibit(
  exhibit: Exhibit,
  scene: Scene,
  until: Millis,
  halt?: Millis,
): Promise<Recorded> {
  const { default: found } = (await import('../../src/simulator/museum/found.json')) as {
    default: Readonly<Record<string, Finding>>
  }
  const finding = found[exhibit.name]
  if (finding === undefined)
    throw new AddressError(`play=${scene.play}: the museum does not know a run that shows this bug`)

  const { clients, pace, duration, faults } = finding.small
  const options = { ...searchOptions(exhibit, BigInt(finding.seed)), clients, pace, duration }
  const simulation = { options, createServer: serverOf(exhibit, scene), faults }
  const { run, ...rest } = await recordSimulation(simulation, scene, until, halt)
  return { ...rest, run: { ...run, bug: bugOf(exhibit), endings: RIGHT_SERVER } }
}

/** Five seconds with all kinds of faults. The seed also decides the size of the ensemble. */
function recordStorm(scene: Scene, until: Millis, halt?: Millis): Promise<Recorded> {
  // A move brings its own client, for which the stage has no place.
  const faults = { kinds: FAULT_KINDS.filter((kind) => kind !== 'move'), interval: 1000 }
  const options = variedOptions(scene.seed, { duration: 5000, faults })
  return recordSimulation({ options, createServer: createPeer }, scene, until, halt)
}

/** A run of the simulator from its start to the verdicts. */
interface Simulation {
  readonly options: EnsembleOptions
  readonly createServer: CreateServer
  /** By default, the seed decides the faults. */
  readonly faults?: readonly Fault[]
}

async function recordSimulation(
  { options, createServer, faults }: Simulation,
  scene: Scene,
  until: Millis,
  halt?: Millis,
): Promise<Recorded> {
  const recorder = new Recorder({ notes: NOTES })
  const lines = [traceHeaderToJson(options.seed, { ...options })]
  const takeover = takeoverOf(scene, halt)
  const onOpen = (ensemble: Ensemble) => {
    recorder.opened(ensemble)
    if (takeover === undefined) return
    ensemble.world.plan(takeover, () => {
      throw new TakenOver()
    })
  }
  const onStep = tracing(recorder, lines)

  let result: ReturnType<typeof runEnsemble> | undefined
  try {
    result = runEnsemble(options, createServer, { ...(faults && { faults }), onOpen, onStep })
  } catch (error) {
    if (!(error instanceof TakenOver)) throw error
    await recorder.perform(scene.actions, halt ?? until)
  }

  for (const { checker, outcome, sentence, evidence } of result?.verdicts ?? []) {
    if (outcome !== 'violated' || recorder.camera.broken.some((one) => one.checker === checker))
      continue
    recorder.camera.broken.push({ at: recorder.now, checker, sentence, evidence })
  }
  for (const fault of result?.faults ?? faults ?? []) recorder.fault(fault.at, formatFault(fault))

  const hosts = [
    ...namesOf('c', options.clients),
    ...namesOf('s', options.servers + options.observers),
  ]
  return {
    recorder,
    run: runDataOf(recorder, isNotKeepAlive, { hosts }),
    trace: () => `${lines.join('\n')}\n`,
  }
}

/** The sandbox: a theatre sells seats for ever, and the reader injects faults. */
async function recordSandbox(scene: Scene, until: Millis, halt?: Millis): Promise<Recorded> {
  const end = halt ?? endOf(scene, until)
  const servers = scene.servers || 5
  const options = ensembleOptions(scene.seed, {
    servers,
    observers: 1,
    clients: 0,
    sessionTimeout: 4000,
  })
  const ensemble = new Ensemble(options, createPeer)

  const recorder = new Recorder({ notes: NOTES })
  const lines = [traceHeaderToJson(scene.seed, { ...options })]
  recorder.opened(ensemble)
  ensemble.world.onStep = tracing(recorder, lines)

  const starts = namesOf('s', servers).map(
    (server, i): Action => ({ at: 10 * i, do: 'start', server }),
  )
  const planned = [...starts, ...salesUntil(end)]
  await recorder.perform(scene.actions, end, planned)

  const run = runDataOf(recorder, isNotKeepAlive, {
    hosts: [...clientsOf([...planned, ...scene.actions]), ...namesOf('s', servers + 1)],
    endless: true,
    counts: [5, 3, 7],
  })
  return { recorder, run, trace: () => `${lines.join('\n')}\n` }
}

function tracing(recorder: Recorder, lines: string[]): (step: TraceRecord) => void {
  return (step) => {
    lines.push(traceRecordToJson(step))
    recorder.recorded(step)
  }
}

function salesUntil(end: Millis): Action[] {
  const count = Math.ceil((end - SALES.first) / SALES.every)
  return Array.from({ length: Math.max(0, count) }, (_, i) => ({
    at: SALES.first + i * SALES.every,
    do: 'create',
    client: 'theatre',
    path: `/seat-${i + 1}`,
    data: BUYERS[i % BUYERS.length] as string,
  }))
}

function namesOf(letter: string, count: number): string[] {
  return Array.from({ length: count }, (_, i) => `${letter}${i + 1}`)
}
