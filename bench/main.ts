/**
 * How fast the servers are: `npm run bench` measures this checkout, `-- --vs java` compares it with
 * Apache ZooKeeper, and `-- --vs <folder>` with another checkout. `-- --inside` measures parts of
 * the server without sockets and disks.
 */
import { appendFileSync, existsSync, writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { Command } from 'commander'
import { z } from 'zod'
import { checkedOptions, exitOnClosedOutput, withFiles } from '../tools/command-line.ts'
import { java, missing } from '../tools/oracle.ts'
import { Progress } from '../tools/progress.ts'
import { chartOf, type Part } from './chart.ts'
import { type Candidate, Comparison, type Plan } from './comparison.ts'
import { doubtsAbout, type Row } from './figures.ts'
import { RECOVERIES } from './recovery.ts'
import { tableOfFigures, tableOfRatios } from './table.ts'
import { WORKLOADS } from './workloads.ts'

/** How many servers there are of each kind. */
const SIZES = [1, 3]
const FULL = {
  starts: 3,
  rounds: 4,
  warmUp: { pass: 6000, passes: 24 },
  period: { warming: 250, counted: 1250 },
  znodes: 50_000,
}
const QUICK = {
  starts: 1,
  rounds: 2,
  warmUp: { pass: 700, passes: 1 },
  period: { warming: 50, counted: 200 },
  znodes: 1000,
}

const FULL_RECOVERY = { rounds: 6, znodes: 300_000, loadTime: 20_000 }
const QUICK_RECOVERY = { rounds: 1, znodes: 30_000, loadTime: 1000 }
const NAMES = [...Object.keys(WORKLOADS), ...Object.keys(RECOVERIES)]
/** The other rows each need a warm-up of their own, so they are measured only on request. */
const USUAL_NAMES = [...Object.keys(WORKLOADS), 'restart']

const Options = z.object({
  vs: z.string().optional(),
  inside: z.boolean().default(false),
  quick: z.boolean().default(false),
  only: z.string().optional(),
  json: z.string().optional(),
  chart: z.string().optional(),
})

type Options = z.infer<typeof Options>

interface Result {
  readonly parts: readonly Part[]
  readonly failures: readonly string[]
}

const progress = new Progress()
process.once('SIGINT', () => process.exit(130))
exitOnClosedOutput()
await main()

async function main(): Promise<void> {
  const command = new Command('bench')
    .description('measures how fast the servers are')
    .option(
      '--vs <other>',
      'what to compare with: java (Apache ZooKeeper), or the folder of another checkout',
    )
    .option('--inside', 'measure only the codec, the tree, the watches and the simulator')
    .option('--quick', 'take less than a minute; the servers stay cold, so ratios are not fair')
    .option('--only <loads>', `measure these loads, separated by commas: ${NAMES.join(', ')}`)
    .option('--json <file>', 'write all measurements to this file')
    .option('--chart <file>', 'draw the ratios, and write the picture to this SVG file')
    .parse()

  const options = checkedOptions(command, Options)
  const error = errorIn(options)
  if (error !== undefined) return command.error(`error: ${error}`)

  const files = [options.json, options.chart].filter((file) => file !== undefined)
  // Report an unwritable file now, not after the long run.
  await withFiles(() => {
    for (const file of files) appendFileSync(file, '')
  })
  if (process.exitCode !== undefined) return

  const { parts, failures } = options.inside ? await inside(options) : await outside(options)
  for (const failure of failures) console.log(`✗ ${failure}`)
  if (failures.length > 0) process.exitCode = 1

  const machine = {
    date: new Date().toISOString(),
    node: process.version,
    processor: cpus()[0]?.model,
    cores: cpus().length,
  }
  await withFiles(() => {
    if (options.json !== undefined) {
      writeFileSync(
        options.json,
        `${JSON.stringify({ ...machine, ...options, parts, failures }, null, 2)}\n`,
      )
    }
    if (options.chart !== undefined)
      writeFileSync(options.chart, chartOf(parts, otherOf(options.vs).name))
  })
}

/** Why these options cannot be used, if they cannot. */
function errorIn({ vs, inside, only, chart }: Options): string | undefined {
  const unknown = only?.split(',').find((name) => !NAMES.includes(name))
  if (unknown !== undefined)
    return `there is no load called ${unknown}. Choose from ${NAMES.join(', ')}`

  if (inside && vs !== undefined)
    return '--inside measures only this checkout, so it cannot be combined with --vs'
  if (chart !== undefined && vs === undefined) return '--chart draws ratios, so it needs --vs'

  if (vs === 'java')
    return missing([java]) === '' ? undefined : `--vs java needs ${missing([java])}`
  if (vs === undefined) return undefined

  if (!existsSync(join(vs, 'src/cli/zk-server.ts')))
    return `--vs ${vs}: this folder is not a checkout of this project`
  return existsSync(join(vs, 'node_modules'))
    ? undefined
    : `--vs ${vs}: type npm ci in this folder first`
}

async function inside({ quick }: Options): Promise<Result> {
  const { measureInside } = await import('./inside.ts')
  const rows = await measureInside(quick ? 3 : 10, quick ? 500 : 1000, (what) =>
    progress.show(what),
  )
  printTable('inside the server', rows)
  return { parts: [{ title: 'inside the server', rows }], failures: [] }
}

async function outside({ quick, only, vs }: Options): Promise<Result> {
  const names = only?.split(',') ?? (quick ? Object.keys(WORKLOADS) : USUAL_NAMES)
  const plan: Plan = {
    ...(quick ? QUICK : FULL),
    workloads: Object.fromEntries(
      Object.entries(WORKLOADS).filter(([name]) => names.includes(name)),
    ),
  }

  const contestants: Candidate[] = [
    { name: 'this', kind: 'ours' },
    ...(vs === undefined ? [] : [otherOf(vs)]),
  ]
  const comparison = new Comparison(contestants, plan, (what) => progress.show(what))
  await comparison.rehearse()

  const parts: Part[] = []
  for (const size of Object.keys(plan.workloads).length > 0 ? SIZES : []) {
    const part = {
      title: size === 1 ? '1 server' : `${size} servers`,
      rows: await comparison.measure(size),
    }
    parts.push(part)
    printTable(part.title, part.rows, contestants[1]?.name, comparison.warmUps.splice(0))
  }

  const recoveryPlan = quick ? QUICK_RECOVERY : FULL_RECOVERY
  const rows: Row[] = []
  for (const [name, recovery] of Object.entries(RECOVERIES))
    if (names.includes(name)) rows.push(await comparison.recover(recovery, recoveryPlan))
  if (rows.length > 0) {
    const title = `recovery, ${recoveryPlan.znodes.toLocaleString('en')} znodes`
    parts.push({ title, rows })
    printTable(title, rows, contestants[1]?.name, comparison.warmUps.splice(0))
  }

  if (vs !== undefined) {
    console.log(
      'If a ratio is above 1, this server is better. ' +
        'The lowest and the highest ratio are in parentheses. If 1 lies between them, ' +
        'the difference may be chance.',
    )
  }
  return { parts, failures: comparison.failures }
}

function otherOf(vs = ''): Candidate {
  return vs === 'java'
    ? { name: 'Java', kind: 'java' }
    : { name: basename(resolve(vs)), kind: 'ours', checkout: resolve(vs) }
}

function printTable(
  title: string,
  rows: readonly Row[],
  other?: string,
  remarks: readonly string[] = [],
): void {
  progress.clear()
  for (const line of other === undefined
    ? tableOfFigures(title, rows)
    : tableOfRatios(title, ['this', other], rows))
    console.log(line)
  for (const line of [...remarks, ...doubtsAbout(rows)]) console.log(line)
  console.log()
}
