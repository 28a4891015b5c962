/** Keeps messages that are on their way at the same time from lying on top of each other. */
import type { Point } from './routes.ts'

/** The middle of a label, half its width, and the two hosts between which it flies. */
export interface Label extends Point {
  readonly half: number
  readonly from: Point
  readonly to: Point
}

/** So far apart, in px, the middles of two labels can be read. */
const LINE = 21

/**
 * Moves each label up or down, off those that were sent before it. On the same way it stays behind them; on another way it goes to
 * the side on which its own way lies. Neither changes while it flies, so no label jumps.
 */
export function apart(labels: readonly Label[]): Point[] {
  const placed: (Label & Point)[] = []
  for (const label of labels) {
    let { y } = label
    for (const other of placed) {
      const across = label.half + other.half - Math.abs(label.x - other.x)
      const side = sideOf(label, other)
      const up = LINE - side * (y - other.y)
      // No further than it lies on the other one: labels that meet give way little by little.
      if (across > 0 && up > 0 && up < 2 * LINE) y += side * Math.min(across, up)
    }
    placed.push({ ...label, y })
  }
  return placed
}

/** 1: below the other label; -1: above it. */
function sideOf(label: Label, other: Label): number {
  const lower = label.from.y + label.to.y - other.from.y - other.to.y
  if (label.from !== other.from || label.to !== other.to) return lower < 0 ? -1 : 1
  return label.to.y > label.from.y ? -1 : 1
}
