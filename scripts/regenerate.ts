/**
 * `npm run regenerate`: renews every file that is recorded from a run, or derived from the code.
 */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { Command } from 'commander'
import { ignoreStdioErrors } from '../src/node/log.ts'
import { requireVite } from '../tools/vite-check.js'

ignoreStdioErrors()

const script = (name: string, ...args: string[]) => [
  '--import',
  'tsx',
  `scripts/${name}.ts`,
  ...args,
]

/** Node's arguments for each part. The chapters come last, because they quote the other parts. */
const PARTS: Readonly<Record<string, readonly string[]>> = {
  settings: script('settings'),
  scenarios: ['node_modules/vitest/vitest.mjs', 'run', 'test/scenarios'],
  museum: script('museum', '--record', '--seeds', '1000'),
  diagrams: script('diagrams'),
  chapters: script('chapter', 'renew'),
}

const all = Object.keys(PARTS)
const command = new Command('npm run regenerate --')
  .description('renews the recorded files; read their diff before you commit them')
  .argument('[parts...]', `only these of: ${all.join(', ')}`)
  .parse()
const unknown = command.args.find((name) => !all.includes(name))
if (unknown !== undefined)
  command.error(`error: there is no part ‘${unknown}’. The parts are: ${all.join(', ')}`)

const failed: string[] = []
for (const [name, args] of Object.entries(PARTS)) {
  if (command.args.length > 0 && !command.args.includes(name)) continue
  console.log(`\n== ${name}`)
  if (name === 'scenarios') await requireVite()
  const { status } = spawnSync(process.execPath, args, {
    cwd: join(import.meta.dirname, '..'),
    env: { ...process.env, UPDATE_GOLDEN: '1' },
    stdio: 'inherit',
  })
  if (status !== 0) failed.push(name)
}
if (failed.length > 0) command.error(`\nerror: could not renew ${failed.join(', ')}; see above`)
