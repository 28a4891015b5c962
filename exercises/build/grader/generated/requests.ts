/**
 * Draws awkward requests, within what the pages state. A run uses only a few paths and values, so
 * that its clients keep meeting each other's znodes and watches.
 */
import { type Prng, utf8 } from '../../../../src/kernel/index.ts'
import type { ClientRequest } from '../../../../src/simulator/index.ts'
import { CreateMode, type SetWatches } from '../../../../src/wire/index.ts'
import { shuffled } from './generated.ts'

type TreeRequest = Exclude<ClientRequest, { kind: 'closeSession' }>

/** `gap`: if the order allows it, the request follows the last one after this many ms. */
export type RequestStep = TreeRequest & { readonly client: string; readonly gap?: number }

export type SessionStep = { readonly client: string } & (
  | { readonly kind: 'closeSession' | 'expire' | 'restart' }
  | {
      readonly kind: 'reconnect'
      readonly watches: Omit<SetWatches, 'relativeZxid'> | null
      /** The client's setWatches claims that it has not seen this many of the latest writes. */
      readonly missed: number
    }
)

/** Requests that are in flight together, or one event in the life of a session. */
type Batch = RequestStep[] | SessionStep
export type Step = RequestStep | SessionStep

export const CLIENTS = ['ada', 'ben', 'cy']
const STEPS = 160
const MAX_BATCH = 8

const PROPERTIES = ['__proto__', 'constructor', 'toString', 'valueOf']
const NAMES = ['0', '1e3', 'null', 'undefined', 'a b', 'a,b', 'a:b', '$&', '(a', 'a+', '..a', 'é票']
const SUFFIXES = ['0', '-', '.b', ' b']

/** The requests have the features of `stage`. Only a program with a disk can be restarted. */
export function drawSteps(random: Prng, stage: number, canRestart: boolean): Step[] {
  const chance = (percent: number) => random.below(100) < percent
  const [a, b] = shuffled(random, [random.pick(PROPERTIES), random.pick(NAMES)])
  const longer = `${a}${random.pick(SUFFIXES)}`
  const paths = [`/${a}`, `/${longer}`, `/${a}/${a}`, `/${a}/${longer}`, `/${a}/${longer}/${b}`]
  const queue = `/${b}`
  const prefix = `${queue}/${random.pick(['', 'n-', '7'])}`
  const bytes = (length: number) => Uint8Array.from({ length }, () => random.below(256))
  const values = [bytes(0), bytes(3), bytes(1500), Uint8Array.of(0), utf8('\ufeffé\r\n'), utf8('x')]

  let client = CLIENTS[0]!
  let path = paths[0]!
  const create = (where: string, isSequential = false): RequestStep => {
    const isEphemeral = stage >= 3 && where !== queue && chance(where === paths[0] ? 30 : 70)
    const kind = isEphemeral ? 'EPHEMERAL' : 'PERSISTENT'
    const mode = CreateMode[isSequential ? (`${kind}_SEQUENTIAL` as const) : kind]
    return { client, kind: 'create', path: where, data: random.pick(values), mode }
  }
  const version = () => (chance(70) ? -1 : random.below(3))
  const read = (): Step => {
    const kind = random.pick(['exists', 'getData', 'getChildren2'] as const)
    const where = kind === 'getChildren2' && chance(25) ? random.pick(['/', queue]) : path
    return { client, kind, path: where, watch: stage >= 4 && chance(75) }
  }
  const numbered = () => prefix + String(random.below(5)).padStart(10, '0')
  const reconnect = (): Step => {
    const mixed = shuffled(random, paths)
    const take = () => mixed.splice(0, random.below(3))
    const watches = { dataWatches: take(), childWatches: take(), existWatches: take() }
    const missed = random.below(8)
    return { client, kind: 'reconnect', watches: stage >= 4 ? watches : null, missed }
  }
  const weights: [number, () => Step][] = [
    [22, () => create(path)],
    [12, () => ({ client, kind: 'setData', path, data: random.pick(values), version: version() })],
    [18, () => ({ client, kind: 'delete', path, version: version() })],
    [stage >= 4 ? 45 : 25, read],
    [4, () => create(prefix, true)],
    [2, () => create(numbered())],
    [2, () => ({ client, kind: 'delete', path: numbered(), version: -1 })],
    [stage >= 3 ? 4 : 0, () => ({ client, kind: 'closeSession' })],
    [stage >= 3 ? 4 : 0, reconnect],
    [canRestart ? 1 : 0, () => ({ client, kind: 'restart' })],
  ]
  const choices = weights.flatMap(([weight, draw]) => Array.from({ length: weight }, () => draw))

  const steps: Step[] = [create(queue)]
  while (steps.length < STEPS) {
    if (chance(60)) client = random.pick(CLIENTS)
    if (chance(30)) path = random.pick(paths)
    steps.push({ ...random.pick(choices)(), ...(chance(40) && { gap: random.below(3) }) })
  }
  for (let children = random.pick([12, 12, 40, 110]); children > 0; children--) {
    steps.push({ ...create(`${queue}/m`, true), gap: 0 })
  }
  steps.push({ client, kind: 'getChildren2', path: queue })
  if (stage >= 3) steps.push({ client, kind: 'expire' })
  // These reads find a wrong tree even if the shrinking has dropped all other reads.
  for (path of [queue, ...paths]) steps.push({ client, kind: 'getData', path })
  return steps
}

