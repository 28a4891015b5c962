/** On a Mac, the book opens in Safari. So its engine must play every run as Chromium does. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CHAPTER_SCENES, EXHIBITS, MENU } from '../../lab/world/catalogue.ts'
import { EDITING_WORKER, type Edits } from '../../lab/world/edits.ts'
import { fileAt, root } from '../../scripts/book/library.ts'
import { editableFiles } from '../../scripts/site/editing-worker.ts'
import { page, server, useReader } from './reader.ts'
import { HAS_WEBKIT, WebKit } from './webkit.ts'

const SCENES = MENU.flatMap(([, entries]) => entries.map(({ play }) => `play=${play}`))
const WITHOUT_BUG = EXHIBITS.map(({ play }) => `play=${play}&variant=right`)
const FULL_RUNS = CHAPTER_SCENES.map(({ script }) => `play=${script.slice(0, 2)}`)
/** The chapters' other figures are parts of the full runs. */
const VARIANT_FIGURES = ['play=04&variant=late', 'play=10&variant=overtaking']
const ADDRESSES = [...SCENES, ...WITHOUT_BUG, ...FULL_RUNS, ...VARIANT_FIGURES]

/** A comment at the end of every file that a reader can edit. */
const EDITS: Edits = Object.fromEntries(
  [...editableFiles()].map((path) => {
    const base = fileAt(path)
    return [path, { base, text: `${base}// mine\n` }]
  }),
)

/** Runs in the page. Returns a run's failure, and a hash for each of its other fields. */
async function playInWorker({ url, request }: { url: string; request: string }) {
  const worker = new Worker(url, { type: 'module' })
  const reply = await new Promise<MessageEvent['data']>((resolve) => {
    worker.onerror = () => resolve({ error: 'the worker cannot be loaded' })
    worker.onmessage = ({ data }) => data.hasStarted || resolve(data)
    worker.postMessage(JSON.parse(request))
  })
  worker.terminate()

  const toJson = (_key: string, value: unknown) => {
    if (typeof value === 'bigint') return String(value)
    return value instanceof Map || value instanceof Set ? [...value] : value
  }
  const hashes: Record<string, string> = {}
  for (const [field, value] of Object.entries(reply.answer ?? {})) {
    const bytes = new TextEncoder().encode(JSON.stringify(value, toJson))
    hashes[field] = new Uint32Array(await crypto.subtle.digest('SHA-1', bytes)).join()
  }
  return { ...hashes, failure: reply.error ?? reply.answer.failure }
}

if (!HAS_WEBKIT)
  console.warn('Skipping tests: WebKit needs the packages webkit2gtk-driver and xvfb')

describe.runIf(HAS_WEBKIT)('WebKit', () => {
  const webkit = new WebKit()
  useReader()
  beforeAll(() => webkit.start())
  afterAll(() => webkit.close())

  async function expectSameRun(worker: string, address: string, edits: Edits) {
    const url = `${server.address}lab/${worker}`
    const request = JSON.stringify({ question: { kind: 'run', address, until: 5000 }, edits })

    // Any file of the site gives the worker its origin, and a stylesheet loads fastest.
    const origin = `${server.address}vp-icons.css`
    await Promise.all([page.goto(origin), webkit.goto(origin)])

    const [inChromium, inWebKit] = await Promise.all([
      page.evaluate(playInWorker, { url, request }),
      webkit.evaluate(playInWorker, { url, request }),
    ])

    expect(inChromium.failure).toBe('')
    expect(inWebKit).toEqual(inChromium)
  }

  describe.each(ADDRESSES)('runs %s like Chromium', (address) => {
    it("on the book's code", async () => {
      const assets = readdirSync(join(root, 'site/dist/lab/assets'))
      const worker = assets.find((name) => /^worker-.*\.js$/.test(name))
      await expectSameRun(`assets/${worker}`, address, {})
    })

    it("with a reader's edits", () => expectSameRun(EDITING_WORKER, address, EDITS))
  })
})
