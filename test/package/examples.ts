/** Runs the programs of `examples/` as a reader does, and waits for what they print. */
import { type ChildProcess, spawn } from 'node:child_process'

/** A program that runs on Node until it is ended. */
export class Running {
  readonly child: ChildProcess
  output = ''
  private readonly looks: (() => void)[] = []

  constructor(cwd: string, ...words: readonly string[]) {
    this.child = spawn(process.execPath, words, { cwd, stdio: ['ignore', 'pipe', 'pipe'] })
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => {
        this.output += text
        for (const look of this.looks) look()
      })
    }
    this.child.once('close', () => {
      for (const look of this.looks) look()
    })
  }

  /** Resolves once the program has printed this. Rejects if it exits first. */
  prints(text: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const look = () => {
        if (this.output.includes(text)) resolve()
        else if (this.child.exitCode !== null)
          reject(
            new Error(
              `it has ended with ${this.child.exitCode} without printing ` +
                `‘${text}’:\n${this.output}`,
            ),
          )
      }
      this.looks.push(look)
      look()
    })
  }

  /** Presses Ctrl-C or sends another signal, and resolves with the exit code. */
  async interrupt(signal: NodeJS.Signals = 'SIGINT'): Promise<number | null> {
    const ended = new Promise<number | null>((resolve) => this.child.once('exit', resolve))
    this.child.kill(signal)
    return ended
  }
}
