import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { checksOf, subjectOf } from '../../exercises/build/grader/grade.ts'
import { Recorder } from '../../exercises/build/grader/recorder.ts'
import { formatFailure, formatWholeRun } from '../../exercises/build/grader/report.ts'
import { MISTAKES } from '../../exercises/build/mistakes/index.ts'
import type { Edit } from '../../exercises/build/mistakes/rule.ts'
import { failureOf, loadFiles, loadReference } from './support.ts'

async function reportOn(name: string, only?: string): Promise<string> {
  const { stage, edits, caughtBy } = MISTAKES.find((each) => each.rule === name)!
  const failure = failureOf(await loadReference(stage, edits), stage, {
    only: only ?? caughtBy,
  })
  return failure === null ? 'passed' : formatFailure(failure.explain()).join('\n')
}

/** What the grader says of a program whose `onRequest` has this body. */
async function seenWith(body: string): Promise<string> {
  const main = `export const start = (kit) => ({\n  onRequest(client, request) {\n${body}\n} })`
  const failure = failureOf(await loadFiles([['main.ts', main]]), 1)
  return failure?.explain().seen.join('\n') ?? 'passed'
}

describe('a failure', () => {
  it("a failed scene shows the rule, the student's own messages and the disks", async () => {
    const report = await reportOn('A later log beats a longer one')
    expect(report).toContain('An acknowledged write survives every change of leader.')
    expect(report).toContain('ada created /seat, and later ben created /seat too')
    expect(report).toMatch(/◄─+●.* PROPOSAL 0x\w+ create \/seat/)
    expect(report.match(/^ {4}disk s\d +\d+ transactions, acceptedEpoch/gm)).toHaveLength(3)
  })

  it('a failed random run is shrunk to a few faults, and is the same each time', async () => {
    const report = await reportOn('A follower truncates its log', 'the leader fails')
    const faults = report.match(/^ +\d+\.\d{3} s: /gm) ?? []
    expect(faults.length).toBeGreaterThan(0)
    expect(faults.length).toBeLessThanOrEqual(4)
    expect(await reportOn('A follower truncates its log', 'the leader fails')).toBe(report)
  })

  it('of the sweep names the moment, the fault and the rule, and shows one round', async () => {
    const report = await reportOn('A follower that gives up keeps its promise')
    const text = report.replaceAll(/\s+/g, ' ')

    expect(text).toContain('rule acceptedEpoch and currentEpoch never go down')
    expect(text).toMatch(/right after s\d has synced up to .*, s\d is cut off, so its link/)
    expect(text).toMatch(/s\d has lowered acceptedEpoch from 2 to 1/)
    expect(report.match(/partition: /g)).toHaveLength(1)
  })

  it('of generated requests is shrunk to the few that it takes', async () => {
    const report = await reportOn('Only its own children keep a znode from being deleted')
    expect(report).toMatch(/seen .* delete .*: NOTEMPTY, expected ok/)
    expect(report.match(/: \w+ "\//g)?.length).toBeLessThanOrEqual(4)
  })

  it("in stage 8 says which servers are the student's", async () => {
    const report = await reportOn('REVALIDATE moves the session')
    expect(report).toContain("yours: s3; this project's: s1, s2")
  })

  it("during the set-up is not blamed on the scene's rule", async () => {
    const reportWithout = async (text: string, only: string) => {
      const program = await loadReference(5, [['follower.ts', text, `if (false) ${text}`]])
      return failureOf(program, 5, { only })?.explain().rule
    }
    const [commit, announce] = ['this.service.apply(txn)', "this.kit.announce('follower')"]
    for (const text of [commit, announce]) {
      expect(await reportWithout(text, 'every request gets')).toContain('during its set-up')
    }
    expect(await reportOn('A joining follower gets what it has missed')).not.toContain('set-up')
  })

  it('of an election that never ends is not blamed on the log', async () => {
    const { edits } = MISTAKES.find(({ rule }) => rule === 'A round times out')!
    const failure = failureOf(await loadReference(6, edits), 6)
    expect(failure?.check.name).toBe('an election ends even if the favourite dies')
  })

  it('of a focused scene shows its rule only for the step that tests it', async () => {
    const only = 'from one role to the next'
    const rule = 'A write may be committed although its COMMIT never arrives.'
    expect(await reportOn('A follower that gives up keeps its log', only)).toContain(rule)

    const stuck = await reportOn('A server that gives up starts to look', only)
    expect(stuck).toContain('during its set-up')
    expect(stuck).not.toContain(rule)
  })

  it('shows the PINGs that carry news, and how often they were sent', async () => {
    const report = await reportOn('A follower reports only what it has heard since its last answer')
    expect(report).toMatch(/\d+ times: PING sessions \[0x\w+ 0x\w+\]/)
  })

  it('is not crowded out by PINGs that all differ', async () => {
    const { edits, caughtBy } = MISTAKES.find(({ rule }) => rule.includes('since its last answer'))!
    const stamp: Edit = ['leader.ts', "kind: 'PING',", "kind: 'PING', at: kit.now,"]
    const failure = failureOf(await loadReference(5, [...edits, stamp]), 5, { only: caughtBy })
    const report = formatFailure(failure!.explain())
    expect(report.filter((line) => line.includes('PING')).length).toBeLessThanOrEqual(6)
    expect(report.join('\n')).toContain('ada: create /lock')
  })

  it('looks as the README shows it', async () => {
    const readme = readFileSync(new URL('../../exercises/build/README.md', import.meta.url), 'utf8')
    expect(readme.replaceAll('\r\n', '\n')).toContain(
      await reportOn('A write is answered only after its sync'),
    )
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
    ['kit.disk.install(kit.disk.snapshot)', "disk.install is only for a leader's snapshot"],
    ['kit.connect(4)', 'there is no server 4'],
    ['', 'waited 30 s for s1 to give ada a session'],
  ])('with `%s` is told what is wrong', async (body, message) => {
    expect(await seenWith(body)).toContain(message)
  })

  it.each([
    ['{ onRequest() {}, ontick() {} }', 'never calls ontick: name this method onTick'],
    ['new (class { onRequest() {} onLinkClose() {} })()', 'name this method onLinkClosed'],
  ])('with a misspelt handler is told its name: %s', async (program, message) => {
    const loaded = await loadFiles([['main.ts', `export const start = () => (${program})`]])
    expect(failureOf(loaded, 1)?.summary).toContain(message)
  })

  it('that passes no function to disk.sync is told where', async () => {
    expect(await seenWith('kit.disk.sync(client.close())')).toMatch(/needs a function.*\nat .*:3$/)
  })

  it('can print with the whole console, into the diagram', async () => {
    const edits: Edit[] = [
      ['main.ts', 'const result =', 'console.table([{ seat: 7 }]); const result ='],
    ]
    const recorder = new Recorder()
    expect(
      checksOf(1)[0]?.replay(subjectOf(await loadReference(1, edits), 1), 1, recorder),
    ).toBeNull()
    expect(formatWholeRun(recorder).join('\n')).toMatch(/s1 │ \(index\) │ seat │/)
  })

  it('that answers each vote with votes is shown the storm', async () => {
    const answer = 'for (const to of this.kit.servers) this.kit.send(to, this.vote); '
    const edits: Edit[] = [['election.ts', 'this.votes.set(', `${answer}this.votes.set(`]]
    const report = formatFailure(failureOf(await loadReference(6, edits), 6)!.explain()).join('\n')
    expect(report).toMatch(/messages within a second, mostly VOTE\n +at .*election\.ts:\d+/)
    expect(report).toMatch(/●.* \d+ times: VOTE/)
    expect(report).not.toContain('loop')
  })

  it('that replies before the sync fails a random run', async () => {
    const report = await reportOn('A sync covers only what was appended before it', 'random runs')
    expect(report).toMatch(/shows a client 0x\w+, which no server had synced/)
  })

  it('whose zxids never grow is not sent writes without end', async () => {
    const edit: Edit = ['service.ts', 'reply(request, txn.zxid,', 'reply(request, 0n,']
    const failure = failureOf(await loadReference(6, [edit]), 6, { only: 'zxids as numbers' })
    expect(failure?.summary ?? '').not.toContain('has handled')
  })

  it('cannot keep its data in a variable across a crash', async () => {
    const edits: Edit[] = [
      ['main.ts', '  const tree = new Tree([])', ''],
      ['main.ts', 'export function start', 'const tree = new Tree([])\nexport function start'],
    ]
    const failure = failureOf(await loadReference(1, edits), 2)
    expect(failure?.summary).toContain('NONODE, expected ok')
  })

  it.each([
    ['export function start( {', /main\.ts:1: Expected/],
    ["import fs from 'node:fs'\nexport const start = fs", /main\.ts:1: cannot import node:fs/],
  ])('that cannot be loaded is refused with its line: %j', async (main, message) => {
    await expect(loadFiles([['main.ts', main]])).rejects.toThrow(message)
  })
})
