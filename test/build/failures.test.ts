import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { formatFailure } from '../../exercises/build/grader/report.ts'
import { MISTAKES, type Mistake } from '../../exercises/build/mistakes.ts'
import { failureOf, loadFiles, loadReference } from './support.ts'

async function reportOn(name: string, only?: string): Promise<string> {
  const { stage, edits, caughtBy } = MISTAKES.find((each) => each.name === name) as Mistake
  const failure = await failureOf(await loadReference(stage, edits), stage, {
    only: only ?? caughtBy,
  })
  return failure === null ? 'passed' : formatFailure(failure.explain()).join('\n')
}

/** What the grader says of a program whose `onRequest` has this body. */
async function seenWith(body: string, runTimeout = 600_000): Promise<string> {
  const main = `export const start = (kit) => ({\n  onRequest(client, request) {\n${body}\n} })`
  const failure = await failureOf(await loadFiles([['main.ts', main]]), 1, { runTimeout })
  return failure?.explain().seen.join('\n') ?? 'passed'
}

describe('a failure', () => {
  it("a failed scene shows the rule, the student's own messages and the disks", async () => {
    const report = await reportOn('the longer log counts as the more recent one')
    expect(report).toContain('An acknowledged write survives every change of leader.')
    expect(report).toContain('ada created /seat, and later ben created /seat too')
    expect(report).toMatch(/◀─+●.* PROPOSAL 0x\w+ create \/seat/)
    expect(report.match(/^ {4}disk s\d +\d+ transactions, acceptedEpoch/gm)).toHaveLength(3)
  })

  it('a failed random run is shrunk to a few faults, and is the same each time', async () => {
    const report = await reportOn('a follower never truncates its log', 'the leader fails')
    const faults = report.match(/^ +\d+\.\d{3} s: /gm) ?? []
    expect(faults.length).toBeGreaterThan(0)
    expect(faults.length).toBeLessThanOrEqual(4)
    expect(await reportOn('a follower never truncates its log', 'the leader fails')).toBe(report)
  })

  it('looks as the README shows it', async () => {
    const readme = readFileSync(new URL('../../exercises/build/README.md', import.meta.url), 'utf8')
    expect(readme.replaceAll('\r\n', '\n')).toContain(await reportOn('replies before the sync'))
  })
})

describe('a program', () => {
  it('an exception is reported with the line in the student’s program', async () => {
    expect(await seenWith('null.x')).toMatch(/^s1 threw: Cannot read .*\nat .*main\.ts:3$/)
  })

  it.each([
    ['setTimeout(() => {}, 5)', 'setTimeout is not available to your server: compare kit.now'],
    ['Date.now()', 'Date is not available to your server: use kit.now'],
    ['(async () => {})()', 'write callbacks instead of async functions'],
    ['client.reply(request, 0)', 'the zxid must be a bigint such as 0n'],
    ['client.reply(request, 0n)', 'the result of create needs the field path'],
    ['kit.connect(4)', 'there is no server 4'],
    ['', 'waited 30 s for s1 to give ada a session'],
  ])('with `%s` is told what is wrong', async (body, message) => {
    expect(await seenWith(body)).toContain(message)
  })

  it('an endless loop is stopped', async () => {
    expect(await seenWith('for (;;);', 300)).toContain('the run did not end')
  })

  it('cannot keep its data in a variable across a crash', async () => {
    const edits: Mistake['edits'] = {
      'main.ts': [
        ['  const tree = new Tree([])', ''],
        ['export function start', 'const tree = new Tree([])\nexport function start'],
      ],
    }
    const failure = await failureOf(await loadReference(1, edits), 2)
    expect(failure?.summary).toContain('NONODE, expected ok')
  })

  it.each([
    ['export function start( {', /main\.ts:1: Expected/],
    ["import fs from 'node:fs'\nexport const start = fs", /main\.ts:1: cannot import node:fs/],
  ])('that cannot be loaded is refused with its line: %j', async (main, message) => {
    await expect(loadFiles([['main.ts', main]])).rejects.toThrow(message)
  })
})
