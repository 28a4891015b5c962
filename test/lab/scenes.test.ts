/** The directed scenes in a browser: the stage has to show what each step's text says. */
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CHAPTER_SCENES, LESSONS } from '../../lab/scenes/index.ts'
import { LabInBrowser } from './page.ts'

let lab: LabInBrowser
let page: Page

beforeAll(async () => {
  lab = await LabInBrowser.open()
  // With reduced motion, Continue jumps to the next step.
  page = await lab.page('', { reducedMotion: 'reduce' })
})
afterAll(() => lab?.close())

/** At the step that contains `text`, the joined texts of each selector match their pattern. */
type Check = readonly [text: string, seen: Readonly<Record<string, RegExp>>]

const LEADERS = '.server.leading.serving .name'
const NONE = /^$/
const logOf = (host: string) => `[data-log=${host}] td`
const treeOf = (host: string) => `[data-tree=${host}] li`
const below = (host: string) => `[data-host=${host}] .role`

const CHECKS: Readonly<Record<string, readonly Check[]>> = {
  agreed: [['Answer: Two', { [logOf('s1')]: /…$/, [logOf('s2')]: /✓$/ }]],
  vanishes: [
    ['only the disk of s3', { [logOf('s3')]: /disk$/, [below('s3')]: /is down/ }],
    ['Answer: It vanishes', { [logOf('s3')]: /✕/ }],
  ],
  stays: [
    ['s2 has never seen', { [logOf('s2')]: /^✓ ✓ $/ }],
    ['Answer: It survives', { [logOf('s2')]: /^✓ ✓ ✓/, [LEADERS]: /^s1$/ }],
  ],
  split: [
    ['both believe that they lead', { [LEADERS]: /^s3 s5$/ }],
    ['Answer: Ben', { [LEADERS]: /^s3 s5$/, [logOf('s3')]: /✓$/, [logOf('s5')]: /disk/ }],
    ['have dropped', { [LEADERS]: /^s3$/, [logOf('s5')]: /✕/ }],
  ],
  'scene-00': [
    ['Every server has a copy', { [treeOf('s2')]: /seat-1Ada/ }],
    ['Answer: Yes', { [below('s3')]: /is down/, [treeOf('s1')]: /seat-2/ }],
    ['has copied the write', { [treeOf('s3')]: /seat-2/, [below('s3')]: /follows/ }],
  ],
  'scene-01': [
    ['Three servers have the sale', { '[data-members="s3,s4,s5"]': /has the sale/ }],
    ['Answer: Yes', { '[data-members="s1,s2,s3"]': /new quorum/, [logOf('s1')]: /^✓ ✓$/ }],
  ],
  'scene-02': [
    ['All three have promised', { [below('s3')]: /^promised 1.1 accepted nothing$/ }],
    ['s1 and s2 have accepted', { [below('s2')]: /accepted Ada \(1.1\)/ }],
    ['Answer: Ada', { [below('s3')]: /^promised 1.3 accepted Ada \(1.3\)$/ }],
  ],
  'scene-03': [
    ['All three servers are down', { '.server.down .name': /^s1 s2 s3$/, [logOf('s3')]: /^ *$/ }],
    ['Each server first voted', { '.server.leading .name': /^s2$/ }],
    ['joined them', { [LEADERS]: /^s2$/, [below('s3')]: /follows/ }],
  ],
  'scene-04': [
    ['before it could commit', { [logOf('s3')]: /disk disk$/, [logOf('s2')]: /disk $/ }],
    ['Answer: Only seat 2', { [logOf('s1')]: /^✓ ✓ ✓ $/ }],
    ['has truncated', { [logOf('s3')]: /✓ ✕$/ }],
  ],
  'scene-05': [
    ['raises the znode’s version', { [treeOf('s1')]: /^\/queueopenversion 1$/ }],
    ['Answer: 2', { [treeOf('s2')]: /n-0+Ada.* n-0+2Cleo/ }],
  ],
  'scene-06': [
    ['network has failed', { '[data-session=Ada]': /\d s$/, [treeOf('s1')]: /hold.*ephemeral/ }],
    ['Answer: When the timer', { '[data-session=Ada]': /ended/, [treeOf('s1')]: /^empty$/ }],
  ],
  'scene-07': [
    ['Only s1 knows', { '[data-tree=s1] .watch': /board/, '[data-tree=s2] .watch': NONE }],
    ['Answer: 1', { '.watch': NONE, [treeOf('s1')]: /38/ }],
    ['a new watch and read 38', { '.watch': /board/ }],
  ],
  'scene-08': [
    ['No disk has finished', { '.logs .written': /^… … …$/ }],
    ['Answer: Only seat 1', { [treeOf('s1')]: /^\/seat-1Ada$/ }],
  ],
  'scene-09': [
    ['lowest number', { '.queue li': /^Ada.*holds.* Ben.*watches Ada Cleo.*watches Ben$/ }],
    ['Answer: Only Ben', { '.queue .holder': /^Ben/ }],
    ['Cleo holds the lock', { '.queue li': /^Cleo.*holds/, '[data-session=Ben]': /ended/ }],
  ],
  'scene-10': [
    ['No tree has changed', { '.trees li': /^empty empty empty$/, '.logs thead': /seat-1/ }],
    ['Answer: s1', { [treeOf('s1')]: /seat-1/ }],
  ],
  'scene-11': [
    ['s4 leads', { [LEADERS]: /^s4$/ }],
    ['Answer: Neither', { [LEADERS]: NONE, [below('s1')]: /votes for s2/, [below('s3')]: /s4/ }],
    ['The link is back', { '.server.serving .name': /^s1 s2 s3 s4$/ }],
  ],
  'scene-12': [
    ['nn1 won', { [treeOf('s2')]: /activenn1.*watched by nn2/ }],
    ['Answer: nn2', { [treeOf('s1')]: /activenn2/, '[data-session=nn1]': /ended/ }],
  ],
  'scene-13': [
    ['Answer: Yes', { [treeOf('s1')]: /seat-1/, '.narration': /app lost its connection/ }],
  ],
  'scene-14': [
    ['Answer: 40', { [treeOf('s1')]: /40/, [treeOf('s3')]: /39/ }],
    ['returned 39', { '.narration .now': /39/ }],
  ],
}

