/**
 * Builds the package into `dist/`. Libraries are bundled, so the package has no dependencies. Each
 * entry has these files:
 *
 * - `.cjs` and `.d.cts`: the code and its types, for `require`. Jest can load nothing else.
 * - `.mjs` and `.d.ts`: the same exports again, for `import`. A second copy of the code would have
 *   other classes, and a program could not mix their objects.
 * - `.js`: ES modules for bundlers, which use them for both. They share chunks with the programs.
 *
 * `--no-types` leaves out the type declarations, which take most of the time.
 */
import fs from 'node:fs'
import { isBuiltin } from 'node:module'
import path from 'node:path'
import { type BuildOptions, build, type Metafile, type Plugin } from 'esbuild'
import { bundlePage } from '../src/cli/live/assets.ts'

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

const COMMON = {
  bundle: true,
  // jks-js needs this package only on versions of Node before 12.
  external: ['node-rsa'],
  platform: 'node',
  target: 'node20',
  sourcemap: true,
  define: { BUILT_ON: JSON.stringify(new Date().toISOString()) },
  logLevel: 'warning',
} satisfies BuildOptions

/** The comment at the top of a file. In an entry, it introduces the API. */
const INTRODUCTION = /^\/\*\*[\s\S]*?\*\//

// A program may be running from the old build, so we replace it only when the new one is complete.
const draft = `dist-${process.pid}`
try {
  await writeCommonJs(await writePrograms())
  await writeLivePage()
  if (!process.argv.includes('--no-types')) await writeDeclarations()
  fs.rmSync('dist', { recursive: true, force: true })
  fs.renameSync(draft, 'dist')
} finally {
  fs.rmSync(draft, { recursive: true, force: true })
}

async function writePrograms(): Promise<Metafile> {
  const programs = Object.entries(PROGRAMS).map(([name, source]) => [`programs/${name}`, source])
  const { metafile } = await build({
    ...COMMON,
    entryPoints: { ...ENTRIES, ...Object.fromEntries(programs) },
    outdir: draft,
    chunkNames: 'shared/[name]-[hash]',
    splitting: true,
    format: 'esm',
    metafile: true,
    plugins: [builtinsAsImports()],
  })

  for (const name of Object.keys(PROGRAMS))
    fs.writeFileSync(path.join(draft, `${name}.js`), launcher(name), { mode: 0o755 })
  fs.writeFileSync(
    path.join(draft, 'third-party-licenses.txt'),
    // Preact is in the live page.
    licenses([...Object.keys(metafile.inputs), 'node_modules/preact']),
  )
  return metafile
}

/** esbuild cannot split CommonJS. So the client, which the entries share, is built separately. */
async function writeCommonJs({ outputs }: Metafile): Promise<void> {
  const client = 'src/client/index.ts'
  const sharedClient: Plugin = {
    name: 'shared-client',
    setup({ onResolve }) {
      onResolve({ filter: /\/client\/index\.ts$/ }, ({ path: name, resolveDir, kind }) =>
        kind !== 'entry-point' && path.resolve(resolveDir, name) === path.resolve(client)
          ? { path: './client.cjs', external: true }
          : null,
      )
    },
  }
  await build({
    ...COMMON,
    entryPoints: { ...ENTRIES, client },
    outdir: draft,
    outExtension: { '.js': '.cjs' },
    format: 'cjs',
    sourcesContent: false,
    // Jest refuses `import()` by default.
    supported: { 'dynamic-import': false },
    define: { ...COMMON.define, 'import.meta.url': 'OWN_URL' },
    banner: {
      js: "'use strict'\nconst OWN_URL = require('node:url').pathToFileURL(__filename).href;",
    },
    plugins: [sharedClient],
  })
  for (const name of Object.keys(ENTRIES)) {
    const { exports } = outputs[`${draft}/${name}.js`]!
    const text = `export { ${exports.join(', ')} } from './${name}.cjs'\n`
    fs.writeFileSync(path.join(draft, `${name}.mjs`), text)
  }
}

async function writeLivePage(): Promise<void> {
  fs.mkdirSync(path.join(draft, 'live'))
  for (const [name, text] of await bundlePage(process.cwd()))
    fs.writeFileSync(path.join(draft, 'live', name), text)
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

// Without a listener, this signal would open a debugger while the program is loading.
process.on('SIGUSR1', () => undefined)

// Some Linux distributions still ship Node 18.
const [major, minor] = process.versions.node.split('.').map(Number)
if (major < 20 || (major === 20 && minor < 19)) {
  console.error('${name} needs Node 20.19 or later, but this is Node ' + process.versions.node)
  process.exit(1)
}

// A clone runs its source, which may have changed since the build.
const isClone = existsSync(new URL('../node_modules/tsx', import.meta.url))
await import(isClone ? '../bin/${name}.js' : './programs/${name}.js')
`
}

/** The licences of the bundled packages, which must be distributed with them. */
function licenses(inputs: readonly string[]): string {
  // The last `node_modules` of a path counts, because pnpm nests them.
  const folders = new Set(
    inputs.flatMap((input) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? []),
  )
  return [...folders]
    .map((folder) => {
      const text = fs.readFileSync(path.join(folder, 'LICENSE'), 'utf8')
      return `${folder.split('node_modules/').at(-1)}\n\n${text}`
    })
    .join('\n')
}

/** Emits a declaration file for each source file, and bundles those that the entries need. */
async function writeDeclarations(): Promise<void> {
  // These are slow to load, so a build without types does not import them.
  const { default: ts } = await import('typescript')
  const { rollup } = await import('rollup')
  const { dts } = await import('rollup-plugin-dts')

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
    stripInternal: true,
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
  // `banner` puts the introduction at the top of the bundle instead.
  for (const file of Object.values(input))
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(INTRODUCTION, ''))

  const bundle = await rollup({
    input,
    plugins: [dts()],
    external: [/^node:/, '#hashes'],
    treeshake: { moduleSideEffects: 'no-external' },
    onwarn: failOnWarning,
  })
  await bundle.write({
    dir: draft,
    banner,
    entryFileNames: '[name].d.cts',
    chunkFileNames: 'shared/[name]-[hash].d.cts',
  })
  for (const name of Object.keys(ENTRIES)) {
    const text = `${banner({ name, isEntry: true })}\nexport * from './${name}.cjs'\n`
    fs.writeFileSync(path.join(draft, `${name}.d.ts`), text)
  }
  fs.rmSync(parts, { recursive: true })
}

/**
 * The top of a declaration file. An entry gets its introduction, for readers who have only the
 * package. The `lib` is for `await using`, which older compiler settings lack.
 */
function banner({ name, isEntry }: { readonly name: string; readonly isEntry: boolean }): string {
  const source = ENTRIES[name as keyof typeof ENTRIES]
  const introduction = isEntry ? INTRODUCTION.exec(fs.readFileSync(source, 'utf8'))?.[0] : ''
  return `/// <reference lib="esnext.disposable" />\n${introduction}`
}

/** Fails the build on any warning, except about aliases such as Millis that are not exported. */
function failOnWarning({ message }: { readonly message: string }): void {
  if (!message.includes('private shared type exports with no public re-export'))
    throw new Error(message)
}
