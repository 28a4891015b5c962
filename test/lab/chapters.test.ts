/** The runs that the chapters' pages offer beside their transcripts. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CHAPTERS } from '../../lab/world/catalogue.ts'
import { sceneAt } from '../../lab/world/scene.ts'
import { render } from '../../scripts/site/markdown.ts'
import { root } from '../support/source.ts'
import { LabInBrowser } from './page.ts'

let lab: LabInBrowser

beforeAll(async () => {
  lab = await LabInBrowser.open()
})
afterAll(() => lab?.close())

describe('a chapter’s page', () => {
  it('offers only runs that there are', () => {
    const names = readdirSync(join(root, 'chapters')).filter((name) => /^\d\d-.*\.md$/.test(name))
    const offered = names.flatMap((name) => {
      const { html } = render(
        `chapters/${name}`,
        readFileSync(join(root, 'chapters', name), 'utf8'),
        () => null,
      )
      return [...html.matchAll(/data-scene="[^"?]*\?([^"]+)"/g)].map(
        ([, address = '']) => sceneAt(address.replaceAll('&amp;', '&')).play,
      )
    })
    expect(offered.length).toBeGreaterThan(names.length)
    expect(new Set(offered)).toEqual(new Set(CHAPTERS.map(({ play }) => play)))
  })

  it('plays the run of a transcript in its place', async () => {
    const page = await lab.browser.newPage({ reducedMotion: 'reduce' })
    page.setDefaultTimeout(120_000)
    await page.goto(new URL('../chapters/04-zab.html', lab.server.address).href)
    await page.getByRole('button', { name: 'Watch this run' }).first().click()
    const play = page.frameLocator('iframe.lab').first()
    await play.locator('.server.leading').waitFor()
    expect(await play.locator('.narration .now').innerText()).not.toBe('')
    await play.getByRole('button', { name: 'Next event' }).click()
    await page.close()
  })
})
