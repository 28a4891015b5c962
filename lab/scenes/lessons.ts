/** Four short scenes for a reader who has never heard of ZooKeeper. */
import { outcomeOf, type SceneView, type Script } from '../../chapters/support/story.ts'
import type { ZooKeeper } from '../../src/client/index.ts'
import type { Simulator } from '../../src/simulator/index.ts'

/** A story that only the lab shows. The menu has its title. */
export interface LabStory extends SceneView {
  readonly servers?: number
  readonly script: Script
}

const SURVIVES = 'It survives'
const VANISHES = 'It vanishes'

const agreed: LabStory = {
  rule:
    'A write is committed when a majority of the servers has it on disk. ' +
    'Only then does the client get its reply.',
  async script(sim, { say, ask, answer }) {
    const sell = await theatre(sim)
    say(
      'A theatre keeps its sales on three servers. It sells seat 1 to Ada, so it writes /seat-1. ' +
        'The leader, s3, proposes the write to the others. Watch the log below each server.',
      's3',
    )
    await sell('/seat-1', 'Ada')

    sim.server(1).slowDisk(10_000)
    const choices = ['One', 'Two', 'All three']
    ask('The theatre sells seat 2. On how many disks is it when the reply arrives?', choices, 's1')

    await sell('/seat-2', 'Ben')
    answer(
      choices[disksWith(sim, '/seat-2') - 1]!,
      'Two of three are a majority, or quorum. The leader committed the write without waiting ' +
        'for s1, which is still writing.',
      'count s3',
    )
  },
}

const vanishes: LabStory = {
  rule:
    'An uncommitted write may vanish, because the next leader may not have it. ' +
    'No client has been told that such a write succeeded.',
  async script(sim, { say, ask, answer }) {
    const s3 = sim.server(3)
    const sell = await theatre(sim)
    await sell('/seat-1', 'Ada')

    s3.partition()
    say('No server has noticed yet. The theatre asks s3 to sell seat 2 to Ben.', 'side s3')
    void sell('/seat-2', 'Ben')
    await sim.until(() => s3.hasLogged('/seat-2'))

    s3.powerOff()
    ask(
      'The sale reached only the disk of s3, which will come back later. What happens to the sale?',
      [SURVIVES, VANISHES],
      'log s3 Ben',
    )

    await sim.serving()
    sim.heal()
    s3.start()
    await sim.serving()
    answer(
      disksWith(sim, '/seat-2') > 0 ? SURVIVES : VANISHES,
      's1 and s2 elected a leader that did not have the sale. When s3 came back, it had to take ' +
        'over that leader’s history, so it truncated its own log.',
      'log s3 Ben',
    )
  },
}

const stays: LabStory = {
  rule:
    'A committed write cannot vanish. A majority elects the next leader, and any two majorities ' +
    'share a server. So at least one voter has the write.',
  async script(sim, { say, ask, answer }) {
    const s2 = sim.server(2)
    const s3 = sim.server(3)
    const sell = await theatre(sim)
    await sell('/seat-1', 'Ada')

    sim.cut(s3, s2)
    say('Seat 1 was sold before that. Now the theatre sells seat 2 to Ben.', 'link s2 s3')
    await sell('/seat-2', 'Ben')

    s3.powerOff()
    ask(
      's3 and s1 had the sale on disk, so the theatre got its reply. ' +
        'But s2 has never seen the sale. What happens to it?',
      [SURVIVES, VANISHES],
      'log s2',
    )

    const leader = await sim.serving()
    answer(
      s2.dataOf('/seat-2') === null ? VANISHES : SURVIVES,
      `The voters chose the server whose log reaches furthest: ${leader}. ` +
        'Then s2 copied the missing sale from it.',
      'log s2 Ben',
    )
  },
}

const split: LabStory = {
  rule:
    'Two servers can believe that they lead, but only a leader with a majority can commit. ' +
    'There is at most one majority.',
  servers: 5,
  async script(sim, { say, ask, answer, quietly }) {
    const s3 = sim.server(3)
    const s4 = sim.server(4)
    const s5 = sim.server(5)
    const winners: string[] = []
    const buy = async (zk: ZooKeeper, data: string) => {
      if ((await outcomeOf(zk.create('/seat-1', { data }))) === 'ok') winners.push(data)
    }

    const ada = await sim.client('Ada', at(sim, 5))
    await sim.sleep(1000 - (sim.now % 1000))
    say('Five servers, and s5 leads. The network is about to split them: two against three.', 's5')

    // From this point in the leader's tick, its followers give up some 200 ms before it does.
    await sim.sleep(300)
    sim.partition(s4, s5)
    void buy(ada, 'Ada')
    await sim.until(() => disksWith(sim, '/seat-1') === 2)
    say(
      'Ada asks s5 for seat 1. Only s4 receives the proposal. The other three servers receive ' +
        'nothing from their leader, and after two seconds they give up on it.',
      'log * Ada',
    )

    await sim.until(() => s3.mode === 'leader' && s5.mode === 'leader')
    const ben = await quietly(() => sim.client('Ben', at(sim, 3)))
    ask(
      'Now s3 and s5 both believe that they lead. Ada is still waiting, and Ben asks s3 for the ' +
        'same seat. Who gets it?',
      ['Ada', 'Ben', 'Both'],
      'leaders',
    )

    await buy(ben, 'Ben')
    await sim.sleep(15)
    answer(
      winners.length === 2 ? 'Both' : (winners[0] ?? 'Neither'),
      's3 has three of five servers on its side, so it can commit. s5 has two, so Ada’s write ' +
        'stays a proposal.',
      'log * Ben',
    )

    await quietly(() => sim.until(() => s4.mode === null && s5.mode === null))
    sim.heal()
    await quietly(() => sim.serving())
    say(
      's4 and s5 follow s3, and have dropped Ada’s write. To split the network yourself, ' +
        'drag a line between two servers, or press “Partition”.',
      'log * Ada',
    )
  },
}

/** The options of a client that knows only this server. */
export function at(sim: Simulator, id: number) {
  return { servers: [sim.server(id)], timeout: 20_000 }
}

/** Connects the theatre to s3. Returns a function that sells a seat, and lets the commit spread. */
async function theatre(sim: Simulator) {
  const zk = await sim.client('theatre', at(sim, 3))
  await sim.sleep(1000 - (sim.now % 1000))
  return (seat: string, data: string) =>
    outcomeOf(zk.create(seat, { data })).then(() => sim.sleep(15))
}

function disksWith(sim: Simulator, seat: string): number {
  return sim.servers.filter((server) => server.hasLogged(seat)).length
}

export const LESSON_STORIES: Readonly<Record<string, LabStory>> = { agreed, vanishes, stays, split }
