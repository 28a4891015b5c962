/** What the page makes of a recorded run, without a browser. */
import { describe, expect, it } from 'vitest'
import type { Claim } from '../../chapters/13-claims/claim.ts'
import { confidential, fiveServers, readsFromMemory } from '../../chapters/13-claims/live.ts'
import { avoidOverlap } from '../../lab/page/avoid-overlap.ts'
import { activeFaults } from '../../lab/page/branches.ts'
import { inPlainWords, plainTable } from '../../lab/page/labels.ts'
import { bodiesOf } from '../../lab/page/layout.ts'
import { Playback } from '../../lab/page/playback.ts'
import { questionsOf } from '../../lab/page/quiz-questions.ts'
import { routeOf } from '../../lab/page/routes.ts'
import * as standIn from '../../lab/stand-ins/live.ts'
import { record } from '../../lab/world/record.ts'
import { sceneAt } from '../../lab/world/scene.ts'

/** Ben's sale in the second lesson, which only the first leader has in its log: transaction 3 of epoch 1. */
const BENS = 0x100000003n

async function playbackOf(address: string): Promise<Playback> {
  return new Playback((await record(sceneAt(address), 0)).run)
}

describe('the view of a run', () => {
  it('never shows a write as committed that only a restarted server has applied', async () => {
    const playback = await playbackOf('play=vanishes')
    const views = playback.run.pictures.flatMap(
      ({ host, at }) => playback.snapshotOf(host, at) ?? [],
    )
    const holding = views.filter(({ log }) => log.includes(BENS))
    // The server has read its log, and applied all of it.
    expect(holding.some(({ applied }) => applied === BENS)).toBe(true)
    expect(holding.filter(({ settled }) => settled >= BENS)).toEqual([])
    // What was committed before is still shown as committed when the server comes back.
    expect(holding.at(-1)?.settled).toBe(BENS - 1n)
  })

  it('shows a committed write as committed on each server that has it, before and after the leader fails', async () => {
    const playback = await playbackOf('play=stays')
    expect(playback.servers.map((host) => playback.snapshotOf(host, 1299)?.settled)).toEqual([
      BENS - 1n,
      BENS,
      BENS,
    ])
    expect(
      playback.servers.map((host) => (playback.snapshotOf(host, 5800)?.settled ?? 0n) >= BENS),
    ).toEqual([true, true, true])
  })

  it('shows what is committed as committed on a server that starts again, before it has applied anything', async () => {
    const playback = await playbackOf('play=ensemble&servers=3&do=2000+kill+s1&do=2600+start+s1')
    const back = playback.run.pictures.filter(
      ({ host, at, log }) => host === 's1' && at >= 2600 && log.length > 0,
    )
    const first = playback.snapshotOf('s1', back[0]?.at ?? 0)
    expect([first?.serving, first?.settled]).toEqual([false, first?.log.at(-1)])
  })

  it.each(['vanishes', 'stays'])(
    'asks in lesson ‘%s’ who will lead only while no server knows it',
    async (play) => {
      const playback = await playbackOf(`play=${play}`)
      const known = playback.run.paragraphs.find(({ at, name }) => name === 'elected' && at > 1300)
      const questions = questionsOf(playback)
      expect(questions.map(({ text }) => text).join()).toContain('Which server will lead next?')
      for (const { asked, elected } of questions) {
        expect(playback.timeAt(asked)).toBeCloseTo(1300)
        expect(playback.timeAt(elected)).toBeCloseTo(known?.at ?? 0)
      }
    },
  )

  it('says how far the logs reached when the servers voted, not what they copied later', async () => {
    const questions = questionsOf(await playbackOf('play=stays'))
    const { answer, because } =
      questions.find(({ text }) => text.includes('Which server will lead next?')) ?? {}
    expect([answer, because]).toEqual([
      's2',
      'When they voted, the log of s1 ended with 1.2 and the log of s2 ended with 1.3.',
    ])
  })

  it('draws the cable that a lesson breaks, until it is mended', async () => {
    const scene = sceneAt('play=vanishes')
    const branch = { scene, playback: await playbackOf('play=vanishes'), until: 0 }
    expect([1199, 1200, 5790].map((at) => [...activeFaults(branch, at).cuts])).toEqual([
      [],
      ['s3>s1', 's3>s2'],
      [],
    ])
  })
})

describe('an address', () => {
  it('that names no claim shows the one that the menu opens', () => {
    expect([
      sceneAt('play=13').variant,
      sceneAt('play=13&variant=3').variant,
      sceneAt('play=04').variant,
    ]).toEqual(['28', '3', ''])
  })
})

describe('the stage', () => {
  it('keeps messages apart that are in the same place, the later one behind the earlier one', () => {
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

  it.each([3, 4, 5, 6, 8])(
    'leads no message over the name of a server, on a phone with %i servers',
    (count) => {
      const servers = Array.from({ length: count }, (_, i) => `s${i + 1}`)
      const bodies = bodiesOf(
        { servers, clients: ['app', 'the-web-shop'], run: { live: true } },
        362,
      )
      const covered = [...servers, 'app', 'the-web-shop'].flatMap((from) =>
        servers.flatMap((to) => {
          if (from === to) return []
          const { way, isBehind } = routeOf(from, to, label, bodies, 362)
          // Between two servers there is always room for it. A client may have to send through the ring.
          if (isBehind && !servers.includes(from)) return []
          const points = Array.from({ length: 41 }, (_, i) => way(i / 40))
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

describe('the numbers in what is told', () => {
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
    const paragraphs = playback.run.paragraphs.find(
      ({ text }) => text === 'is told that /seat-1 is created',
    )
    // A beat is little more than half a second.
    expect(playback.beatAt(paragraphs?.at ?? 0) - playback.opening).toBeLessThan(10)
    expect(playback.opening - playback.start).toBeLessThan(play === 'agreed' ? 1 : 80)
  })
})
