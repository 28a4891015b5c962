/** Replaces `chapters/support/options.ts` in the browser, which has no command line. */
import type { ChapterOptions as Options } from '../../chapters/support/options.ts'

export interface ChapterOptions extends Options {
  readonly endings: Readonly<Record<string, string>>
  readonly counts: readonly number[]
}

export function chapterOptions(
  chapter: string,
  _description: string,
  endings: Readonly<Record<string, string>> = {},
  counts: readonly number[] = [3, 5],
): ChapterOptions {
  const usual = {
    seed: 1n,
    view: 'story',
    answer: null,
    colours: false,
    variants: new Set<string>(),
    argument: null,
    broken: null,
  } as const
  return { chapter, servers: counts[0] ?? 0, ...usual, endings, counts }
}
