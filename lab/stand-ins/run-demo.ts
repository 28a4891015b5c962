/**
 * In the page this file takes the place of `chapters/support/run-demo.ts`: a chapter that is loaded hands itself over, instead of
 * printing its story.
 */
import type { Chapter } from '../../chapters/support/run-demo.ts'
import type { ChapterOptions } from './options.ts'

export type { Chapter }

export const performed: { chapter: Chapter; options: ChapterOptions }[] = []

export function runDemo(chapter: Chapter, options: ChapterOptions): void {
  performed.push({ chapter, options })
}
