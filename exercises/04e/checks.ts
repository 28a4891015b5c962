import { createPeer } from '../../src/peer/index.ts'
import {
  type CreateServer,
  MUSEUM,
  parseScenario,
  playScenario,
  ScenarioError,
  withBug,
} from '../../src/simulator/index.ts'
import { WrongAnswer } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'
import { againstTheHastyFollower, againstTheHastyLeader, type Say } from './schedules.ts'

/** Enough for every schedule that anybody would want to read. */
const LONGEST = 60

export const checks: Checks = {
  'with correct servers, the first series does no harm'() {
    const { broken, transcript } = play(againstTheHastyFollower, createPeer)
    if (broken.length > 0)
      throw new WrongAnswer('all promises are kept', transcript, {
        given: 'correct servers run the series that you wrote for hasty followers',
      })
  },

  'with correct servers, the second series does no harm'() {
    const { broken, transcript } = play(againstTheHastyLeader, createPeer)
    if (broken.length > 0)
      throw new WrongAnswer('all promises are kept', transcript, {
        given: 'correct servers run the series that you wrote for a hasty leader',
      })
  },

  'with hasty followers, a confirmed sale is lost in the first series'() {
    finds(
      againstTheHastyFollower,
      'follower-acks-at-once',
      'hasty followers, which acknowledge a sale while it is only in memory',
    )
  },

  'with a hasty leader, a confirmed sale is lost in the second series'() {
    finds(
      againstTheHastyLeader,
      'leader-counts-itself-at-once',
      'a hasty leader, which counts its own ACK before the sale is on its disk',
    )
  },
}

function finds(schedule: (say: Say) => void, bug: string, story: string): void {
  const exhibit = MUSEUM.find(({ name }) => name === bug)
  if (exhibit === undefined) throw new Error(`the museum does not contain the bug ${bug}`)
  const { broken, transcript } = play(schedule, withBug(exhibit))
  if (broken.includes('durability')) return
  throw new WrongAnswer('a client was told "sold", but the sale is gone (durability)', transcript, {
    given: `your series runs with ${story}`,
  })
}

function play(
  schedule: (say: Say) => void,
  createServer: CreateServer,
): { readonly broken: readonly string[]; readonly transcript: readonly string[] } {
  const lines: string[] = []
  schedule((line) => {
    if (lines.push(String(line)) > LONGEST)
      throw new WrongAnswer(`at most ${LONGEST} lines`, 'more lines', { given: lines.slice(0, 5) })
  })
  try {
    return playScenario(parseScenario(lines.join('\n')), createServer)
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error
    throw new WrongAnswer('a series of events that the simulator can run', error.message, {
      given: lines.length === 0 ? 'an empty series' : lines,
    })
  }
}
