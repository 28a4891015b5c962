import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CHAPTER_RUNS } from '../../lab/world/catalogue.ts'
import { sha256Hex } from '../../lab/world/fingerprint.ts'
import { record } from '../../lab/world/record.ts'
import { sceneAt } from '../../lab/world/scene.ts'
import { LabInBrowser, onRun, PHONE, playOn, seen, seriousViolations, sweep } from './page.ts'

let lab: LabInBrowser

beforeAll(async () => {
  lab = await LabInBrowser.open()
})
afterAll(() => lab?.close())

describe('the simulator in the browser', () => {
  it('gives five storms and a chapter the same trace as Node', async () => {
    const page = await lab.page('')
    const worker = readdirSync(join(lab.folder, 'assets')).find((name) =>
      /^worker-.*\.js$/.test(name),
    )
    const seeds = Array.from({ length: 5 }, (_, i) => i + 1)
    const addresses = [...seeds.map((seed) => `play=storm&seed=${seed}`), 'play=07']
    const there = await page.evaluate(askForFingerprints, { worker: `assets/${worker}`, addresses })
    for (const [i, address] of addresses.entries()) {
      const here = await record(sceneAt(address), 0)
      expect(there[i], address).toBe(await sha256Hex(here.trace()))
    }
    await page.close()
  })

  it('loads less than 300 kB of compressed scripts for a scene', () => {
    // A chapter's full run, such as 04-zab, is a chunk of its own that is loaded on demand.
    const isLoaded = (name: string) => name.endsWith('.js') && !/^\d\d-/.test(name)
    const assets = readdirSync(join(lab.folder, 'assets')).filter(isLoaded)
    const sizes = assets.map(
      (name) => gzipSync(readFileSync(join(lab.folder, 'assets', name))).length,
    )
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(300_000)
  })
})

/** The numbers of the parts of `run` in which logs change. */
const PARTS_WITH_DATA = `run.paragraphs.filter(({ kind }) => kind === 'heading')
  .flatMap((heading, i, all) => {
    const isIn = (at) => at >= heading.at && at < (all[i + 1]?.at ?? Infinity)
    const hasLogs = run.snapshots.some(({ at, log }) => isIn(at) && log.length > 0)
    return hasLogs ? i + 1 : []
  })`

