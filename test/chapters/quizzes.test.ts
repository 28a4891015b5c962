/** The rules that the questions of `--ask` must keep. These tests read what a student reads. */
import { describe, expect, it } from 'vitest'
import { asked, judged, type Question } from '../../chapters/support/question.ts'
import { fileAt } from '../../scripts/book/library.ts'
import { demoOf } from './demo.ts'

/** The questions of the first seeds that contain these words. */
async function questionsOf(chapter: string, words = '', seeds = 2000): Promise<Question[]> {
  const { ask } = await import(`../../chapters/${chapter}/question.ts`)
  const all: Question[] = Array.from({ length: seeds }, (_, i) => ask(BigInt(i + 1)))
  const found = all.filter(({ situation, question }) => `${situation} ${question}`.includes(words))

  expect(found).not.toEqual([])
  return found
}

function distinct(values: readonly unknown[]): number {
  return new Set(values).size
}

describe('the first ten questions', () => {
  function firstOf(chapter: string, words = ''): Promise<Question[]> {
    return questionsOf(chapter, words, 10)
  }

  /** The running servers of an election, the highest number first. */
  function runningIn({ situation }: Question) {
    const rows = [...situation.matchAll(/(s\d) +currentEpoch (\d), last zxid (\w+)/g)]
    return rows.map(([, name, epoch, zxid]) => ({ name, epoch, zxid: Number(zxid) })).toReversed()
  }

  function regionServersIn({ situation }: Question, row: string): string[] {
    const line = situation.split('\n').find((one) => one.includes(row))!
    return line.match(/rs\d/g) ?? []
  }

  it('of 03 refute that the highest number leads, also within one epoch', async () => {
    const questions = await firstOf('03-election', 'is elected')
    const refuting = questions.filter((question) => {
      const running = runningIn(question)
      const winner = running.find(({ name }) => name === question.answer)!
      return running.find(({ epoch }) => epoch === winner.epoch) !== winner
    })

    expect(refuting).not.toEqual([])
  })

  it('of 03 refute that the zxid and the number decide without currentEpoch', async () => {
    const questions = await firstOf('03-election', 'is elected')
    const guesses = questions.map((one) => runningIn(one).toSorted((a, b) => b.zxid - a.zxid)[0]!)

    expect(guesses.map(({ name }) => name)).not.toEqual(questions.map(({ answer }) => answer))
  })

  it('of 03 have each reason for a victory, and each reaction to a vote', async () => {
    const elections = await firstOf('03-election', 'is elected')
    const reasons = elections.map(({ because }) => because).join('\n')
    for (const reason of ['latest epoch wins', 'highest zxid', 'largest server number wins'])
      expect(reasons).toContain(reason)

    const votes = await firstOf('03-election', 'a vote arrives')
    expect(new Set(votes.map(({ answer }) => answer))).toEqual(new Set(votes[0]!.choices))
  })

  it('of 04 have every answer, including s1, which only a longer log can elect', async () => {
    const answers = (await firstOf('04-zab')).map(({ answer }) => answer)

    expect(new Set(answers)).toEqual(
      new Set(['s1', 's2', 's3', 'yes', 'no', 'DIFF', 'TRUNC', 'SNAP']),
    )
  })

  it('of 12 have an unknown dead server, a recovered one, and nothing to recover', async () => {
    const cases = (await firstOf('12-in-the-wild', 'new master')).flatMap((question) => {
      const logs = regionServersIn(question, 'file system')
      const alive = regionServersIn(question, 'children of rs')
      const known = regionServersIn(question, 'old master')
      const dead = logs.filter((name) => !alive.includes(name))

      if (dead.length === 0) return 'none'
      return [
        ...dead.filter((name) => !known.includes(name)).map(() => 'unknown'),
        ...known.filter((name) => !logs.includes(name)).map(() => 'already recovered'),
      ]
    })

    expect(new Set(cases)).toEqual(new Set(['unknown', 'already recovered', 'none']))
  })
})

it.each(['03-election', '04-zab'])('%s does not reveal answers by their order', async (chapter) => {
  const answers = (await questionsOf(chapter)).map(({ answer }) => answer)
  const runs = Array.from({ length: 100 }, (_, i) => answers.slice(8 * i, 8 * i + 8))
  // If eight answers in a row always differ, seven of them reveal the last one.
  const withoutRepeats = runs.filter((run) => distinct(run) === run.length)

  expect(withoutRepeats.length).toBeLessThan(10)
})

