/** How the page interprets a recorded run. These tests need no browser. */
import { describe, expect, it } from 'vitest'
import type { Claim } from '../../chapters/13-claims/claim.ts'
import { confidential, fiveServers, readsFromMemory } from '../../chapters/13-claims/live.ts'
import { avoidOverlap } from '../../lab/page/avoid-overlap.ts'
import { activeFaults } from '../../lab/page/branches.ts'
import { inPlainWords, plainTable } from '../../lab/page/labels.ts'
import { bodiesOf } from '../../lab/page/layout.ts'
import { Playback, TEMPO } from '../../lab/page/playback.ts'
import { questionsOf } from '../../lab/page/quiz-questions.ts'
import { routeOf } from '../../lab/page/routes.ts'
import { CHAPTER_SCENES, DIRECTED_SCENES, EXHIBITS } from '../../lab/scenes/index.ts'
import { changeOf } from '../../lab/source-links.ts'
import * as standIn from '../../lab/stand-ins/live.ts'
import { record } from '../../lab/world/record.ts'
import { sceneAt } from '../../lab/world/scene.ts'
import { chapters, root } from '../../scripts/book/library.ts'

/** Ben's sale in the lessons: transaction 3 of epoch 1. */
const BENS = 0x100000003n

async function playbackOf(address: string): Promise<Playback> {
  return new Playback((await record(sceneAt(address), 0)).run)
}

describe('the view of a run', () => {
  it('never shows a write as committed that only a restarted server has applied', async () => {
    const playback = await playbackOf('play=vanishes')
    const views = playback.run.snapshots.flatMap(
      ({ host, at }) => playback.snapshotOf(host, at) ?? [],
    )
    const holding = views.filter(({ log }) => log.includes(BENS))
    // The server has read its log, and applied all of it.
    expect(holding.some(({ applied }) => applied === BENS)).toBe(true)
    expect(holding.filter(({ settled }) => settled >= BENS)).toEqual([])
    // What was committed before is still shown as committed when the server comes back.
    expect(holding.at(-1)?.settled).toBe(BENS - 1n)
  })

  it('shows a committed write as committed before and after its leader fails', async () => {
    const playback = await playbackOf('play=stays')
    const settledAt = (step: number) =>
      playback.servers.map(
        (host) => playback.snapshotOf(host, playback.run.steps[step]?.at ?? 0)?.settled ?? 0n,
      )
    expect(settledAt(1)).toEqual([BENS, BENS - 1n, BENS])
    expect(settledAt(2).map((zxid) => zxid >= BENS)).toEqual([true, true, true])
  })

  it('shows commits on a restarted server before it has applied them', async () => {
    const playback = await playbackOf('play=ensemble&servers=3&do=2000+kill+s1&do=2600+start+s1')
    const back = playback.run.snapshots.filter(
      ({ host, at, log }) => host === 's1' && at >= 2600 && log.length > 0,
    )
    const first = playback.snapshotOf('s1', back[0]?.at ?? 0)
    expect([first?.serving, first?.settled]).toEqual([false, first?.log.at(-1)])
  })

  it('asks who will lead only while no server knows it', async () => {
    const playback = await playbackOf('play=ensemble&servers=3&do=1300+kill+leader')
    const known = playback.run.paragraphs.find(({ at, name }) => name === 'elected' && at > 1300)
    const question = questionsOf(playback).at(-1)
    expect(question?.text).toBe('s3 is not the leader any more. Which server will lead next?')
    expect(playback.timeAt(question?.asked ?? 0)).toBeCloseTo(1300)
    expect(playback.timeAt(question?.elected ?? 0)).toBeCloseTo(known?.at ?? 0)
  })

  it('explains an election by the logs at the time of the vote', async () => {
    const questions = questionsOf(await playbackOf('play=stays'))
    const { answer, because } =
      questions.find(({ text }) => text.includes('Which server will lead next?')) ?? {}
    expect(answer).toBe('s1')
    expect(because).toContain('the log of s1 ended with 1.3 and the log of s2 ended with 1.2.')
  })

  it('cuts both directions of a partition until it is healed', async () => {
    const address = 'play=ensemble&servers=3&do=1300+partition+s1,s4&do=1400+heal'
    const branch = { scene: sceneAt(address), playback: await playbackOf(address), until: 0 }
    expect([1299, 1300, 1400].map((at) => activeFaults(branch, at).cuts.size)).toEqual([0, 8, 0])
  })
})

describe('a directed scene', () => {
  /** Words per second of a reader who is not in a hurry. */
  const READING = 3

  it.each(DIRECTED_SCENES)(
    '$play takes at most two minutes, and answers its questions',
    async ({ play, rule }) => {
      const { run, start, end } = await playbackOf(`play=${play}`)
      const text = [...run.steps.map((step) => step.text), rule].join(' ')
      expect(text).not.toContain('waited in vain')
      expect((end - start) / TEMPO + text.split(' ').length / READING).toBeLessThan(120)
      for (const [i, { choices }] of run.steps.entries())
        if (choices !== undefined) expect(choices).toContain(run.steps[i + 1]?.answer)
      expect(run.violations.length > 0).toBe(run.bug !== '')
    },
  )

  it('exists for every chapter', () => {
    const numbers = chapters('.md').map((name) => `scene-${name.slice(0, 2)}`)
    expect(CHAPTER_SCENES.map(({ play }) => play)).toEqual(numbers)
  })

  it('lets the reader take over', async () => {
    const playback = await playbackOf('play=agreed&do=1010+kill+leader')
    expect(playback.run.steps).toHaveLength(1)
    expect(playback.leaderAt(playback.run.until)).toMatch(/^s[12]$/)
  })

  it.each(EXHIBITS)(
    '$play shows real lines, and no violation on the right server',
    async (scene) => {
      expect(changeOf(root, scene), `${scene.change.file} has changed`).not.toBeNull()
      expect((await playbackOf(`play=${scene.play}&variant=right`)).run.violations).toEqual([])
    },
  )
})

