/** Plays a run of the page in a terminal and prints its fingerprint, which equals the page's. */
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

/** Returns the narration, line by line. Throws `AddressError` or `ActionError`. */
export async function runInTerminal(address: string, until: number): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'zookeeper-lab-'))
  try {
    await buildWorld(folder)
    // Otherwise Node loads the files as CommonJS, which has no top-level await.
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
    const modules = await Promise.all(
      ['record', 'scene', 'fingerprint'].map(
        (name) => import(pathToFileURL(join(folder, `${name}.js`)).href),
      ),
    )
    // A chapter is loaded when it is played, so the folder has to stay until then.
    return await linesOf(Object.assign({}, ...modules) as World, address, until)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function linesOf(
  { record, sceneAt, sha256Hex }: World,
  address: string,
  until: number,
): Promise<string[]> {
  const { run, trace } = await record(sceneAt(address), until)

  const steps = run.steps.map(({ at, text, answer }) => ({
    at,
    kind: 'aside',
    host: '',
    text: answer === undefined ? text : `${answer}. ${text}`,
  }))
  const paragraphs = [...run.paragraphs, ...steps]
    .sort((a, b) => a.at - b.at)
    .map(({ at, kind, host, text }) => {
      if (kind === 'heading') return `\n── ${text}`
      if (kind === 'table') return text
      const time = run.live ? `${(at / 1000).toFixed(4).padStart(9)} ` : ''
      return `${time}${host === '' ? '' : `${host}  `}${text}`
    })

  const broken = run.violations.map(
    ({ checker, sentence }) => `An invariant is violated: ${checker}: ${sentence}`,
  )
  const fingerprint = await sha256Hex(trace())
  return [...paragraphs, '', ...broken, `Fingerprint: ${fingerprint}`]
}
