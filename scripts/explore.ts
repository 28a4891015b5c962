/**
 * `npm run explore`: tries every order of events in a small world. With `--bug`, it plants a bug
 * from the museum first, and prints the shortest path to a violated invariant.
 */
import { Command } from 'commander'
import { z } from 'zod'
import { ascending } from '../src/kernel/index.ts'
import { type Bounds, type Explored, explore, MUSEUM, SmallWorld } from '../src/simulator/index.ts'
import { checkedOptions, exitOnClosedOutput } from '../tools/command-line.ts'

const count = z.coerce.number().int().nonnegative()
const Options = z.object({
  from: z.enum(['established', 'looking']).default('established'),
  writes: count.default(2),
  crashes: count.default(1),
  cuts: count.default(0),
  elections: count.optional(),
  limit: count.default(5_000_000),
  bug: z.string().optional(),
})
type Options = z.infer<typeof Options>

exitOnClosedOutput()
main()

function main(): void {
  const command = new Command('explore')
    .description('tries every order of events of three servers, and reports what it finds')
    .option(
      '--from <start>',
      'established (an epoch with a leader, one write committed everywhere) or looking',
    )
    .option('--writes <n>', 'transactions that are proposed (2)')
    .option('--crashes <n>', 'power cuts; each server may come back (1)')
    .option('--cuts <n>', 'connections that break (0)')
    .option(
      '--elections <n>',
      'how many elections may succeed (1 when established, 2 when looking)',
    )
    .option('--limit <n>', 'end after this many states (5000000)')
    .option('--bug <name>', 'plant this bug of the museum; all: each in turn')
    .parse()

  const options = checkedOptions(command, Options)
  if (options.bug === undefined) return visitAll(options)

  const planted = MUSEUM.filter(({ bugs }) => bugs !== undefined)
  if (options.bug === 'all') {
    return findAll(
      planted.map(({ name }) => name),
      options,
    )
  }

  const names = planted.map(({ name }) => name).join(', ')
  if (!planted.some(({ name }) => name === options.bug)) {
    return command.error(
      `error: there is no bug ‘${options.bug}’ at Zab's machines; there are ${names}`,
    )
  }
  visitAll(options)
}

function visitAll(options: Options): void {
  const started = performance.now()
  const bounds = boundsOf(options)
  const { from, limit, bug } = options
  console.log(
    `Three servers, ${from}: ${Object.entries(bounds)
      .map(([what, many]) => `${many} ${what}`)
      .join(', ')}${bug === undefined ? '' : `, with ${bug}`}.`,
  )

  const result = search(options, (depth, states) => {
    if (depth % 10 === 0) console.log(`  after ${depth} steps: ${states} states`)
  })

  const { states, steps, depth, exhausted, marks, breach } = result
  const whyStopped = breach === null ? `the limit is ${limit}` : 'a promise is broken'
  const end = exhausted ? 'there are no more' : whyStopped
  console.log(
    `${states} states, ${steps} steps between them, ` +
      `the farthest ${depth} steps away; ${end}. ${seconds(started)} s.`,
  )

  if (breach === null) {
    console.log('Seen, and in how many steps:')
    const byName = [...marks].sort(([a], [b]) => ascending(a, b))
    for (const [mark, many] of byName) console.log(`  ${mark.padEnd(46)} ${many}`)
    return
  }

  console.log(`\n${breach.promise}: ${breach.sentence} It takes ${breach.way.length} steps:\n`)
  for (const line of breach.way) console.log(`  ${line}`)
  process.exitCode = 1
}

function findAll(names: readonly string[], options: Options): void {
  let found = 0
  for (const bug of names) {
    const started = performance.now()
    const { states, breach } = search({ ...options, bug })
    if (breach !== null) found++
    const outcome = breach === null ? 'not found' : `${breach.promise}, ${breach.way.length} steps`
    console.log(
      `${bug.padEnd(32)} ${outcome.padEnd(44)} ` +
        `${String(states).padStart(8)} states ${seconds(started).padStart(6)} s`,
    )
  }
  console.log(`\n${found} of ${names.length} bugs found.`)
}

function search(options: Options, onLayer?: (depth: number, states: number) => void): Explored {
  const bugs = MUSEUM.find(({ name }) => name === options.bug)?.bugs
  const world = new SmallWorld(boundsOf(options), bugs)
  return explore(
    options.from === 'established' ? world.establish(1) : world,
    options.limit,
    onLayer,
  )
}

function boundsOf({
  from,
  writes,
  crashes,
  cuts,
  elections = from === 'looking' ? 2 : 1,
}: Options): Bounds {
  return { writes, crashes, cuts, elections }
}

function seconds(since: number): string {
  return ((performance.now() - since) / 1000).toFixed(1)
}
