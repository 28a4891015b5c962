/**
 * Builds the package into `dist/`, which is all that is published besides `examples/`, README, LICENSE and NOTICE: one JavaScript file for each entry
 * and program, with what they share in files of its own, and one declaration file for each entry. Nothing in it needs another package.
 */
import fs from 'node:fs'
import { isBuiltin } from 'node:module'
import path from 'node:path'
import { build, type Plugin } from 'esbuild'
import { rollup } from 'rollup'
import { dts } from 'rollup-plugin-dts'
import ts from 'typescript'

const ENTRIES = {
  index: 'src/index.ts',
  recipes: 'src/recipes/index.ts',
  testing: 'src/testing.ts',
}
const PROGRAMS = {
  zk: 'src/cli/zk.ts',
  'zk-log': 'src/cli/zk-log.ts',
  'zk-server': 'src/cli/zk-server-main.ts',
  'zk-snapshot': 'src/cli/zk-snapshot.ts',
}

/** The comment with which a file begins: for an entry, the page that introduces it. */
const PAGE = /^\/\*\*[\s\S]*?\*\//

// Made beside the old build and put in its place when it is whole: a program may be running from that one.
const draft = `dist-${process.pid}`
try {
  await writePrograms()
  await writeDeclarations()
  fs.rmSync('dist', { recursive: true, force: true })
  fs.renameSync(draft, 'dist')
} finally {
  fs.rmSync(draft, { recursive: true, force: true })
}

async function writePrograms(): Promise<void> {
  const programs = Object.entries(PROGRAMS).map(([name, source]) => [`programs/${name}`, source])
  const { metafile } = await build({
    entryPoints: { ...ENTRIES, ...Object.fromEntries(programs) },
    outdir: draft,
    chunkNames: 'shared/[name]-[hash]',
    bundle: true,
    // jks-js needs this package only on versions of Node before 12.
    external: ['node-rsa'],
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    sourcemap: true,
    metafile: true,
    plugins: [builtinsAsImports()],
    logLevel: 'warning',
  })
  for (const name of Object.keys(PROGRAMS))
    fs.writeFileSync(path.join(draft, `${name}.js`), launcher(name), { mode: 0o755 })
  fs.writeFileSync(
    path.join(draft, 'third-party-licenses.txt'),
    licenses(Object.keys(metafile.inputs)),
  )
}

/** CommonJS libraries call `require('crypto')`, but an ES module has no `require`. */
function builtinsAsImports(): Plugin {
  return {
    name: 'builtins-as-imports',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^[\w:]+$/ }, ({ path: name, kind }) =>
        kind === 'require-call' && isBuiltin(name) ? { path: name, namespace: 'builtin' } : null,
      )
      onLoad({ filter: /./, namespace: 'builtin' }, ({ path: name }) => ({
        contents: `export * from '${name}'`,
      }))
    },
  }
}

function launcher(name: string): string {
  return `#!/usr/bin/env node
import { existsSync } from 'node:fs'

// In a clone with its tools the source runs, which may have been changed since it was built.
const isClone = existsSync(new URL('../node_modules/tsx', import.meta.url))
await import(isClone ? '../bin/${name}.js' : './programs/${name}.js')
`
}

/** The licenses of the packages that are parts of the build, which they ask to be given along. */
function licenses(inputs: readonly string[]): string {
  const folders = new Set(
    inputs.flatMap((input) => /^node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? []),
  )
  return [...folders]
    .map(
      (folder) =>
        `${path.posix.basename(folder)}\n\n${fs.readFileSync(path.join(folder, 'LICENSE'), 'utf8')}`,
    )
    .join('\n')
}

/** The compiler writes a declaration file for each source file; of those, what the entries need is put together. */
async function writeDeclarations(): Promise<void> {
  const parts = path.join(draft, 'parts')
  const { config } = ts.readConfigFile('tsconfig.json', ts.sys.readFile)
  const { options } = ts.parseJsonConfigFileContent(
    { ...config, include: [], files: [] },
    ts.sys,
    '.',
  )
  // Types are checked by `npm run typecheck`.
  const emitting = {
    noCheck: true,
    noEmit: false,
    declaration: true,
    emitDeclarationOnly: true,
    rootDir: 'src',
    outDir: parts,
  }
  ts.createProgram(Object.values(ENTRIES), { ...options, ...emitting }).emit()
  const input = Object.fromEntries(
    Object.entries(ENTRIES).map(([name, source]) => [
      name,
      path.join(parts, source.replace(/^src\/(.*)\.ts$/, '$1.d.ts')),
    ]),
  )
  // It stands at the beginning of the bundle, see `opening`.
  for (const file of Object.values(input))
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(PAGE, ''))
  const bundle = await rollup({ input, plugins: [dts()], external: [/^node:/], onwarn: complain })
  await bundle.write({
    dir: draft,
    banner: opening,
    entryFileNames: '[name].d.ts',
    chunkFileNames: 'shared/[name]-[hash].d.ts',
  })
  fs.rmSync(parts, { recursive: true })
}

/**
 * How a declaration file begins: an entry with the page that introduces it, for readers who have only the package. Clients and ensembles can be
 * used with `await using`, which older settings of the compiler do not know.
 */
function opening({ name, isEntry }: { readonly name: string; readonly isEntry: boolean }): string {
  const source = ENTRIES[name as keyof typeof ENTRIES]
  const page = isEntry ? PAGE.exec(fs.readFileSync(source, 'utf8'))?.[0] : ''
  return `/// <reference lib="esnext.disposable" />\n${page}`
}

/** Aliases of numbers such as Millis are not exported, and need not be. Whatever else is wrong with a declaration is wrong for every user. */
function complain({ message }: { readonly message: string }): void {
  if (!message.includes('private shared type exports with no public re-export'))
    throw new Error(message)
}
