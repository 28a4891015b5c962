/** Spoils one detail of a correct run at a time, and expects the comparison to name it. */
import { beforeAll, expect, it } from 'vitest'
import { utf8 } from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  CommittedOrder,
  compareWithSpecification,
  decodeTranscript,
  Ensemble,
  ensembleOptions,
  ListedWorkload,
  LOAD_FEATURES,
  runEnsemble,
  type SpecifiedRequest,
  type TreeCopy,
  violations,
} from '../../src/simulator/index.ts'
import { CreateMode, KeeperErrorCode } from '../../src/wire/index.ts'

const data = utf8('x')
const SET = { kind: 'setData', path: '/a', data, version: 0 } as const
const REQUESTS = {
  watch: { kind: 'addWatch', path: '/a', mode: 0 },
  create: { kind: 'create', path: '/a', data, mode: CreateMode.CONTAINER },
  failingMulti: { kind: 'multi', parts: [SET, SET, SET] },
  set: SET,
  list: { kind: 'getChildren2', path: '/' },
  multi: {
    kind: 'multi',
    parts: [
      { ...SET, version: 1 },
      { kind: 'delete', path: '/a', version: 2 },
    ],
  },
} satisfies Record<string, SpecifiedRequest>

const order = new CommittedOrder()
const ensemble = new Ensemble(ensembleOptions(1n, { servers: 1, clients: 0 }), createPeer)

beforeAll(() => {
  const workload = new ListedWorkload(Object.values(REQUESTS))
  ensemble.checkers = [order]
  ensemble.start()
  ensemble.addClient('ada', workload)
  ensemble.world.runWhile(() => !workload.finished, 60_000)
})

function recorded() {
  const connections = ensemble.history.transcripts.flatMap((one) => decodeTranscript(one) ?? [])
  const { exchanges } = connections[0]!
  const transactions = order.transactions()
  const trees: TreeCopy[] = []
  const exchange = (name: keyof typeof REQUESTS) => exchanges[Object.keys(REQUESTS).indexOf(name)]!
  const compare = () => compareWithSpecification(connections, transactions, trees)
  return { exchanges, transactions, trees, exchange, compare }
}

it('accepts the run as it was', () => {
  expect(recorded().compare()).toEqual({ replies: 6, events: 4 })
})

it.each([
  ['set', { err: KeeperErrorCode.BADVERSION }, 'if version 0 got BADVERSION instead of OK.'],
  ['create', { path: '/b' }, "ada's create /a got path /b instead of /a."],
  ['list', { children: ['zookeeper'] }, 'got no child a.'],
  ['list', { children: ['a', 'a', 'zookeeper'] }, 'got the extra child a.'],
  ['failingMulti', { results: [{ err: 0 }, { err: 0 }] }, 'results.1.err OK instead of BADVERSION'],
] as const)('finds a wrong reply to %s: %o', (name, wrong, sentence) => {
  const { exchange, compare } = recorded()
  Object.assign(exchange(name).received!.reply, wrong)
  expect(compare).toThrow(sentence)
})

it('compares every field of a Stat', () => {
  for (const field of Object.keys(recorded().exchange('set').received!.reply.stat!)) {
    const { exchange, compare } = recorded()
    Object.assign(exchange('set').received!.reply.stat!, { [field]: 77 })
    expect(compare).toThrow(`stat.${field} 77 instead of`)
  }
})

it.each([
  [['NodeDataChanged'], 'got no NodeDeleted of /a before the reply'],
  [['NodeDeleted', 'NodeDataChanged'], 'when NodeDataChanged of /a was due'],
  [['NodeDataChanged', 'NodeDeleted', 'NodeDeleted'], 'when no event was due'],
])('finds the wrong events %j', (types, sentence) => {
  const { exchange, compare } = recorded()
  Object.assign(exchange('multi').received!, {
    events: types.map((type) => ({ type, path: '/a' })),
  })
  expect(compare).toThrow(sentence)
})

it('judges a write without a reply, also if another request has its xid', () => {
  const { exchanges, compare } = recorded()
  const { received, ...lost } = exchanges.pop()!
  expect(compare).toThrow('no client has asked for it')

  const parts = REQUESTS.multi.parts.map((part) => ({ ...part, version: 9 }))
  exchanges.push({ ...lost, request: { kind: 'multi', parts } })
  expect(compare).toThrow('must fail with BADVERSION')

  exchanges.push(lost)
  expect(compare().replies).toBe(5)
})

it('finds a container that is deleted before it had a child', () => {
  const { exchanges, transactions, compare } = recorded()
  exchanges.pop()
  transactions.push({ ...transactions.pop()!, txn: { kind: 'deleteContainer', path: '/a' } })
  expect(compare).toThrow('although it had not expired')
})

it('finds a znode that only a server has', () => {
  const { trees, compare } = recorded()
  trees.push({ server: 's1', at: null, zxid: 9n, znodes: new Map([['/a', { data }]]) })
  expect(compare).toThrow('/a on s1 is wrong at 0x9: present instead of missing.')
})

it('holds for clients that contend with all features while servers crash', () => {
  const options = ensembleOptions(1n, {
    duration: 10_000,
    faults: { kinds: ['crash'], interval: 3000 },
    contention: { features: LOAD_FEATURES, mostlyReads: false },
  })
  const result = runEnsemble(options, createPeer)
  expect(violations(result)).toEqual([])
  expect(result.verdicts.find(({ checker }) => checker === 'specification')?.outcome).toBe('holds')
})
