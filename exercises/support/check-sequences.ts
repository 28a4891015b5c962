/** Checks with long random sequences of operations, which are shrunk when they fail. */
import { Prng } from '../../src/kernel/index.ts'
import { WrongAnswer } from './check.ts'
import { clearPrints } from './prints.ts'

/** Where a sequence went wrong. */
export interface Deviation {
  readonly expected: string | readonly string[]
  readonly seen: string | readonly string[]
  readonly because?: string
}

export interface Sequences<Op> {
  /** How many sequences are tried. */
  readonly seeds: number
  /** How long they are. */
  readonly length: number
  /** Draws one operation. */
  readonly draw: (random: Prng) => Op
  /** Plays a sequence from the beginning. Returns null if it passes. */
  readonly play: (ops: readonly Op[]) => Deviation | null
  /** An operation as one line. */
  readonly format: (op: Op) => string
  /** Describes the initial state. */
  readonly given?: string
}

/** Throws if a sequence fails, and shows the shortest failing sequence that shrinking finds. */
export function noSequenceFails<Op>({
  seeds,
  length,
  draw,
  play,
  format,
  given,
}: Sequences<Op>): void {
  for (let seed = 1; seed <= seeds; seed++) {
    const random = new Prng(BigInt(seed))
    const ops = Array.from({ length }, () => draw(random))
    clearPrints()
    if (play(ops) === null) continue

    const least = shortest(ops, (candidate) => play(candidate) !== null)
    const { expected, seen, because } = play(least) as Deviation
    const lines = [
      ...(given === undefined ? [] : [given]),
      ...least.map((op, i) => `${i + 1}. ${format(op)}`),
    ]
    throw new WrongAnswer(expected, seen, {
      given: lines,
      ...(because !== undefined && { because }),
    })
  }
}

/**
 * The shortest list that still fails, found by leaving out halves, quarters, … and at last single
 * entries.
 */
export function shortest<T>(
  list: readonly T[],
  fails: (list: readonly T[]) => boolean,
): readonly T[] {
  let least = list
  for (
    let size = Math.ceil(least.length / 2);
    size > 0;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let at = 0; at < least.length; ) {
      const without = [...least.slice(0, at), ...least.slice(at + size)]
      if (fails(without)) least = without
      else at += size
    }
  }

  // The caller plays the result again, and only the prints of that run belong to the failing case.
  clearPrints()
  return least
}
