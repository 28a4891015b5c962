/** The line with which the reader splits the network. */
import { useRef, useState } from 'preact/hooks'
import type { Point } from './layout.ts'

/** A shorter drag is a click, in px. */
const MIN_DRAG = 24

/** Lets the reader draw a straight line across an element that is scaled by `scale`. */
export function useDrag(scale: number, onEnd: (from: Point, to: Point) => void) {
  const start = useRef<Point | null>(null)
  const [line, setLine] = useState<readonly [Point, Point] | null>(null)

  const pointOf = ({ currentTarget, clientX, clientY }: PointerEvent) => {
    const { left, top } = (currentTarget as Element).getBoundingClientRect()
    return { x: (clientX - left) / scale, y: (clientY - top) / scale }
  }
  const lineTo = (event: PointerEvent) => {
    const from = start.current
    const to = pointOf(event)
    return from && Math.hypot(to.x - from.x, to.y - from.y) >= MIN_DRAG
      ? ([from, to] as const)
      : null
  }
  const reset = () => {
    start.current = null
    setLine(null)
  }

  const handlers = {
    onPointerDown(event: PointerEvent) {
      start.current = event.button === 0 ? pointOf(event) : null
    },
    onPointerMove(event: PointerEvent) {
      const drawn = event.buttons === 0 ? null : lineTo(event)
      // Capturing earlier would take clicks away from the servers.
      if (drawn !== null) (event.currentTarget as Element).setPointerCapture(event.pointerId)
      setLine(drawn)
    },
    onPointerUp(event: PointerEvent) {
      const drawn = lineTo(event)
      reset()
      if (drawn !== null) onEnd(...drawn)
    },
    onPointerCancel: reset,
  }
  return { line, handlers }
}
