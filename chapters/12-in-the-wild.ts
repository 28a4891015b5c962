/**
 * In the wild: the active NameNode of HDFS freezes, and the standby takes over.
 * Change a line, predict the outcome, and run it again:
 *
 *     npx tsx chapters/12-in-the-wild.ts --story 1    in the terminal; try --step and --help
 *     npm run lab -- chapters/12-in-the-wild.ts       in the lab
 */
import { about } from './12-in-the-wild/about.ts'
import { withoutRegistry } from './12-in-the-wild/dubbo.ts'
import * as explain from './12-in-the-wild/explanations.ts'
import { becomeActive } from './12-in-the-wild/hdfs.ts'
import { searches } from './12-in-the-wild/searches.ts'
import { chapter, story } from './support/story.ts'

const failover = story('Two NameNodes, one log', async (sim, { say, ask, answer, caption }) => {
  const leader = await sim.leader()
  const breadcrumb = () => leader.dataOf('/ActiveBreadCrumb') ?? 'no NameNode'

  // The NameNodes share a log outside ZooKeeper, which accepts edits from both.
  const writers = new Set<string>()
  const nameNode = (name: string) =>
    sim.run(name, async (connect) => {
      const zk = connect()
      const stop = (other: string) => sim.process(other).kill()
      const activate = () => caption(name, { lines: ['has become active'], tone: 'good' })
      await becomeActive(zk, { name, stop, activate })
      while (zk.state().session !== 'LOST') {
        await zk.sleep(100)
        writers.add(name)
      }
    })

  void nameNode('nn1')
  await sim.until(() => writers.size > 0)
  void nameNode('nn2')
  await sim.sleep(100)
  const holder = leader.dataOf('/ActiveStandbyElectorLock')
  say(
    `Of HDFS’s two NameNodes, only one may write to their shared log. ${holder} holds the ` +
      `ephemeral lock. A persistent znode, the breadcrumb, names the last writer: ${breadcrumb()}.`,
    'tree *',
  )

  sim.process('nn1').pause()
  const question =
    'A session ends after about 2 s of silence, and the next holder of the lock reads the ' +
    'breadcrumb. Which NameNodes write in the end?'
  ask(question, ['nn1', 'nn2', 'Both'], 'timer nn1')
  await sim.sleep(3000)

  writers.clear()
  sim.process('nn1').resume()
  await sim.sleep(200)
  answer(explain.whoWrites(writers), explain.takeover(sim, breadcrumb()), 'nn1', 'becomeActive')
})

export default chapter(import.meta.url, [failover, ...searches, withoutRegistry], about)
