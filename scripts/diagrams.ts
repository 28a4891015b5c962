/**
 * Draws the diagrams: `npm run diagrams`. With `-- --check` it only says whether they still show
 * what the code does. The text of a diagram goes to `diagrams/<name>.mmd` and its picture to
 * `diagrams/<name>.svg`. A picture is drawn again when its text has changed, or for `--all`. The
 * check compares only texts, because a picture that Mermaid draws depends on the fonts of the
 * machine. Pictures of ideas (`scripts/diagrams/ideas/`) are SVG from the start and need neither
 * Mermaid nor a browser. `diagrams/README.md` shows them all.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { Command } from 'commander'
import { chromium } from 'playwright-core'
import { ignoreStdioErrors } from '../src/node/log.ts'
import { Progress } from '../tools/progress.ts'
import { drawings, filesOf, fileTextOf } from './book/drawings.ts'
import { root } from './book/library.ts'
import { Outputs } from './book/outputs.ts'
import type { Drawing } from './diagrams/drawing.ts'
import { galleryOf } from './diagrams/gallery.ts'
import { plainSvg } from './diagrams/plain-svg.ts'
import { cleanInstallCommand } from './npm.js'

ignoreStdioErrors()

const folder = join(root, 'diagrams')
const gallery = join(folder, 'README.md')
const browsers = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable', 'chrome']

const options = new Command('diagrams')
  .description('draws the diagrams of which the source has changed')
  .option('--check', 'only list the stale diagrams; exit with 1 if there are any')
  .option('--all', 'draws all of them')
  .parse()
  .opts<{ readonly check?: true; readonly all?: true }>()
const outputs = new Outputs()
const progress = new Progress()
const all = await drawings(outputs, (what) => progress.show(what))
progress.clear()
outputs.close()
const stale = all.filter((drawing) => !isCurrent(drawing))
const forgotten = readdirSync(folder).filter(
  (file) => /\.(mmd|svg)$/.test(file) && !all.some((drawing) => filesOf(drawing).includes(file)),
)

if (options.check) check()
else await draw(options.all ? all : stale)

/** Sets exit code 1 if a diagram is stale. */
function check(): void {
  for (const drawing of stale) {
    console.error(
      `diagrams/${filesOf(drawing)[0]} is stale (its source is ${drawing.from}): npm run diagrams`,
    )
  }
  for (const file of forgotten) console.error(`diagrams/${file} has no source: remove it`)

  const isGalleryStale = !existsSync(gallery) || readFileSync(gallery, 'utf8') !== galleryOf(all)
  if (isGalleryStale) console.error('diagrams/README.md is stale: npm run diagrams')

  if (stale.length + forgotten.length > 0 || isGalleryStale) process.exitCode = 1
  else console.log(`${all.length} diagrams, all up to date`)
}

/** Writes texts, pictures and the gallery. */
async function draw(wanted: readonly Drawing[]): Promise<void> {
  writeFileSync(gallery, galleryOf(all))
  for (const file of forgotten) rmSync(join(folder, file))
  if (wanted.length === 0) return console.log(`${all.length} diagrams, none of them changed`)

  for (const drawing of wanted) if (drawing.isPicture) save(drawing)
  const mermaid = wanted.filter(({ isPicture }) => !isPicture)
  if (mermaid.length === 0) return

  installMermaid()
  const executablePath = findBrowser()
  const browser = await chromium.launch({ executablePath })
  const temporary = mkdtempSync(join(tmpdir(), 'diagrams-'))
  try {
    const page = await browser.newPage()
    const launchOptions = join(temporary, 'browser.json')
    writeFileSync(launchOptions, JSON.stringify({ executablePath, args: ['--no-sandbox'] }))

    for (const drawing of mermaid) {
      const { name } = drawing
      progress.show(`drawing ${name} …`)
      const text = join(temporary, `${name}.mmd`)
      const picture = join(folder, `${name}.svg`)
      writeFileSync(text, fileTextOf(drawing))
      run(join(folder, 'node_modules/.bin/mmdc'), [
        '--quiet',
        '-p',
        launchOptions,
        '-c',
        join(folder, 'mermaid.json'),
        '-i',
        text,
        '-o',
        picture,
      ])
      writeFileSync(picture, await plainSvg(page, readFileSync(picture, 'utf8')))
      save(drawing)
    }
  } finally {
    progress.clear()
    rmSync(temporary, { recursive: true })
    await browser.close()
  }
}

/** Writes a drawing's source, and prints the name of its picture. */
function save(drawing: Drawing): void {
  progress.clear()
  writeFileSync(join(folder, filesOf(drawing)[0]!), fileTextOf(drawing))
  console.log(`diagrams/${drawing.name}.svg`)
}

function isCurrent(drawing: Drawing): boolean {
  const files = filesOf(drawing).map((file) => join(folder, file))
  return (
    files.every((file) => existsSync(file)) &&
    readFileSync(files[0]!, 'utf8') === fileTextOf(drawing)
  )
}

/** mermaid-cli is larger than all other dependencies together, so it is installed on first use. */
function installMermaid(): void {
  if (existsSync(join(folder, 'node_modules/.bin/mmdc'))) return
  console.log('Installing mermaid-cli (only needed once) …')
  const [program, args] = cleanInstallCommand(folder)
  run(program, [...args, '--prefix', folder])
}

function findBrowser(): string {
  const named = process.env['CHROME_PATH']
  if (named) return named
  const places = (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((path) => browsers.map((name) => join(path, name)))
  const mac = '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome'
  const found = [...places, mac].find((path) => existsSync(path))
  if (!found)
    throw new Error('no Chromium found to draw with: install one, or name it in CHROME_PATH')
  return found
}

function run(program: string, args: readonly string[]): void {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  })
  if (error) throw error
  if (status !== 0)
    throw new Error(`${program} ${args.join(' ')} ended with ${status}\n${stdout}${stderr}`)
}
