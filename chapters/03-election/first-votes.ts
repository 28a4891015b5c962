/** Puts into words what the servers bring to an election, and why its winner has won. */
import type { SimulatedServer } from '../../src/simulator/index.ts'

/** What a server can say for itself. */
export function firstVoteOf(server: SimulatedServer) {
  const { currentEpoch: epoch, log } = server
  const sales = log.filter(({ paths }) => paths.length > 0).length
  const text = `${server} is in epoch ${epoch}, with ${sales} sale${sales === 1 ? '' : 's'}.`
  return { server, epoch, length: log.length, text }
}

/** Compares the leader's first vote with the best of the others. */
export function whyItWon(
  leader: SimulatedServer,
  votes: readonly ReturnType<typeof firstVoteOf>[],
): string {
  const [best, second] = votes.toSorted(
    (a, b) => b.epoch - a.epoch || b.length - a.length || b.server.id - a.server.id,
  )
  const wasCandidate = votes.some(({ server }) => server === leader)
  if (!wasCandidate || second === undefined) return 'A quorum has voted for it.'
  if (best?.server !== leader)
    return 'A quorum has voted for it, although another server had a better vote.'

  const adopted = `${second.server} has changed its vote to ${leader}`
  if (best.epoch > second.epoch)
    return `${adopted}, whose history is newer: it had entered a later epoch.`
  if (best.length > second.length)
    return `${adopted}, whose history is newer: its log is longer, in the same epoch.`
  return `${adopted}. Their histories are equal, so the higher number breaks the tie.`
}
