/** `npm run lab -- FILE`, with a file that changes between the loads of the page. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openBrowser } from '../../scripts/lab/browser.ts'
import { root } from '../../tools/root.ts'

const LAB = ['--import', 'tsx', 'scripts/lab.ts', '--port', '0']
const folder = mkdtempSync(join(tmpdir(), 'story-'))
const file = join(folder, 'my story.mts')
let lab: ChildProcess
let browser: Browser
let page: Page

/** The body is line 4 of the file. */
const storyWith = (body: string) => `import { basename } from 'node:path'
import { chapter, story } from '${new URL('../../chapters/support/story.ts', import.meta.url)}'
const first = story('Mine', async (sim, { say }) => {
  ${body}
})
const second = story('Another', async (_, { say }) => say('The second story.'))
export default chapter(import.meta.url, [first, second])`

async function show(source: string, selector: string): Promise<string> {
  // Many editors save by replacing the file.
  writeFileSync(`${file}~`, source)
  renameSync(`${file}~`, file)
  await page.reload()
  return page.locator(selector).innerText()
}

beforeAll(async () => {
  writeFileSync(file, '')
  lab = spawn(process.execPath, [...LAB, file], { cwd: root })
  const [output] = await once(lab.stdout!, 'data')
  browser = await openBrowser()
  page = await browser.newPage({ reducedMotion: 'reduce' })
  page.setDefaultTimeout(120_000)
  await page.goto(/http\S+/.exec(output)![0])
})
afterAll(async () => {
  await browser?.close()
  lab?.kill()
  rmSync(folder, { recursive: true })
})

describe('a reader’s file in the lab', () => {
  it.each([
    ['has no default export', 'export const one = 1', /does not export its stories/],
    ['has a syntax error', storyWith('say(]'), /does not load.*:4:6/s],
    ['is stuck', storyWith('await sim.until(() => false)'), /cannot go on.*story.mts:4/s],
    ['throws', storyWith(`say('Hello'); sim.server(9)`), /story.mts:4: there is no server 9/],
    ['ends its process', storyWith('process.exit()'), /process has ended/],
  ])('says so if it %s', async (_, source, message) => {
    expect(await show(source, 'p.error')).toMatch(message)
  })

  it('plays a story without steps', async () => {
    const body = `await (await sim.client('app')).create('/a')`
    expect(await show(storyWith(body), '.narration')).toContain('Mine')
  })

  it('runs Node’s modules, lets the reader take over, and offers the other stories', async () => {
    expect(await show(storyWith(`say(basename('/a/<b>'))`), '.guide .step')).toBe('<b>')
    await page.getByRole('button', { name: 'Kill the leader' }).click()
    await page.locator('.server.down').waitFor()
    await page.getByLabel('Ending').selectOption('Another')
    await page.getByText('The second story.').waitFor()
  })

  it('names a typo in a chapter’s script, which the page bundles, without a stack trace', () => {
    const typo = join(folder, 'typo.ts')
    writeFileSync(typo, 'sim.cut(old, heir\nsim.heal()')
    const ZK_SWAP = [join(root, 'chapters/04-zab.ts'), typo]
      .map((one) => pathToFileURL(one))
      .join('>')
    const options = { cwd: root, env: { ...process.env, ZK_SWAP }, timeout: 120_000 }
    const { status, stderr } = spawnSync(process.execPath, LAB, options)
    expect([status, `${stderr}`]).toEqual([1, expect.stringMatching(/cannot be built.*\.ts:2:1/s)])
    expect(`${stderr}`).not.toMatch(/^\s+at /m)
  })

  it('refuses a file that does not exist', () => {
    const { status, stderr } = spawnSync(process.execPath, [...LAB, 'nothing.ts'], { cwd: root })
    expect([status, `${stderr}`]).toEqual([1, expect.stringContaining('no file nothing.ts')])
  })
})
