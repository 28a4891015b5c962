/**
 * An exhaustive search of small Paxos runs. It finds the shortest run that chooses two values, or
 * shows that none exists.
 */
import { ascending } from '../../src/kernel/index.ts'
import {
  formatBallot,
  type PaxosMessage,
  type Proposal,
  type Slot,
  THE_DECREE,
} from '../../src/paxos/index.ts'
import type { Letter, PaxosServer, PaxosWorld } from './paxos-world.ts'

export interface Search {
  /**
   * The number of distinct states visited. States that differ only in the acceptors' names count
   * once.
   */
  readonly states: number
  /** The events that lead to two chosen values, or null if no order does. */
  readonly fault: readonly Event[] | null
}

/** The delivery of one message, whose reply either arrives or is lost. */
export interface Event {
  readonly letter: Letter
  readonly isAnswerLost: boolean
}

interface Node {
  readonly world: PaxosWorld
  readonly last: Event | null
  readonly parent: Node | null
}

/**
 * Visits every state that some delivery order of the proposers' messages can reach. Any message may
 * be delayed for ever. A promise arrives at once or never, because a late promise has the same
 * effect as a late accept. The search stops when two values each have a quorum.
 */
export function searchAllOrders(start: PaxosWorld): Search {
  const seen = new Set<string>()
  let level: Node[] = [{ world: start, last: null, parent: null }]
  while (level.length > 0) {
    const next: Node[] = []
    for (const node of level) {
      for (const child of childrenOf(node)) {
        const key = keyOf(child)
        if (seen.has(key)) continue
        seen.add(key)
        if (child.world.chosen(THE_DECREE).size > 1)
          return { states: seen.size, fault: wayTo(child) }
        next.push(child)
      }
    }
    level = next
  }
  return { states: seen.size, fault: null }
}

function childrenOf(node: Node): Node[] {
  return node.world.letters.flatMap(({ message }, i) =>
    (message.kind === 'prepare' ? [false, true] : [false]).map((isAnswerLost) =>
      childOf(node, i, isAnswerLost),
    ),
  )
}

function childOf(parent: Node, index: number, isAnswerLost: boolean): Node {
  const world = parent.world.clone()
  const letter = world.letters[index] as Letter
  world.deliver(letter)
  if (!isAnswerLost) world.exchange(({ message }) => message.kind === 'promise')
  world.lose(({ message }) => message.kind !== 'prepare' && message.kind !== 'accept')
  return { world, last: { letter, isAnswerLost }, parent }
}

function wayTo(node: Node): Event[] {
  return node.last === null || node.parent === null ? [] : [...wayTo(node.parent), node.last]
}

/** Nodes with equal keys have the same future. The key ignores the order of the acceptors. */
function keyOf({ world }: Node): string {
  const acceptors = world.servers.map((server) => acceptorKey(server, world)).sort(ascending)
  return [...acceptors, ...world.servers.map(({ proposer }) => proposer.stage)].join('|')
}

function acceptorKey(
  { name, sid, acceptor }: PaxosServer,
  { servers, letters, accepted: everything }: PaxosWorld,
): string {
  const accepted = [...acceptor.accepted.values()].map(proposalOf)
  const reported = servers
    .filter(({ proposer }) => proposer.stage === 'PREPARING')
    .map(({ proposer }) => reportOf(proposer.promises.get(sid)))
  const waiting = letters.filter(({ to }) => to === name).map(({ message }) => wordsOf(message))
  const hostLines = everything
    .filter((line) => line.startsWith(`${name} `))
    .map((line) => line.slice(name.length))
  return JSON.stringify([
    acceptor.promised && formatBallot(acceptor.promised),
    accepted,
    reported,
    waiting.sort(ascending),
    hostLines.sort(ascending),
  ])
}

function reportOf(accepted: ReadonlyMap<Slot, Proposal> | undefined): string {
  return accepted === undefined ? 'none' : [...accepted.values()].map(proposalOf).join()
}

function wordsOf(message: PaxosMessage): string {
  const contents = 'value' in message ? proposalOf(message) : formatBallot(message.ballot)
  return `${message.kind} ${contents}`
}

function proposalOf({ ballot, value }: Proposal): string {
  return `${formatBallot(ballot)} ${value}`
}
