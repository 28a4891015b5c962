const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)')

/** The margin between a revealed element and the edge of the window, in px. */
const MARGIN = 8

/**
 * Scrolls as little as needed to reveal an element, but not past its top. Unlike `scrollIntoView`,
 * this does not scroll the page around an embedded lab.
 * @param floor the lowest visible position, in px from the top of the window
 */
export function reveal(element: Element | null, floor = innerHeight): void {
  if (element === null) return
  const { top, bottom } = element.getBoundingClientRect()
  const by = Math.min(top - MARGIN, Math.max(0, bottom + MARGIN - floor))
  if (by !== 0) scrollBy({ top: by, behavior: prefersReducedMotion() ? 'auto' : 'smooth' })
}

export function prefersReducedMotion(): boolean {
  return reducedMotion.matches
}
