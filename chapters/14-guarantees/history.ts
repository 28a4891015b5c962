/** Histories of reads and writes, and three consistency models that allow or forbid them. */
import { columns } from '../support/columns.ts'

/** The data of every seat before its first write. */
export const FREE = 'free'

/** One call, as its client saw it. A history lists each client's calls in the order of sending. */
export interface Call {
  readonly client: string
  readonly kind: 'read' | 'write'
  readonly seat: string
  /** The value that was written, or that the read returned. */
  readonly value: string
  /** When the request was sent and when the reply arrived, in any unit. */
  readonly sent: number
  readonly replied: number
}

/** Says whether real time forces call `a` to come before call `b`. */
export type Model = (a: Call, b: Call) => boolean

export const MODELS = {
  linearizable: (a, b) => a.replied < b.sent,
  ZooKeeper: (a, b) => a.replied < b.sent && b.kind === 'write',
  sequential: () => false,
} satisfies Record<string, Model>

/**
 * Searches for an order in which a single server could have answered the calls. Returns null if the
 * model allows no such order. The search takes exponential time, so keep histories short.
 */
export function explain(
  calls: readonly Call[],
  model: Model,
  seats: Readonly<Record<string, string>> = {},
): Call[] | null {
  if (calls.length === 0) return []
  for (const next of calls) {
    if (calls.find(({ client }) => client === next.client) !== next) continue
    if (calls.some((other) => model(other, next))) continue
    if (next.kind === 'read' && next.value !== (seats[next.seat] ?? FREE)) continue
    const others = calls.filter((other) => other !== next)
    const rest = explain(others, model, { ...seats, [next.seat]: next.value })
    if (rest !== null) return [next, ...rest]
  }
  return null
}

/** For each model in {@link MODELS}, the numbers of the calls in an allowed order, or "no". */
export function verdicts(calls: readonly Call[]): string[] {
  return Object.values(MODELS).map((model) => {
    const order = explain(calls, model)
    return order === null ? 'no' : `yes: ${order.map((call) => calls.indexOf(call) + 1).join(' ')}`
  })
}

/** One numbered line per call, with a bar from its request to its reply. Time is not to scale. */
export function timeline(calls: readonly Call[]): string[] {
  const times = [...new Set(calls.flatMap(({ sent, replied }) => [sent, replied]))]
  const columnOf = (time: number) => 4 * times.filter((other) => other < time).length
  return columns(
    calls.map(({ client, kind, seat, value, sent, replied }, i) => [
      `${i + 1}`,
      client,
      `${kind} ${seat} ${kind === 'write' ? '=' : '→'} ${value}`,
      `${' '.repeat(columnOf(sent))}├${'─'.repeat(columnOf(replied) - columnOf(sent) - 1)}┤`,
    ]),
  )
}
