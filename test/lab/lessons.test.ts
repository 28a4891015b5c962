/** The first steps, as a reader plays them who has never seen the lab. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { LabInBrowser } from './page.ts'

let lab: LabInBrowser

beforeAll(async () => {
  lab = await LabInBrowser.open()
})
afterAll(() => lab?.close())

/** For the page: a frame's time stamp is that of its beginning, which may be before the press that the frame is the first to know of. */
const EARLY_FRAMES = `{
  const request = requestAnimationFrame
  globalThis.requestAnimationFrame = (draw) => request((now) => draw(now - 50))
}`

describe('a lesson', () => {
  it('goes on at each press of Play, from one text to the next', async () => {
    const page = await lab.page('play=stays')
    await page.evaluate(EARLY_FRAMES)
    const time = page.locator('output').first()
    for (const [from, to] of [
      ['1.2000 s', '1.2100 s'],
      ['1.2100 s', '1.3000 s'],
    ] as const) {
      expect(await time.innerText()).toContain(from)
      await page.getByRole('button', { name: 'Play', exact: true }).click()
      await time.filter({ hasText: to }).waitFor({ timeout: 20_000 })
      await page.getByRole('button', { name: 'Play', exact: true }).waitFor()
    }
    await page.close()
  })

  it('goes on after the answers, judges them, and leads to the next scene', async () => {
    const page = await lab.page('play=stays')
    const play = page.getByRole('button', { name: 'Play', exact: true })
    const question = page.locator('fieldset.quiz')
    while (!(await question.isVisible())) if (await play.isVisible()) await play.click()
    for (const answer of ['It survives', 's1'])
      await question.getByRole('button', { name: answer }).click()
    await page.getByRole('status').getByText('You said: s1. What happened: s2.').waitFor()
    const next = page.getByRole('button', { name: 'Next: ' })
    while (!(await next.isVisible())) if (await play.isVisible()) await play.click()
    expect(await page.getByLabel('What happens').innerText()).toContain(
      'A committed write cannot vanish',
    )
    await next.click()
    await page.getByText('Try this first:').waitFor()
    await page.close()
  })

  it('explains a word beside it when the mouse points at it, and opens the glossary without leaving the scene', async () => {
    const page = await lab.page('play=agreed&at=1150')
    const word = page
      .getByLabel('What happens')
      .getByRole('button', { name: 'quorum', exact: true })
      .last()
    const meaning = page.getByText('Quorum: enough servers to decide').filter({ visible: true })
    await word.hover()
    await meaning.waitFor()
    await word.click()
    const [there, here] = [await meaning.boundingBox(), await word.boundingBox()]
    expect(Math.abs((there?.y ?? 0) - (here?.y ?? 0))).toBeLessThan(120)
    await page.mouse.move(300, 300)
    await meaning.waitFor({ state: 'hidden' })
    const [glossary] = await Promise.all([
      page.context().waitForEvent('page'),
      page.getByText('What the words mean').click(),
    ])
    await glossary.waitForURL(/glossary/)
    expect(page.url()).toContain('play=agreed')
    await page.close()
  })
})