describe.each([
  ['10-ensemble', 'packets'],
  ['17-scale', 'ms'],
])('the number that answers %s', (chapter, unit) => {
  const { run } = demoOf(chapter)

  it('may have its unit', async () => {
    const [question] = await questionsOf(chapter, '', 1)
    const key = Number(question!.answer)

    for (const text of [`${key}`, `${key} ${unit}`, ` 0${key}${unit.toUpperCase()} `])
      expect(judged(question!, text)?.right, text).toBe(true)
    expect(judged(question!, `${key + 1} ${unit}`)?.right).toBe(false)
  })

  it.each(['', 'two', '2hours', '2.5'])('cannot be %j, which gets a message', async (text) => {
    const { status, stdout, stderr } = await run(`--ask --answer=${text}`)

    expect({ status, stdout }).toEqual({ status: 2, stdout: '' })
    expect(stderr).toContain(`Type a whole number in digits, with or without "${unit}".`)
  })
})

it('chapter 01 speaks of other servers only if there are any', async () => {
  for (const { situation } of await questionsOf('01-quorums', 'won, lost or pending')) {
    const [servers, ...named] = situation.match(/\d/g)!.map(Number)

    expect(situation.includes('All the other servers'), situation).toBe(named.length < servers!)
  }
})

it('chapter 04 does not let s1 lead epoch 1, in which all logs began empty', async () => {
  for (const { situation } of await questionsOf('04-zab'))
    expect(situation).toMatch(/Their leader, s[23], has failed/)
})

describe('Multi-Paxos in chapter 02', () => {
  function reportsOf({ situation }: Question) {
    const matches = [...situation.matchAll(/(\d) = (\S+) \((\S+)\)/g)]
    return matches.map(([, decree, value, ballot]) => ({ decree, value, ballot }))
  }

  it('has one value for a ballot and a decree', async () => {
    for (const question of await questionsOf('02-paxos', 'Multi-Paxos')) {
      const reports = reportsOf(question)
      const places = reports.map(({ decree, ballot }) => `${decree} ${ballot}`)
      const proposals = reports.map(({ decree, ballot, value }) => `${decree} ${ballot} ${value}`)

      expect(distinct(proposals), question.situation).toBe(distinct(places))
    }
  })

  it('asks about a gap, one proposal, a repeated value and two rival values', async () => {
    const questions = await questionsOf('02-paxos', 'as decree 2')
    const cases = questions.map((question) => {
      const reports = reportsOf(question).filter(({ decree }) => decree === '2')
      const values = distinct(reports.map(({ value }) => value))
      return `${values} under ${distinct(reports.map(({ ballot }) => ballot))}`
    })

    expect(new Set(cases)).toEqual(new Set(['0 under 0', '1 under 1', '1 under 2', '2 under 2']))
  })
})

describe('the election in chapter 03', () => {
  const EPOCH_2 = 0x200000000

  function zxidsIn(text: string, pattern: RegExp): number[] {
    return [...text.matchAll(pattern)].map(([, zxid]) => Number(zxid))
  }

  it('begins epoch 2 with one history, which has all that a quorum holds', async () => {
    for (const { situation } of await questionsOf('03-election', 'is elected')) {
      const starts = zxidsIn(situation, /Epoch 2, last zxid (0x1\w+)/g)
      const others = zxidsIn(situation, /Epoch 1, last zxid (\w+)/g)
      const ahead = others.filter((zxid) => starts.some((start) => zxid > start))

      expect(distinct(starts), situation).toBeLessThan(2)
      expect(ahead.length, situation).toBeLessThan(3)
    }
  })

  it('lets epoch 2 grow only after a quorum has entered it', async () => {
    for (const { situation } of await questionsOf('03-election', 'is elected')) {
      const entered = zxidsIn(situation, /Epoch 2, last zxid (\w+)/g)

      if (entered.length < 3) expect(Math.max(...entered), situation).toBeLessThan(EPOCH_2)
    }
  })

  it('sometimes elects a shorter log, because of its epoch', async () => {
    const questions = await questionsOf('03-election', 'is elected')
    const shorter = questions.filter(({ situation, answer }) => {
      const running = zxidsIn(situation, /s\d +current.* (\w+)/g)
      const [winner] = zxidsIn(situation, new RegExp(`${answer} .* (\\w+)`, 'g'))
      return winner !== Math.max(...running)
    })

    expect(shorter.length / questions.length).toBeGreaterThan(0.05)
  })

  it('lets a server vote for itself until it has received a vote', async () => {
    for (const { situation } of await questionsOf('03-election', 'a vote arrives'))
      expect(situation).toContain('Its current vote is for s2')
  })

  it('offers only one choice that fits a vote of a later round', async () => {
    const [question] = await questionsOf('03-election', 'a vote arrives')
    const fitting = question?.choices?.filter((choice) => !choice.includes('stays in its round'))

    expect(fitting).toHaveLength(1)
  })
})

