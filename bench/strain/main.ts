/**
 * Puts three real servers under strain. Trouble with one client or one server must not affect the
 * others. A light load of writes runs meanwhile. The table shows its highest latency, whether the
 * leader stayed, and the memory used.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Command } from 'commander'
import { z } from 'zod'
import { checkedOptions, exitOnClosedOutput } from '../../tools/command-line.ts'
import { Ensemble, type Server } from '../../tools/servers.ts'
import { fill } from './fill.ts'
import { Pulse } from './pulse.ts'
import { type Trial, trials } from './trials.ts'

/** No other request may wait longer, in ms. */
const MAX_LATENCY = 2000
/** How long the load runs before the trouble and after it, in ms. */
const CALM = 2000

const size = z.coerce.number().int().min(1)
const Options = z.object({
  znodes: size.default(3_000_000),
  sessions: size.default(15_000),
  reads: size.default(1500),
  megabytes: size.default(1500),
  only: z.string().optional(),
})

/** What a trial has shown. Times in ms, memory in MiB. */
interface Result {
  readonly took: number
  readonly longest: number
  readonly writes: number
  readonly failures: number
  readonly leaderStayed: boolean
  readonly memory: readonly [before: number, most: number]
}

exitOnClosedOutput()
await main()

async function main(): Promise<void> {
  const command = new Command('strain')
    .description('puts three servers under strain, and measures whether other clients notice')
    .option('--znodes <n>', 'in the tree that an empty server has to get (3000000)')
    .option('--sessions <n>', 'that expire together (15000)')
    .option('--reads <n>', 'of 1 MB each, which are asked for and not read (1500)')
    .option('--megabytes <n>', 'of the snapshot that is written (1500)')
    .option('--only <names>', 'some of reader, expiry, snapshot, join, separated by commas')
    .parse()
  const { only, ...sizes } = checkedOptions(command, Options)

  const all = trials(sizes)
  const names = only?.split(',') ?? all.map(({ name }) => name)
  const unknown = names.filter((name) => !all.some((trial) => trial.name === name))
  if (unknown.length > 0) {
    return command.error(
      `error: there is no trial ${unknown.join(', ')}; ` +
        `there are ${all.map(({ name }) => name).join(', ')}`,
    )
  }

  for (const trial of all) if (names.includes(trial.name)) printResult(trial, await run(trial))
}

async function run(trial: Trial): Promise<Result> {
  await using ensemble = await Ensemble.prepare(['ours', 'ours', 'ours'], {
    tickTime: 2000,
    extra: trial.settings ?? {},
  })
  const early = trial.joins ? ensemble.servers.slice(0, 2) : ensemble.servers
  fill(early, trial.content)
  for (const server of early) server.start()
  await untilServing(early)
  const leader = await ensemble.leader()
  const epoch = await epochOf(leader)

  const pulses = early.map((server) => new Pulse(server))
  await sleep(CALM)

  const before = Math.max(...early.map(({ memory }) => memory))
  let most = before
  const looking = setInterval(() => {
    for (const { running, memory } of early) if (running) most = Math.max(most, memory)
  }, 100)

  const begun = performance.now()
  await trial.trouble(ensemble, leader)
  const took = performance.now() - begun
  await sleep(CALM)
  clearInterval(looking)

  const leaderStayed =
    leader.running && (await epochOf(leader)) === epoch && (await leader.mode()) === 'leader'
  await Promise.all(pulses.map((pulse) => pulse.end()))

  const sum = (of: (pulse: Pulse) => number) =>
    pulses.reduce((total, pulse) => total + of(pulse), 0)
  const longest = Math.max(...pulses.map((pulse) => pulse.longest))
  return {
    took,
    longest,
    writes: sum(({ writes }) => writes),
    failures: sum(({ failures }) => failures),
    leaderStayed,
    memory: [before, most],
  }
}

/** Loading a large database takes longer than the tests' timeout. */
async function untilServing(servers: readonly Server[]): Promise<void> {
  while ((await Promise.all(servers.map((server) => server.mode()))).includes('none'))
    await sleep(200)
}

/** A server's epoch, from its last zxid; '' if it does not reply. */
async function epochOf(server: Server): Promise<string> {
  const zxid = /^Zxid: 0x([0-9a-f]+)/m.exec(await server.fourLetterWord('srvr'))?.[1] ?? ''
  return zxid.slice(0, -8)
}

function printResult(
  { name, story, growth }: Trial,
  { took, longest, writes, failures, leaderStayed, memory: [before, most] }: Result,
): void {
  const isBound = growth === undefined || most - before <= growth
  const isGood = leaderStayed && failures === 0 && longest <= MAX_LATENCY && isBound
  if (!isGood) process.exitCode = 1

  console.log(`${isGood ? '✓' : '✗'} ${name.padEnd(8)}  ${story}: ${(took / 1000).toFixed(1)} s`)
  console.log(
    `            the leader ${leaderStayed ? 'stayed' : 'CHANGED'}; ${writes} writes, ` +
      `${failures} failed, the longest waited ${Math.round(longest)} ms`,
  )
  const bound = growth === undefined ? '' : `, ${growth} allowed`
  console.log(
    `            memory of the largest server ${Math.round(before)} MiB, ` +
      `at most ${Math.round(most)} meanwhile (+${Math.round(most - before)}${bound})`,
  )
}
