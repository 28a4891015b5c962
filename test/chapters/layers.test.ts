/** Runs the program with which each layer's reference shows how to use that layer alone. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import { expect, it } from 'vitest'
import { root } from '../../tools/root.ts'

const LAYERS = ['quorum', 'paxos', 'election', 'zab', 'tree', 'sessions', 'watches', 'recipes']

function read(path: string) {
  return readFileSync(join(root, path), 'utf8')
}

it.each(LAYERS)('the program in the reference of %s prints the output that it shows', (layer) => {
  const program = `chapters/layers/${layer}.ts`
  expect(read(`src/${layer}/index.ts`)).toContain(`{@includeCode ../../${program}}`)

  const [, comment = ''] = read(program).split('// Output:\n')
  const printed = execFileSync(process.execPath, ['--import', 'tsx', program], {
    cwd: root,
    encoding: 'utf8',
  })

  // A line that is indented by four spaces continues the one before it.
  expect(printed).toBe(comment.replaceAll(/^\/\/ /gm, '').replaceAll('\n    ', ' '))
})

it.each([
  ['paxos', 'gives up ballot 1.1', '// Output:', "propose(1n, 'Cleo', [1n, 2n, 3n])"],
  ['paxos', 'gets no quorum', "'Ben', [2n, 3n]", "'Ben', [3n]"],
  ['election', 's1 has no leader', 'inFlight.push(', 'void ('],
  ['zab', 's2 applies 0x600000001', 'acceptedEpoch: 0n', 'acceptedEpoch: 5n'],
  ['zab', 'turns it away', "'FOLLOWING', ...emptyDisk", "'FOLLOWING', ...emptyDisk, lastZxid: 1n"],
])('the program of %s says "%s" after an edit', (layer, expected, before, after) => {
  const edited = read(`chapters/layers/${layer}.ts`).replace(before, after)

  const printed = execFileSync(process.execPath, ['--import', 'tsx', '--input-type=module'], {
    cwd: join(root, 'chapters/layers'),
    input: ts.transpile(edited, { target: ts.ScriptTarget.ESNext }),
    encoding: 'utf8',
  })

  expect(printed).toContain(expected)
})
