/** Plays a run of the page in a terminal, and tells its fingerprint, which is the same there. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { sha256Hex } from '../../lab/world/fingerprint.ts'
import type { record } from '../../lab/world/record.ts'
import type { sceneAt } from '../../lab/world/scene.ts'
import { buildWorld } from './build.ts'

interface World {
  readonly record: typeof record
  readonly sceneAt: typeof sceneAt
  readonly sha256Hex: typeof sha256Hex
}

/** What is told of the run, line by line. Throws `AddressError` or `ActionError`. */
export async function runInTerminal(address: string, until: number): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'zookeeper-lab-'))
  try {
    await buildWorld(folder)
    // Without this, Node takes the files for CommonJS, in which a chapter cannot wait for anything while it is loaded.
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
    const modules = await Promise.all(
      ['record', 'scene', 'fingerprint'].map(
        (name) => import(pathToFileURL(join(folder, `${name}.js`)).href),
      ),
    )
    // A chapter is loaded when it is played, so the folder has to stay until then.
    return await toldBy(Object.assign({}, ...modules) as World, address, until)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function toldBy(
  { record, sceneAt, sha256Hex }: World,
  address: string,
  until: number,
): Promise<string[]> {
  const { reel, recorder } = await record(sceneAt(address), until)
  const told = reel.told.map(({ at, kind, host, text }) => {
    const time = reel.timed ? `${(at / 1000).toFixed(4).padStart(9)} ` : ''
    return kind === 'heading'
      ? `\n── ${text}`
      : kind === 'table'
        ? text
        : `${time}${host === '' ? '' : `${host}  `}${text}`
  })
  const broken = reel.broken.map(
    ({ checker, sentence }) => `A promise is broken: ${checker}: ${sentence}`,
  )
  const fingerprint = await sha256Hex(`${recorder.lines.join('\n')}\n`)
  return [...told, '', ...broken, `Fingerprint: ${fingerprint}`]
}
