/**
 * Replaces `chapters/support/run-demo.ts` in the browser: a loaded chapter registers itself instead
 * of printing its run.
 */
import type { Chapter } from '../../chapters/support/run-demo.ts'
import type { ChapterOptions } from './options.ts'

export type { Chapter }

export const performed: { chapter: Chapter; options: ChapterOptions }[] = []

export function runDemo(chapter: Chapter, options: ChapterOptions): void {
  performed.push({ chapter, options })
}
