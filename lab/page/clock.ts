/** The position on the timeline, which advances during playback. */

import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { TEMPO } from './playback.ts'

export interface Clock {
  readonly beat: number
  readonly isPlaying: boolean
  readonly speed: number
  readonly seek: (beat: number) => void
  readonly play: (plays: boolean) => void
  readonly setSpeed: (speed: number) => void
  /** The position right now, which may be later than the rendered `beat`. */
  readonly current: () => number
}

/**
 * @param onPass called for each played interval; returns the beat to stop at, or null to continue
 * @param limit the clock waits at this beat, without pausing, until the limit is raised
 */
export function useClock(
  onPass: (from: number, to: number) => number | null,
  limit: number,
  firstSpeed: number,
): Clock {
  const [beat, setBeat] = useState(0)
  const [isPlaying, play] = useState(false)
  const [speed, setSpeed] = useState(firstSpeed)
  const state = useRef({ beat, speed, onPass, limit })
  state.current = { beat, speed, onPass, limit }

  // A plain effect is cleaned up a frame late, and that frame would carry a paused clock onwards.
  useLayoutEffect(() => {
    if (!isPlaying) return
    let last = performance.now()
    let frame = requestAnimationFrame(function tick(now) {
      const { current } = state
      // The upper bound lets a background tab resume where it was. The lower bound is needed
      // because the first frame may be older than the click on Play: a step back would hit the same
      // stop again.
      const passed = Math.max(0, Math.min(100, now - last))
      const next = Math.min(current.limit, current.beat + (passed / 1000) * TEMPO * current.speed)
      last = now

      const stop = current.onPass(current.beat, next)
      current.beat = stop ?? next
      setBeat(current.beat)
      if (stop === null) frame = requestAnimationFrame(tick)
      else play(false)
    })
    return () => cancelAnimationFrame(frame)
  }, [isPlaying])

  const seek = (to: number) => {
    state.current.beat = to
    setBeat(to)
  }
  return { beat, isPlaying, speed, seek, play, setSpeed, current: () => state.current.beat }
}
