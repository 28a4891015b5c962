/** The Markdown of the API reference. Run `npm run site` first, which installs TypeDoc. */
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { root } from '../../tools/root.ts'
import { tempFolder } from '../../tools/temp-folder.ts'

const downloads = tempFolder('zk-downloads-')
afterAll(() => fs.rmSync(downloads, { recursive: true }))

const pagesIn = (folder: string) => fs.readdirSync(join(folder, 'site/pages/api'))

it('describes the modules in its overview without the mark of a heading', () => {
  const overview = fs.readFileSync(join(root, 'site/pages/api/index.md'), 'utf8')

  expect(overview).toContain('| zab: ')
  expect(overview).not.toContain('| #')
})

// TypeDoc happens to open `[CS 425] course (1)` without our help, so each name has only one pair.
it.each(['course (1)', '[CS 425] course'])('has all its pages in the folder "%s"', (name) => {
  const copy = join(downloads, name)
  const files = execFileSync('git', ['ls-files'], { cwd: root, encoding: 'utf8' })
  for (const file of files.trim().split('\n')) fs.cpSync(join(root, file), join(copy, file))
  for (const packages of ['node_modules', 'site/node_modules'])
    fs.symlinkSync(join(root, packages), join(copy, packages), 'junction')

  execFileSync(process.execPath, ['reference.js'], { cwd: join(copy, 'site') })

  expect(pagesIn(copy)).toEqual(pagesIn(root))
})
