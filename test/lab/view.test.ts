/** How the page interprets a recorded run. These tests need no browser. */
import { describe, expect, it } from 'vitest'
import { inPlainWords, plainTable } from '../../lab/page/labels.ts'
import { Playback, TEMPO } from '../../lab/page/playback.ts'
import { questionsOf } from '../../lab/page/quiz-questions.ts'
import { avoidOverlap } from '../../lab/page/stage/avoid-overlap.ts'
import { layoutOf, rowsOf } from '../../lab/page/stage/layout.ts'
import { sidesOf, statusOf } from '../../lab/page/stage/sides.ts'
import { EXHIBIT_STORIES } from '../../lab/scenes/exhibits.ts'
import { changeOf } from '../../lab/source-links.ts'
import { CHAPTER_SCENES, EXHIBITS, LESSONS } from '../../lab/world/catalogue.ts'
import { shortPath } from '../../lab/world/entries.ts'
import { inspect } from '../../lab/world/inspect.ts'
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
    const playback = await playbackOf(address)
    expect([1299, 1300, 1400].map((at) => playback.faultsAt(at).cuts.size)).toEqual([0, 8, 0])
  })
})

describe('a question of the lab', () => {
  const THREE = 'play=ensemble&servers=3'

  async function questionsAt(address: string) {
    return questionsOf(await playbackOf(address))
  }

  it.each([
    ['a restart', 'play=08', /election will be among s1, s2 and s3/],
    ['a proposal that arrives', `${THREE}&do=1703+kill+leader`, /(on its way to|still reach) s2/],
    ['a write that a disk loses', 'play=ack-before-fsync', /s3 will lose the writes after 1\.1/],
  ])('announces %s', async (_, address, announcement) => {
    const questions = await questionsAt(address)

    expect(questions).not.toEqual([])
    for (const { text } of questions) expect(text).toMatch(announcement)
  })

  it('says so if a proposal in flight will not arrive', async () => {
    const [question] = await questionsAt('play=vanishes')

    expect(question?.text).toContain('No other server will log the proposal')
  })

  it.each(['partition', 'pause'])('leaves out a server after its %s', async (fault) => {
    const [question] = await questionsAt(`play=ensemble&do=1300+${fault}+s4&do=1400+kill+leader`)

    expect(question?.choices).toEqual(['s1', 's2', 's3'])
    expect(question?.because).not.toContain('s4')
  })

  it('explains why a later epoch beats a higher id', async () => {
    const [, second] = await questionsAt(
      `${THREE}&do=1300+kill+s3&do=1600+kill+s2&do=1650+start+s3`,
    )

    expect(second).toMatchObject({ choices: ['s1', 's3'], answer: 's1' })
    expect(second?.because).toContain('only s1 had entered epoch 2')
  })

  it('names an epoch only if it differs among the voters', async () => {
    const [first, second] = await questionsAt(
      `${THREE}&do=1300+kill+s3&do=1600+kill+s2&do=1650+start+s3`,
    )

    expect(first?.text).not.toContain('epoch')
    expect(second?.text).toContain('that will vote, only s1 will have entered epoch 2.')
  })

  it('does not call a write uncommitted if only the leader knows of the commit', async () => {
    const slowLeader = `${THREE}&do=1600+disk+s3+50`
    const { run } = await playbackOf(slowLeader)
    const commit = run.snapshots.find(({ committed }) => committed === BENS)!
    const questions = await questionsAt(`${slowLeader}&do=${commit.at + 0.01}+kill+s3`)

    expect(questions.map(({ title }) => title)).toEqual(['Which server will lead next?'])
  })

  it('is not about a successor that a reconfig has named', async () => {
    const questions = await questionsAt('play=11')

    // All logs are equal in these elections, so the rule elects the highest id.
    expect(questions).not.toEqual([])
    for (const { choices, answer } of questions) expect(answer).toBe(choices.at(-1))
  })
})

