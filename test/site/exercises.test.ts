/** Solving exercises in the built website. */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { type Entry, referenceOf, root, variantsOf } from '../../exercises/support/catalogue.ts'
import { formatOutcome, MARKS } from '../../exercises/support/outcome.ts'
import { Runner } from '../../exercises/support/runner.ts'
import { starterFor } from '../../exercises/support/workspace.ts'
import { starterIndex, WEB_EXERCISES } from '../../scripts/site/exercises.ts'
import { filesBelow } from '../../scripts/site/places.ts'
import { changedSource, type Variant, variantOf } from '../../tools/cut.ts'
import { fromWorkspace, Scratch } from '../../tools/scratch.ts'
import { PHONE, seriousViolations } from '../lab/page.ts'
import {
  button,
  open,
  PATIENT,
  page,
  reach,
  result,
  squeezed,
  stage,
  storyTeller,
  useReader,
} from './reader.ts'

useReader()

const runner = new Runner()
const scratch = new Scratch()
afterAll(async () => {
  await runner.close()
  scratch.close()
})

const election = WEB_EXERCISES.find(({ id }) => id === '03a')!
const withBody = (supersedes: string) =>
  changedSource(starterFor(election), { name: 'typed', bodies: { supersedes } })
const textOf = (entry: Entry, variant: Variant) =>
  variantOf(referenceOf(entry), entry.source, variant, fromWorkspace)

async function begin({ folder }: Entry): Promise<void> {
  await open(`${folder}/index.html`)
  await button('Solve it here').press('Enter')
  await page.locator('.cm-content:focus').waitFor()
}

async function write(text: string): Promise<void> {
  await page.locator('.cm-content').press('Control+a')
  await page.keyboard.insertText(text)
}

async function run(): Promise<string> {
  await page.keyboard.press('Control+Enter')
  await result()
    .filter({ hasNotText: /The checks run …|since this run/ })
    .waitFor()
  return squeezed(await result().innerText())
}

async function downloaded(): Promise<{ name: string; text: string }> {
  const pending = page.waitForEvent('download')
  await button('Download').press('Enter')
  const file = await pending
  return { name: file.suggestedFilename(), text: readFileSync(await file.path(), 'utf8') }
}

