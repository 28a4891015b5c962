/**
 * The Multi-Paxos scenes of chapter 02: after two leader changes, the log contains a change but
 * lacks the change that it depends on.
 */
import type { Ballot, Slot, Value } from '../../src/paxos/index.ts'
import { columns } from '../support/columns.ts'
import type { Demo, Link } from '../support/demo.ts'
import type { PaxosWorld } from '../support/paxos-world.ts'
import { staged, want } from './one-decree.ts'

/** The theatre's changes. The second one depends on the first. */
export const BALCONY = ['/balcony', '/balcony/seat-1 Ben'] as const
export const STALLS = '/seat-2 Cleo'

/** Runs the whole schedule, with at most `window` decrees in flight. */
export function twoLeaders(demo: Demo, seed: bigint, window: number): PaxosWorld {
  const world = staged(demo, { seed, servers: 3, window })
  lead(world, 's3')
  want(demo, world, 's3', '/seat-1 Ada')
  world.exchange()
  isolate(demo, world)
  for (const value of BALCONY) want(demo, world, 's3', value)
  world.exchange()
  fail(demo, world, 's3', window === 1 ? 'again' : 'leader2')
  lead(world, 's2')
  want(demo, world, 's2', STALLS)
  world.exchange()
  fail(demo, world, 's2', window === 1 ? 'again' : 'leader3')
  demo.heal('fault', 'The network is repaired, and s3 is back with what it has on its disk.')
  world.heal()
  world.start('s3')
  demo.cut(linksTo('s2'), 'fault', 's2 is still without power.')
  lead(world, 's1')
  return world
}

/** Formats each server's log, and the result of executing it. */
export function tableOf(world: PaxosWorld): string[] {
  const slots = Math.max(...world.servers.flatMap(({ acceptor }) => [...acceptor.accepted.keys()]))
  const head = ['', ...Array.from({ length: slots }, (_, i) => `decree ${i + 1}`)]
  const rows = world.servers.map(({ name, acceptor }) => {
    const cell = (slot: Slot) => acceptedAs(acceptor.accepted.get(slot))
    return [name, ...Array.from({ length: slots }, (_, i) => cell(i + 1))]
  })
  return columns([head, ...rows])
}

/** Executes a log of creates as a tree would, and marks the creates whose parent is missing. */
export function executed(
  log: readonly Value[],
): { readonly value: Value; readonly result: string }[] {
  const paths = new Set<string>([''])
  return log.map((value) => {
    const [path = ''] = value.split(' ')
    const parent = path.slice(0, path.lastIndexOf('/'))
    if (!path.startsWith('/')) return { value, result: 'nothing' }
    if (!paths.has(parent)) return { value, result: `IMPOSSIBLE: there is no ${parent}` }
    paths.add(path)
    return { value, result: 'created' }
  })
}

function acceptedAs(
  proposal: { readonly ballot: Ballot; readonly value: Value } | undefined,
): string {
  return proposal === undefined
    ? '·'
    : `${proposal.value} (${proposal.ballot.round}.${proposal.ballot.proposer})`
}

function lead(world: PaxosWorld, name: string): void {
  world.ask(name, { kind: 'lead' })
  world.exchange(({ message }) => message.kind === 'prepare')
  // Acceptors refuse a ballot below their promise, so the proposer retries with a higher one.
  world.exchange(({ message }) => message.kind === 'reject')
  if (world.server(name).proposer.stage === 'IDLE') world.ask(name, { kind: 'lead' })
  world.exchange()
}

function isolate(demo: Demo, world: PaxosWorld): void {
  const links = ['s1', 's2'].map((to) => ['s3', to] as const)
  world.cut(links)
  demo.cut(links, 'fault', 'A switch fails: no message from s3 arrives any more.')
}

function linksTo(name: string): Link[] {
  return ['s1', 's2', 's3'].filter((other) => other !== name).map((other) => [other, name])
}

function fail(demo: Demo, world: PaxosWorld, name: string, next: string): void {
  world.crash(name)
  const links = linksTo(name)
  world.cut(links)
  demo.cut(links, 'fault', `${name} loses power.`)
  const leader = name === 's3' ? 's2' : 's1'
  if (next !== 'again') demo.say('heading', next, `MULTI-PAXOS: ${leader} leads`)
}
