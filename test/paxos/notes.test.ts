import { expect, it } from 'vitest'
import { valueProposed } from '../../src/paxos/notes.ts'

const ada = { ballot: { round: 1, proposer: 1n }, value: 'Ada' }
const ben = { ballot: { round: 1, proposer: 5n }, value: 'Ben' }

it.each([
  ['Ada', 'its own choice', [null, null]],
  ['Ben', 'the value accepted under the highest ballot', [ada, ben]],
  ['Ben', 'although Ada was accepted', [ada, null]],
  ['Ada', 'although Ben was accepted', [ben, ada]],
])('says that a proposer proposes %s, %s', (value, reason, reports) => {
  const proposal = { ballot: { round: 2, proposer: 1n }, value }

  const { text } = valueProposed(1n, [1n, 2n], proposal, reports)

  expect(text).toContain(`proposes ${value}, ${reason}`)
})