describe('a directed scene', () => {
  /** Words per second of a reader who is not in a hurry. */
  const READING = 3

  it.each([...LESSONS, ...CHAPTER_SCENES, ...EXHIBITS])(
    '$play takes at most two minutes, and answers its questions',
    async ({ play, title }) => {
      const { run, start, end } = await playbackOf(`play=${play}`)
      const text = [...run.steps.map((step) => `${step.faults} ${step.text}`), run.rule].join(' ')
      expect([run.title, run.failure, run.rule !== '']).toEqual([title, '', true])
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

  it.each(['00', '04', '06', '07', '09', '14', '15'])(
    'stops the script of scene %s at whichever step the reader takes over',
    async (number) => {
      const play = `play=scene-${number}`
      const whole = await playbackOf(play)
      for (const [i, { at }] of whole.run.steps.entries()) {
        const playback = await playbackOf(`${play}&do=${at} disk s1 1`)
        const { steps, until, packets } = playback.run
        const faultsAt = (one: Playback, time: number) => [
          { ...one.faultsAt(time), at: 0 },
          one.servers.filter((host) => one.snapshotOf(host, time)?.role === 'down'),
        ]
        expect(steps).toEqual(whole.run.steps.slice(0, i + 1))
        expect(faultsAt(playback, until)).toEqual(faultsAt(whole, at))
        expect(
          packets.filter(({ name, sent }) => /^(create2|setData)$/.test(name) && sent > at),
        ).toEqual([])
      }
    },
  )

  it('keeps the sessions of the script’s clients after a takeover, and can be inspected', async () => {
    const { recorder } = await record(sceneAt('play=scene-06&do=1000 kill leader'), 0, 20_000)
    expect(inspect(recorder, 's1').tree).toMatchObject([{ path: '/hold-7', owner: 'app' }])
  })

  it('draws the votes of scene 03, and narrates the decisions about them', async () => {
    const { packets, paragraphs } = (await playbackOf('play=scene-03')).run
    expect(new Set(packets.map(({ name }) => name))).toEqual(new Set(['VOTE']))
    expect(paragraphs.map(({ name }) => name)).toContain('vote-adopted')
  })

  it('gives a session’s timer time to be seen running down', async () => {
    const playback = await playbackOf('play=scene-09')
    const [, frozen = 0, expired = 0] = playback.run.steps.map(({ at }) => at)
    expect(expired - frozen).toBeGreaterThan(2000)
    expect((playback.beatAt(frozen + 1500) - playback.beatAt(frozen)) / TEMPO).toBeGreaterThan(2)
  })

  it.each(EXHIBITS)(
    '$play shows real lines, and no violation on the right server',
    async (scene) => {
      const story = EXHIBIT_STORIES[scene.play]!
      expect(changeOf(root, scene.play, story), `${story.change.file} has changed`).not.toBeNull()
      const { run } = await playbackOf(`play=${scene.play}&variant=right`)
      expect([run.violations, run.failure]).toEqual([[], ''])
    },
  )
})

describe('a chapter’s full run', () => {
  it('begins each story on an empty stage', async () => {
    const playback = await playbackOf('play=01')
    const { at } = playback.run.stories[2]!
    expect([0, at].map((time) => playback.serversAt(time).length)).toEqual([5, 4])
    expect([playback.snapshotOf('s1', at), playback.beliefOf('Ada', at)]).toEqual([
      undefined,
      undefined,
    ])
  })

  it('lets the reader take over in a later story', async () => {
    const at = (await playbackOf('play=07')).run.stories[2]!.at - 5
    const playback = await playbackOf(`play=07&do=${at} kill s1`)
    expect(playback.run.stories).toHaveLength(2)
    expect([at - 1, at].map((time) => playback.snapshotOf('s1', time)?.role)).toEqual([
      'following',
      'down',
    ])
  })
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
  async function momentOf(address: string, at: number) {
    const playback = await playbackOf(address)
    return { playback, at, faults: playback.faultsAt(at) }
  }

  it('shortens long names, and copes with the longest path', () => {
    const longest = '/'.padEnd(1_000_000, 'p')
    expect(['/ActiveBreadCrumb', longest].map(shortPath)).toEqual(['/…Crumb', longest])
  })

  it('lifts a message above the earlier ones that it would cover', () => {
    const label = { x: 100, y: 100, half: 40 }
    expect(avoidOverlap([label, label, label]).map(({ y }) => y)).toEqual([100, 80, 60])
    expect(avoidOverlap([label, { ...label, x: 179 }]).map(({ y }) => y)).toEqual([100, 96])
    expect(avoidOverlap([label, { ...label, x: 181 }]).map(({ y }) => y)).toEqual([100, 100])
  })

  it('puts the servers of a side together, and each client on its server’s side', async () => {
    const moment = await momentOf('play=ensemble&do=1300+partition+s1,s5', 1400)
    const partners = new Map(Object.entries({ Ada: 's5', Ben: 's5', Cleo: 's2' }))
    const layout = layoutOf(rowsOf(moment.playback, 366), 366, sidesOf(moment), partners, true)
    expect(layout.order).toEqual(['s1', 's5', 's2', 's3', 's4', 's6'])
    const border = layout.left + 2 * layout.column
    const isLeft = (client: string) => layout.ports.get(client)!.x < border
    expect(['Ada', 'Ben', 'Cleo'].map(isLeft)).toEqual([true, true, false])
  })

  it.each([
    ['do=1400+partition+s4,s5', 1500, /^s5 is cut off from the majority/],
    ['do=1400+partition+s4,s5', 6000, /^s3 leads the majority/],
    ['do=1400+pause+leader', 1410, /^s5 is paused/],
    ['servers=3&do=1400+cut+s1+s3&do=1400+cut+s2+s3', 1410, /^s3 is cut off/],
    ['do=1400+kill+leader', 1410, /they are electing one/],
    ['do=1400+kill+s3&do=1400+kill+s4&do=1400+kill+s5', 1500, /^Only 2 of 5/],
  ])('says what the ensemble can do after %s, at %i ms', async (actions, at, status) => {
    expect(statusOf(await momentOf(`play=ensemble&${actions}`, at))).toMatch(status)
  })
})

describe('numbers in the narration', () => {
  const paragraphs = (text: string, host = '', name = '') =>
    inPlainWords(text, host, new Map([[BENS, 'create /seat-2']]), name)

  it('are those of the stage: one spelling for a zxid, none for an epoch', () => {
    expect(paragraphs('s3 proposes 0x100000003.', 's3', 'proposed')).toBe(
      'proposes 1.3: create /seat-2',
    )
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

describe('the way to the first sale', () => {
  it.each(['agreed', 'ensemble'])('is short in scene ‘%s’', async (play) => {
    const playback = await playbackOf(`play=${play}`)
    const sale = playback.run.beliefs.find(({ text }) => text === 'sold seat 1 to Ada')
    // A beat is little more than half a second.
    expect(playback.beatAt(sale?.at ?? Number.MAX_VALUE) - playback.opening).toBeLessThan(10)
    expect(playback.opening - playback.start).toBeLessThan(play === 'agreed' ? 1 : 80)
  })
})
