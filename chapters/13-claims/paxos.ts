/** Claims about Paxos, and about Zab being Paxos. */

import { supersedes } from '../../src/election/index.ts'
import type { Sid } from '../../src/kernel/index.ts'
import { THE_DECREE } from '../../src/paxos/index.ts'
import { majority } from '../../src/quorum/index.ts'
import { executed, tableOf, twoLeaders, zabOnTheSameSchedule } from '../02-paxos/log.ts'
import { attempt, insist } from '../02-paxos/one-decree.ts'
import { MISTAKES, mostFrequent } from '../support/paxos-mistakes.ts'
import { PaxosWorld } from '../support/paxos-world.ts'
import type { Claim } from './claim.ts'

const zabIsPaxos: Claim = {
  number: 17,
  claim: 'ZooKeeper uses Paxos to agree on changes and to elect a leader',
  verdict: 'false',
  truth:
    'Zab keeps a leader’s changes in order. So if one change depends on an earlier change, the ' +
    'earlier change is always applied first. Multi-Paxos decides on each log entry separately.',
  async script(sim, { found, remark, show, quietly }) {
    const world = new PaxosWorld({ seed: 1n, servers: 3, window: 10 })
    twoLeaders(world)
    remark(
      's3 opens the balcony, sells a seat there, and crashes. s2 sells a different seat, ' +
        'and crashes too. Then s1 takes over. With Multi-Paxos, the logs look like this:',
    )
    show(tableOf(world))

    // An orphan is a seat on a balcony that was never opened.
    const log = executed(world.server('s1').delivered)
    const orphan = log.find(({ result }) => result.startsWith('IMPOSSIBLE'))
    const zab = await quietly(() => zabOnTheSameSchedule(sim))
    const paxosHasOrphan = orphan !== undefined
    const zabHasOrphan = zab.includes('/balcony/seat-1') && !zab.includes('/balcony')

    // The claim holds if both protocols behave alike.
    const paxosResult = `Multi-Paxos executes "${orphan?.value}" (${orphan?.result})`
    const zabResult = `after the same failures, Zab has ${zab.join(' and ')}`
    found(paxosHasOrphan === zabHasOrphan, `${paxosResult}; ${zabResult}`)

    const behind = { leader: 2n, zxid: 0n, peerEpoch: 1n }
    const ahead = { leader: 1n, zxid: 0x100000001n, peerEpoch: 1n }
    const inPaxos = leadsWithEmptyLog() ? 'can' : 'cannot'
    const inZab = supersedes(behind, ahead, majority([1n, 2n, 3n])) ? 'can' : 'cannot'
    const late = 'a server that missed the last change'
    found(inPaxos === inZab, `${late} ${inPaxos} win in Paxos, and ${inZab} in ZooKeeper`)
  },
}

const acceptorsWait: Claim = {
  number: 39,
  claim: 'In Paxos, an acceptor votes only when a majority has sent it proposals',
  verdict: 'false',
  truth:
    'An acceptor answers each message at once, whatever the other acceptors do. ' +
    'Only the proposer waits for a majority.',
  plain({ found }) {
    const world = new PaxosWorld({ seed: 1n, servers: 5, window: 'one decree' })
    const heard = new Set<Sid>()
    world.onStep = ({ host, machine, event }) => {
      if (host === 's2' && machine === 'acceptor' && event.kind === 'message') heard.add(event.from)
    }

    world.ask('s1', { kind: 'propose', value: 'Ada' })
    for (const kind of ['prepare', 'accept'] as const) {
      world.pass(kind, 's1', 's2')
      const answer = world.letters.findLast(({ from }) => from === 's2')?.message.kind
      const seen = `s2 answers "${kind}" with "${answer}" after hearing from ${heard.size} of 5`
      found(world.verifier.containsQuorum(heard), seen)

      if (kind === 'prepare') world.pass('prepare', 's1', 's1', 's3')
      world.exchange(({ message }) => message.kind === 'promise')
    }
  },
}

const mostReported: Claim = {
  number: 44,
  claim: 'The proposer takes the value that most acceptors have reported',
  verdict: 'false',
  truth:
    'The proposer takes the value that was reported with the highest ballot number. ' +
    'If a value has already been chosen, this rule always picks that value.',
  plain({ found, remark }) {
    const rules = { 'most reports': { mistake: MISTAKES['most-frequent'] }, 'highest ballot': {} }
    remark('Two of five acceptors accept Ada, and three choose Ben. Then s1 proposes again.')
    for (const [rule, options] of Object.entries(rules)) {
      const world = new PaxosWorld({ seed: 1n, servers: 5, window: 'one decree', ...options })
      attempt(world, 's1', 'Ada', ['s1', 's2', 's3'], ['s1', 's2'])
      attempt(world, 's5', 'Ben', ['s3', 's4', 's5'], ['s3', 's4', 's5'])
      attempt(world, 's1', 'Ada', ['s1', 's2', 's3'], ['s1', 's2', 's3'])
      const most = mostFrequent(world.server('s1'))
      const chosen = [...world.chosen(THE_DECREE)].join(' AND ')
      found(chosen === most, `most report ${most}, and s1 goes by the ${rule}. Chosen: ${chosen}`)
    }
  },
}

const onlyGreater: Claim = {
  number: 45,
  claim: 'An acceptor accepts only numbers higher than its last promise',
  verdict: 'false',
  truth:
    'Once an acceptor has made a promise for a number, it rejects only lower numbers. ' +
    'It must still accept the promised number itself. ' +
    'Otherwise, it would reject the very proposal that the promise was for.',
  plain({ found }) {
    const strict = insist('strictly-greater')
    const real = insist(null)
    const end = ({ chosen, last }: typeof real) => `${chosen} is chosen by attempt ${last}`
    found(strict.chosen === 'Ada', `if acceptors accept only higher numbers, ${end(strict)}`)
    found(real.chosen !== 'Ada', `if they also accept the promised number, ${end(real)}`)
  },
}

export const paxos = [zabIsPaxos, acceptorsWait, mostReported, onlyGreater]

/** s3 leads, and s2 accepts one of its changes. Then s1, which lacks that change, tries to lead. */
function leadsWithEmptyLog(): boolean {
  const world = new PaxosWorld({ seed: 1n, servers: 3, window: 10 })
  world.drop('s3', 's1')
  world.ask('s3', { kind: 'lead' })
  world.exchange()
  world.ask('s3', { kind: 'propose', value: '/seat-1 Ada' })
  world.exchange()

  world.powerOff('s3')
  const isEmpty = world.server('s1').acceptor.accepted.size === 0
  for (let i = 0; i < 2; i++) {
    if (world.server('s1').proposer.stage === 'IDLE') world.ask('s1', { kind: 'lead' })
    world.exchange()
  }
  return isEmpty && world.server('s1').proposer.stage === 'PROPOSING'
}
