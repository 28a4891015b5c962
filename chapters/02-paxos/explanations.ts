/** The sentences of chapter 02's first story that depend on how the run went. */
import { THE_DECREE } from '../../src/paxos/index.ts'
import type { PaxosWorld } from '../support/paxos-world.ts'
import { names } from '../support/servers.ts'
import { whatIsChosen } from './one-decree.ts'

export function acceptorsOf(world: PaxosWorld, value: string): string[] {
  return world.names.filter(
    (name) => world.server(name).acceptor.accepted.get(THE_DECREE)?.value === value,
  )
}

export function firstBallot(world: PaxosWorld): string {
  const acceptors = names(acceptorsOf(world, 'Ada'))
  return `Ada was accepted by ${acceptors}: ${whatIsChosen(world)} is chosen.`
}

/** What s3 proposes, and why. Call it while the proposal is still in flight. */
export function secondProposal(world: PaxosWorld) {
  const { promises } = world.server('s3').proposer
  const proposal = world.letters.map(({ message }) => message).findLast((one) => 'value' in one)
  return {
    value: proposal?.value ?? 'Nothing',
    promisers: [...promises.keys()].map((sid) => `s${sid}`),
    reason: whyItProposes(world, proposal?.value),
  }
}

function whyItProposes(world: PaxosWorld, value: string | undefined): string {
  const { proposer } = world.server('s3')
  const hasLearned = 'decree' in proposer && proposer.decree !== null
  if (hasLearned) return 's3 has learned already that a value is chosen.'
  if (value === undefined) return 's3 has promises from less than a majority.'

  const reports = [...proposer.promises].filter(([, accepted]) => accepted.size > 0)
  if (reports.length === 0) return 'No promise reported a value, so s3 was free to choose.'

  const report = `${names(reports.map(([sid]) => `s${sid}`))} reported Ada with the promise`
  if (value !== 'Ada') return `${report}, but s3 has ignored that.`
  return `${report}. That value may be chosen already, so s3 must not propose another.`
}
