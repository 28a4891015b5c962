/** The book on paper. These tests read the PDF with `pdftotext`, from Debian's `poppler-utils`. */
import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { open, page, useReader } from './reader.ts'

useReader()

const WITH_PANE = '?code=src/zab/broadcast.ts'

/** Only letters and digits, because paper breaks the lines in other places. */
const lettersOf = (text: string) => text.normalize('NFKC').replace(/[^a-z\d]/gi, '')

/** Prints the page, and returns the letters on each side. */
async function print(format = 'A4'): Promise<string[]> {
  const input = await page.pdf({ format })
  const text = execFileSync('pdftotext', ['-raw', '-', '-'], { input, encoding: 'utf8' })
  return text.split('\f').slice(0, -1).map(lettersOf)
}

/** The headings, list items, table cells and lines of code on the screen that the paper lacks. */
async function missingFrom(sides: readonly string[]): Promise<string[]> {
  const parts = page.locator('.vp-doc :is(h1, h2, li > p, td, pre .line)')
  const texts = await parts.filter({ visible: true }).allInnerTexts()
  expect(texts).not.toEqual([])

  const printed = sides.join('')
  return texts.filter((text) => !printed.includes(lettersOf(text)))
}

it.each([
  'chapters/04-zab.html',
  'exercises/04c/index.html',
  'docs/differences.html',
  'docs/settings.html',
  'api/zookeeper-from-scratch.Interface.Stat.html',
])('%s prints whole, without the menus and the open pane', async (path) => {
  await open(path + WITH_PANE)
  await page.locator('.code-pane .line').first().waitFor()

  const sides = await print()

  expect(await missingFrom(sides)).toEqual([])
  expect(sides.join('')).not.toMatch(/Onthispage|Watchthisrun|Showhint/)
})

it('the dark theme prints in black', async () => {
  await page.emulateMedia({ colorScheme: 'dark', media: 'print' })
  await open('chapters/04-zab.html')

  const colours = await page
    .locator('.dark .vp-doc *')
    .evaluateAll((all) => all.map((element) => getComputedStyle(element).color))

  expect(new Set(colours)).toEqual(new Set(['rgb(0, 0, 0)']))
})

it('a fold prints as the reader has left it', async () => {
  await open('chapters/04-zab.html')
  const fold = page.locator('.vp-doc details:has(> p)').first()
  const answer = lettersOf((await fold.locator('> p').first().textContent())!)
  expect((await print()).join('')).not.toContain(answer)

  await fold.locator('> summary').click()

  expect((await print()).join('')).toContain(answer)
})

it.each(['paxos', 'zab', 'raft'])('the rules of %s print on one sheet', async (name) => {
  await open(`chapters/rules-${name}.html`)

  for (const format of ['A4', 'Letter']) {
    const sides = await print(format)
    expect(sides.length, format).toBeLessThanOrEqual(2)
    expect(await missingFrom(sides), format).toEqual([])
  }
})
