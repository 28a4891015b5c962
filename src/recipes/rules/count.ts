/** Numbers in znodes, and blocks of numbers. */
import { fromUtf8, utf8 } from '../../kernel/index.ts'

/** Parses an integer as `BigInt` does, or throws a SyntaxError. Empty data is 0. */
export function numberIn(data: Uint8Array | null): bigint {
  return BigInt(data === null ? 0 : fromUtf8(data))
}

export function dataFor(number: bigint): Uint8Array {
  return utf8(String(number))
}

/**
 * Reserved numbers: from `next` up to, but not including, `end`.
 * @group Rules (for the course)
 */
export interface Block {
  readonly next: bigint
  readonly end: bigint
}

/**
 * Takes the next number of a block. Returns undefined if the block is used up.
 * @group Rules (for the course)
 */
export function takeFrom({
  next,
  end,
}: Block): { readonly id: bigint; readonly rest: Block } | undefined {
  return next < end ? { id: next, rest: { next: next + 1n, end } } : undefined
}
