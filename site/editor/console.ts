/** Takes what the reader's code prints, so that the pane can show it. */
import inspect from 'object-inspect'

export function redirectConsole(print: (text: string) => void): void {
  for (const method of ['log', 'info', 'warn', 'error', 'debug', 'dir', 'table'] as const)
    console[method] = (...values: unknown[]) => print(values.map(format).join(' '))
}

/** As deep as Node prints a value. */
function format(value: unknown): string {
  return typeof value === 'string' ? value : inspect(value, { depth: 3 })
}