describe('the checks', () => {
  it.each(WEB_EXERCISES)('of $id judge as in the terminal', async (entry) => {
    const { wrong, right } = await variantsOf(entry)
    await begin(entry)
    expect(await downloaded()).toEqual({ name: basename(entry.mine), text: starterFor(entry) })
    await page.locator('.cm-content').focus()
    expect(await run()).toContain('not solved yet')

    const mistaken = textOf(entry, wrong[0]!)
    const { results } = await runner.run(entry, scratch.write(`${entry.id}.ts`, mistaken))
    const failed = results.find(({ outcome }) => outcome.kind !== 'passed')!
    await write(mistaken)
    const said = await run()
    expect(said).toContain(squeezed(formatOutcome(failed.outcome, () => []).join(' ')))
    for (const { name, outcome } of results)
      expect(said).toContain(`${MARKS[outcome.kind]} ${name}`)
    expect(await page.locator('.solve').innerText()).not.toContain('passed')

    await write(textOf(entry, right[0]!))
    expect(await run()).toContain(`✔ ${results.length} of ${results.length} checks pass`)
    expect(await page.locator('.solve').innerText()).toContain('passed')
  })

  it('do not cover a function at the end of its file', async () => {
    await begin(election)
    await run()
    const body = await page.locator('.cm-line', { hasText: "('not solved yet')" }).boundingBox()
    expect(body!.y + body!.height).toBeLessThan((await result().boundingBox())!.y)
  })

  it('show prints, and mark the line of an error', async () => {
    await begin(election)
    for (const [code, message] of [
      ['return , true', /Syntax error at my\/03a/],
      ['return candidate.zxid.foo()', /your code threw an error/],
    ] as const) {
      await write(withBody(code))
      expect(await run()).toMatch(message)
      await page.locator('.cm-line.mistake', { hasText: code }).waitFor()
    }

    await write(withBody("console.log('<b>vote', candidate); return true"))
    expect(await run()).toMatch(/<b>vote \{.*zxid: /)
    await write(withBody("console.log('unfinished'); throw new Error('not solved yet')"))
    expect(await run()).toContain('unfinished')
  })

  it('stop an endless loop, and the text survives', async () => {
    await begin(election)
    await write(withBody('while (true) {}'))
    expect(await run()).toContain('stopped after 5 s. Is there an endless loop?')
    await page.reload()
    await page.locator('.cm-content', { hasText: 'while (true)' }).waitFor()
  })
})

describe('a solution', () => {
  it('plays its scene, is listed as passed, and changes no other page', async () => {
    await begin(election)
    expect(await button('Play the scene on your code').count()).toBe(0)
    await write(textOf(election, { name: 'the reference' }))
    await run()
    expect(await page.locator('.cm-changedLine, .cm-deletedChunk').count()).toBe(0)

    await write(withBody("throw new Error('my own code')"))
    await page.reload()
    await page.locator('.cm-content:focus').waitFor()
    await reach(button('Play the scene on your code'), 'Shift+Tab')
    await page.keyboard.press('Enter')
    await stage().getByText(`This run has your solution, ${election.mine}`).waitFor()
    await stage().getByText('my own code').first().waitFor()

    await page.getByRole('link', { name: 'Build', exact: true }).click()
    const passed = page.locator('.exercise-list li', { hasText: 'passed' })
    expect(await passed.innerText()).toContain('03a')
    await page.getByRole('link', { name: 'Learn', exact: true }).click()
    await page.locator('.VPSidebar a[href*="03-election"]').click()
    await page.getByText('See the idea first').click()
    const figure = page.frameLocator('.watch iframe').first()
    await figure.locator('.guide').waitFor()
    expect(await figure.locator('.edited').count()).toBe(0)
  })

  it('can be downloaded after the starter has changed, and moved into the new one', async () => {
    const older = (text: string) => text.replace(/(Version of the source: )\w+/, '$1old')
    const text = withBody('return true')
    await page.route(
      `**/${election.mine}.txt`,
      (route) => route.fulfill({ body: older(starterFor(election)) }),
      { times: 1 },
    )
    await begin(election)
    await write(older(text))

    await page.reload()
    await page.getByText('a newer starter').waitFor()
    expect((await downloaded()).text).toBe(older(text))

    await button('Reset').click()
    await button('Apply').click()
    await button('Apply').waitFor({ state: 'detached' })
    expect((await downloaded()).text).toBe(text)
  })

  it('is offered its chapter’s scene exactly if that scene calls its functions', async () => {
    const storyOf = await storyTeller()
    for (const entry of WEB_EXERCISES) {
      const address = `play=scene-${entry.id.slice(0, 2)}`
      const text = starterFor(entry)
      const unsolved = await storyOf(address, {
        [entry.source]: { base: text, text, solution: entry.mine },
      })
      const isCalled = String(unsolved) !== String(await storyOf(address, {}))
      expect.soft(starterIndex(entry).exercise!.scene, entry.id).toBe(isCalled ? address : null)
    }
  })
})

describe('the page of an exercise', () => {
  it('gives one hint at a time, and has none in its text or in the search', async () => {
    await open(`${election.folder}/index.html`)
    const hints = page.locator('.hints li')
    for (const number of [1, 2, 3]) {
      await button(`Show hint ${number} of 3`).click()
      await expect.poll(() => hints.count(), PATIENT).toBe(number)
    }

    // The search indexes only what the pages contain.
    const [words] = /\w+( \w+){6}/.exec(await hints.first().innerText())!
    const pages = filesBelow('site/dist/exercises').map((path) => join(root, path))
    expect(pages.filter((file) => readFileSync(file, 'utf8').includes(words))).toEqual([])
  })

  it('fits a phone, and has no serious fault of accessibility in the dark', async () => {
    await page.setViewportSize(PHONE)
    await page.emulateMedia({ colorScheme: 'dark' })
    await begin(election)
    await write(withBody('return true'))
    await run()
    expect(await seriousViolations(page)).toEqual([])
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width)
  })
})
