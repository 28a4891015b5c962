/** The built page in the system's Chromium: for tests, measurements and pictures. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'
import { buildLab } from './build.ts'
import { labPages } from './pages.ts'
import { type PageServer, serve } from './server.ts'

export class LabInBrowser {
  readonly folder: string
  readonly server: PageServer
  readonly browser: Browser

  private constructor(folder: string, server: PageServer, browser: Browser) {
    this.folder = folder
    this.server = server
    this.browser = browser
  }

  static async open(): Promise<LabInBrowser> {
    const folder = mkdtempSync(join(tmpdir(), 'zookeeper-lab-'))
    await buildLab(folder)
    return new LabInBrowser(
      folder,
      await serve(labPages(folder), { port: 0, home: 'lab/' }),
      await openBrowser(),
    )
  }

  /** Opens an address of the lab, paused. */
  async page(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await this.browser.newPage({ viewport: { width: 1280, height: 720 }, ...options })
    page.setDefaultTimeout(120_000)
    await page.goto(`${this.server.address}?${address}&still=1`)
    await page.locator('main').waitFor()
    return page
  }

  async close(): Promise<void> {
    await this.browser.close()
    this.server.close()
    rmSync(this.folder, { recursive: true, force: true })
  }
}

/** The system's Chromium, or the one that `CHROMIUM` names. */
export function openBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--no-sandbox'],
  })
}

/** Drags the time line to a place between 0 and 1. */
export async function drag(page: Page, share: number): Promise<void> {
  await page.getByLabel('Time', { exact: true }).evaluate((element, to) => {
    const slider = element as unknown as {
      value: string
      min: string
      max: string
      dispatchEvent(event: Event): void
    }
    slider.value = String(Number(slider.min) * (1 - to) + Number(slider.max) * to)
    slider.dispatchEvent(new Event('input', { bubbles: true }))
  }, share)
}
