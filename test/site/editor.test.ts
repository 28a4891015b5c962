/** Editing and running code in the built website. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { Locator } from 'playwright-core'
import { describe, expect, it, onTestFinished } from 'vitest'
import { EXHIBIT_STORIES } from '../../lab/scenes/exhibits.ts'
import { EDITING_WORKER, type Edits } from '../../lab/world/edits.ts'
import { EDIT } from '../../scripts/book/audit.ts'
import { chapters, fileAt } from '../../scripts/book/library.ts'
import { COMPILER_WORKER } from '../../scripts/site/code-index.ts'
import { BROKEN_RUN } from '../../scripts/site/try-it.ts'
import { onRun, PHONE, seriousViolations } from '../lab/page.ts'
import {
  button,
  errors,
  open,
  PATIENT,
  page,
  reach,
  result,
  server,
  squeezed,
  stage,
  storyTeller,
  useReader,
} from './reader.ts'

const SCRIPT = 'chapters/04-zab.ts'
const SYNC = 'src/zab/sync-decision.ts'
const CUT = 'sim.cut(old, heir)'
const ZAB = 'chapters/04-zab.html'

useReader()

const lineOf = (path: string, code: string) =>
  fileAt(path)
    .split('\n')
    .findIndex((line) => line.includes(code)) + 1

/** Opens the editor with the cursor on this line. */
async function edit(path: string, code: string): Promise<void> {
  await open(`${ZAB}?code=${path}:${lineOf(path, code)}`)
  await button('Edit').click()
  await page.locator('.cm-content:focus').waitFor()
}

/** Replaces the code of the cursor's line. */
async function type(code: string): Promise<void> {
  await page.keyboard.press('Shift+End')
  await page.keyboard.insertText(code)
}

function store(edits: Edits): Promise<void> {
  const json = JSON.stringify(edits)
  return page.evaluate((value) => localStorage.setItem('zookeeper-edits-applied', value), json)
}

describe('a reader who only has a keyboard', () => {
  it('tries an edit, breaks a guarantee, and resets both', async () => {
    await open(`${ZAB}#change-the-story`)
    await reach(button('Try it').first(), 'Tab')
    await page.keyboard.press('Enter')
    await result().getByText('/seat-3 belongs to Cleo').waitFor()
    await page.locator('.cm-deletedChunk', { hasText: CUT }).waitFor()
    await stage().getByText(`your changes to ${SCRIPT}`).waitFor()
    await reach(button('Reset'), 'Tab')
    await page.keyboard.press('Enter')
    await result().getByText('This is the book’s own run').waitFor()
    await page.keyboard.press('Escape')
    await button('Try it').first().and(page.locator(':focus')).waitFor()

    await page.keyboard.press('/')
    await page.getByRole('searchbox').fill('decideSync')
    await page.locator('a.result.selected[href*="sync-decision.ts"]').waitFor()
    await page.keyboard.press('Enter')
    await page.locator('.source-code .marked:focus').waitFor()
    await reach(button('Edit'), 'Shift+Tab')
    await page.keyboard.press('Enter')
    await page.locator('.cm-content:focus').waitFor()
    await page.keyboard.press('Control+f')
    await page.keyboard.type("kind: 'TRUNC', zxid: max")
    for (const key of ['Enter', 'Escape']) await page.keyboard.press(key)
    await page.keyboard.type("kind: 'DIFF', zxid: max")
    await page.keyboard.press('Control+Enter')
    await result()
      .getByText(/violated the guarantee that .*same order/)
      .waitFor()
    await stage().getByRole('alert').waitFor()
    expect(decodeURIComponent(page.url())).not.toContain('DIFF')

    await reach(button('Reset'), 'Shift+Tab')
    await page.keyboard.press('Enter')
    await result().getByText('This is the book’s own run').waitFor()
    expect(await stage().locator('.edited, .violation').count()).toBe(0)
  })
})

