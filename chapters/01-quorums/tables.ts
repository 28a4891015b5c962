/** What the rules for quorums survive, found by trying every set of servers. */
import { hierarchical, majority } from '../../src/quorum/index.ts'
import { plainStory } from '../support/story.ts'
import { factsOf, range } from './counting.ts'

const MINUTES_A_YEAR = 365 * 24 * 60

const sizes = plainStory('MAJORITIES: every set of servers, for each size', ({ table, remark }) => {
  const rows = range(1, 9).map((size) => {
    const sids = range(1, Number(size))
    const { smallest, survives, sets, disjoint, available } = factsOf(majority(sids), sids)
    const minutes = ((1 - available) * MINUTES_A_YEAR).toFixed(2)
    return [size, smallest, survives, size / 2n + 1n, sets, disjoint ? 'SOME' : 'none', minutes]
  })
  table([
    ['servers', 'quorum', 'survives', 'N/2+1', 'sets tried', 'disjoint quorums', 'minutes a year'],
    ...rows,
  ])
  remark(
    'The last column shows the minutes per year without a quorum, ' +
      'if each server is up 99% of the time and servers fail independently.',
  )
})

const dataCentres = plainStory('THREE DATA CENTRES: servers 1 2 3 · 4 5 6 · 7 8 9', ({ table }) => {
  const sids = range(1, 9)
  const groups = new Map([1, 2, 3].map((id) => [BigInt(id), range(3 * id - 2, 3 * id)]))
  const rules = [majority(sids), hierarchical(groups, new Map())]
  const facts = rules.map((rule) => factsOf(rule, sids))

  const without = (down: string) => {
    const up = new Set(sids.filter((sid) => !down.includes(`${sid}`)))
    return [`down: ${down}`, ...rules.map((rule) => (rule.containsQuorum(up) ? 'serves' : 'STOPS'))]
  }

  table([
    ['', 'majority', 'hierarchical'],
    ['smallest quorum', ...facts.map(({ smallest }) => smallest)],
    ['failures survived', ...facts.map(({ survives }) => survives)],
    ['quorums, of 512 sets', ...facts.map(({ quorums }) => quorums)],
    ['disjoint quorums', ...facts.map(({ disjoint }) => (disjoint ? 'SOME' : 'none'))],
    ...['7 8 9', '7 8 9, and 3 and 6', '7 8 9, and 2 and 3', '2 3 5 6'].map(without),
  ])
})

export const tables = [sizes, dataCentres]
