import { readFileSync } from 'node:fs'
import { same } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'
import { type Call, findViolation } from './checker.ts'

/** Runs of simulated servers. Each title begins with the name of the planted bug, or "no bug". */
const RECORDED = readFileSync(new URL('histories.txt', import.meta.url), 'utf8')
  .trim()
  .split(/(?:\r?\n){2}/)
  .map((block) => {
    const [title = '', ...lines] = block.split(/\r?\n/)
    return { title, isCorrect: title.startsWith('no bug'), calls: lines.map(parseCall) }
  })

export const checks: Checks = {
  'no two writes return the same version'() {
    const first = write('ada', 0, 5, 1)
    const third = write('cy', 2, 7, 3)
    rejects([first, write('ben', 1, 6, 1)], 'one of the writes has replaced the other')
    rejects([first, write('ben', 1, 6, 2), third, write('dan', 3, 8, 1)], 'version 1 occurs twice')
    accepts([write('ada', 0, 5, 2), write('ben', 1, 6, 1)], 'the writes overlap: any order is fine')
    accepts([read('ben', 0, 5, 1), write('ada', 1, 6, 1)], 'a read may return what a write returns')
  },

  'a write comes after everything that any client had seen before it was sent'() {
    const open = lost('cy', 0)
    rejects([open, write('ada', 1, 2, 2), write('ben', 3, 4, 1)], 'writes respect real time')
    rejects([open, read('ada', 1, 2, 1), write('ben', 3, 4, 1)], 'ada saw a write that was lost')
    rejects([write('ada', 0, 1, 0)], 'the znode had version 0 before the write')
    accepts([write('ada', 0, 1, 1), write('ben', 2, 3, 2)], 'a single server would do the same')
    accepts([write('ada', 0, 1, 1), read('ben', 2, 3, 0)], 'a read may be stale')
  },

  'the calls of one client take effect in the order in which it sent them'() {
    const sale = write('ada', 0, 1, 1)
    rejects([sale, read('ben', 2, 3, 1), read('ben', 4, 5, 0)], 'ben has gone back in time')
    rejects([write('ada', 0, 5, 1), read('ada', 1, 6, 0)], 'the read has overtaken the write')
    rejects([write('ada', 0, 5, 2), write('ada', 1, 6, 1)], 'the second write has come first')
    rejects([read('ada', 0, 5, 1), write('ada', 1, 6, 1)], 'the write has overtaken the read')
    accepts([sale, read('ada', 2, 3, 1), read('ada', 4, 5, 1)], 'nothing has changed in between')
    accepts([sale, read('ben', 2, 3, 1), read('cy', 4, 5, 0)], "cy's server may be behind ben's")
  },

  'no reply shows more writes than were sent before it'() {
    rejects([read('ada', 0, 1, 1), write('ben', 2, 3, 2)], 'ada has read the future')
    rejects([read('ada', 0, 1, 1), lost('ben', 2)], 'the write was sent after the reply')
    rejects([read('ada', 0, 1, 0), write('ada', 2, 3, 2)], 'one write was applied twice')
    accepts([], 'nothing has happened')
  },

  'a write without a reply may take effect at any later time, or never'() {
    const open = lost('ada', 0)
    accepts([open, write('ben', 1, 2, 1)], 'the first write may be lost')
    accepts([open, write('ben', 1, 2, 2)], 'the first write may have succeeded')
    accepts([open, read('ben', 1, 2, 0), read('ben', 3, 4, 1)], 'it may succeed late')
    rejects([open, write('ben', 1, 2, 3)], 'it cannot succeed twice')
  },

  'the real server is accepted'() {
    for (const { title, isCorrect, calls } of RECORDED) if (isCorrect) accepts(calls, title)
  },

  'planted bugs are caught'() {
    for (const { title, isCorrect, calls } of RECORDED) {
      if (!isCorrect) rejects(calls, `these servers have the museum's bug ${title}`)
    }
  },
}

function parseCall(line: string): Call {
  const [, client = '', kind, sent, version, at] =
    /^(\w+) sends a (\w+) at (\d+): (?:version (\d+) at (\d+))?/.exec(line) ?? []
  const reply = version === undefined ? null : { at: Number(at), version: Number(version) }
  return { client, kind: kind === 'write' ? 'write' : 'read', sent: Number(sent), reply }
}

function write(client: string, sent: number, at: number, version: number): Call {
  return { client, kind: 'write', sent, reply: { at, version } }
}

function read(client: string, sent: number, at: number, version: number): Call {
  return { client, kind: 'read', sent, reply: { at, version } }
}

function lost(client: string, sent: number): Call {
  return { client, kind: 'write', sent, reply: null }
}

function accepts(calls: readonly Call[], because: string): void {
  same(findViolation(calls), null, { given: format(calls), because }, (sentence) =>
    sentence === null ? 'no violation' : String(sentence),
  )
}

function rejects(calls: readonly Call[], because: string): void {
  const isFound = typeof findViolation(calls) === 'string'
  same(isFound, true, { given: format(calls), because }, (found) =>
    found ? 'a violation' : 'no violation',
  )
}

function format(calls: readonly Call[]): string[] {
  const lines = calls.map(({ client, kind, sent, reply }) => {
    const end = reply === null ? 'no reply' : `version ${reply.version} at ${reply.at}`
    return `${client} sends a ${kind} at ${sent}: ${end}`
  })
  return lines.length > 0 ? lines : ['no calls']
}
