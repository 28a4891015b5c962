import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { onSave } from '../../exercises/support/saves.ts'

const WAYS: Record<string, (file: string, text: string) => void> = {
  'in place': (file, text) => fs.writeFileSync(file, text),
  'by renaming a new file over it'(file, text) {
    fs.writeFileSync(`${file}~`, text)
    fs.renameSync(`${file}~`, file)
  },
  'after moving the old file away'(file, text) {
    fs.renameSync(file, `${file}~`)
    fs.writeFileSync(file, text)
    fs.rmSync(`${file}~`)
  },
  'after replacing its folder'(file, text) {
    fs.rmSync(dirname(file), { recursive: true })
    fs.mkdirSync(dirname(file))
    fs.writeFileSync(file, text)
  },
}

it.each(Object.keys(WAYS))('notices each time that a file is saved %s', async (way) => {
  const folder = fs.mkdtempSync(join(tmpdir(), 'saves-'))
  const files = [join(folder, 'zab/leader.ts'), join(folder, 'main.ts')]
  fs.mkdirSync(join(folder, 'zab'))
  for (const file of files) fs.writeFileSync(file, '')

  const listener = vi.fn()
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  onTestFinished(onSave(folder, listener))

  for (const file of files) {
    for (const text of ['one', 'two', 'six']) {
      listener.mockClear()
      WAYS[way]!(file, text)
      await vi.waitFor(() => expect(listener).toHaveBeenCalledOnce(), { timeout: 20_000 })
    }
  }
})
