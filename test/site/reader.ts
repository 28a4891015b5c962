/** A reader of the built website, on a small laptop. */
import type { Browser, Locator, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest'
import { EDITING_WORKER, type Edits } from '../../lab/world/edits.ts'
import { openBrowser } from '../../scripts/lab/browser.ts'
import type { PageServer } from '../../scripts/lab/server.ts'
import { serveSite } from './built-site.ts'

export const PATIENT = { timeout: 120_000 }

export let server: PageServer
let browser: Browser
export let page: Page
export let errors: string[]

/** Gives each test of the calling file a fresh `page`, and fails the test if that page throws. */
export function useReader(): void {
  beforeAll(async () => {
    server = await serveSite()
    browser = await openBrowser()
  })
  afterAll(async () => {
    await browser?.close()
    server?.close()
  })
  beforeEach(async () => {
    page = await browser.newPage({
      viewport: { width: 1366, height: 650 },
      reducedMotion: 'reduce',
      permissions: ['clipboard-read', 'clipboard-write'],
    })
    page.setDefaultTimeout(PATIENT.timeout)
    errors = []
    page.on('pageerror', ({ message }) => errors.push(message))
    page.on('response', (response) => response.ok() || errors.push(response.url()))
  })
  afterEach(async () => {
    await page.close()
    expect(errors).toEqual([])
  })
}

export async function open(path: string): Promise<void> {
  await page.goto(server.address + path)
  await page.waitForFunction("document.querySelector('#app')?.__vue_app__")
}

export const button = (name: string) => page.getByRole('button', { name, exact: true })
export const result = () => page.getByRole('region', { name: 'Result' })
export const stage = () => page.frameLocator('.trial-stage iframe')
export const squeezed = (text: string) => text.replace(/\s+/g, ' ').trim()

/** Presses a key until this element has the focus. */
export async function reach(target: Locator, key: string): Promise<void> {
  for (let presses = 0; presses < 400; presses++) {
    if (await target.evaluate((element) => element === document.activeElement)) return
    await page.keyboard.press(key)
  }
  throw new Error(`${key} does not reach ${target}`)
}

/** Returns a function that plays a scene in the editing worker, and gives its sentences. */
export async function storyTeller() {
  await open('exercises/index.html')
  const worker = await page.evaluateHandle(
    (url) => new Worker(url, { type: 'module' }),
    `${server.address}lab/${EDITING_WORKER}`,
  )
  return (address: string, edits: Edits) =>
    worker.evaluate(
      (one, request) =>
        new Promise((resolve) => {
          one.onmessage = ({ data: { hasStarted, error, answer } }) =>
            hasStarted || resolve(error ?? answer.steps.map(({ text }: { text: string }) => text))
          one.postMessage(request)
        }),
      { question: { kind: 'run', address, until: 0 }, edits },
    )
}
