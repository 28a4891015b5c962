/** Made by `places.ts` when the page is built. */
declare module 'virtual:source-links' {
  /**
   * For the name of each machine's note: the lines that make it, and the part of the course that
   * teaches the rule.
   */
  export const places: Readonly<
    Record<string, { readonly code: string; readonly chapter: string | null }>
  >
  /** The exhibits of the museum that a run is known for. */
  export const MUSEUM_NAMES: readonly string[]
  /** The files of `src/` in whose place the reader's own run. */
  export const SWAPPED: readonly string[]
  /**
   * What was typed to open the lab: with a run of the page behind it, the terminal plays the same
   * run.
   */
  export const COMMAND: string
}
