/** The question of chapter 11: which side of a network partition keeps serving? */
import { listOf, Prng } from '../../src/kernel/index.ts'
import { majority } from '../../src/quorum/index.ts'
import type { Question } from '../support/question.ts'

/** Numbers in words: "Data centre 1 has 2 running servers" is hard to read. */
const COUNTS = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven']

export function ask(seed: bigint): Question {
  const random = new Prng(seed)
  const size = 3 + random.below(5)
  const servers = Array.from({ length: size }, (_, i) => i + 1)
  const places = 2 + random.below(2)
  const at = new Map(servers.map((server) => [server, random.below(places)]))
  const down = servers.filter(() => random.below(6) === 0)

  const verifier = majority(servers.map(BigInt))
  const groups = Array.from({ length: places }, (_, place) =>
    servers.filter((server) => at.get(server) === place),
  )
  const alive = groups.map((group) => group.filter((server) => !down.includes(server)))
  const winner = alive.findIndex((group) => verifier.containsQuorum(new Set(group.map(BigInt))))

  const named = (group: readonly number[]) => listOf(group.map((server) => `s${server}`))
  const placed = groups.map(
    (group, place) => `Data centre ${place + 1} contains ${named(group) || 'no voters'}.`,
  )
  const running = alive.map(
    ({ length }, place) =>
      `Data centre ${place + 1} has ${COUNTS[length]} running ` +
      `${length === 1 ? 'server' : 'servers'}.`,
  )
  const failed =
    down.length === 1 ? `Server ${named(down)} is down.` : `Servers ${named(down)} are down.`

  return {
    situation:
      `The theatre has ${COUNTS[size]} voters and ${COUNTS[places]} data centres. ` +
      `${placed.join(' ')} ` +
      `${down.length === 0 ? 'All the servers are running.' : failed} The data centres ` +
      'cannot reach each other.',
    question: 'In which data centre can the theatre still sell tickets?',
    choices: [...groups.map((_, place) => `data centre ${place + 1}`), 'in none of them'],
    answer: winner < 0 ? 'in none of them' : `data centre ${winner + 1}`,
    because:
      `A quorum needs ${COUNTS[Math.floor(size / 2) + 1]} of the ${COUNTS[size]} voters. ` +
      'Voters that are down still count towards the total. ' +
      running.join(' '),
  }
}