export function changesTree({ kind }: TreeRequest): boolean {
  return kind === 'create' || kind === 'setData' || kind === 'delete'
}

/**
 * Requests overlap only if their order can be known: they come from one client, or all of them are
 * writes, whose zxids show the order.
 */
export function batchesOf(steps: readonly Step[]): Batch[] {
  const batches: Batch[] = []
  for (const step of steps) {
    const last = batches.at(-1)
    if (!('path' in step)) batches.push(step)
    else if (Array.isArray(last) && canJoin(last, step)) last.push(step)
    else batches.push([step])
  }
  return batches
}

function canJoin(batch: readonly RequestStep[], step: RequestStep): boolean {
  if (step.gap === undefined || batch.length === MAX_BATCH) return false
  return batch.every(({ client }) => client === step.client) || [...batch, step].every(changesTree)
}

export function formatSteps(steps: readonly Step[]): string[] {
  return batchesOf(steps).flatMap((batch) => {
    if (!Array.isArray(batch)) return formatSessionStep(batch)
    return batch.map(
      (step, i) => `${step.client}${i > 0 ? ', at once' : ''}: ${formatRequest(step)}`,
    )
  })
}

function formatSessionStep(step: SessionStep): string {
  if (step.kind === 'restart') return 'the server restarts, and its clients resume their sessions'
  if (step.kind === 'expire') return `${step.client} crashes, and its session expires`
  if (step.kind !== 'reconnect') return `${step.client}: closeSession`
  const lists = Object.entries(step.watches ?? {})
    .filter(([, paths]) => paths.length > 0)
    .map(([list, paths]) => `, ${list} ${JSON.stringify(paths)}`)
  return `${step.client} reconnects${lists.join('')}`
}

function formatRequest(request: TreeRequest): string {
  const mode = 'mode' in request ? request.mode : 0
  const parts = [
    `${request.kind} "${request.path}"`,
    mode & CreateMode.EPHEMERAL && 'ephemeral',
    mode & CreateMode.PERSISTENT_SEQUENTIAL && 'sequential',
    'data' in request && formatData(request.data),
    'version' in request && request.version !== -1 && `if version ${request.version}`,
    'watch' in request && request.watch && 'with a watch',
  ]
  return parts.filter(Boolean).join(', ')
}

export function formatData(data: Uint8Array): string {
  const hex = Array.from(data.subarray(0, 10), (byte) => byte.toString(16).padStart(2, '0'))
  return `bytes [${hex.join(' ')}${data.length > hex.length ? ` … ${data.length} in all` : ''}]`
}