describe('"Try it"', () => {
  /** For these rules the book quotes another story, so this is what their scene must say. */
  const IN_THE_SCENE: Readonly<Record<string, string>> = {
    'half-is-enough': 'Ben hears "ok"',
    'only-greater': 'nothing is chosen',
    'own-wish': 'Ada AND Ben',
    'version-stays': 'got ok and ok',
    'no-touches': '/hold-7, 2.',
    'earlier-terms': 'Answer: By itself',
  }
  /** A row or the column titles of a sequence diagram, or the line for what is left out. */
  const NOT_A_SENTENCE = /[│●]|^( +\w+)* +s\d$|^…$/

  it.each(chapters('.md'))('gives the outcomes that %s promises', async (name) => {
    const text = fileAt(`chapters/${name}.md`)
    await page.addInitScript(onRun('globalThis.sent = run.packets.map((one) => one.text).join()'))
    await open(`chapters/${name}.html`)
    await page.evaluate(
      `document.querySelectorAll('details:not(.watch)').forEach((one) => one.open = true)`,
    )
    let presses = 0
    const press = async (one: Locator, promised: readonly string[]) => {
      await one.click()
      await result()
        .getByText(/What is new|The story|cannot go on|rror/)
        .first()
        .waitFor()
      const sent = await stage().locator('html').evaluate('globalThis.sent')
      const seen = squeezed(`${await result().innerText()} ${sent}`)
      for (const line of promised) expect(seen).toContain(squeezed(line.replace('⚡', '')))
      await button('Close the code (Esc)').click()
      presses++
    }

    const suggested = page.locator('.language-diff + .try-it button')
    for (const [i, [, , , , output]] of [...text.matchAll(EDIT)].entries())
      await press(suggested.nth(i), output!.split('\n'))
    for (const [block, , rule] of text.matchAll(BROKEN_RUN)) {
      const one = page.locator(`.language-text:has-text("--broken ${rule}") + .try-it button`)
      if ((await one.count()) === 0) continue
      const quoted = block.slice(block.indexOf('\n…\n')).split('\n').slice(2, -2)
      const own = IN_THE_SCENE[rule!]
      await press(one, own ? [own] : quoted.filter((line) => !NOT_A_SENTENCE.test(line)))
    }
    expect(presses).toBe(await button('Try it').count())
  })

  it('opens in the lab, and ends when the reader leaves its page', async () => {
    await open(ZAB)
    await button('Try it').first().click()
    const popup = page.waitForEvent('popup')
    await stage().getByText('Open in the lab').click()
    await (await popup).getByText(`your changes to ${SCRIPT}`).waitFor(PATIENT)

    await button('Close the code (Esc)').click()
    await page.locator('.pager-link.next').click()
    await page.locator('.pager-link.prev[href*="04-zab"]').click()
    await page.getByText('See the idea first: A leader dies').click()
    const figure = page.frameLocator('.watch iframe').first()
    await figure.locator('.guide').waitFor()
    expect(await figure.locator('.edited').count()).toBe(0)
  })

  it('sets aside what the reader has typed, and offers it again', async () => {
    await edit(SCRIPT, CUT)
    await type("say('My own step.')")
    await page.keyboard.press('Escape')
    await button('Try it').first().click()
    await result().getByText('/seat-3 belongs to Cleo').waitFor()
    expect(await result().innerText()).not.toContain('My own step.')
    await button('Apply').click()
    await page.locator('.cm-content', { hasText: 'My own step.' }).waitFor()
    await button('Run').click()
    await result().getByText('My own step.').waitFor()
  })
})

describe('the result', () => {
  const resultOf = async (path: string, line: string, code: string) => {
    await edit(path, line)
    await type(code)
    await button('Run').click()
    await result()
      .getByRole('status')
      .filter({ hasNotText: /runs? …/ })
      .waitFor()
    return squeezed(await result().innerText())
  }

  it('names the rule that an edit has changed, although the scene shows no harm', async () => {
    const early = "out.push({ kind: 'send', packet: quorumPacket('ACK', txn.zxid) })"
    const said = await resultOf('src/zab/learner-broadcast.ts', 'state.unacked.push(', early)
    expect(said).toMatch(/one run.*decides differently.*04d.*given.*expected.*seen/)
    expect(said).not.toContain('✓')
  })

  it('names commands if no check notices the change', async () => {
    const line = 'state.lastHeard = state.elapsed'
    const said = await resultOf('src/zab/learner-sync.ts', line, `${line} + 1`)
    expect(said).toMatch(/No check of the exercises notices.*npm run chapter 4.*npm run simulate/)
  })

  it('does not call half a story the same, and shows prints', async () => {
    const said = await resultOf(SCRIPT, CUT, "return console.log('seats', [1, 2])")
    expect(said).toMatch(/leaves out some.*seats \[ 1, 2 \]/)
  })

  it('shows a request that fails without an await', async () => {
    const said = await resultOf(SCRIPT, CUT, `app.delete('/none'); ${CUT}`)
    expect(said).toMatch(/without await failed: .*\/none/)
  })
})

