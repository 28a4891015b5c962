/** Builds the lab's page, or only its simulator for Node. */
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { requireVite } from '../../tools/vite-check.js'
import { root } from '../book/library.ts'

// A static import of Vite would fail before the check could say why.
await requireVite()
const { build } = await import('vite')
const { default: config } = await import('../../lab/vite.config.ts')

/** Writes the page into a folder. Its links expect the site in the parent folder. */
export async function buildLab(folder: string, { hasEditor = false } = {}): Promise<void> {
  await build({
    ...config,
    define: { HAS_EDITOR: hasEditor },
    configFile: false,
    logLevel: 'silent',
    build: { ...config.build, outDir: folder },
  })
}

/** Builds the page's simulator as Node modules, with the same swapped files. */
export async function buildWorld(folder: string): Promise<void> {
  const input = ['record', 'scene', 'fingerprint'].map((name) => join(root, `lab/world/${name}.ts`))
  const output = {
    outDir: folder,
    emptyOutDir: true,
    ssr: true,
    minify: false,
    target: 'es2023',
    rollupOptions: { input },
  } as const
  await build({
    ...config,
    configFile: false,
    logLevel: 'silent',
    build: output,
    ssr: { noExternal: true },
  })
}

/** Prints a mistake in a bundled file, such as a reader's typo, without the bundler's stack. */
export function exitOnBuildError(error: unknown): never {
  if (!(error instanceof Error && 'errors' in error)) throw error
  const lines = stripVTControlCharacters(error.message).split('\n')
  const mistake = lines.filter((line) => !/^(\s+at |Build failed)/.test(line)).join('\n')
  console.error(
    `error: the lab cannot be built. Correct this, and start it again:\n\n${mistake.trim()}`,
  )
  process.exit(1)
}
