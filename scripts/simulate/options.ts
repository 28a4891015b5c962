/** The options of `npm run simulate`. */
import { z } from 'zod'
import { Prng } from '../../src/kernel/index.ts'
import {
  type EnsembleOptions,
  EXTRA_FAULT_KINDS,
  FAULT_KINDS,
  type FaultKind,
  LONG_RUN,
  variedOptions,
  withVariedClients,
  worseOptions,
} from '../../src/simulator/index.ts'

/** The command that the user typed. `npm run learn -- swap` sets it. */
export const CALLED = process.env['ZK_CALLED'] ?? 'npm run simulate --'
/** True if a learner's files replace some of the server's. */
export const hasSwaps = process.env['ZK_CALLED'] !== undefined

/** Each job is a process with a few hundred megabytes. */
const MOST_JOBS = 256

const count = z.coerce.number().int().min(0)
const atLeastOne = z.coerce.number().int().min(1)

export const Options = z.object({
  seeds: atLeastOne.optional(),
  for: z.coerce.number().positive().optional(),
  jobs: atLeastOne.max(MOST_JOBS).optional(),
  from: z.coerce.bigint().optional(),
  seed: z.coerce.bigint().optional(),
  replay: z.string().optional(),
  scenario: z.string().optional(),
  servers: atLeastOne.default(3),
  observers: count.default(0),
  clients: count.default(3),
  minutes: z.coerce.number().positive().default(1),
  faults: z.string().default('all').transform(faultKinds),
  interval: atLeastOne.default(4000),
  lie: count.default(0),
  worse: z.boolean().default(false),
  verbose: z.boolean().default(false),
  trace: z.string().optional(),
  diagram: z.string().optional(),
  state: z.string().optional(),
  out: z.string().default('data/simulate'),
  keepGoing: z.boolean().default(false),
  picture: z.boolean().default(true),
})
export type Options = z.infer<typeof Options>

/** The CPU time that one run may take, in ms: about ten times the usual. */
export function allowanceOf({ minutes, servers, observers, worse }: Options): number {
  const longest = minutes * (worse ? LONG_RUN : 1)
  return 20_000 * Math.max(1, longest) * Math.max(1, (servers + observers) / 3)
}

/** The world of one seed. */
export function worldOf(
  { servers, observers, clients, minutes, faults, interval, lie, worse }: Options,
  seed: bigint,
): EnsembleOptions {
  const fixed = {
    servers,
    observers,
    clients,
    duration: minutes * 60_000,
    faults: { kinds: faults, interval },
  }
  const options = worse ? worseOptions(seed, fixed) : variedOptions(seed, fixed)

  // Most trees are small, so snapshot chunks are small too. Otherwise every transfer would be a
  // single chunk, and nothing could happen in the middle of it.
  const snapshotChunkLength =
    options.planted === null ? new Prng(seed ^ 0x0b17_5n).pick([100, 1000, 100_000]) : 100_000
  // On a real server, a snapshot may be due right after a start. Only `--worse` models this,
  // because the chapters quote the ordinary runs.
  const settings = {
    snapshotChunkLength,
    ...(worse && { countsReplayed: true }),
    ...options.settings,
  }
  return withVariedClients({ ...options, disk: { ...options.disk, lieFor: lie }, settings })
}

/** The command that reruns this seed, with only the options that differ from the defaults. */
export function commandOf(options: Options, seed: bigint): string {
  const usual = Options.parse({})
  const knobs = (['servers', 'observers', 'clients', 'minutes', 'interval', 'lie'] as const).filter(
    (knob) => options[knob] !== usual[knob],
  )
  const words = knobs.map((knob) => `--${knob} ${options[knob]}`)
  if (options.faults.join() !== usual.faults.join())
    words.push(`--faults ${options.faults.join() || 'none'}`)
  if (options.worse) words.push('--worse')
  return [`${CALLED} --seed ${seed}`, ...words].join(' ')
}

function faultKinds(text: string, context: z.RefinementCtx): readonly FaultKind[] {
  if (text === 'none') return []
  const kinds = text.split(',').flatMap((kind) => (kind === 'all' ? FAULT_KINDS : kind))
  const all: readonly string[] = [...FAULT_KINDS, ...EXTRA_FAULT_KINDS]
  for (const kind of kinds) {
    if (!all.includes(kind)) {
      context.addIssue({
        code: 'custom',
        message: `there is no fault ‘${kind}’; there are ${all.join(', ')}`,
      })
    }
  }
  return kinds as FaultKind[]
}
