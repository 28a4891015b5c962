import { readdirSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { join } from 'node:path'
import { build } from 'esbuild'
import { expect, it } from 'vitest'

const ROOT = join(import.meta.dirname, '../..')

/** The packages that Node must find before it runs the first line of these files. */
async function packagesOf(entryPoints: string[]): Promise<string[]> {
  const found: string[] = []
  await build({
    entryPoints,
    absWorkingDir: ROOT,
    bundle: true,
    splitting: true,
    write: false,
    outdir: 'unused',
    format: 'esm',
    platform: 'node',
    // Resolves `#hashes` as Node does.
    conditions: [],
    plugins: [
      {
        name: 'packages',
        setup({ onResolve }) {
          onResolve({ filter: /^[^.#]/ }, ({ path, importer, kind }) => {
            if (kind === 'import-statement' && !isBuiltin(path)) found.push(`${importer}: ${path}`)
            return { external: true }
          })
          onResolve({ filter: /./ }, ({ kind }) =>
            kind === 'dynamic-import' ? { external: true } : null,
          )
        },
      },
    ],
  })
  return found
}

it("no chapter's script needs a package before it can install one", async () => {
  const scripts = readdirSync(join(ROOT, 'chapters'))
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `./chapters/${name}`)

  expect(
    await packagesOf([...scripts, './bin/zk.js', './scripts/setup.js', './scripts/prepare.js']),
  ).toEqual([])
})

it('a package is found behind other imports', async () => {
  expect(await packagesOf(['./chapters/support/terminal.ts'])).toContainEqual(
    expect.stringMatching(/options\.ts: commander$/),
  )
})
