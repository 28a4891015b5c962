/** Opens the live page in a browser, and finds its parts. */
import type { Browser, Locator, Page } from 'playwright-core'

export class LiveInBrowser {
  readonly page: Page
  readonly tree: Locator
  readonly znode: Locator
  readonly dialog: Locator
  readonly data: Locator
  /** Uncaught exceptions and violations of the security policy. */
  readonly errors: string[] = []

  private constructor(page: Page) {
    this.page = page
    this.tree = page.getByRole('navigation')
    this.znode = page.locator('#znode')
    this.dialog = page.getByRole('dialog')
    this.data = page.locator('textarea')
    page.on('pageerror', (error) => this.errors.push(String(error)))
    page.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) this.errors.push(message.text())
    })
  }

  static async open(browser: Browser, address: string): Promise<LiveInBrowser> {
    const context = await browser.newContext({ viewport: { width: 1280, height: 720 } })
    context.setDefaultTimeout(60_000)
    const live = new LiveInBrowser(await context.newPage())
    await live.page.goto(address)
    return live
  }

  link(name: string): Locator {
    return this.tree.getByRole('link', { name, exact: true })
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true })
  }

  /** Selects a znode through the page's address, and waits until it has been read. */
  async select(path: string): Promise<void> {
    await this.page.goto(`${this.page.url().split('#')[0]}#${encodeURI(path)}`)
    await this.znode.getByRole('heading', { name: path, exact: true }).waitFor()
    await this.znode.getByText('Loading…').waitFor({ state: 'detached' })
  }

  /** Waits until the Stat shows this value. */
  async stat(name: string, value: string): Promise<void> {
    await this.page.locator(`dt:text-is("${name}") + dd:text-is("${value}")`).waitFor()
  }

  async logIn(user: string, password: string, scheme = 'digest'): Promise<void> {
    if (!(await this.dialog.isVisible())) await this.button('Log in').click()
    await this.dialog.getByLabel('User').fill(user)
    await this.dialog.getByLabel('Password').fill(password)
    await this.dialog.getByLabel('Scheme').selectOption(scheme)
    await this.dialog.getByRole('button', { name: 'Log in' }).click()
  }
}
