/** Watch mode, for exercises and stages: a verdict at each save, and a few keys. */
import { Interrupted, Runner } from './runner.ts'
import { onSave } from './saves.ts'
import { say } from './say.ts'

const KEYS = '  h a hint · t the task · enter check again · q quit'

/** An exercise or a stage. */
export interface Watched {
  /** A save of any TypeScript file below this folder starts the checks. */
  readonly folder: string
  readonly task: readonly string[]
  /** The lines of the next hint. */
  hint(): readonly string[]
  /** Lets the worker load its modules before the learner needs it. */
  warm(runner: Runner): Promise<unknown>
  /** Runs the checks, and prints the verdict. */
  judge(runner: Runner, isFirst: boolean): Promise<unknown>
}

/**
 * Judges now and at every save until the learner quits. Neither a save nor quitting waits for a
 * check that is still running.
 */
export async function watchSaves(watched: Watched): Promise<never> {
  // Each run gets a fresh worker, so that no state carries over.
  const prepare = () => {
    const runner = new Runner()
    return watched.warm(runner).then(() => runner)
  }
  let next: Promise<Runner> | null = null
  let current: Runner | null = null
  let rounds = 0
  let queue: Promise<void> = Promise.resolve()

  const judge = async (round: number) => {
    if (round < rounds) return
    next ??= prepare()
    const runner = await next
    if (round < rounds) return

    current = runner
    if (round > 1) clear()
    try {
      await watched.judge(runner, round === 1)
      say(['', KEYS])
    } catch (error) {
      if (!(error instanceof Interrupted)) throw error
    }

    void runner.close()
    next = prepare()
  }
  const judgeNow = () => {
    const round = ++rounds
    void current?.close()
    queue = queue.then(() => judge(round))
  }

  onSave(watched.folder, judgeNow)
  clear()
  say([...watched.task, ''])
  const quit = readKeys((key) => {
    if (key === 'h') say(watched.hint())
    if (key === 't') say(['', ...watched.task])
    if (key === '\r' || key === '\n') judgeNow()
  })

  judgeNow()
  await quit
  process.exit()
}

function clear(): void {
  if (process.stdout.isTTY) process.stdout.write('\u001b[2J\u001b[3J\u001b[H')
}

/**
 * Gives keys to `take` until the reader leaves: with q, Ctrl-C, the end of the input, or a signal.
 */
function readKeys(take: (key: string) => void): Promise<void> {
  const { stdin } = process
  if (stdin.isTTY) stdin.setRawMode(true)
  return new Promise((resolve) => {
    const leave = (): void => {
      if (stdin.isTTY) stdin.setRawMode(false)
      resolve()
    }
    stdin.setEncoding('utf8').on('data', (keys: string) => {
      for (const key of keys) {
        if (key === 'q' || key === '\u0003') leave()
        else take(key)
      }
    })
    stdin.once('end', leave)
    process.once('SIGINT', leave).once('SIGTERM', leave)
  })
}
