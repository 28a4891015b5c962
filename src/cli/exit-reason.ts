/** Finds out from a server's output why it has exited. */

/** The most lines to show. The reason is near the end, but seldom on the last line. */
const MAX_LINES = 5

/** Routine log lines, stack frames, and what Node prints around an uncaught error. */
const NOISE = /^\s*$| - (INFO|DEBUG) +- |^Using config: |^\s+at |^\s*\^+$|^Node\.js v|^\s*\d+: 0x/

/** The last lines of the output that may explain an exit, without their log prefixes. */
export function exitReason(output: string): string[] {
  return output
    .split(/\r?\n/)
    .filter((line) => !NOISE.test(line))
    .slice(-MAX_LINES)
    .map((line) => line.replace(/^[\d-]+ [\d:,]+ \[myid:\d*\] - /, ''))
}