/** Makes a frame's time stamp earlier than the click that it follows, as can really happen. */
const EARLY_FRAMES = `{
  const request = requestAnimationFrame
  globalThis.requestAnimationFrame = (draw) => request((now) => draw(now - 50))
}`

/** Withholds the reports of an element's size, which can come frames after it appears. */
const NO_SIZE_REPORTS = 'ResizeObserver.prototype.observe = () => {}; undefined'

describe('a directed scene', () => {
  it.each([...LESSONS, ...CHAPTER_SCENES])('$play shows what its text says', async (scene) => {
    await page.getByLabel('Scene').selectOption(scene.play)
    const guide = page.getByLabel('Guide')
    await guide.getByText(scene.title, { exact: true }).waitFor()
    const checks = [...(CHECKS[scene.play] ?? [])]
    expect(checks).not.toEqual([])
    for (;;) {
      const text = await guide.innerText()
      if (checks[0] !== undefined && text.includes(checks[0][0]))
        for (const [selector, pattern] of Object.entries(checks.shift()?.[1] ?? {}))
          expect((await page.locator(selector).allTextContents()).join(' '), text).toMatch(pattern)
      const isLast = text.includes('Next: ')
      // The rule answers the questions, so it has to wait for the end.
      expect((await page.locator('body').innerText()).includes(scene.rule)).toBe(isLast)
      if (isLast) break
      await guide.getByRole('button', { name: /Continue|Just show me/ }).dispatchEvent('click')
    }
    expect(checks).toEqual([])
  })

  it('draws the stage together with the text of its first step', async () => {
    const page = await lab.page('play=agreed')
    await page.evaluate(NO_SIZE_REPORTS)
    await page.getByLabel('Scene').selectOption('scene-11')
    await page.getByLabel('Guide').getByText('s4 leads').waitFor()
    expect(await page.locator(LEADERS).allTextContents()).toEqual(['s4'])
    await page.close()
  })

  it('plays from step to step, judges a guess, and leads to the next scene', async () => {
    const page = await lab.page('play=stays')
    await page.evaluate(EARLY_FRAMES)
    await page.getByLabel('Speed').selectOption('16')
    await page.getByRole('button', { name: 'Continue' }).click()
    await page.getByRole('button', { name: 'It vanishes' }).click()
    await page.getByText('You said: It vanishes. What happened: It survives.').waitFor()
    await page.getByRole('button', { name: 'Next: ' }).click()
    await page.waitForURL(/play=split/)
    await page.close()
  })

  it('explains a term on hover, and opens the glossary in another tab', async () => {
    const page = await lab.page('play=agreed&at=9000')
    const term = page.getByLabel('Guide').getByRole('button', { name: 'quorum', exact: true })
    const meaning = page.getByText('Quorum: enough servers to decide').filter({ visible: true })
    await term.hover()
    await meaning.waitFor()
    await page.mouse.move(300, 300)
    await meaning.waitFor({ state: 'hidden' })
    const [glossary] = await Promise.all([
      page.context().waitForEvent('page'),
      page.getByText('Glossary').click(),
    ])
    await glossary.waitForURL(/glossary/)
    expect(page.url()).toContain('play=agreed')
    await page.close()
  })
})
