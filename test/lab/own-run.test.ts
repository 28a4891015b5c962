/** `npm run learn -- build lab`: a student's own run in the browser. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { referenceOf } from '../../exercises/build/commands/stages.ts'
import { flatten } from '../../exercises/build/commands/workspace.ts'
import { Runner } from '../../exercises/support/runner.ts'
import { LabInBrowser } from '../../scripts/lab/browser.ts'
import { labPages } from '../../scripts/lab/pages.ts'
import { serve } from '../../scripts/lab/server.ts'
import { withOwnRuns } from '../../scripts/learn-lab.ts'

it('opens before the failure, shows the output as text, and shows the repair after a reload', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'zk-own-run-'))
  const files = flatten(referenceOf(7))
  for (const [name, text] of files) writeFileSync(join(folder, name), text)
  const leader = files.get('leader.ts')!
  const mistake = "console.log('<b>ahead?</b>', isAhead(theirs, ours))"
  writeFileSync(join(folder, 'leader.ts'), leader.replace('isAhead(theirs, ours)', mistake))
  const [lab, runner] = [await LabInBrowser.open(), new Runner()]
  const pages = withOwnRuns(labPages(lab.folder), folder, 7, runner)
  const server = await serve(pages, { port: 0, home: 'lab/' })
  onTestFinished(async () => {
    server.close()
    await Promise.all([lab.close(), runner.close()])
    rmSync(folder, { recursive: true, force: true })
  })
  const page = await lab.browser.newPage()
  page.setDefaultTimeout(120_000)
  await page.goto(
    `${server.address}?play=build&variant=a+winner+with+an+outdated+log+does+not+lead`,
  )
  const verdict = page.getByRole('region', { name: 'The graded program' })
  await verdict.getByText('fails', { exact: true }).waitFor()
  expect(await page.getByRole('alert').count()).toBe(0)

  await verdict.getByRole('button').click()
  expect(await page.getByRole('alert').textContent()).toContain('ben created /seat too')
  expect(await page.getByLabel('What happens').textContent()).toContain('s2 <b>ahead?</b> true')
  await page.getByLabel('One event back').click()
  await page.getByRole('alert').waitFor({ state: 'detached' })

  writeFileSync(join(folder, 'leader.ts'), leader)
  await page.reload()
  await verdict.getByText('passes', { exact: true }).waitFor()
})
