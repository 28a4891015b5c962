/** The student's folder, `my/build/`. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { root } from '../../support/catalogue.ts'
import { MY_FOLDER } from './stages.ts'

const IMPORT = /from '(\.[^']*)'/g

/**
 * The files of a program by their names, as they must read in `my/build/`. A stage's reference
 * imports the files that it shares with another stage from there. Its own files come first.
 */
export function flatten(folder: string): Map<string, string> {
  const files = new Map<string, string>()
  const queue = [join(root, folder, 'main.ts')]
  for (const wanted of queue) {
    const name = basename(wanted)
    if (files.has(name)) continue
    const own = join(root, folder, name)
    const file = existsSync(own) ? own : wanted
    const text = readFileSync(file, 'utf8').replace(IMPORT, (_, path: string) => {
      if (basename(path) === 'kit.ts') return "from '../../exercises/build/kit.ts'"
      queue.push(join(dirname(file), path))
      return `from './${basename(path)}'`
    })
    files.set(name, text)
  }
  return files
}

export function hasBegun(): boolean {
  return existsSync(join(root, MY_FOLDER, 'main.ts'))
}

/** Copies a program to `my/build/`. Returns where the folder that was there is kept, if any. */
export async function install(folder: string): Promise<string | null> {
  const { createFolder } = await import('../../support/workspace.ts')
  const files = flatten(folder)
  let kept: string | null = null
  if (existsSync(join(root, MY_FOLDER))) {
    let number = 1
    while (existsSync(join(root, `${MY_FOLDER}.${number}.old`))) number++
    kept = `${MY_FOLDER}.${number}.old`
    renameSync(join(root, MY_FOLDER), join(root, kept))
  }
  createFolder(MY_FOLDER)
  for (const [name, text] of files) writeFileSync(join(root, MY_FOLDER, name), text)
  return kept
}