describe('an exhibit without a directed scene', () => {
  it('opens shortly before its violation', async () => {
    const playback = await playbackOf('play=recovery-overlooks-the-last-log')
    const violation = playback.beatAt(playback.run.violations[0]?.at ?? Number.NaN)
    expect((violation - playback.opening) / TEMPO).toBeLessThan(20)
  })
})

describe('an address', () => {
  it('without a variant opens the default one', () => {
    expect([
      sceneAt('play=13').variant,
      sceneAt('play=13&variant=3').variant,
      sceneAt('play=04').variant,
    ]).toEqual(['28', '3', ''])
  })
})

describe('the stage', () => {
  it('moves the later of two overlapping messages behind the earlier one', () => {
    const [top, bottom, side] = [
      { x: 100, y: 0 },
      { x: 100, y: 200 },
      { x: 0, y: 200 },
    ]
    const label = { x: 100, y: 100, half: 40 }
    const down = { ...label, from: top, to: bottom }
    const up = { ...label, from: bottom, to: top }
    expect(avoidOverlap([down, down, down]).map(({ y }) => y)).toEqual([100, 79, 58])
    expect(avoidOverlap([up, up]).map(({ y }) => y)).toEqual([100, 121])
    expect(avoidOverlap([up, { ...label, from: bottom, to: side }]).map(({ y }) => y)).toEqual([
      100, 121,
    ])
    // They only touch: a little is enough.
    expect(avoidOverlap([up, { ...up, x: 177 }]).map(({ y }) => y)).toEqual([100, 103])
    expect(avoidOverlap([up, { ...up, x: 181 }]).map(({ y }) => y)).toEqual([100, 100])
  })

  /** A label such as `PROPOSAL 1.12`, and the middle of a server, where its name stands. */
  const [label, name] = [
    { width: 102, height: 18 },
    { across: 10, up: 8 },
  ]

  it.each([3, 4, 5, 6])(
    'routes no message over the name of a server, on a phone with %i servers',
    (count) => {
      const servers = Array.from({ length: count }, (_, i) => `s${i + 1}`)
      const size = { width: 366, height: count > 5 ? 384 : count > 4 ? 320 : 264 }
      const bodies = bodiesOf({ servers, clients: ['app'] }, size)
      const covered = servers.flatMap((from) =>
        servers.flatMap((to) => {
          if (from === to) return []
          const route = routeOf(from, to, label, bodies, size.width)
          const points = Array.from({ length: 41 }, (_, i) => route(i / 40))
          const lies = (host: string) => {
            const { x, y } = bodies.find((body) => body.host === host) ?? { x: 0, y: 0 }
            return points.some(
              (at) =>
                Math.abs(at.x - x) < name.across + label.width / 2 &&
                Math.abs(at.y - y) < name.up + label.height / 2,
            )
          }
          return servers.filter(lies).map((host) => `${from} to ${to} over ${host}`)
        }),
      )
      expect(covered).toEqual([])
    },
  )
})

describe('numbers in the narration', () => {
  const paragraphs = (text: string, host = '') =>
    inPlainWords(text, host, new Map([[BENS, 'create /seat-2']]))

  it('are those of the stage: one spelling for a zxid, none for an epoch', () => {
    expect(paragraphs('Server 3 proposes 0x100000003.', 's3')).toBe('proposes 1.3: create /seat-2')
    expect(paragraphs('Epoch 0x2 is above every epoch that servers 1, 2 have promised.')).toBe(
      'Epoch 2 is above every epoch that s1, s2 have promised.',
    )
    expect(
      paragraphs('Server 2 tells its leader 1: the highest epoch it has promised is 0x1.', 's2'),
    ).toMatch(/is 1\.$/)
  })

  it('leave the id of a session as ZooKeeper prints it', () => {
    expect(paragraphs('It is still session 0x2001b0e971a0000.')).toBe(
      'It is still session 0x2001b0e971a0000.',
    )
  })

  it('keep the columns of a table in their places', () => {
    expect(plainTable('s1  0x100000021  yes\ns2  0x0          no   0x100000001')).toBe(
      's1  1.33         yes\ns2  0            no   1.1',
    )
  })
})

describe('a claim whose run needs real processes', () => {
  it('has the number, the words and the verdict that the chapter gives it', () => {
    const toldOf = ({ evidence, ...paragraphs }: Claim) => paragraphs
    const there = [readsFromMemory, fiveServers, confidential].map(toldOf)
    expect(
      [standIn.readsFromMemory, standIn.fiveServers, standIn.confidential].map(toldOf),
    ).toEqual(there)
  })
})

describe('the way to the first sale', () => {
  it.each(['agreed', 'ensemble'])('is short in scene ‘%s’', async (play) => {
    const playback = await playbackOf(`play=${play}`)
    const paragraphs = playback.run.paragraphs.find(({ text }) =>
      /\/seat-1.* created|created \/seat-1/.test(text),
    )
    // A beat is little more than half a second.
    expect(playback.beatAt(paragraphs?.at ?? Number.MAX_VALUE) - playback.opening).toBeLessThan(10)
    expect(playback.opening - playback.start).toBeLessThan(play === 'agreed' ? 1 : 80)
  })
})
