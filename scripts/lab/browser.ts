/** The built page in the system's Chromium: for tests, measurements and pictures. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'
import { buildLab } from './build.ts'
import { LabServer } from './server.ts'

/** The first port to try. */
const PORT = 24_800

export class LabInBrowser {
  readonly folder: string
  readonly server: LabServer
  readonly browser: Browser

  private constructor(folder: string, server: LabServer, browser: Browser) {
    this.folder = folder
    this.server = server
    this.browser = browser
  }

  static async open(): Promise<LabInBrowser> {
    const folder = mkdtempSync(join(tmpdir(), 'zookeeper-lab-'))
    await buildLab(folder)
    return new LabInBrowser(folder, await LabServer.open(folder, PORT), await openBrowser())
  }

  /** Opens an address of the lab, paused. */
  async page(address: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await this.browser.newPage({ viewport: { width: 1280, height: 860 }, ...options })
    page.setDefaultTimeout(120_000)
    await page.goto(`${this.server.address}?${address}&still=1`)
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor()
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
      max: string
      dispatchEvent(event: Event): void
    }
    slider.value = String(Number(slider.max) * to)
    slider.dispatchEvent(new Event('input', { bubbles: true }))
  }, share)
}
