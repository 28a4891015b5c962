/** Commands whose output goes to a reader that has exited, as `head` does, or to a full disk. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { fileAt, root } from '../../scripts/book/library.ts'

const data = fs.mkdtempSync(path.join(os.tmpdir(), 'zk-head-'))
const configuration = path.join(data, 'zoo.cfg')
fs.writeFileSync(configuration, `dataDir=${data.replaceAll('\\', '/')}\nclientPort=24800\n`)
afterAll(() => fs.rmSync(data, { recursive: true, force: true }))

it.each([
  ['src/cli/start.ts', ['1', '--data', data, '--port', '24800']],
  ['bin/zk-server.js', ['stop', configuration]],
  ['bin/zk-log.js', ['--help']],
  ['scripts/recipes.ts', ['--seeds', '1', '--only', 'lock,impatient lock']],
])('%s ends without a stack trace', async (file, args) => {
  const child = spawn(process.execPath, ['--import', 'tsx', file, ...args], { cwd: root })
  onTestFinished(() => void child.kill())
  child.stdout.destroy()
  const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')])
  expect(errors).not.toMatch(/EPIPE|^\s+at /m)
  expect(code).toBe(0)
})

const snapshot = path.join(root, 'test/storage/golden/snapshot.16')
const damaged = path.join(data, 'snapshot.9')
fs.writeFileSync(damaged, fs.readFileSync(snapshot).subarray(0, 300))

it.each([
  ['print', 0, [snapshot]],
  ['compare', 1, [snapshot, path.join(root, 'test/storage/golden/snapshot.0')]],
  ['check', 1, [snapshot, snapshot, damaged]],
])('zk-snapshot %s exits with %i also without a reader', async (command, expected, files) => {
  const child = spawn(process.execPath, ['bin/zk-snapshot.js', command, ...files], { cwd: root })
  child.stdout.destroy()

  const [errors, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')])

  expect({ errors, code }).toEqual({ errors: '', code: expected })
})

it.skipIf(process.platform === 'win32').each(['zk', 'zk-log', 'zk-snapshot'])(
  '%s fails if only a part of its output fits into the file',
  (name) => {
    const command = [process.execPath, path.join(root, `bin/${name}.js`), '--help']
    const run = (script: string) =>
      spawnSync('sh', ['-c', script, 'sh', ...command], { cwd: data, encoding: 'utf8' })
    expect(run('"$@" > dump')).toMatchObject({ status: 0, stderr: '' })

    // The limit is one block, of 512 bytes.
    fs.writeFileSync(path.join(data, 'dump'), Buffer.alloc(500))
    const { status, stderr } = run('ulimit -f 1; "$@" >> dump')

    expect(stderr).toMatch(/^Error: cannot write the output: EFBIG.*\n$/)
    expect(status).toBe(1)
  },
)

// Most of them run for minutes, or rewrite files of the checkout.
it('every npm script says what happens when its output is closed', () => {
  const scripts = fileAt('package.json').match(/\b(scripts|bench)\/[\w/-]+\.ts/g)!
  const handler = /^(exitOnClosedOutput|ignoreStdioErrors)\(\)/m
  expect([...scripts, 'src/cli/zk.ts'].filter((file) => !handler.test(fileAt(file)))).toEqual([])
})