describe('the page', () => {
  it('plays the run of every chapter, and offers only the parts that show data', async () => {
    const page = await lab.page('')
    await page.addInitScript(onRun('globalThis.run = run'))
    for (let chapter = 0; chapter <= 16; chapter++) {
      const play = String(chapter).padStart(2, '0')
      await page.goto(`${lab.server.address}?play=${play}&still`)
      await page.locator('.stage').waitFor()
      expect(await page.locator('.error').count(), play).toBe(0)
      expect(new Set(await sweep(page, 12, '.server')).size, play).toBeGreaterThan(1)
      const offered = CHAPTER_RUNS.find((one) => one.play === play)?.parts ?? []
      expect
        .soft(await page.evaluate(PARTS_WITH_DATA), play)
        .toEqual(expect.arrayContaining([...offered]))
    }
    // The menu names a full run only while that run is open.
    expect(await page.locator('option', { hasText: 'the full run' }).count()).toBe(1)
    await page.close()
  })

  it('asks about no failure when a chapter only continues with a new ensemble', async () => {
    const page = await lab.page('play=07')
    expect((await sweep(page, 100, '.quiz')).join('')).toBe('')
    await page.close()
  })

  it('shares the very moment that it shows', async () => {
    const page = await lab.page('play=ensemble')
    for (let i = 0; i < 9; i++) await page.getByRole('button', { name: 'Next event' }).click()
    await page.getByText('Share this run').click()
    await page.getByRole('button', { name: 'Copy the address of this moment' }).click()
    await page.waitForURL(/at=\d+\.\d/)
    const messages = await page.locator('.message').allTextContents()
    const other = await lab.page(new URL(page.url()).search.slice(1))
    await other.locator('.message').first().waitFor()
    expect(await other.locator('.message').allTextContents()).toEqual(messages)
    await Promise.all([page.close(), other.close()])
  })

  it('partitions the network with one drag, and hides no server', async () => {
    const page = await lab.page('play=ensemble')
    const { x = 0, y = 0 } = (await page.locator('[data-host=s3]').boundingBox()) ?? {}
    await page.mouse.move(x, y - 60)
    await page.mouse.down()
    await page.mouse.move(x, y + 150, { steps: 3 })
    await page.mouse.up()
    await page.getByRole('button', { name: 'Undo: partition s1,s2' }).waitFor()
    await page.goto(`${page.url()}&at=5200`)
    await page.locator('.region').first().waitFor()
    const sides = await page.locator('.region').allTextContents()
    expect(sides).toEqual(['2 of 5: cannot commit', '3 of 5: quorum'])
    // The minority's logs stay in view, although the majority has written much more.
    expect(await page.locator('[data-log=s1] .cell').count()).toBeGreaterThan(0)
    for (const name of await page.locator('.server .body').all()) await name.click({ trial: true })
    await page.getByRole('button', { name: 'Heal' }).click()
    await page.locator('.region').first().waitFor({ state: 'detached' })
    await page.close()
  })

  it('says on the front page why two against two elect no leader', async () => {
    const page = await lab.page('front=1&do=1400+kill+leader&do=2500+partition+s3,s4&at=6000')
    expect(await page.locator('.status').innerText()).toContain('No server can reach a majority')
    await page.close()
  })

  it.each(['play=ensemble&servers=7', 'play=split', 'play=scene-08', 'play=session-expires-early'])(
    'fits %s on one screen',
    async (address) => {
      const page = await lab.page(address)
      const bottomOf = async (selector: string) => {
        const box = await page.locator(selector).boundingBox()
        return box === null ? Number.NaN : box.y + box.height
      }
      await page.locator(address.includes('expires') ? '.compared' : '.stage').waitFor()
      for (const selector of ['.stages', '.controls', '.legend'])
        expect(await bottomOf(selector), selector).toBeLessThanOrEqual(720)
      await page.setViewportSize(PHONE)
      expect(await bottomOf('.frame >> nth=0')).toBeLessThanOrEqual(PHONE.height)
      await page.waitForFunction(`document.documentElement.scrollWidth <= ${PHONE.width}`)
      await page.close()
    },
  )

  it.each([
    ['play=ensemble&do=1300+kill+leader&at=1301', 'light'],
    ['play=scene-09&at=2900', 'dark'],
    ['play=half-is-a-majority&at=4000', 'light'],
  ] as const)('has no serious accessibility fault at %s (%s)', async (address, colorScheme) => {
    const page = await lab.page(address, { colorScheme })
    await page.locator('.server').first().click()
    expect(await seriousViolations(page)).toEqual([])
    await page.close()
  })

  it('has another leader after the first one was killed by a click', async () => {
    const page = await lab.page('play=ensemble')
    const leader = page.locator('.server.leading.serving')
    const first = await leader.getAttribute('data-host')
    await leader.click()
    await page.getByRole('button', { name: 'Kill', exact: true }).click()
    await page.locator(`.server.down[data-host=${first}]`).waitFor()
    await playOn(page)
    // Questions are asked before the servers decide, and judged by what they do.
    const verdict = page.getByRole('status').filter({ hasText: 'Which server will lead next?' })
    const choice = page.locator('fieldset.quiz button').first()
    while (!(await verdict.isVisible())) if (await choice.isVisible()) await choice.click()
    const second = await leader.getAttribute('data-host')
    expect(second).not.toBe(first)
    expect(await verdict.innerText()).toMatch(new RegExp(`(Right|What happened): ${second}\\.`))
    // The run without the action is still there, to be compared.
    await page.getByRole('button', { name: '1 · undisturbed' }).click()
    await page.locator(`.server.leading[data-host=${first}]`).waitFor()
    await page.close()
  })

  it('keeps a verdict while the run goes on, until the reader acts again', async () => {
    const page = await lab.page('play=stays')
    await page.getByLabel('Speed').selectOption('16')
    await page.getByRole('button', { name: 'Kill the leader' }).click()
    await page.locator('fieldset.quiz').getByRole('button', { name: 's2' }).click()

    // A run is recorded five seconds at a time, so this one has been extended by now.
    await page.locator('output', { hasText: /[2-9]\d\.\d+ s/ }).waitFor()
    expect(await page.locator('.verdicts').allInnerTexts()).toEqual([
      expect.stringContaining('Right: s2.'),
    ])

    await page.getByRole('button', { name: 'Restart s3' }).click()
    await page.locator('.verdicts').waitFor({ state: 'detached' })
    await page.close()
  })

  it.each([
    ['Kill', '.server.down[data-host=s1]'],
    ['Cut the power', '.server.down[data-host=s1]'],
    ['Pause', '.server.paused[data-host=s1]'],
    ['Slow its disk', 'button:text("Make its disk fast again")'],
    ['Cut s1 → s2', '.way.cut'],
    ['Slow down s1 → s2', 'button:text("Speed up s1 → s2")'],
  ])('does ‘%s’, and undoes it', async (name, effect) => {
    const page = await lab.page('play=ensemble&servers=3')
    await page.locator('.server[data-host=s1]').click()
    if (name.includes('→')) await page.getByRole('button', { name: 's2', exact: true }).click()
    const before = await seen(page)
    await page.getByRole('button', { name, exact: true }).click()
    await page.locator(effect).waitFor()
    await page.getByRole('button', { name: 'Undo' }).click()
    await page.locator(effect).waitFor({ state: 'detached' })
    expect(await seen(page)).toBe(before)
    await page.close()
  })

  it('lets an observer join, delays a message, and compares the logs of two runs', async () => {
    const page = await lab.page('play=ensemble&servers=3')
    await page.locator('.server[data-host=s4]').click()
    await page.getByRole('button', { name: 'Start', exact: true }).click()
    await page.locator('.server[data-host=s4]:not(.down)').waitFor()
    await page.locator('.message').first().click({ force: true })
    await page.getByRole('button', { name: 'Delay it by 100 ms' }).click()
    await page.getByRole('button', { name: 'Undo: cut' }).waitFor()
    await page.getByLabel('compare side by side').check()
    await page.getByText('At the same moment: undisturbed').waitFor()
    await page.close()
  })

  it('takes a lock by hand, waits for it as another client, and releases it', async () => {
    const page = await lab.page('play=ensemble&servers=3')
    const story = page.getByLabel('What happens')
    await page.getByText('Send a request yourself').click()
    const kind = async (client: string, what: string, outcome: string) => {
      await page.getByLabel('As client').selectOption(client)
      await page.getByLabel('What to do').selectOption(what)
      await page.getByRole('button', { name: 'Send', exact: true }).click()
      await page.locator('.busy').waitFor({ state: 'detached' })
      // Event by event, until it has come to that.
      const next = page.getByRole('button', { name: 'Next event' })
      for (let step = 0; step < 200 && !(await story.innerText()).includes(outcome); step++)
        await next.click()
      expect(await story.innerText()).toContain(outcome)
    }
    await kind('Zoe', 'take the lock', 'Zoe has the lock /lock')
    await kind(
      'Max',
      'take the lock',
      'Max waits for the lock /lock, and watches Zoe-lock-0000000000',
    )
    await kind('Zoe', 'release the lock', 'Max has the lock /lock')
    await page.close()
  })

  it('a server can be selected and killed with the keyboard alone', async () => {
    const page = await lab.page('play=ensemble&servers=3')
    const host = () => page.evaluate("document.activeElement.getAttribute('data-host')")
    const before = await page.locator('output').first().innerText()
    await page.keyboard.press('ArrowRight')
    expect(await page.locator('output').first().innerText()).not.toBe(before)
    for (let tabs = 0; tabs < 60 && (await host()) !== 's3'; tabs++)
      await page.keyboard.press('Tab')
    await page.keyboard.press('Enter')
    await page.locator('.card:focus').waitFor()
    // Past the button that closes the card, to the first thing that can be done.
    for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key)
    await page.locator('.server.down[data-host=s3]').waitFor()
    await page.keyboard.press('Escape')
    expect([await page.locator('.card').count(), await host()]).toEqual([0, 's3'])
    await page.close()
  })

  it('explains the name of a phase where it stands, by keyboard and by touch', async () => {
    const page = await lab.page('play=04&part=4', {
      hasTouch: true,
      viewport: { width: 390, height: 844 },
    })
    const word = page
      .getByLabel('What happens')
      .getByRole('button', { name: 'DISCOVERY', exact: true })
    const meaning = page.getByText('Discovery, the first phase after an election')
    await word.focus()
    await page.keyboard.press('Enter')
    await meaning.waitFor()
    await page.keyboard.press('Escape')
    await meaning.waitFor({ state: 'hidden' })
    await word.tap()
    await meaning.waitFor()
    await page.close()
  })

  it('shows an exhibit’s changed line, its violation, and the right server', async () => {
    const page = await lab.page('play=trunc-forgotten')
    expect(await page.locator('.bug del').innerText()).toContain('truncate')
    await playOn(page)
    expect(await page.getByRole('alert').innerText()).toMatch(/^Invariant: All servers deliver/)
    const trees = page.locator('.compared [data-tree=s3] ul')
    await expect.poll(() => trees.first().innerText()).toContain('/seat-2')
    expect(await trees.last().locator('.there').allInnerTexts()).toHaveLength(1)
    await page.close()
  })

  it('offers eight exhibits, and opens the others by their addresses', async () => {
    const page = await lab.page('play=recovery-overlooks-the-last-log')
    expect(await page.locator('optgroup[label^=Museum] option').count()).toBe(8)
    await playOn(page)
    await page.getByRole('alert').first().waitFor()
    await page.close()
  })

  it.each([
    ['play=ensemble&do=5000+explode+s1', 'there is no action ‘explode’'],
    ['play=nonsense', 'the lab does not know this scene'],
  ])(
    'says what is wrong with the address ‘%s’, and shows the sandbox',
    async (address, complaint) => {
      const page = await lab.page(address)
      expect(await page.locator('.error').innerText()).toContain(complaint)
      await page.locator('.server.leading').waitFor()
      await page.close()
    },
  )

  it('can be crossed by keyboard in few steps, however long the narration is', async () => {
    const page = await lab.page('play=ensemble&at=4000')
    const isThere = () => page.evaluate("document.activeElement.matches('.share summary')")
    let tabs = 0
    for (; tabs < 45 && !(await isThere()); tabs++) await page.keyboard.press('Tab')
    expect(tabs).toBeLessThan(45)
    await page.keyboard.press('Space')
    await page.getByRole('button', { name: 'Copy the address of this moment' }).waitFor()
    await page.close()
  })

  it('shows a message in words, with the numbers of the stage', async () => {
    const page = await lab.page('play=ensemble')
    await page.locator('.message', { hasText: 'COMMIT' }).first().click({ force: true })
    const card = await page.getByLabel('Selection').innerText()
    expect(card).toContain('A quorum has the write on disk.')
    expect(card).toMatch(/zxid\s+1\.1/)
    expect(card).not.toContain('0x')
    await page.close()
  })
})