describe('a mistake', () => {
  const expectAt = async (path: string, line: number, message: RegExp, code: string) => {
    await page.keyboard.press('Control+Enter')
    await result().locator('.problem', { hasText: message }).first().waitFor()
    expect(await result().innerText()).toContain(`${path}:${line}`)
    await page.locator('.cm-line.mistake', { hasText: code }).waitFor()
  }

  it('in a script points to its line', async () => {
    await edit(SCRIPT, CUT)
    for (const [code, message] of [
      ['sim.cut(old, , heir)', /Syntax error/],
      ['const old = 1', /already been declared/],
      ['sim.cutt(old, heir)', /sim.cutt is not a function/],
      ['void (async () => sim.kut())()', /sim.kut is not a function/],
      ['await sim.until(() => false)', /cannot go on/],
    ] as const) {
      await type(code)
      await expectAt(SCRIPT, lineOf(SCRIPT, CUT), message, code)
    }
  })

  it('in a server points to its line', async () => {
    const line = 'const nothing = committedLog.size'
    await edit(SYNC, line)
    await type('const nothing = committedLog.sise()')
    await expectAt(SYNC, lineOf(SYNC, line), /sise is not a function/, 'sise')
  })

  it('that loops for ever is stopped, and the next run works', async () => {
    await page.clock.install()
    await edit(SCRIPT, CUT)
    await type('while (true) {}')
    await button('Run').click()
    const afterWaiting = () => page.clock.fastForward(15_000).then(() => result().innerText())
    await expect.poll(afterWaiting, PATIENT).toContain('Look for an endless loop')
    await button('Reset').click()
    await result().getByText('This is the book’s own run').waitFor()
  })
})

describe('an edit', () => {
  const base = fileAt(SCRIPT)
  const text = base.replace(CUT, "say('My own step.')")

  it('survives a reload, is marked in the pictures that it affects, and is a patch', async () => {
    await edit(SCRIPT, CUT)
    await type("say('My own step.')")
    await page.reload()
    await page.locator('.cm-content', { hasText: 'My own step.' }).waitFor()
    await page.getByText('See the idea first').click()
    await page.frameLocator('.watch iframe').first().getByText(`changes to ${SCRIPT}`).waitFor()

    await button('Copy as patch').click()
    await page.getByText('git apply my.patch').waitFor()
    const clone = mkdtempSync(join(tmpdir(), 'zk-patch-'))
    onTestFinished(() => rmSync(clone, { recursive: true }))
    mkdirSync(dirname(join(clone, SCRIPT)))
    writeFileSync(join(clone, SCRIPT), base)
    const input = await page.evaluate(() => navigator.clipboard.readText())
    execFileSync('git', ['apply'], { cwd: clone, input })
    expect(readFileSync(join(clone, SCRIPT), 'utf8')).toBe(text)

    for (const [play, marks] of [
      ['scene-04', 1],
      ['scene-05', 0],
    ] as const) {
      await page.goto(`${server.address}lab/index.html?play=${play}`)
      await page.locator('.guide').waitFor()
      expect(await page.locator('.edited').count()).toBe(marks)
    }
  })

  it('of version 0.4.0 opens, and no Reset loses a version', async () => {
    const earlier = { [SCRIPT]: { base, text: `// The first evening.\n${base}` } }
    const suggested = { base: fileAt(SYNC), text: `${fileAt(SYNC)}\n`, isSuggested: true }
    await open(ZAB)
    await store({ [SCRIPT]: { base, text }, [SYNC]: suggested })
    await page.evaluate(
      (json) => localStorage.setItem('zookeeper-edits-set-aside', json),
      JSON.stringify(earlier),
    )

    await page.goto(`${server.address}lab/index.html?play=scene-04`)
    expect(await page.locator('.edited a').innerText()).toBe(SCRIPT)
    await button('Reset').click()
    await page.locator('.edited').waitFor({ state: 'detached' })

    await open(`${ZAB}?code=${SCRIPT}`)
    const versions = page.getByLabel('Earlier changes')
    await versions.selectOption('2 of 2: // The first evening.')
    await button('Apply').click()
    await page.locator('.cm-content', { hasText: 'The first evening' }).waitFor()
    await button('Run').click()
    await stage().getByRole('button', { name: 'Reset' }).click()
    await result().getByText('This is the book’s own run').waitFor()
    expect(await versions.innerText()).toMatch(/The first evening.*My own step/s)
  })

  it('opens whole if the book has changed the same lines', async () => {
    await open(ZAB)
    await store({ [SCRIPT]: { base: base.replace(CUT, 'older()'), text } })
    await open(`${ZAB}?code=${SCRIPT}:${lineOf(SCRIPT, CUT)}`)
    await button('Apply').click()
    await page.getByText('your whole earlier file').waitFor()
    await page.locator('.cm-content', { hasText: 'My own step.' }).waitFor()
  })

  it('of a file that has changed since is offered, not applied', async () => {
    await open(ZAB)
    await store({ [SCRIPT]: { base: `// Older.\n${base}`, text: `// Older.\n${text}` } })
    await page.reload()
    await page.getByText('See the idea first').click()
    const mark = page.frameLocator('.watch iframe').first().locator('.edited')
    expect(await mark.innerText()).toMatch(/^Your changes to \S+ are not applied/)
    await mark.getByRole('link').click()
    await page.getByText('the book has a newer version of it').waitFor()
    expect(await page.locator('.source-code').innerText()).not.toContain('My own step.')
    await button('Apply').click()
    await button('Run').click()
    await result().getByText('My own step.').waitFor()
  })
})

