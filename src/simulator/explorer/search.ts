/**
 * A breadth-first search of all reachable states, so the first violation found is a shortest one.
 */

/** A state space: the moves of each state, and their results. States are immutable. */
export interface Model<State, Move> {
  readonly initial: State
  /** The possible moves, always in the same order for the same state. */
  moves(state: State): readonly Move[]
  /** Applies a move, and checks the invariants. */
  take(state: State, move: Move): Taken<State>
  /** Two states have the same key if and only if they are equivalent. */
  keyOf(state: State): string
  /** Describes a move in one line. `state` is the state before it. */
  describe(state: State, move: Move): string
}

/** A violated invariant. */
export interface Breach {
  /** The invariant's name. */
  readonly promise: string
  readonly sentence: string
}

/** The result of a move. */
export interface Taken<State> {
  readonly state: State
  readonly breach: Breach | null
  /** Coverage marks: names of things that should happen in some run. */
  readonly marks: readonly string[]
}

/** What a search has found. */
export interface Explored {
  /** Distinct states. */
  readonly states: number
  /** Moves taken. */
  readonly steps: number
  /** The greatest distance of any state from the initial state. */
  readonly depth: number
  /** True if every reachable state was visited. */
  readonly exhausted: boolean
  /** How many steps made each mark. */
  readonly marks: ReadonlyMap<string, number>
  /** The first violation, and the moves that lead to it. */
  readonly breach: (Breach & { readonly way: readonly string[] }) | null
}

/**
 * Searches until all states are visited, an invariant is violated, or `limit` states are visited.
 * @param onLayer called after each layer, with its depth and the number of states so far
 */
export function explore<State, Move>(
  model: Model<State, Move>,
  limit: number,
  onLayer?: (depth: number, states: number) => void,
): Explored {
  const seen = new Set([model.keyOf(model.initial)])
  const marks = new Map<string, number>()
  const ways = new Predecessors()
  let layer: (readonly [State, number])[] = [[model.initial, 0]]
  let steps = 0
  let depth = 0
  const summary = () => ({ states: seen.size, steps, depth, marks })

  while (layer.length > 0) {
    const next: (readonly [State, number])[] = []
    for (const [state, number] of layer) {
      const moves = model.moves(state)
      for (let index = 0; index < moves.length; index++) {
        const taken = model.take(state, moves[index] as Move)
        steps++
        for (const mark of taken.marks) marks.set(mark, (marks.get(mark) ?? 0) + 1)
        if (taken.breach !== null) {
          const way = formatPath(model, [...ways.to(number), index])
          return { ...summary(), exhausted: false, breach: { ...taken.breach, way } }
        }

        const key = model.keyOf(taken.state)
        if (seen.has(key)) continue
        seen.add(key)
        next.push([taken.state, ways.add(number, index)])
      }
      if (seen.size >= limit) return { ...summary(), exhausted: false, breach: null }
    }

    if (next.length > 0) depth++
    layer = next
    onLayer?.(depth, seen.size)
  }

  return { ...summary(), exhausted: true, breach: null }
}

/** For each state, its predecessor and the move from there. The initial state has number 0. */
class Predecessors {
  private from = new Uint32Array(1024)
  private move = new Uint16Array(1024)
  private count = 1

  /** Returns the number of the new state. */
  add(from: number, move: number): number {
    if (this.count === this.from.length) {
      const olderFrom = this.from
      const olderMove = this.move
      this.from = new Uint32Array(2 * this.count)
      this.move = new Uint16Array(2 * this.count)
      this.from.set(olderFrom)
      this.move.set(olderMove)
    }
    this.from[this.count] = from
    this.move[this.count] = move
    return this.count++
  }

  /** The moves that lead from the initial state to this one. */
  to(number: number): number[] {
    const moves: number[] = []
    for (let at = number; at > 0; at = this.from[at]!) moves.push(this.move[at]!)
    return moves.reverse()
  }
}

function formatPath<State, Move>(model: Model<State, Move>, way: readonly number[]): string[] {
  const lines: string[] = []
  let state = model.initial
  for (const index of way) {
    const move = model.moves(state)[index] as Move
    lines.push(model.describe(state, move))
    state = model.take(state, move).state
  }
  return lines
}
