/** Keeps the labels of messages in flight from overlapping. */
import type { Point } from './routes.ts'

/** A label's centre, half its width, and the positions of its sender and receiver. */
export interface Label extends Point {
  readonly half: number
  readonly from: Point
  readonly to: Point
}

/** The least vertical distance between the centres of two readable labels, in px. */
const LINE = 21

/**
 * Moves each label up or down, away from the labels that were sent before it. On the same link it
 * stays behind them; on another link it moves towards its own link. The direction stays the same
 * during the flight, so labels do not jump.
 */
export function avoidOverlap(labels: readonly Label[]): Point[] {
  const placed: (Label & Point)[] = []
  for (const label of labels) {
    let { y } = label
    for (const other of placed) {
      const across = label.half + other.half - Math.abs(label.x - other.x)
      const side = sideOf(label, other)
      const up = LINE - side * (y - other.y)
      // Move by no more than the overlap, so that labels give way gradually.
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