describe('the editor', () => {
  it('is not loaded by a reader who opens only the scene and the code', async () => {
    const scripts: Promise<string>[] = []
    page.on(
      'response',
      (one) => one.url().endsWith('.js') && scripts.push(one.text().catch(() => '')),
    )
    page.on(
      'worker',
      (worker) =>
        [EDITING_WORKER, COMPILER_WORKER].some((name) => worker.url().endsWith(name)) &&
        errors.push(worker.url()),
    )
    const hasEditor = async () =>
      (await Promise.all(scripts)).some((one) => one.includes('cm-line'))
    await open('exercises/04c/index.html')
    expect(await hasEditor()).toBe(false)
    await open(`${ZAB}?code=${SYNC}`)
    await page.getByText('See the idea first').click()
    await page.frameLocator('.watch iframe').first().locator('.guide').waitFor()
    expect(await hasEditor()).toBe(false)
    await button('Edit').click()
    await page.locator('.cm-content').waitFor()
    expect(await hasEditor()).toBe(true)
  })

  it('fits a phone, and has no serious fault of accessibility in the dark', async () => {
    await page.setViewportSize(PHONE)
    await page.emulateMedia({ colorScheme: 'dark' })
    await open(ZAB)
    await button('Try it').first().click()
    await result().getByText('/seat-3 belongs to Cleo').waitFor()
    await page.locator('.cm-deletedChunk').waitFor()
    expect(await seriousViolations(page)).toEqual([])
    await button('Show the scene').click()
    await stage().getByRole('button', { name: 'Previous step' }).click()
    await button('Hide the scene').click()
    await button('Run').click()
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width)
  })
})

describe('the lines that an exhibit shows', () => {
  it('give the same story as the patch that really runs', async () => {
    await page.goto(`${server.address}lab/index.html?play=trunc-forgotten`)
    await page.getByText('the source is unchanged').waitFor()
    const storyOf = await storyTeller()
    for (const [play, { change }] of Object.entries(EXHIBIT_STORIES)) {
      const base = fileAt(change.file)
      const lines = base.split('\n')
      for (const [find, replacement] of change.edits) {
        const index = lines.findIndex((line) => line.includes(find))
        lines[index] = replacement === null ? '' : lines[index]!.replace(find, replacement)
      }
      const edits = { [change.file]: { base, text: lines.join('\n') } }
      const edited = await storyOf(`play=${play}&variant=right`, edits)
      expect.soft(edited, play).toEqual(await storyOf(`play=${play}`, {}))
    }
  })
})