describe('the server of npm run lab', () => {
  const statusOf = async (path: string) => (await fetch(lab.server.address + path)).status

  it('refuses a malformed address, and keeps serving', async () => {
    expect([await statusOf('100%'), await statusOf('%00'), await statusOf('')]).toEqual([
      400, 404, 200,
    ])
  })

  it('serves what the lab links to, and nothing else of the checkout', async () => {
    expect(await statusOf('../code/src/zab/index.ts.html')).toBe(200)
    expect(await statusOf('../chapters/glossary.html')).toBe(200)
    expect(await statusOf('../code/package.json.html')).toBe(404)
    expect(await statusOf('..%2f..%2fpackage.json')).toBe(404)
  })

  it('plays a quoted run inside its chapter', async () => {
    const page = await lab.browser.newPage({ reducedMotion: 'reduce' })
    await page.goto(new URL('../chapters/04-zab.html', lab.server.address).href)
    await page.getByText('Watch this run').filter({ visible: true }).first().click()
    const frame = page.frameLocator('.watch[open] iframe')
    await frame.getByRole('button', { name: 'Next event' }).click({ timeout: 120_000 })
    expect(await frame.locator('.narration .now').innerText()).not.toBe('')
    await page.close()
  })
})

/** Runs in the page: asks a worker of its own. */
async function askForFingerprints({
  worker,
  addresses,
}: {
  worker: string
  addresses: string[]
}): Promise<string[]> {
  const { Worker } = globalThis as unknown as {
    Worker: new (url: string, options: object) => EventTarget & { postMessage(data: unknown): void }
  }
  const world = new Worker(worker, { type: 'module' })
  const found: string[] = []
  for (const address of addresses) {
    found.push(
      await new Promise((resolve) => {
        world.addEventListener(
          'message',
          (event) => resolve((event as unknown as { data: { answer: string } }).data.answer),
          { once: true },
        )
        world.postMessage({
          id: found.length,
          question: { kind: 'fingerprint', address, until: 5000 },
        })
      }),
    )
  }
  return found
}
