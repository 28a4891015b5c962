import type { DiskEffect } from '../../storage/index.ts'

/** The machines that use the disk. The last decimal digit of a token identifies the machine. */
const TASKS = { log: 1, recovery: 2, snapshot: 3, truncate: 4, epoch: 5, range: 6 } as const
export type Task = keyof typeof TASKS
const TASK_NAMES: readonly (Task | undefined)[] = [
  undefined,
  'log',
  'recovery',
  'snapshot',
  'truncate',
  'epoch',
  'range',
]
const RADIX = 10

/**
 * Each machine numbers its disk requests from 1. This class maps those numbers to unique tokens and
 * back.
 */
export class DiskTokens {
  /**
   * Per task: the last number used, and the last number used before the current machine started.
   */
  private readonly tasks = Object.fromEntries(
    Object.keys(TASKS).map((task) => [task, { base: 0, last: 0 }]),
  ) as Record<Task, { base: number; last: number }>

  /** Gives a request its unique token. Token 0 expects no result, and stays 0. */
  outward(task: Task, { token, operation }: DiskEffect): DiskEffect {
    if (token === 0) return { kind: 'disk', token, operation }
    const numbers = this.tasks[task]
    numbers.last = Math.max(numbers.last, numbers.base + token)
    return { kind: 'disk', token: (numbers.base + token) * RADIX + TASKS[task], operation }
  }

  /** The task that a result belongs to, and the token as that task numbered it. */
  inward(token: number): { readonly task: Task | undefined; readonly local: number } {
    const task = TASK_NAMES[token % RADIX]
    return {
      task,
      local: Math.floor(token / RADIX) - (task === undefined ? 0 : this.tasks[task].base),
    }
  }

  /**
   * Call this when a task starts a new machine, so that it does not get late results of the
   * previous one.
   */
  renumber(task: Task): void {
    this.tasks[task].base = this.tasks[task].last
  }
}
