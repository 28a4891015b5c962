/** The sentences of chapter 14's first story that depend on how the run went. */
import type { SimulatedServer } from '../../src/simulator/index.ts'

interface Board {
  readonly server: SimulatedServer
  readonly syncs: number
}

export function firstRead({ server }: Board, seen: string): string {
  const reason =
    seen === 'Ada'
      ? 'The sale had reached it already.'
      : 'The leader has committed the sale with a quorum, which does not include this server.'
  return `${server} has replied from its own memory, without asking another server. ${reason}`
}

/** `seen` is empty until the second read has returned. */
export function wait({ syncs }: Board, seen: string): string {
  const sent = syncs > 0 ? 'a sync, and then another read' : 'another read'
  const state = seen ? 'has' : 'still waits for'
  return `The board has sent ${sent}. After a second, it ${state} its answer.`
}

export function secondRead({ server, syncs }: Board, seen: string): string {
  const result = `The second read has returned "${seen}".`
  if (syncs === 0) return result
  return `${result} A sync returns only when ${server} has caught up with the leader.`
}
