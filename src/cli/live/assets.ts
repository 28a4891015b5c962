/**
 * The page's script and style sheet. A clone bundles them from `page/` when the page is first
 * opened. The installed package has no bundler, so `scripts/build.ts` puts them into `dist/live/`.
 */
import fs from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import { packageRoot } from '../../node/index.ts'

const NAMES = ['page.js', 'page.css']

export const HTML = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>The ensemble, live</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="page.css">
<script type="module" src="page.js"></script>
</head>
<body><noscript>This page needs JavaScript.</noscript></body>
</html>
`

let assets: ReadonlyMap<string, string> | undefined

/** The text of `page.js` or `page.css`. */
export async function assetText(name: string): Promise<string | undefined> {
  const root = packageRoot()
  const isClone = ['src/cli/live/page', 'node_modules/esbuild'].every((folder) =>
    fs.existsSync(path.join(root, folder)),
  )
  const readBuilt = (file: string) => fs.readFileSync(path.join(root, 'dist/live', file), 'utf8')
  assets ??= isClone
    ? await bundlePage(root)
    : new Map(NAMES.map((file) => [file, readBuilt(file)]))
  return assets.get(name)
}

/** Bundles the page, and returns the text of each file by its name. */
export async function bundlePage(root: string): Promise<Map<string, string>> {
  // Not an import, or esbuild itself would be bundled into the package.
  const load = createRequire(path.join(root, 'package.json'))
  const { build } = load('esbuild') as { build(options: object): Promise<BundledFiles> }
  const { outputFiles } = await build({
    entryPoints: { page: path.join(root, 'src/cli/live/page/main.tsx') },
    outdir: root,
    write: false,
    bundle: true,
    format: 'esm',
    jsx: 'automatic',
    jsxImportSource: 'preact',
  })
  return new Map(outputFiles.map((file) => [path.basename(file.path), file.text]))
}

interface BundledFiles {
  readonly outputFiles: readonly { readonly path: string; readonly text: string }[]
}
