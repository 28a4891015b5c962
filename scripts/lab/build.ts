/** Builds the lab's page, or its world alone for a process of Node. */
import { join } from 'node:path'
import { build } from 'vite'
import config from '../../lab/vite.config.ts'
import { root } from '../book/library.ts'

/** Writes the page with all that it needs into a folder. What it quotes of the course is looked for one folder higher. */
export async function buildLab(folder: string): Promise<void> {
  await build({
    ...config,
    configFile: false,
    logLevel: 'error',
    build: { ...config.build, outDir: folder },
  })
}

/** The world of the page as modules of Node: the same files in the same places of others. */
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
    logLevel: 'error',
    build: output,
    ssr: { noExternal: true },
  })
}
