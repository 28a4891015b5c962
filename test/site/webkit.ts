/** Drives Debian's WebKitGTK through WebDriver. Playwright works only with its own build. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { freePort, until } from '../../tools/servers.ts'

export const HAS_WEBKIT = ['WebKitWebDriver', 'Xvfb'].every(
  (program) => spawnSync(program, ['--help']).error === undefined,
)

/** In ms. The longest run takes some seconds, and much longer on a busy machine. */
const SCRIPT_TIMEOUT = 240_000

/** One window on a virtual screen. */
export class WebKit {
  private screen: ChildProcess | undefined
  private driver: ChildProcess | undefined
  private port = 0
  private session = ''

  async start(): Promise<void> {
    // Xvfb prints the number of a free display when it is ready.
    this.screen = spawn('Xvfb', ['-displayfd', '1', '-nolisten', 'tcp'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    const display = String(await once(this.screen.stdout!, 'data')).trim()

    this.port = await freePort()
    this.driver = spawn('WebKitWebDriver', [`--port=${this.port}`], {
      env: { ...process.env, DISPLAY: `:${display}`, WEBKIT_DISABLE_COMPOSITING_MODE: '1' },
      stdio: 'ignore',
    })
    await until('WebDriver listens', () => this.request('/status').catch(() => false))

    const capabilities = { alwaysMatch: { timeouts: { script: SCRIPT_TIMEOUT } } }
    const { sessionId } = await this.request('/session', { capabilities })
    this.session = `/session/${sessionId}`
  }

  async goto(url: string): Promise<void> {
    await this.request(`${this.session}/url`, { url })
  }

  /** Calls a function in the page, like Playwright's method of this name. */
  evaluate<Argument, Result>(
    run: (argument: Argument) => Promise<Result>,
    argument: Argument,
  ): Promise<Result> {
    const script = `return (${run})(arguments[0])`
    return this.request(`${this.session}/execute/sync`, { script, args: [argument] })
  }

  /** The browser ends with its screen. */
  close(): void {
    this.driver?.kill()
    this.screen?.kill()
  }

  private async request(path: string, body?: object) {
    const options = body && { method: 'POST', body: JSON.stringify(body) }
    const response = await fetch(`http://127.0.0.1:${this.port}${path}`, options)
    if (!response.ok) throw new Error(`WebDriver refuses ${path}: ${await response.text()}`)
    return (await response.json()).value
  }
}
