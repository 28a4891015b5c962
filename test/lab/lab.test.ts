import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CHAPTERS } from '../../lab/world/catalogue.ts'
import { traceHash } from '../simulator/trace-hash.ts'
import { drag, LabInBrowser, playOn, seen } from './page.ts'

let lab: LabInBrowser

beforeAll(async () => {
  lab = await LabInBrowser.open()
})
afterAll(() => lab?.close())

describe('the world in the browser', () => {
  it('gives 20 seeds the trace that they have in Node', async () => {
    const page = await lab.page('')
    const worker = readdirSync(join(lab.folder, 'assets')).find((name) =>
      /^worker-.*\.js$/.test(name),
    )
    const seeds = Array.from({ length: 20 }, (_, i) => i + 1)
    const there = await page.evaluate(askForFingerprints, { worker: `assets/${worker}`, seeds })
    expect(there).toEqual(seeds.map((seed) => traceHash(BigInt(seed)).split(' ')[1]))
    await page.close()
  })

  it('takes less than 300 kB of compressed scripts', () => {
    const assets = readdirSync(join(lab.folder, 'assets')).filter((name) => name.endsWith('.js'))
    const sizes = assets.map(
      (name) => gzipSync(readFileSync(join(lab.folder, 'assets', name))).length,
    )
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(300_000)
  })
})

describe('the page', () => {
  it.each(CHAPTERS)(
    'plays chapter $play to its end, goes back, and comes to the same again',
    async ({ play, variant }) => {
      const page = await lab.page(`play=${play}&variant=${variant ?? ''}`)
      const again = page.getByRole('button', { name: 'Again', exact: true })
      await page.getByText('Share this run').click()
      const ends: string[] = []
      for (let time = 0; time < 2; time++) {
        await drag(page, 0.97)
        await playOn(page)
        await again.waitFor()
        // Each fingerprint is that of another run from the seed.
        await page.getByRole('button', { name: 'take its fingerprint' }).click()
        ends.push(`${await page.locator('.fingerprint').innerText()} ${await seen(page)}`)
        await drag(page, 0.5)
        expect(ends[0]).not.toContain(await seen(page))
      }
      expect(ends[1]).toBe(ends[0])
      await page.close()
    },
  )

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
    // The run without the deed is still there, to be compared.
    await page.getByRole('button', { name: '1 · undisturbed' }).click()
    await page.locator(`.server.leading[data-host=${first}]`).waitFor()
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

  it('lets a learner join, delays a message, and compares the logs of two runs', async () => {
    const page = await lab.page('play=ensemble&servers=3')
    await page.locator('.server[data-host=s4]').click()
    await page.getByRole('button', { name: 'Start', exact: true }).click()
    await page.locator('.server[data-host=s4]:not(.down)').waitFor()
    await page.locator('.message').first().click({ force: true })
    await page.getByRole('button', { name: 'Delay it by 100 ms' }).click()
    await page.getByRole('button', { name: 'Undo: cut' }).waitFor()
    await page.getByLabel('compare the logs').check()
    await page.getByText('At the same moment of run 1, undisturbed:').waitFor()
    await page.close()
  })

  it('takes a lock by hand, waits for it as another client, and gives it back', async () => {
    const page = await lab.page('play=ensemble&servers=3')
    const story = page.getByLabel('What happens')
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

  it('is used by keyboard alone', async () => {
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
    const page = await lab.page('play=04', {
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

  it('stops where a bug of the museum breaks a promise, and the right server keeps it', async () => {
    const page = await lab.page('play=trunc-forgotten')
    await playOn(page)
    const alert = page.getByRole('alert')
    await alert.waitFor()
    expect(await alert.innerText()).toMatch(
      /^Promised: All servers apply the same transactions in the same order/,
    )
    expect(await page.getByRole('button', { name: 'Play', exact: true }).count()).toBe(1)
    await page.getByLabel('Ending').selectOption('right')
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor()
    await drag(page, 1)
    expect(await alert.count()).toBe(0)
    await page.close()
  })

  it.each([
    ['play=ensemble&do=5000+explode+s1', 'there is no action ‘explode’'],
    ['play=nonsense', 'the lab does not know this scene'],
  ])(
    'says what is wrong with the address ‘%s’, and shows the usual scene',
    async (address, complaint) => {
      const page = await lab.page(address)
      expect(await page.locator('.error').innerText()).toContain(complaint)
      await page.locator('.server.leading').waitFor()
      await page.close()
    },
  )

  it('can be crossed by keyboard in few steps, however much has been told', async () => {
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

/** Runs in the page: asks a worker of its own. */
async function askForFingerprints({
  worker,
  seeds,
}: {
  worker: string
  seeds: number[]
}): Promise<string[]> {
  const { Worker } = globalThis as unknown as {
    Worker: new (url: string, options: object) => EventTarget & { postMessage(data: unknown): void }
  }
  const world = new Worker(worker, { type: 'module' })
  const found: string[] = []
  for (const seed of seeds) {
    found.push(
      await new Promise((resolve) => {
        world.addEventListener(
          'message',
          (event) => resolve((event as unknown as { data: { answer: string } }).data.answer),
          { once: true },
        )
        world.postMessage({
          id: seed,
          question: { kind: 'fingerprint', address: `play=storm&seed=${seed}`, until: 5000 },
        })
      }),
    )
  }
  return found
}
