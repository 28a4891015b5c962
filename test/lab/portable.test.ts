/** What WebKit needs, checked without a browser. `test/site/webkit.test.ts` runs the real one. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { buildLab } from '../../scripts/lab/build.ts'
import { runnableSources } from '../../scripts/site/editing-worker.ts'

it("no chunk imports the worker's own file, which WebKit would run a second time", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'zk-lab-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  await buildLab(folder)

  const assets = readdirSync(join(folder, 'assets'))
  const worker = assets.find((name) => /^worker-.*\.js$/.test(name))!
  const textOf = (name: string) => readFileSync(join(folder, 'assets', name), 'utf8')

  // Only the page's own script names the worker, to start it.
  const naming = assets.filter((name) => textOf(name).includes(worker))
  expect(naming).toEqual([expect.stringMatching(/^index-/)])
})

it('no file that the book runs has a `using` declaration, which WebKit does not know', () => {
  const files = [...runnableSources()].filter(([, text]) => /^ *(await )?using \w+ =/m.test(text))
  expect(files.map(([path]) => path)).toEqual([])
})