it.each([
  ['03-election', 'the reply to a worse vote', /^\| the same \|.*worse.*replies/m],
  ['07-watches', 'one event for several watches', /several watches.*only once/],
])('%s teaches %s, on which its answers depend', (chapter, _, lesson) => {
  expect(fileAt(`chapters/${chapter}.md`)).toMatch(lesson)
})

describe.each([
  ['00-first-steps', 'still exist'],
  ['04-zab', 'next leader'],
  ['04-zab', 'belong to'],
  ['04-zab', 'send to'],
  ['05-znodes', 'name of the znode'],
  ['06-sessions', 'deadline'],
  ['07-watches', 'many events'],
  ['08-storage', 'server starts'],
])('the question of %s with "%s"', (chapter, words) => {
  it('cannot be passed with one answer or one position', async () => {
    const questions = await questionsOf(chapter, words)
    const wins = questions.flatMap(({ choices = [], answer }) => [
      `always ${answer}`,
      `position ${choices.indexOf(answer)}`,
      `position ${choices.toReversed().indexOf(answer)} from the end`,
    ])

    for (const guess of new Set(wins)) {
      const share = wins.filter((win) => win === guess).length / questions.length
      expect(share, guess).toBeLessThan(0.6)
    }
  })

  it('offers its answer, and fits into 80 columns', async () => {
    for (const question of await questionsOf(chapter, words)) {
      expect(question.choices).toContain(question.answer)
      expect(asked(question)).not.toMatch(/.{81}/)
    }
  })
})

it('chapter 06 rounds up by less than a tick', async () => {
  for (const { situation, answer } of await questionsOf('06-sessions')) {
    const [tick, timeout, ...touches] = situation.match(/\d+/g)!.map(Number)
    const due = touches.at(-1)! + timeout!

    expect(Number(answer), situation).toBe(Math.ceil(due / tick!) * tick!)
  }
})

it('chapter 08 names the record whose end mark is missing', async () => {
  for (const { situation, because } of await questionsOf('08-storage', 'Now the file')) {
    const [, record] = /Now the file.* (record \w+)/.exec(situation)!

    expect(because).toContain(`end mark of ${record}`)
  }
})

it('chapter 12 has a running RegionServer, and more than one choice', async () => {
  for (const { situation, choices = [] } of await questionsOf('12-in-the-wild', 'new master')) {
    expect(situation).toMatch(/children of rs +rs\d/)
    expect(choices.length, situation).toBeGreaterThan(1)
  }
})

it('chapter 13 does not call it half true that clients know of a change immediately', async () => {
  const [question] = await questionsOf('13-claims', 'Claim 22:')

  expect(question?.answer).toBe('half true')
  expect(question?.situation).not.toContain('immediately')
})

it('chapter 14 reads no value before its write is sent', async () => {
  for (const { situation } of await questionsOf('14-guarantees')) {
    for (const [read, buyer] of situation.matchAll(/^.* read .*(Ada|Ben).*/gm)) {
      const [write] = new RegExp(`^.* write .*${buyer}.*`, 'm').exec(situation)!

      expect(read.indexOf('┤'), situation).toBeGreaterThan(write.indexOf('├'))
    }
  }
})

it('chapter 16 warns of overwriting only if a disk lacks the entry', async () => {
  for (const { situation, because, answer } of await questionsOf('16-raft')) {
    const lengths = situation.match(/^ +s\d.*/gm)!.map((row) => row.match(/ \d/g)!.length)
    const [shortest, , onMajority] = lengths.toSorted((a, b) => a - b)
    const isAtRisk = answer === 'index 1' && shortest !== onMajority

    expect(because.includes('might'), situation).toBe(isAtRisk)
  }
})
