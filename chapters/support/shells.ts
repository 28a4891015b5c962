/**
 * Drives ZooKeeper's shell from a program. Prints each command after the shell's name, and then its
 * output.
 */
import { Shell } from '../../src/cli/shell/shell.ts'

/** How often `prints` polls the output, in ms. */
const POLL_INTERVAL = 20

export class ShellWindow {
  private readonly name: string
  private readonly shell: Shell
  private readonly printed: string[] = []

  /** @param server where it connects to, such as `127.0.0.1:2181` */
  constructor(name: string, server: string) {
    this.name = name
    const print = (text: string) => this.print(text)
    this.shell = new Shell({
      server,
      timeout: 10_000,
      readOnly: false,
      maxFrameLength: undefined,
      tls: undefined,
      json: false,
      out: print,
      err: print,
    })
  }

  /** Waits for the session. */
  async connected(): Promise<void> {
    if (!(await this.shell.waitForConnection())) throw new Error(`${this.name} has no session`)
  }

  /** Types a line and waits until it is answered. */
  async type(line: string): Promise<void> {
    console.log(`${this.name}> ${line}`)
    await this.shell.executeLine(line)
  }

  /** Waits until the shell has printed something, such as the event of a watch. */
  async prints(text: string): Promise<void> {
    while (!this.printed.some((line) => line.includes(text)))
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL))
  }

  /** Closes the session quietly. */
  async close(): Promise<void> {
    if (!this.shell.quit) await this.shell.close(true)
  }

  /** Hides connection events, because their timing varies from run to run. */
  private print(text: string): void {
    this.printed.push(text)
    if (text.includes('WATCHER::')) {
      const [, event] = /WatchedEvent (.*)/.exec(text) ?? []
      if (!event?.includes('type:None')) console.log(`${this.name}  WatchedEvent ${event}`)
    } else console.log(text.trimEnd())
  }
}
