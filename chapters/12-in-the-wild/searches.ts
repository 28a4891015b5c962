/** Runs each system with a crash and a pause at each request, and again with each mistake. */

import { attempt, type ProgramFault, type Simulator } from '../../src/simulator/index.ts'
import { runtime } from '../support/runtime.ts'
import { plainStory, type Story } from '../support/story.ts'
import * as dubbo from './dubbo.ts'
import * as hbase from './hbase.ts'
import * as hdfs from './hdfs.ts'
import * as kafka from './kafka.ts'
import * as mistakes from './mistakes.ts'
import type { Outcome } from './programs.ts'

/** Twice the session timeout, in ms. */
const PAUSE = 4000

export const searches = [
  search('HDFS', 'nn2', hdfs.script, {
    'the old one is not stopped': mistakes.withoutFencing,
    'breadcrumb is ephemeral': mistakes.withEphemeralBreadcrumb,
    'breadcrumb comes last': mistakes.withBreadcrumbLast,
  }),
  search('HBASE', 'm1', hbase.script, {
    'log is not renamed': mistakes.MasterWithoutRenaming,
    'new master does not look back': mistakes.MasterWithoutLookingBack,
  }),
  search('KAFKA', 'b2', kafka.script, { 'brokers ignore the epoch': mistakes.BrokerWithoutEpoch }),
  search('DUBBO', 'p1', dubbo.script, {
    'znodes are persistent': { ...dubbo.RULES, mode: 'PERSISTENT' },
    'no second registration': { ...dubbo.RULES, again: false },
    'watch is set once': { ...dubbo.RULES, watchesOn: false },
  }),
]

/** @param script plays the correct program, unless it is given a variant */
function search<Variant>(
  system: string,
  program: string,
  script: (sim: Simulator, variant?: Variant) => Promise<Outcome>,
  variants: Record<string, NoInfer<Variant>>,
): Story {
  const title = `${system}: ${program} fails at each of its requests`
  return plainStory(title, async ({ seed, table, remark }) => {
    const right = await eachFault(seed, program, script)
    table([['request', 'fault', 'in the end'], ...right.map(({ at, text }) => [...at, text])])

    const rows = [['mistake', 'bad runs', 'for example']]
    for (const [mistake, variant] of Object.entries(variants)) {
      const runs = await eachFault(seed, program, (sim) => script(sim, variant))
      const wrong = runs.filter(({ holds }) => !holds)
      rows.push([mistake, `${wrong.length} of ${runs.length}`, wrong[0]?.text ?? ''])
    }
    remark('With one line changed:')
    table(rows)
  })
}

/** Unlike `withEachFault`, this goes on after a wrong outcome, so that the tables can count. */
async function eachFault(
  seed: bigint,
  program: string,
  script: (sim: Simulator) => Promise<Outcome>,
) {
  const runs: (Outcome & { at: string[] })[] = []
  const play = async (at: string[], faults: ProgramFault[]) => {
    const recorded = async (sim: Simulator) => runs.push({ at, ...(await script(sim)) })
    // One server is enough, because the faults hit only its clients.
    const { failure, requests } = await attempt(runtime, recorded, { servers: 1 }, { seed, faults })
    if (failure !== null) throw failure.error
    return requests.filter((request) => request.program === program)
  }
  for (const { number, record } of await play(['(no fault)', ''], [])) {
    const { path = '' } = record.parts?.at(-1) ?? record
    const request = `${record.op.replace(/2$/, '')} ${path}`.trim()
    for (const name of ['crash', 'pause'] as const)
      await play([request, name], [{ name, program, request: number, ms: PAUSE }])
  }
  return runs
}
