/** A reader changes one value in a chapter's script, and its helpers must still tell the truth. */
import { describe, expect, it } from 'vitest'
import { textOf } from '../../chapters/support/views.ts'
import { fileAt } from '../../scripts/book/library.ts'
import { narrationOf, playEdited } from './edited.ts'
import { allowFailedRequests } from './failed-requests.ts'

const EDITS = [
  {
    chapter: '00-first-steps',
    when: 'a follower fails',
    from: 'old = await sim.leader()',
    to: 'old = sim.server(1)',
    says: 'A majority still follows s3.',
  },
  {
    chapter: '00-first-steps',
    when: 'the app’s server falls silent',
    from: 'old.powerOff()',
    to: 'servers[0]!.powerOff()',
    says: 'seconds. If the app’s own server falls silent, the app waits for two thirds',
  },
  {
    chapter: '00-first-steps',
    when: 'the app’s server closes its connection',
    from: 'old.powerOff()',
    to: 'servers[0]!.kill()',
    says: /The app hears "ok" after \S+ seconds\.\n/,
  },
  {
    chapter: '00-first-steps',
    when: 'two servers fail',
    from: 'old.powerOff()',
    to: 'old.powerOff(); servers[0]!.powerOff()',
    says: /Answer: No\..* 2 of the 3.*: s2 and s3 are down\.$/,
  },
  {
    chapter: '00-first-steps',
    when: 'two servers fail, and one returns',
    from: 'old.powerOff()',
    to: 'old.powerOff(); servers[0]!.kill(); void sim.sleep(3000).then(() => servers[0]!.start())',
    says: 'Answer: Yes, after a pause.',
  },
  {
    chapter: '00-first-steps',
    when: 'the leader restarts at once',
    from: 'old.powerOff()',
    to: 'old.kill(); old.start()',
    says: 'There was a new election, and a majority has chosen s3.',
  },
  {
    chapter: '00-first-steps',
    when: 'a follower fails after an earlier election',
    from: /(const old = .*)old\.powerOff\(\)/gs,
    to: 'await (await sim.leader()).restart(); await stableLeader(sim); $1servers[1]!.kill()',
    says: 'A majority still follows',
  },
  {
    chapter: '00-first-steps',
    when: 'the old leader never returns',
    from: 'old.start()',
    to: '',
    says: /\ns3 is down\.$/,
  },
  {
    chapter: '01-quorums',
    when: 'Ben wants another seat',
    from: /ben\.create\([^,]+/g,
    to: "ben.create('/seat-9'",
    says: 'has the earlier sale of /seat-1, but Ben’s seat was free.',
  },
  {
    chapter: '02-paxos',
    when: 's1 proposes another buyer',
    from: "propose('s1', 'Ada')",
    to: "propose('s1', 'Zoe')",
    says: 'Answer: Zoe. s2 reported Zoe with the promise. That value may be chosen already',
  },
  {
    chapter: '02-paxos',
    when: 's2 proposes second',
    from: 's3',
    to: 's2',
    says: 's3 reported Ada with the promise. That value may be chosen already, so s2 must',
  },
  {
    chapter: '02-paxos',
    when: 'only the second call names s2',
    from: "propose('s3', 'Ben')",
    to: "propose('s2', 'Ben')",
    says: 's2 has learned already that a value is chosen.',
  },
  {
    chapter: '02-paxos',
    when: 'a rival proposes too',
    from: "world.propose('s3', 'Ben')",
    to: "$&; world.propose('s2', 'Cleo')",
    says: /Answer: Ada\..* so s3 must not propose another/,
  },
  {
    chapter: '03-election',
    when: 'there is an observer',
    from: '{ notes: [] }',
    to: '{ notes: [], observers: 1 }',
    says: 'Answer: s2. s1 has changed its vote to s2.',
  },
  {
    chapter: '04-zab',
    when: 'Cleo wants Ben’s seat',
    from: "sell('/seat-3', 'Cleo')",
    to: "sell('/seat-2', 'Cleo')",
    says: 'has dropped its "error" entry',
  },
  {
    chapter: '04-zab',
    when: 'the leader returns at once',
    from: 'old.powerOff()',
    to: '$&; sim.heal(); old.start()',
    says: 'Answer: Both. The voters are in the same epoch, so the longest of their logs wins: s3.',
  },
  {
    chapter: '04-zab',
    when: 'the leader returns after the election',
    from: 'old.powerOff()',
    to: '$&; await sim.sleep(3000); sim.heal(); old.start()',
    says: /Answer: Only Ben’s\. The voters are in the same epoch.*dropped its sale of \/seat-3/s,
  },
  {
    chapter: '04-zab',
    when: 'the election comes between the sales',
    from: 'const ben = sell',
    to: 'const ben = await sell',
    says: /Answer: Both\..* whether Ben’s sale was confirmed.* Cleo’s sale came after the election/,
  },
  {
    chapter: '04-zab',
    when: 'the election comes before both sales',
    from: 'const ben = sell',
    to: 'await sim.sleep(5000); $&',
    says: /Answer: Both\..* wins: s2\. It sold \/seat-2 and \/seat-3 after the election\.\n/,
  },
  {
    chapter: '04-zab',
    when: 'the leader logs a further sale',
    from: 'old.powerOff()',
    to: "void sell('/seat-4', 'Eve'); await sim.sleep(20); $&",
    says: 'has dropped its sale of /seat-3 and its sale of /seat-4,',
  },
  {
    chapter: '04-zab',
    when: 'Cleo’s sale reaches the disk after the fault',
    from: /await sim\.sleep\(20\)(\s+const .*)?\s+old\.powerOff\(\)/g,
    to: '$1; old.partition()',
    says: 'has dropped its sale of /seat-3,',
  },
  {
    chapter: '05-znodes',
    when: 'three sales race',
    from: '[lower(), lower()]',
    to: '[lower(), lower(), lower()]',
    says: '3 sales tried',
  },
  {
    chapter: '06-sessions',
    when: 'the znode is sequential',
    from: "'EPHEMERAL', data: 'app'",
    to: "'EPHEMERAL_SEQUENTIAL', data: 'app'",
    says: 'No ping came, so the leader closed the session. That deleted /hold-70000000000',
  },
  {
    chapter: '06-sessions',
    when: 'the process has another name',
    from: "'app'",
    to: "'phone'",
    says: 'The app is LOST',
  },
  {
    chapter: '06-sessions',
    when: 'the app closes its session',
    from: 'phone.partition()',
    to: 'await sim.sleep(1000); await app.close()',
    says: 'Answer: At once. The session was closed.',
  },
  {
    chapter: '06-sessions',
    when: 'the app deletes its znode',
    from: 'phone.partition()',
    to: "await app.delete('/hold-7')",
    says: 'was deleted while the session was still open.',
  },
  {
    chapter: '06-sessions',
    when: 'the leader fails too',
    from: 'phone.partition()',
    to: '$&; (await sim.leader()).powerOff()',
    says: 'Answer: Not yet. A new leader gives each session a whole timeout.',
  },
  {
    chapter: '06-sessions',
    when: 'only the leader fails',
    from: 'phone.partition()',
    to: 'sim.currentLeader!.powerOff()',
    says: /Answer: Not at all\..*seat 7 is held for app\.$/s,
  },
  {
    chapter: '06-sessions',
    when: 'a persistent znode loses its leader',
    from: /mode: 'EPHEMERAL', (data: 'app'.*phone\.partition\(\))/gs,
    to: '$1; sim.currentLeader!.powerOff()',
    says: /Answer: Not at all\..*seat 7 is held for app\.$/s,
  },
  {
    chapter: '07-watches',
    when: 'the board sets no watch',
    from: 'watch: true',
    to: 'watch: false',
    says: 'Answer: 0. No event has arrived.',
  },
  {
    chapter: '09-recipes',
    when: 'the first ticket has the number 2',
    from: "print('p1', 1,",
    to: "print('p1', 2,",
    says: 'p1 was about to send its second ticket.',
  },
  {
    chapter: '10-ensemble',
    when: 'the app uses the leader',
    from: 'servers: [home]',
    to: 'servers: [leader]',
    says: 'Answer: s3. Only s3 had the app’s connection.',
  },
  {
    chapter: '11-operations',
    when: 'the wait ends before the timeouts',
    from: 'sim.sleep(4000)',
    to: 'sim.sleep(1000)',
    says: /Answer: Neither\..* 4 serve clients\. But .* must stop after a timeout/,
  },
  {
    chapter: '12-in-the-wild',
    when: 'the last wait is too short for a write',
    from: 'zk.sleep(100)',
    to: 'zk.sleep(2000)',
    says: 'Answer: Neither has written during the last wait.',
  },
  {
    chapter: '12-in-the-wild',
    when: 'nn2 stops itself',
    from: 'sim.process(other)',
    to: 'sim.process(name)',
    says: 'nn2 is dead.',
  },
  {
    chapter: '13-claims',
    when: 'the znode is sequential',
    from: "{ data: 'Ada' }",
    to: "{ data: 'Ada', mode: 'PERSISTENT_SEQUENTIAL' }",
    says: 'the board has not found the znode that it looked for.',
  },
  {
    chapter: '14-guarantees',
    when: 'the second read fails',
    from: 'sim.sleep(100)',
    to: 'sim.sleep(1500)',
    says: 'That read has failed.',
  },
  {
    chapter: '14-guarantees',
    when: 'the app reads',
    from: 'seen = await board.read()',
    to: 'seen = await app.read()',
    says: 'Answer: Ada. s3 has replied from its own memory',
  },
  {
    chapter: '14-guarantees',
    when: 'the app reads after the board',
    from: 'const seen = await board.read()',
    to: '$&; await app.read()',
    says: 'Answer: free. s1 has replied from its own memory',
  },
  {
    chapter: '14-guarantees',
    when: 'the app reads while the board waits',
    from: 'await sim.sleep(1000)',
    to: 'await app.read(); $&',
    says: /The board has sent a sync.* still waits.*when s1 has caught up/s,
  },
  {
    chapter: '15-testing',
    when: 'Ben buys Ada’s seat',
    from: "ben.create('/seat-3'",
    to: "ben.create('/seat-2'",
    says: 'has kept Ada’s sale there. The sale is in 0 trees.',
  },
  {
    chapter: '15-testing',
    when: 'the new leader restarts',
    from: 'old.restart()',
    to: 'leader.restart()',
    says: 's3 leads, and Ada’s sale is in the log of s3.',
  },
  {
    chapter: '16-raft',
    when: 'the other follower gets Ben’s entry',
    from: 'sim.cut(old, other)',
    to: 'sim.cut(old, heir)',
    says: 's3 could count the copies of an entry of its own term.',
  },
]

allowFailedRequests()

it.each(EDITS)('$chapter stays true if $when', async ({ chapter, from, to, says }) => {
  const source = fileAt(`chapters/${chapter}.ts`)
  expect(source).toMatch(from)

  expect(await narrationOf(source.replaceAll(from, to))).toMatch(says)
})

it('chapter 00 shows one REQUEST for a sale after the app has moved to a follower', async () => {
  const source = fileAt('chapters/00-first-steps.ts').replace('old.powerOff()', '$&; old.start()')
  const { chapter, played } = await playEdited({ source })

  const secondSale = textOf(chapter, [played]).split('loses power')[1]!
  expect(secondSale.match(/REQUEST/g)).toHaveLength(1)
})

describe('a saved script that passes fewer arguments to its helpers', () => {
  it('stays true in chapter 04 if it looks at the old log once, and names no epoch', async () => {
    const today = fileAt('chapters/04-zab.ts')
    const saved = today
      .replace('longestLogOfVoters(sim, oldEpoch)', 'longestLogOfVoters(sim)')
      .replace('old.powerOff()', 'const before = old.log; $&')
      .replace('everLogged()', 'before')

    expect(await narrationOf(saved)).toBe(await narrationOf(today))
  })

  it('stays true in chapter 02 if s1 and s3 swap their parts', async () => {
    const source = fileAt('chapters/02-paxos.ts')
      .replace("secondProposal(world, 's3')", 'secondProposal(world)')
      .replace(/\bs[13]\b/g, (name) => (name === 's1' ? 's3' : 's1'))

    expect(await narrationOf(source)).toContain('s1 has promises from less than a majority.')
  })

  it.each([
    ["buyer: 'Ada'", "buyer: 'Zoe'", /"Zoe" on s3.* the log of s3 has kept a sale/],
    [
      "ben.create('/seat-1'",
      "ben.create('/seat-2'",
      'in the log of no server, and is not committed',
    ],
    ["'/seat-3', { data: 'Ben' }", "'/seat-2', { data: 'Max' }", 'has kept Ada’s sale there.'],
  ])('stays true in chapter 15 if %s becomes %s', async (from, to, says) => {
    const source = fileAt('chapters/15-testing.ts').replaceAll(', sale)', ')')
    expect(source).toContain(from)

    expect(await narrationOf(source.replace(from, to))).toMatch(says)
  })
})
