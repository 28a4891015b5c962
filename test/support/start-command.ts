/** Runs `npm start` without a terminal, so that it reads commands from a pipe and prints lines. */
import { type ChildProcess, spawn } from 'node:child_process'
import path from 'node:path'
import { root } from '../../tools/root.ts'
import { until } from '../../tools/servers.ts'

export class StartCommand {
  readonly child: ChildProcess
  /** What it has printed so far. */
  output = ''
  /** Its exit code; null while it runs. */
  code: number | null = null

  constructor(args: readonly string[], env: NodeJS.ProcessEnv = process.env) {
    this.child = spawn(process.execPath, [path.join(root, 'scripts/start.js'), ...args], {
      cwd: root,
      env,
    })
    const collect = (text: Buffer) => {
      this.output += text.toString()
    }
    this.child.stdout?.on('data', collect)
    this.child.stderr?.on('data', collect)
    this.child.once('close', (code) => {
      this.code = code
    })
  }

  /** Types keys, and discards the output so far. */
  type(keys: string): void {
    this.output = ''
    this.child.stdin?.write(keys)
  }

  /** Waits until the output contains this. */
  async says(text: string | RegExp): Promise<void> {
    await until(
      String(text),
      () => (typeof text === 'string' ? this.output.includes(text) : text.test(this.output)),
      () => this.output,
    )
  }
}
