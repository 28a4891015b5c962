import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { fileAt, root } from '../../scripts/book/library.ts'
import { createPeer } from '../../src/peer/index.ts'
import { parseScenario, playScenario, SCENARIO_VERBS } from '../../src/simulator/index.ts'

const page = fileAt('docs/scenarios.md')
const [, template = ''] = /```text\n(.*?)```/s.exec(page) ?? []
const folder = mkdtempSync(join(tmpdir(), 'scenario-'))
afterAll(() => rmSync(folder, { recursive: true }))

function simulate(contents: string | Uint8Array, ...options: string[]) {
  const file = join(folder, 'what if.txt')
  writeFileSync(file, contents)
  const args = ['--import', 'tsx', 'scripts/simulate.ts', '--scenario', file, ...options]
  return spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
}

describe('simulate --scenario', () => {
  it('plays the template of its page as PowerShell saves it, and again with a bug', () => {
    const text = `\ufeff${template}variant diff-instead-of-trunc\n`.replaceAll('\n', '\r\n')
    const { status, stdout } = simulate(Buffer.from(text, 'utf16le'))
    expect(stdout).toMatch(/^# What happens to a sale/)
    expect(stdout).toContain('read ben /seat-2  → NONODE\n\nall guarantees hold\n')
    expect(stdout).toMatch(/with the bug diff-instead-of-trunc[\s\S]*\n✗ /)
    expect(status).toBe(0)
  })

  it('shows the messages with --verbose', () => {
    expect(simulate(template, '--verbose').stdout).toMatch(/PROPOSAL[\s\S]*TRUNC/)
  })

  it.each([
    ['start all\nrun soon\n', 'line 2: expected run MILLISECONDS'],
    ['# nothing\n', 'the scenario has no events'],
    ['variant nonsense\nstart all\n', 'the museum has no exhibit ‘nonsense’'],
  ])('refuses %j in one line', (text, message) => {
    const { status, stderr } = simulate(text)
    expect(stderr).toContain(`what if.txt: ${message}`)
    expect([status, stderr.trim().split('\n').length]).toEqual([2, 1])
  })

  it('has a page that explains every verb', () => {
    expect(Object.keys(SCENARIO_VERBS).filter((verb) => !page.includes(`\`${verb} `))).toEqual([])
  })

  it('can show a stale read', () => {
    const lines = ['start all', 'await whole', 'name A = leader', 'name B = follower']
    lines.push('client a at A', 'client b at B', 'write b /x old', 'block A > B')
    lines.push('write a /x new', 'get b /x', 'unblock A > B', 'read b /x')
    const { transcript, broken } = playScenario(parseScenario(lines.join('\n')), createPeer)
    expect(transcript).toEqual(expect.arrayContaining(['get b /x  → ‘old’', 'read b /x  → ‘new’']))
    expect(broken).toEqual([])
  })
})
