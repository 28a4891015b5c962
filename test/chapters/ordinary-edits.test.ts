/**
 * Makes the edits that any reader may try in each chapter's script, and compares what the story
 * then says about its servers with their state at that moment.
 */
import { describe, expect, it } from 'vitest'
import { SCRIPT_HOST, type ScriptEvent } from '../../chapters/support/demo.ts'
import { connected } from '../../chapters/support/servers.ts'
import { chapters, fileAt } from '../../scripts/book/library.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { type Edit, narrationOf, ordinaryEditsOf, playEdited, serverEditsOf } from './edited.ts'
import { allowFailedRequests } from './failed-requests.ts'

/** A leader that is dead or frozen cannot log the sale for which the story of chapter 08 waits. */
const STUCK = /^08.* servers\[0\]!\.partition\(\) → (kill|powerOff|pause)$/

const NO_QUORUM = 'no server can reach a quorum'

const LEADS = /\b(s\d),? leads\b|(?:new leader,|wins:|vote to|still follows|has chosen) (s\d)/g

const BUYERS = { Ada: 'Zoe', Ben: 'Max', Cleo: 'Ines', Dan: 'Tom' }
const PATHS = {
  '/seat': '/room',
  '/hold': '/keep',
  '/lock': '/door',
  '/queue': '/crowd',
  '/free': '/left',
}

/** Leaves longer words and the names of imported files as they are. */
function renamed(text: string, newNames: Record<string, string>): string {
  const pattern = new RegExp(`(${Object.keys(newNames).join('|')})(?![a-z]|\\.ts)`, 'g')
  return text.replace(pattern, (name) => newNames[name]!)
}

/** The claims of a sentence that do not hold. */
function falseClaimsOf(text: string, answer: string | undefined, sim: Simulator): string[] {
  const { servers, cuts, ensemble } = sim
  const isAwake = (name: string) => ensemble.world.isUp(name) && !ensemble.world.isPaused(name)
  const modeOf = (name: string) => isAwake(name) && servers.find((one) => one.name === name)?.mode
  const canCommit = (name: string) => {
    const lost = servers.filter((one) => cuts.some((cut) => cut.join() === `${name},${one}`))
    return modeOf(name) === 'leader' && lost.length < servers.length / 2
  }
  const leaders = [...text.matchAll(LEADS)].map(([, one, other]) => (one ?? other)!)
  if (text.includes('never stopped leading')) leaders.push(answer!)
  const followers = [...text.matchAll(/(s\d) is now a follower/g)].map(([, name]) => name!)
  return [
    ...leaders.filter((name) => !canCommit(name)).map((name) => `${name} does not lead: ${text}`),
    ...followers.filter((name) => modeOf(name) !== 'follower').map((name) => `${name}: ${text}`),
  ]
}

/** Plays an edit, checks each sentence, and returns the failure and the ensemble. */
async function playChecked(edit: Edit) {
  const wrong: string[] = []
  let sim: Simulator | undefined
  let choices: readonly string[] = []
  const { played } = await playEdited(edit, {
    opened: (own) => {
      sim = own
    },
    recorded({ host, event, notes }) {
      const scripted = event as ScriptEvent
      if (host !== SCRIPT_HOST || scripted.kind !== 'aside') return
      const { answer, choices: offered } = scripted.step ?? {}
      if (answer !== undefined && !choices.includes(answer)) wrong.push(`no choice: ${answer}`)
      choices = offered ?? choices
      if (sim) wrong.push(...falseClaimsOf(notes[0]!.text, answer, sim))
    },
  })

  expect(wrong).toEqual([])
  return { failure: played.failure, sim }
}

allowFailedRequests()

describe.each(chapters('.ts'))('the story of chapter %s', (name) => {
  const source = fileAt(`chapters/${name}.ts`)

  it.each(ordinaryEditsOf(source))('stays true: $title', async (edit) => {
    const { failure } = await playChecked(edit)

    if (STUCK.test(`${name} ${edit.title}`)) expect(failure).toMatch(/waits .*\.mts:\d+/)
    else expect(failure).toBeNull()
  })

  it.each(serverEditsOf(source))('finishes, or says why not: $title', async (edit) => {
    const { failure, sim } = await playChecked(edit)
    // The story of chapter 16 opens its own simulator, and has a test below.
    if (failure === null || sim === undefined) return

    const hasQuorum = connected(sim).length > 0
    expect(failure.includes(NO_QUORUM), failure).toBe(!hasQuorum)
    if (hasQuorum) expect(failure).toMatch(/^The story cannot go on|\nA quorum is left/)
  })

  it.each([
    ['buyers', BUYERS],
    ['paths', PATHS],
  ])('claims the same with other %s', async (_, newNames) => {
    const before = await narrationOf(source)
    const after = await narrationOf(renamed(source, newNames))

    // A sentence may keep an old name, so both texts get the new ones.
    expect(renamed(after, newNames)).toBe(renamed(before, newNames))
  })
})

it('explains a lost quorum on Raft too', async () => {
  const fault = 'old.powerOff()'
  const source = fileAt('chapters/16-raft.ts').replace(fault, `${fault}; heir.powerOff()`)

  const { played } = await playEdited({ source })

  expect(played.failure).toContain(`${NO_QUORUM}, which is 2 of the 3 voters: s2 and s3 are down.`)
})
