/** Draws the options of a run from its seed. Varied worlds find more bugs than identical ones. */
import { Prng } from '../kernel/index.ts'
import { type EnsembleOptions, ensembleOptions } from './ensemble.ts'
import { CATCHING_UP, EXPIRING, JOINING, SNAPSHOTTING } from './faults/benign.ts'
import { WORSE_FAULT_KINDS } from './faults/fault.ts'
import { IDLE, LONG_RUN, REBUILT, RESTORING, SHORT_OF_MEMORY } from './faults/special-worlds.ts'
import { LOAD_FEATURES } from './workload/contended-requests.ts'
import { CLIENT_LIBRARIES } from './workload/habits.ts'

/**
 * Draws every option that `fixed` does not set. Limits are low, so that runs exceed all of them.
 */
export function variedOptions(
  seed: bigint,
  fixed: Partial<Omit<EnsembleOptions, 'seed'>>,
): EnsembleOptions {
  const random = new Prng(seed ^ 0x0b7a_1e5n)
  const delayMax = random.pick([1, 2, 5, 20, 50])
  const syncMax = random.pick([1, 5, 20, 60])
  const settings = {
    snapCount: random.pick([8, 20, 50, 200, 100_000]),
    commitLogCount: random.pick([2, 5, 20, 100]),
    snapshotSizeFactor: random.pick([-1, 0, 0, 0.33]),
    preAllocSize: random.pick([1024, 4096, 65_536]),
  }

  const usual = ensembleOptions(seed)
  return {
    ...usual,
    network: {
      ...usual.network,
      delayMax,
      jitterMax: delayMax / 2,
      splitShare: random.pick([0, 0.05, 0.5]),
    },
    disk: { ...usual.disk, syncMax },
    clock: { driftMax: random.pick([0, 0.001, 0.02]), skewMax: random.pick([0, 5000, 3_600_000]) },
    schedulingMax: random.pick([0.05, 0.2, 5]),
    pace: { thinkMax: random.pick([0, 10, 50]), restMax: random.pick([5000, 10_000, 20_000]) },
    depthMax: random.pick([1, 4, 16]),
    ...fixed,
    settings: { ...settings, ...fixed.settings },
  }
}

/**
 * Draws the options of a worse world. Most of these add hanging disks, holes in files, damaged
 * files and SIGTERM to the requested faults. One in four has only benign faults and a heavy load,
 * to check that the ensemble stays responsive. Some have restores, little memory, hardly any
 * writes, or an operator who replaces the data. A few last much longer.
 */
export function worseOptions(
  seed: bigint,
  fixed: Partial<Omit<EnsembleOptions, 'seed'>>,
): EnsembleOptions {
  const random = new Prng(seed ^ 0x3a_0e5en)
  const options = variedOptions(seed, fixed)
  const { disk, faults, settings } = options
  if (faults.kinds.length === 0) return options

  if (random.below(4) === 0) {
    const gentle = random.pick([JOINING, EXPIRING, SNAPSHOTTING, CATCHING_UP])
    return {
      ...options,
      ...gentle,
      servers: 3,
      observers: 0,
      settings: { ...settings, ...('settings' in gentle ? gentle.settings : {}) },
    }
  }

  const percentile = new Prng(seed ^ 0x5bec_1a1n).below(100)
  if (percentile < 8) return { ...options, ...RESTORING }
  if (percentile < 14) {
    return {
      ...options,
      ...SHORT_OF_MEMORY,
      settings: { ...SHORT_OF_MEMORY.settings, ...settings },
    }
  }
  if (percentile < 24) return { ...options, ...IDLE }
  if (percentile < 30) return { ...options, ...REBUILT }

  const kinds = [...faults.kinds, ...WORSE_FAULT_KINDS]
  const holes = random.pick([0, 0.5])
  return {
    ...options,
    duration: options.duration * (percentile === 99 ? LONG_RUN : 1),
    faults: { ...faults, kinds },
    disk: { ...disk, holes },
    dataMax: random.pick([0, 0, 12_000]),
    settings: { ...random.pick([{}, { backlogLimit: 4000 }]), ...settings },
  }
}

/**
 * Gives a world clients that contend, with the habits of several libraries. The seed decides which
 * features they use, and whether they mostly read.
 */
export function withVariedClients(options: EnsembleOptions): EnsembleOptions {
  const random = new Prng(options.seed ^ 0xc0_47e4dn)
  // A world with reconfigurations runs with `skipACL`.
  const usable = LOAD_FEATURES.filter(
    (feature) => feature !== 'acls' || !options.faults.kinds.includes('reconfig'),
  )
  const features = usable.filter(() => random.below(2) === 0)
  const mostlyReads = random.below(6) === 0

  // A slow snapshot spans a burst of writes, so a restart replays writes that it already holds.
  const isSlow = random.below(2) === 0 && !options.faults.gentle

  return {
    ...options,
    disk: isSlow ? { ...options.disk, snapshotDelay: 300 } : options.disk,
    libraries: CLIENT_LIBRARIES,
    contention: { features, mostlyReads },
    // The end of a session is a write, so the readers' sessions must survive the elections.
    sessionTimeout: mostlyReads ? 20_000 : options.sessionTimeout,
    settings: { containerCheckInterval: 500, ...options.settings },
  }
}
