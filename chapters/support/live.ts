/**
 * Removes what differs between runs of real processes (pids, ports, times), so that their outputs
 * can be compared.
 */

const VOLATILE: readonly (readonly [RegExp, string])[] = [
  // Times of day, and dates.
  [/\b\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?Z?(?:[+-]\d\d:?\d\d)?/g, '<time>'],
  [/\b(?:[A-Z][a-z]{2} +){2}\d+ \d\d:\d\d:\d\d \w+ \d{4}/g, '<time>'],
  [/\b\d\d:\d\d:\d\d(?:[.,]\d+)?\b/g, '<time>'],
  [/\b1[6-9]\d{11}\b/g, '<time>'],
  // Spans of time.
  [/\b\d+(?:\.\d+)? ?(?:ms|s|seconds?|milliseconds?|minutes?)\b/g, '<span>'],
  // Temporary folders, including their random names.
  [/(?:\/private)?\/(?:tmp|var\/folders)\/[\w./+-]*/g, '<folder>'],
  // Session ids have all eight bytes; zxids fewer.
  [/\b0x[\da-f]{13,16}\b/g, '<session>'],
  [/\b0x[\da-f]{9,12}\b/g, '<zxid>'],
  [/\b(127\.0\.0\.1|localhost|\[?::1\]?|0\.0\.0\.0)[:/ ]\d{2,5}\b/g, '$1:<port>'],
  [/\b(port|pid|process)([ =:]+)\d+\b/gi, '$1$2<number>'],
  // The width of a column depends on its contents.
  [/[─=-]{3,}/g, '---'],
  [/ {2,}/g, '  '],
]

/**
 * The text without pids, ports, times, session ids, zxids, temporary paths and the widths of
 * columns.
 */
export function normalised(text: string): string {
  return VOLATILE.reduce((rest, [pattern, name]) => rest.replace(pattern, name), text)
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n')
}
